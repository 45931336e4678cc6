/** The words of a made-up cluster of queues. The last member has lost two of them, and catches up on a third. */
import { unknown, type GroupObservation, type MemberClaim } from '../../../../core/observation'

const TOPICS = ['orders', 'payments', 'invoices', 'mail', 'audit', 'images', 'search', 'stock', 'sessions', 'webhooks']
const STORY = { lost: [11, 32], behind: 43, behindEntries: 48_210 }

/** `up` are the members that run. Where a leader is away, the first of them leads in the next term. */
export function queuesOf(
  queues: number,
  nodeId: string,
  ids: readonly string[],
  up: readonly string[],
): GroupObservation[] {
  const members: MemberClaim[] = ids.map((id) => ({ id, name: id, address: id, voter: true }))
  const isLast = nodeId === ids.at(-1)
  return Array.from({ length: queues }, (_, at): GroupObservation[] => {
    const usual = ids[at % (STORY.lost.includes(at) || at === STORY.behind ? 2 : ids.length)] ?? nodeId
    const leaderId = up.length <= ids.length / 2 ? null : up.includes(usual) ? usual : (up[0] ?? null)
    const groupId = `${TOPICS[at % TOPICS.length] ?? ''}.${Math.floor(at / TOPICS.length) + 1}`
    const position = {
      unit: 'entries',
      lineage: groupId,
      value: BigInt(884_120 + at * 37 - (isLast && at === STORY.behind ? STORY.behindEntries : 0)),
    } as const
    return isLast && STORY.lost.includes(at)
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
