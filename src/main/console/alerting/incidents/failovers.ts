/** Words what a failover lost, merges it into an incident, and follows the former primary afterwards. Pure. */
import { judgementMessage } from '#contract/judgement-messages'
import { lossBetween, termOfReport, type Failover, type Loss, type Restart } from '#core/leadership'
import { knownOr, positionLabel, type GroupObservation } from '#core/observation'
import { formatBytes, formatNames, type HealthIssue, type LocalizedMessage } from '#core/observe'
import type { Account, RecordedLoss } from './account'
import { incidentMessage } from './incident-record'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { memberName, type IncidentSnapshot } from './symptoms'

type NameOf = (nodeId: string) => string

const SEEN_KEYS = {
  poll: 'incident.loss.seen-before',
  'both-primary': 'incident.loss.seen-after',
  standby: 'incident.loss.seen-on',
  'last-poll': 'incident.loss.seen-last',
  log: 'incident.loss.seen-in-log',
} as const

function sentenceOf(loss: Loss, { former, next }: Failover, nameOf: NameOf, holderId?: string): LocalizedMessage {
  const names = { leader: nameOf(next.leaderId ?? ''), ...(former?.leaderId && { name: nameOf(former.leaderId) }) }
  if (loss.verdict === 'unknown')
    return loss.atMostBytes
      ? incidentMessage('incident.loss.at-most', { ...names, amount: formatBytes(loss.atMostBytes) })
      : incidentMessage(`incident.loss.unknown.${loss.lacks}`, names)
  const { verdict, count, unit, basis, beforeMs, standbyId = holderId } = loss
  if (verdict === 'none-known') return incidentMessage('incident.loss.none', { ...names, beforeMs })
  const values = {
    ...names,
    ...(unit === 'bytes' ? { amount: formatBytes(count) } : { count }),
    ...(standbyId && { standby: nameOf(standbyId) }),
  }
  return holderId
    ? incidentMessage('incident.loss.on-standby', values)
    : incidentMessage(`incident.loss.${unit}`, { ...values, seenKey: SEEN_KEYS[basis], beforeMs })
}

/** `holderId` is the standby whose log stands for that of the former primary. */
export function recordOfLoss(failover: Failover, nameOf: NameOf, holderId?: string): RecordedLoss {
  const { former, next, atMs } = failover
  const loss = lossBetween(former, next)
  const { verdict, fork, atMostBytes } = loss
  const measured = loss.verdict === 'unknown' ? undefined : loss
  const epochs = { formerEpoch: former?.fence ?? null, newEpoch: next.fence ?? null }
  return {
    atMs,
    finding: {
      groupId: next.groupId || (former?.groupId ?? ''),
      formerPrimaryId: former?.leaderId ?? null,
      newPrimaryId: next.leaderId ?? '',
      verdict,
      atLeast: measured?.count ?? null,
      unit: measured?.unit ?? null,
      seenBeforeMs: measured?.beforeMs ?? null,
      ...(atMostBytes && { atMostBytes }),
      ...(fork && { fork: { position: positionLabel(fork), ...epochs } }),
    },
    sentence: sentenceOf(loss, failover, nameOf, holderId),
    isIdle: verdict === 'lost' && measured?.isIdle === true,
    ...(holderId && { holderId }),
  }
}

/**
 * Returns null while it is too early to decide: the fork point is still expected, or the former primary still accepts
 * writes and has lost none yet.
 */
export function polledLoss(failover: Failover, snapshot: IncidentSnapshot): RecordedLoss | null {
  const loss = recordOfLoss(failover, (id) => memberName(snapshot, id))
  const tenure = failover.former?.tenure
  const { verdict } = loss.finding
  const mayLearnFork = Boolean(tenure?.position) && snapshot.derivation.atMs - failover.atMs < LIMITS.forkExpectedMs
  if ((verdict === 'unknown' && mayLearnFork) || (verdict === 'none-known' && !tenure?.failure)) return null
  const poll = snapshot.moment.observations.find(({ nodeId }) => nodeId === failover.former?.leaderId)
  return poll?.reachability === 'timeout' || poll?.unreachedHost ? { ...loss, mayHaveRunOn: true } : loss
}

/** True if a finding covers all that the member acknowledged. Of one that may have run on, only its files tell. */
export const isAccountedFor = (memberId: string, losses: readonly RecordedLoss[]): boolean =>
  losses.some(
    ({ finding, mayHaveRunOn, onHost }) =>
      finding.formerPrimaryId === memberId && (!mayHaveRunOn || onHost?.state === 'none'),
  )

/** Returns what a standby without a source has replayed of the former timeline, beyond the primary's fork point. */
export function lossOnStandby(holderId: string, snapshot: IncidentSnapshot): RecordedLoss | null {
  const reports = snapshot.moment.observations.flatMap(({ nodeId, rivalOf, groups: [group] }) =>
    group ? { ...group, nodeId, rivalOf } : [],
  )
  const [primary, second] = reports.filter(({ role }) => role === 'primary')
  // A copy that was promoted for a drill has replaced nobody. The real primary may show only as a standby's source.
  const hasUnseenSource = reports.some(
    ({ leaderId }) => leaderId !== null && !reports.some(({ nodeId }) => nodeId === leaderId),
  )
  if (primary === undefined || second !== undefined || primary.rivalOf !== undefined || hasUnseenSource) return null
  const holder = reports.find(({ nodeId }) => nodeId === holderId)
  // In other logs, the surplus may be heartbeats, errant transactions, or the new primary's own writes.
  if (primary.forkedAt?.notation !== 'lsn' || holder?.leaderId !== null || holder.isFedFromArchive) return null
  const former = { ...termOfReport(null, holder), forkedAt: null, lastPosition: knownOr(holder.log.applied, null) }
  const failover = { former, next: termOfReport(primary.nodeId, primary), atMs: snapshot.derivation.atMs }
  const loss = recordOfLoss(failover, (id) => memberName(snapshot, id), holderId)
  return loss.finding.verdict === 'lost' ? { ...loss, isReconstructed: true } : null
}

/** For a leader that came back from a restart with less than it had, or may have. */
export function lossOfWipe(
  { atMs, groupId, memberId, verdict }: Pick<Restart, 'atMs' | 'groupId' | 'memberId' | 'verdict'>,
  sentence: LocalizedMessage,
): RecordedLoss {
  const uncounted = { formerPrimaryId: null, atLeast: null, unit: null, seenBeforeMs: null }
  const found = verdict === 'lost' ? verdict : 'unknown'
  return { atMs, finding: { ...uncounted, groupId, newPrimaryId: memberId, verdict: found }, sentence, isWipe: true }
}

export function lossOfRestart(restart: Restart, subject: string): RecordedLoss {
  const { abandoned = [] } = restart
  const sentence =
    restart.verdict === 'lost'
      ? judgementMessage('proof.went-back', { subject, detail: `${restart.from} → ${restart.to}` })
      : judgementMessage('proof.forced', { subject, names: formatNames(abandoned) })
  return { ...lossOfWipe(restart, sentence), ...(abandoned.length > 0 && { isForced: true }) }
}

/** Better evidence of a gap may name another successor. Polls that began after it may name another predecessor. */
function isSameFailover(loss: RecordedLoss, known: RecordedLoss): boolean {
  const [one, other] = [loss.finding, known.finding]
  const isOtherGroup = one.groupId !== '' && other.groupId !== '' && one.groupId !== other.groupId
  if (isOtherGroup || loss.isWipe !== known.isWipe) return false
  if (!loss.isReconstructed && !known.isReconstructed) return loss.atMs === known.atMs
  const hasSameSuccessor = one.newPrimaryId === other.newPrimaryId
  if (one.formerPrimaryId === null || other.formerPrimaryId === null) return hasSameSuccessor
  const hasSameFormer = one.formerPrimaryId === other.formerPrimaryId
  return loss.isReconstructed ? hasSameFormer : hasSameSuccessor && (hasSameFormer || one.verdict === 'unknown')
}

/** Returns what the record already has of the same failover. */
export const knownLoss = ({ losses }: Account, loss: RecordedLoss): RecordedLoss | undefined =>
  losses?.find((each) => isSameFailover(loss, each))

/** A poll from before a gap can prove a loss, but not that there was none. */
function supersedes(loss: RecordedLoss, known: RecordedLoss, growth: number): boolean {
  if (wasLossPolled(loss) !== wasLossPolled(known)) return wasLossPolled(loss)
  if (!wasLossPolled(loss) && (loss.isReconstructed || known.isReconstructed)) return loss.isReconstructed === true
  return (loss.finding.atLeast ?? -1) > (known.finding.atLeast ?? -1) * growth
}

/**
 * A finding only grows, by more than the factor `growth`. What else is known of the failover stays: its former
 * primary, its alert, and what its files hold. Returns the loss as the record has it.
 */
export function mergeLoss(record: Account, loss: RecordedLoss, growth = 1): RecordedLoss {
  const known = knownLoss(record, loss)
  if (known === undefined) record.losses = [...(record.losses ?? []), loss].slice(0, LIMITS.lossesMax)
  else if (supersedes(loss, known, growth)) {
    const formerPrimaryId = loss.finding.formerPrimaryId ?? known.finding.formerPrimaryId
    Object.assign(known, loss, { finding: { ...loss.finding, formerPrimaryId } })
  }
  return known ?? loss
}

export const wasLossPolled = ({ finding, isIdle }: Pick<RecordedLoss, 'finding' | 'isIdle'>): boolean =>
  finding.verdict === 'lost' && isIdle !== true

/** Bytes prove nothing here, since they may be heartbeats. */
const lostInFiles = ({ onHost }: RecordedLoss): number => (onHost?.unit === 'transactions' ? (onHost.count ?? 0) : 0)

export const hasLostWrites = (loss: RecordedLoss): boolean => wasLossPolled(loss) || lostInFiles(loss) > 0

/** A forced cluster has lost whatever only its former voters hold, and no poll can rule that out. */
export const needsSettling = (loss: RecordedLoss): boolean => hasLostWrites(loss) || loss.isForced === true

function adviceOnLoss(loss: RecordedLoss): string {
  const { formerPrimary, onHost, isWipe, isForced, isReconstructed, holderId } = loss
  if (isForced) return 'advice.loss-forced'
  if (isWipe) return isReconstructed ? 'advice.loss-wiped' : 'advice.loss-went-back'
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
  code: hasLostWrites(loss) ? 'data-lost' : 'other-cluster',
  severity: 'critical',
  clusterId,
  by: [loss.finding.newPrimaryId],
  sentence: lostInFiles(loss) > 0 ? countedMessage(loss) : loss.sentence,
  cause: loss.isWipe ? (loss.isReconstructed ? 'cause.unobserved' : 'cause.data-lost') : 'cause.failover-loss',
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
  loss.sentence = incidentMessage('incident.loss.split.committed', names)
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
