/**
 * Determines whether a failover lost writes, by comparing the last seen positions of the former primary and its
 * standbys with the fork point of the new one. Pure.
 */
import {
  isUnknown,
  knownOr,
  positionLabel,
  type GroupObservation,
  type NodeObservation,
  type Position,
} from '#core/observation'
import { formatBytes, isWritableKind, type HealthIssue } from '#core/observe'
import { epochLabel, shareWrites } from '#core/observe/group-state'
import { incumbentOver } from '#core/observe/rivals'
import { lostAmount } from '#core/observe/furthest'
import { incidentMessage, type RecordedLoss } from './incident-record'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { memberName, type IncidentSnapshot } from './symptoms'

/** Heartbeats or a shutdown checkpoint can add this much log after the last poll of an idle primary. */
export const IDLE_BYTES_MAX = 1_024

/** A member as it was last seen while it was primary. */
interface Primary {
  readonly nodeId: string
  position: Position | null
  epoch: string | null
  /** The lineage from which its own forked, and whose offsets it continues. */
  readonly parentLineage?: Position['lineage'] | undefined
  /** Its position when a client may last have written. Heartbeats move only `position`. */
  written: Position | null
  showsCommits?: boolean
  /** A client had just written when it was last seen. */
  wasBusy?: boolean
  seenAtMs: number
  /** When it was first seen unreachable or demoted; null while it responds as primary. */
  failedAtMs: number | null
  /**
   * By standby: what it has applied of this primary's log, which may go beyond the last poll of the primary. Only those
   * in `followers` are still read.
   */
  readonly copies: Map<string, Position>
  /** The standbys that followed it, and have since been seen at every poll without another source. */
  readonly followers: Set<string>
  /** The polls saw both its predecessor and its promotion. */
  readonly isTakeoverSeen: boolean
  /** It has responded since `failedAtMs`. */
  hasReturned?: true
}

export interface Failover {
  readonly groupId: string
  /** The former primary; null if the console never saw it. */
  readonly from: Primary | null
  readonly toId: string
  readonly atMs: number
  forkedAt: Position | null
  /** Of the new primary. */
  epoch?: string | null
  /** An operation other than a failover made it, and has checked that nothing is lost. */
  readonly isGuarded: boolean
  /** An incident has its finding. */
  isRecorded?: true
}

interface Group {
  /** The member that most recently became primary. */
  primary: Primary | null
  readonly standbys: Set<string>
}

const positionIn = ({ log }: GroupObservation): Position | null =>
  isUnknown(log.committed) ? knownOr(log.last, null) : log.committed
export const epochIn = ({ fence }: GroupObservation): string | null => (isUnknown(fence) ? null : epochLabel(fence))
const isStandby = ({ role }: GroupObservation): boolean => role === 'standby' || role === 'replica'
const hasPrimary = ({ rule, kind = 'data', route }: GroupObservation): boolean =>
  rule === 'primary' && route === undefined && isWritableKind(kind)

const unpolledPrimary = (nodeId: string, seenAtMs: number): Primary => ({
  nodeId,
  position: null,
  epoch: null,
  written: null,
  seenAtMs,
  failedAtMs: null,
  copies: new Map(),
  followers: new Set(),
  isTakeoverSeen: false,
})

export class FailoverTracker {
  /**
   * The failovers whose fork point may still be reported, or whose former primary still accepts writes. Oldest first.
   */
  recent: Failover[] = []
  private readonly groups = new Map<string, Group>()

  step(snapshot: IncidentSnapshot, isGuarded: boolean): void {
    const { observations } = snapshot.moment
    const { atMs, rule } = snapshot.derivation
    if (rule !== 'primary' && this.groups.size === 0) return
    this.recent = this.recent.filter(
      ({ from, atMs: promotedAtMs }) =>
        atMs - Math.max(promotedAtMs, from === null ? 0 : (from.failedAtMs ?? atMs)) < LIMITS.forkWaitMs,
    )
    const update = (primary: Primary | null, groupId: string): void => {
      if (primary === null) return
      updatePrimary(primary, groupId, snapshot)
      updateCopies(primary, groupId, observations)
    }
    for (const [groupId, { primary }] of this.groups) update(primary, groupId)
    for (const { from, groupId } of this.recent) update(from, groupId)
    if (snapshot.isHandingOver) for (const group of this.groups.values()) noteUnpolledSuccessor(group, observations)
    for (const observation of observations) {
      // A promotion is no failover for as long as the incumbent serves.
      if (incumbentOver(observation, observations) !== undefined) continue
      for (const group of observation.groups) if (hasPrimary(group)) this.recordRole(observation, group, isGuarded)
    }
    this.recent = this.recent.filter(
      ({ from, toId }) => !(from?.failedAtMs === null && shareWrites(from.nodeId, toId, snapshot.moment)),
    )
  }

  hasSeenTakeover(groupId: string): boolean {
    return this.groups.get(groupId)?.primary?.isTakeoverSeen === true
  }

  private recordRole({ nodeId, atMs }: NodeObservation, group: GroupObservation, isGuarded: boolean): void {
    const { groupId, role, forkedAt } = group
    const known = this.groups.get(groupId) ?? { primary: null, standbys: new Set() }
    this.groups.set(groupId, known)
    if (isStandby(group)) known.standbys.add(nodeId)
    if (role !== 'primary') return
    const from = known.primary
    const isPromoted = known.standbys.delete(nodeId) && from?.nodeId !== nodeId
    if (isPromoted) this.recent.push({ groupId, from, toId: nodeId, atMs, forkedAt: null, isGuarded })
    // A former primary that returns alongside the new one is not a promotion.
    if (isPromoted || from === null || (from.failedAtMs !== null && from.failedAtMs <= atMs)) {
      known.primary = {
        ...unpolledPrimary(nodeId, atMs),
        position: positionIn(group),
        epoch: epochIn(group),
        parentLineage: (forkedAt ?? (isPromoted ? from?.position : null))?.lineage,
        written: positionIn(group),
        isTakeoverSeen: from?.nodeId === nodeId ? from.isTakeoverSeen : isPromoted && from !== null,
      }
    }
    // It has joined the other primary in a ring, and not replaced it.
    this.recent = this.recent.filter(
      (each) => !(each.toId === nodeId && each.from?.failedAtMs === null && group.sources?.includes(each.from.nodeId)),
    )
    const failover = this.recent.findLast((each) => each.groupId === groupId)
    if (failover?.toId === nodeId && forkedAt !== undefined)
      Object.assign(failover, { forkedAt, epoch: epochIn(group) })
  }
}

/**
 * The successor in a switchover may fail before its first poll as primary, and then shows only as the lock's holder.
 * The next failover is from that successor: the operation has checked that its predecessor lost nothing.
 */
function noteUnpolledSuccessor(group: Group, observations: readonly NodeObservation[]): void {
  const holder = observations.find(
    ({ nodeId, groups }) => groups.length === 0 && observations.some(({ lockHolderId }) => lockHolderId === nodeId),
  )
  if (holder === undefined || !group.primary?.failedAtMs || !group.standbys.delete(holder.nodeId)) return
  group.primary = { ...unpolledPrimary(holder.nodeId, holder.atMs), failedAtMs: holder.atMs }
}

/**
 * Freezes the position at the first failure: what a member writes after a restart, such as a checkpoint, is not a lost
 * write.
 */
function updatePrimary(primary: Primary, groupId: string, { moment, lastResponseOf }: IncidentSnapshot): void {
  const observation = moment.observations.find(({ nodeId }) => nodeId === primary.nodeId)
  if (observation === undefined || primary.failedAtMs !== null) return
  const isLed = (each: GroupObservation): boolean => each.groupId === groupId && each.role === 'primary'
  const group = observation.groups.find(isLed)
  if (group !== undefined) return notePosition(primary, observation, group)
  primary.failedAtMs = observation.atMs
  const last = lastResponseOf?.(primary.nodeId)
  const lastGroup = last?.groups.find(isLed)
  if (last && lastGroup && last.atMs > primary.seenAtMs && last.atMs <= observation.atMs)
    notePosition(primary, last, lastGroup)
}

function notePosition(primary: Primary, observation: NodeObservation, group: GroupObservation): void {
  const position = positionIn(group)
  if (position === null) return
  const committedAtMs = observation.progress?.committedAtMs
  const showsCommits = committedAtMs !== undefined
  // That time is rounded down to the second.
  const wasBusy = (committedAtMs ?? -Infinity) > primary.seenAtMs - 1_000
  if (!showsCommits || wasBusy) primary.written = position
  Object.assign(primary, { position, epoch: epochIn(group), showsCommits, wasBusy, seenAtMs: observation.atMs })
}

function updateCopies(primary: Primary, groupId: string, observations: readonly NodeObservation[]): void {
  const { copies, followers, failedAtMs } = primary
  if (failedAtMs !== null && observations.some(({ nodeId, groups }) => nodeId === primary.nodeId && groups.length > 0))
    primary.hasReturned = true
  if (primary.hasReturned) return
  for (const { nodeId, groups } of observations) {
    const group = groups.find((each) => each.groupId === groupId)
    const follows = group?.leaderId === primary.nodeId || (group?.leaderId === null && followers.has(nodeId))
    if (!follows || !isStandby(group) || group.isFedFromArchive) {
      followers.delete(nodeId)
      continue
    }
    followers.add(nodeId)
    const applied = knownOr(group.log.applied, null)
    if (applied !== null) copies.set(nodeId, applied)
  }
}

/** Returns the standby that has the most beyond the fork point, if that is more than the primary was seen to have. */
function bestWitness(
  { position, copies, failedAtMs }: Primary,
  fork: Position,
  toId: string,
): { readonly nodeId: string; readonly missing: bigint } | undefined {
  const seen = position && lostAmount(fork, position)
  if (seen === null || failedAtMs === null) return undefined
  // A standby's errant transactions are not the primary's.
  const ofPrimary = ({ streams, ...copy }: Position): Position => {
    const counts = Object.entries(streams?.counts ?? {}).filter(([id]) => position?.streams?.counts[id] !== undefined)
    return { ...copy, ...(streams && { streams: { ...streams, counts: Object.fromEntries(counts) } }) }
  }
  return [...copies]
    .map(([nodeId, copy]) => ({ nodeId, missing: lostAmount(fork, ofPrimary(copy)) ?? 0n }))
    .filter(({ nodeId, missing }) => nodeId !== toId && missing > seen)
    .sort((one, other) => Number(other.missing - one.missing))[0]
}

/**
 * Returns the fork point in the former primary's lineage. A successor that never followed it forked from the parent
 * lineage, and has none of its log beyond that offset. A small surplus proves nothing, since promotions write log too.
 */
function comparableFork({ from, forkedAt }: Failover): Position | null {
  if (!forkedAt || !from?.position || forkedAt.lineage !== from.parentLineage) return forkedAt
  const fork = { ...forkedAt, lineage: from.position.lineage }
  return (lostAmount(fork, from.position) ?? 0n) > IDLE_BYTES_MAX ? fork : forkedAt
}

/**
 * Returns null while it is too early to decide: the fork point is still expected, or the former primary still accepts
 * writes and has lost none yet.
 */
export function assessLostWrites(
  snapshot: IncidentSnapshot,
  failover: Failover,
): Pick<RecordedLoss, 'finding' | 'sentence' | 'isIdle'> | null {
  const { groupId, from, toId, atMs, epoch = null } = failover
  const forkedAt = comparableFork(failover)
  const lastPosition = from?.position ?? null
  const missing = lastPosition && forkedAt && lostAmount(forkedAt, lastPosition)
  if (missing === null && lastPosition !== null && snapshot.derivation.atMs - atMs < LIMITS.forkExpectedMs) return null
  const ids = { groupId, formerPrimaryId: from?.nodeId ?? null, newPrimaryId: toId }
  const leader = memberName(snapshot, toId)
  if (from === null || lastPosition === null || missing === null) {
    const finding = { ...ids, verdict: 'unknown', atLeast: null, unit: null, seenBeforeMs: null } as const
    return {
      finding,
      sentence: incidentMessage(
        lastPosition === null ? 'incident.loss.unknown.position' : 'incident.loss.unknown.fork',
        { leader },
      ),
    }
  }
  // A hung primary may be replaced before the console's request times out.
  const beforeMs = Math.round(
    Math.min(from.failedAtMs ?? Math.max(atMs, from.seenAtMs), from.seenAtMs > atMs ? Infinity : atMs) - from.seenAtMs,
  )
  const witness = forkedAt === null ? undefined : bestWitness(from, forkedAt, toId)
  const [count, name] = [Number(witness?.missing ?? missing), memberName(snapshot, from.nodeId)]
  const finding = {
    ...ids,
    verdict: count > 0 ? 'lost' : 'none-known',
    atLeast: count,
    unit: lastPosition.unit,
    seenBeforeMs: beforeMs,
    ...(forkedAt && { fork: { position: positionLabel(forkedAt), formerEpoch: from.epoch, newEpoch: epoch } }),
  } as const
  if (count === 0)
    return from.failedAtMs === null
      ? null
      : { finding, sentence: incidentMessage('incident.loss.none', { leader, name, beforeMs }) }
  const unseen = count - Number(missing)
  const mayBeIdle =
    unseen === 0 ||
    (from.showsCommits === true && !from.wasBusy && lastPosition.unit === 'bytes' && unseen <= IDLE_BYTES_MAX)
  const seenKey = witness
    ? 'incident.loss.seen-on'
    : from.seenAtMs > atMs
      ? 'incident.loss.seen-after'
      : 'incident.loss.seen-before'
  const amount = lastPosition.unit === 'bytes' ? { amount: formatBytes(count) } : { count }
  return {
    finding,
    isIdle: mayBeIdle && (forkedAt && from.written && lostAmount(forkedAt, from.written)) === 0n,
    sentence: incidentMessage(`incident.loss.${lastPosition.unit}`, {
      ...amount,
      leader,
      name,
      seenKey,
      beforeMs,
      ...(witness && { standby: memberName(snapshot, witness.nodeId) }),
    }),
  }
}

export const wasLossPolled = ({ finding, isIdle }: Pick<RecordedLoss, 'finding' | 'isIdle'>): boolean =>
  finding.verdict === 'lost' && isIdle !== true

/** Bytes prove nothing here, since they may be heartbeats. */
const lostInFiles = ({ onHost }: RecordedLoss): number => (onHost?.unit === 'transactions' ? (onHost.count ?? 0) : 0)

export const hasLostWrites = (loss: RecordedLoss): boolean => wasLossPolled(loss) || lostInFiles(loss) > 0

export function adviceOnLoss({ formerPrimary, onHost, isWipe, holderId }: RecordedLoss): string {
  if (isWipe) return 'advice.loss-wiped'
  if (onHost?.state === 'saved' || onHost?.state === 'on-disk') return `advice.loss-${onHost.state}`
  if (holderId !== undefined) return 'advice.loss-on-standby'
  return formerPrimary === undefined ? 'advice.save-former-primary' : `advice.loss-${formerPrimary}`
}

/** The count from the former primary's files replaces what the polls saw. */
function countedMessage(loss: RecordedLoss): HealthIssue['sentence'] {
  const { name } = loss.sentence.parameters
  return incidentMessage('incident.found.transactions', { count: lostInFiles(loss), ...(name && { name }) })
}

/** It is about the cluster, so a silence of the failed member does not cover it. All servers derive the same key. */
export const issueOfLoss = (clusterId: string, loss: RecordedLoss): HealthIssue => ({
  key: `data-lost:${loss.finding.groupId}:${loss.finding.formerPrimaryId}>${loss.finding.newPrimaryId}`,
  code: 'data-lost',
  severity: 'critical',
  clusterId,
  by: [loss.finding.newPrimaryId],
  sentence: lostInFiles(loss) > 0 ? countedMessage(loss) : loss.sentence,
  cause: loss.isWipe ? 'cause.unobserved' : 'cause.failover-loss',
  advice: adviceOnLoss(loss),
})

/**
 * Records that the former primary is back as a second primary. A restart makes its log position incomparable, so only
 * a commit proves a loss. One that the first poll shows may predate the failover.
 */
export function noteSplitBrain(loss: RecordedLoss, snapshot: IncidentSnapshot): void {
  const { formerPrimaryId, newPrimaryId } = loss.finding
  const former = snapshot.moment.observations.find(({ nodeId }) => nodeId === formerPrimaryId)
  if (former === undefined || former.atMs <= loss.atMs || loss.formerPrimary === 'rejoined' || wasLossPolled(loss))
    return
  const ids = [former.nodeId, newPrimaryId]
  const isSplit = snapshot.derivation.issues.some(
    ({ code, nodeIds }) => code === 'two-primaries' && ids.every((id) => nodeIds?.includes(id)),
  )
  if (!isSplit) return
  const names = { name: memberName(snapshot, former.nodeId), leader: memberName(snapshot, newPrimaryId) }
  loss.split ??= { sinceMs: former.atMs, sentence: incidentMessage('incident.loss.split', names) }
  if ((former.progress?.committedAtMs ?? -Infinity) <= loss.split.sinceMs) return
  loss.finding = {
    ...loss.finding,
    verdict: 'lost',
    atLeast: 1,
    unit: 'entries',
    seenBeforeMs: loss.finding.seenBeforeMs ?? 0,
  }
  loss.sentence = incidentMessage('incident.loss.entries', { ...names, count: 1, seenKey: 'incident.loss.seen-after' })
  loss.isIdle = false
}

export function noteRejoin(loss: RecordedLoss, { moment }: IncidentSnapshot): void {
  if (loss.formerPrimary === 'rejoined') return
  const { groupId, formerPrimaryId, newPrimaryId } = loss.finding
  const groupAt = (id: string | null): GroupObservation | undefined =>
    moment.observations.find(({ nodeId }) => nodeId === id)?.groups.find((each) => each.groupId === groupId)
  if (
    groupAt(formerPrimaryId)?.leaderId === newPrimaryId ||
    groupAt(newPrimaryId)?.peers.some(({ id }) => id === formerPrimaryId)
  )
    loss.formerPrimary = 'rejoined'
  else if (groupAt(formerPrimaryId) !== undefined) loss.formerPrimary = 'running'
  else delete loss.formerPrimary
}
