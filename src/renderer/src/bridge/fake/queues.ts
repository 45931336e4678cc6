/** Queue names of a fake broker cluster. The last member has lost two queues and is catching up on a third. */
import { unknown, type GroupObservation, type ReportedMember } from '#core/observation'

const TOPICS = ['orders', 'payments', 'invoices', 'mail', 'audit', 'images', 'search', 'stock', 'sessions', 'webhooks']
const FAULTS = { lost: [11, 32], behind: 43, behindEntries: 48_210 }

/**
 * Returns one member's observations of all queues. `up` lists the running members; if a leader is down, the first of
 * them leads in the next term.
 */
export function queuesOf(
  queues: number,
  nodeId: string,
  ids: readonly string[],
  up: readonly string[],
): GroupObservation[] {
  const members: ReportedMember[] = ids.map((id) => ({ id, name: id, address: id, voter: true }))
  const isLast = nodeId === ids.at(-1)
  return Array.from({ length: queues }, (_, at): GroupObservation[] => {
    const usual = ids[at % (FAULTS.lost.includes(at) || at === FAULTS.behind ? 2 : ids.length)] ?? nodeId
    const leaderId = up.length <= ids.length / 2 ? null : up.includes(usual) ? usual : (up[0] ?? null)
    const groupId = `${TOPICS[at % TOPICS.length] ?? ''}.${Math.floor(at / TOPICS.length) + 1}`
    const position = {
      unit: 'entries',
      lineage: groupId,
      value: BigInt(884_120 + at * 37 - (isLast && at === FAULTS.behind ? FAULTS.behindEntries : 0)),
    } as const
    return isLast && FAULTS.lost.includes(at)
      ? []
      : [
          {
            groupId,
            kind: 'queue',
            role: leaderId === nodeId ? 'leader' : 'follower',
            leaderId,
            fence: { kind: 'raft-term', value: leaderId === usual ? 11n : 12n },
            members,
            peers: [],
            log: {
              firstAvailable: unknown('not-reported'),
              last: position,
              persisted: position,
              committed: position,
              applied: position,
            },
          },
        ]
  }).flat()
}
