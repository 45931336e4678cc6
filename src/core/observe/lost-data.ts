/**
 * Proof that acknowledged data is lost, from what members say and have said. When anything was said plays no part, so
 * that neither a late answer nor a clock that jumps can make a false alarm: a protocol promises that every leader after
 * a certain reign has all that a member knows to be committed (`keptAfter`). A leader of a later reign whose log ends
 * before that proves the loss, whichever of the two spoke first. So does a second leader of the same reign: members
 * whose old data folders were put back can elect one, for they forgot that they had elected another.
 */
import type { ClusterMoment, GroupObservation, LogObservation } from '../observation'
import { isUnknown } from '../observation'
import { leads, mainGroup } from './survey'
import type { CountedLoss, LostData } from './types'

/** The most that a member has ever said. */
interface Word {
  readonly committed: bigint
  readonly keptAfter: bigint
  readonly keptBy: string | null
  /** Committed and on its own disk. */
  readonly durable: bigint
}

export interface KnownData {
  readonly words: ReadonlyMap<string, Word>
  readonly lost: ReadonlyMap<string, LostData>
}

export const NOTHING_KNOWN: KnownData = { words: new Map(), lost: new Map() }

const indexOf = (position: LogObservation['last']): bigint | null => (isUnknown(position) ? null : position.value)

function furthest(before: Word | undefined, { log, route, role }: GroupObservation): Word | undefined {
  // A member that is left out cuts its log back to what it knows to be committed, which is little after a restart.
  if (route !== undefined && role === 'learner') return before && { ...before, durable: 0n }
  const [committed, persisted] = [indexOf(log.committed), indexOf(log.persisted)]
  if (log.keptAfter === undefined || committed === null) return before
  const onDisk = persisted === null ? 0n : persisted < committed ? persisted : committed
  const durable = before !== undefined && before.durable > onDisk ? before.durable : onDisk
  const known = before?.keptAfter === log.keptAfter ? before.keptBy : null
  const isFurther =
    before === undefined ||
    committed > before.committed ||
    (committed === before.committed && log.keptAfter < before.keptAfter)
  return isFurther
    ? { committed, keptAfter: log.keptAfter, keptBy: log.keptBy ?? known, durable }
    : { ...before, durable }
}

/** The leader must hold all that the member knows to be committed, and is not the one that the member has it from. */
const owes = ({ leaderId, fence }: Pick<CountedLoss, 'leaderId' | 'fence'>, { keptAfter, keptBy }: Word): boolean =>
  fence > keptAfter || (fence === keptAfter && keptBy !== null && leaderId !== keptBy)

/**
 * What is known after `moment`. A proof stands until its member is gone, or is level with the leader that lacked
 * something.
 */
export function knownData(moment: ClusterMoment, earlier: KnownData): KnownData {
  const groups = new Map<string, GroupObservation>()
  for (const observation of moment.observations) {
    const group = observation.reachability === 'ok' ? mainGroup(observation) : null
    if (group !== null) groups.set(observation.nodeId, group)
  }
  const leaders = [...groups].flatMap(([leaderId, { role, fence, log }]) => {
    const has = indexOf(log.last)
    return leads({ role }) && !isUnknown(fence) && has !== null && log.keptAfter !== undefined
      ? [{ leaderId, fence: fence.value, has }]
      : []
  })
  const words = new Map<string, Word>()
  const lost = new Map<string, LostData>()
  for (const nodeId of new Set([...moment.expected.map(({ id }) => id), ...groups.keys()])) {
    const group = groups.get(nodeId)
    const before = earlier.words.get(nodeId)
    const word = group === undefined ? before : furthest(before, group)
    if (word !== undefined) words.set(nodeId, word)
    const counted =
      word &&
      (ownLoss(nodeId, word, group) ??
        leaders
          .map((leader) => ({ nodeId, had: word.committed, ...leader }))
          .find((leader) => leader.leaderId !== nodeId && owes(leader, word) && leader.has < word.committed))
    const found = counted ?? (group?.lackedBy === undefined ? undefined : { nodeId, leaderId: group.lackedBy })
    const known = earlier.lost.get(nodeId)
    const stands =
      known !== undefined &&
      ('had' in known && known.leaderId !== null ? word !== undefined && owes(known, word) : group === undefined)
    if (found !== undefined) lost.set(nodeId, found)
    else if (stands) lost.set(nodeId, known)
  }
  return { words, lost }
}

function ownLoss(nodeId: string, { durable }: Word, group: GroupObservation | undefined): CountedLoss | undefined {
  const has = group === undefined ? null : indexOf(group.log.last)
  return has !== null && has < durable ? { nodeId, leaderId: null, fence: 0n, had: durable, has } : undefined
}
