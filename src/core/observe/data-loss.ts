/**
 * Proves the loss of acknowledged data from the members' current and past reports. Timing plays no part, so neither a
 * late response nor a clock jump can cause a false alarm. A protocol guarantees that every leader after a certain epoch
 * (`keptAfter`) has all entries that a member knows to be committed. A later leader with a shorter log proves the loss,
 * whichever of the two reported first. So does a second leader in the same epoch: members restored from old data
 * folders can elect one, because they have forgotten their earlier vote.
 */
import type { ClusterMoment, GroupObservation, LogObservation, NodeObservation } from '../observation'
import { isUnknown } from '../observation'
import { isLeaderRole, mainGroup } from './group-state'
import type { CountedDataLoss, DataLoss } from './types'

/** The highest commit position that a member has ever reported. */
interface CommitHighWaterMark {
  readonly committed: bigint
  readonly keptAfter: bigint
  readonly keptBy: string | null
  /** Committed and on its own disk. */
  readonly durable: bigint
}

export interface DataLossState {
  readonly highWaterMarks: ReadonlyMap<string, CommitHighWaterMark>
  readonly lost: ReadonlyMap<string, DataLoss>
}

export const INITIAL_DATA_LOSS_STATE: DataLossState = { highWaterMarks: new Map(), lost: new Map() }

const indexOf = (position: LogObservation['last']): bigint | null => (isUnknown(position) ? null : position.value)

function advanceMark(
  before: CommitHighWaterMark | undefined,
  { log, route, role }: GroupObservation,
): CommitHighWaterMark | undefined {
  // An excluded member truncates its log to what it knows to be committed, which is little after a restart.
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

/**
 * True if the leader must hold all that the member knows to be committed, and is not the leader that the member
 * received it from.
 */
const mustHoldEntries = (
  { leaderId, fence: epoch }: Pick<CountedDataLoss, 'leaderId' | 'fence'>,
  { keptAfter, keptBy }: CommitHighWaterMark,
): boolean => epoch > keptAfter || (epoch === keptAfter && keptBy !== null && leaderId !== keptBy)

/** Most engines report neither. */
const mayProveLoss = ({ groups }: NodeObservation): boolean =>
  groups.some(({ log, lackedBy }) => log.keptAfter !== undefined || lackedBy !== undefined)

/**
 * Returns the state after `moment`. A proof holds until its member is removed, or has caught up with the leader that
 * lacked entries.
 */
export function advanceDataLossState(moment: ClusterMoment, prior: DataLossState): DataLossState {
  if (prior.highWaterMarks.size + prior.lost.size === 0 && !moment.observations.some(mayProveLoss))
    return INITIAL_DATA_LOSS_STATE
  const groups = new Map<string, GroupObservation>()
  for (const observation of moment.observations) {
    const group = observation.reachability === 'ok' ? mainGroup(observation) : null
    if (group !== null) groups.set(observation.nodeId, group)
  }
  const leaders = [...groups].flatMap(([leaderId, { role, fence: epoch, log }]) => {
    const has = indexOf(log.last)
    return isLeaderRole({ role }) && !isUnknown(epoch) && has !== null && log.keptAfter !== undefined
      ? [{ leaderId, fence: epoch.value, has }]
      : []
  })
  const marks = new Map<string, CommitHighWaterMark>()
  const lost = new Map<string, DataLoss>()
  for (const nodeId of new Set([...moment.expected.map(({ id }) => id), ...groups.keys()])) {
    const group = groups.get(nodeId)
    const before = prior.highWaterMarks.get(nodeId)
    const mark = group === undefined ? before : advanceMark(before, group)
    if (mark !== undefined) marks.set(nodeId, mark)
    const counted =
      mark &&
      (ownLoss(nodeId, mark, group) ??
        leaders
          .map((leader) => ({ nodeId, had: mark.committed, ...leader }))
          .find((leader) => leader.leaderId !== nodeId && mustHoldEntries(leader, mark) && leader.has < mark.committed))
    const found = counted ?? (group?.lackedBy === undefined ? undefined : { nodeId, leaderId: group.lackedBy })
    const known = prior.lost.get(nodeId)
    const stillHolds =
      known !== undefined &&
      ('had' in known && known.leaderId !== null
        ? mark !== undefined && mustHoldEntries(known, mark)
        : group === undefined)
    if (found !== undefined) lost.set(nodeId, found)
    else if (stillHolds) lost.set(nodeId, known)
  }
  return { highWaterMarks: marks, lost }
}

function ownLoss(
  nodeId: string,
  { durable }: CommitHighWaterMark,
  group: GroupObservation | undefined,
): CountedDataLoss | undefined {
  const has = group === undefined ? null : indexOf(group.log.last)
  return has !== null && has < durable ? { nodeId, leaderId: null, fence: 0n, had: durable, has } : undefined
}
