/** Explains what has happened to the members of one cluster. Pure. */
import { OUTCOMES } from '#core/observe/causes'
import { startsOf } from '../runs'
import { TIMING } from './capture'
import { withContainerFate } from './container'
import { explainFailure } from './failure'
import { findFault, findLock, onlyBreaksReplication, shows } from './faults'
import {
  between,
  byTime,
  cause,
  hasCause,
  kindOf,
  noCause,
  observed,
  type Case,
  type Finding,
  type Member,
} from './finding'
import type { Line } from './lines'
import { findPartition } from './partition'

const { slackMs, togetherMs, shutdownMs } = TIMING

/** These also follow from other faults, or merely accompany them. */
const isWeak = ({ key }: Finding): boolean =>
  [
    'slow-disk',
    'connection-limit',
    'store-lost',
    'flow-control',
    'overload',
    'slow-command.inferred',
    ...OUTCOMES,
  ].includes(key)

const isDisruption = (incident: Case): boolean =>
  shows(incident, 'down', 'leadership', 'store', 'writes', 'replication', 'network')

/** Adds what has kept a failed member from recovering. Once a replica runs again, that is the cause. */
function withAftermath(failure: readonly Finding[], member: Member, incident: Case): readonly Finding[] {
  const failedAtMs = Math.max(...failure.map(({ atMs }) => atMs))
  const fault = findFault(member, { ...incident, earliestMs: failedAtMs }, Infinity)
  if (!fault || isWeak(fault) || fault.atMs <= failedAtMs || failure.some((each) => kindOf(each) === kindOf(fault)))
    return failure
  return [...(member.downtime?.isOver !== false && !member.wasLeader ? failure.map(noCause) : failure), fault]
}

function explainMember(member: Member, incident: Case, isAboutFailure: boolean): readonly Finding[] {
  const { sinceMs } = incident
  const failure = isDisruption(incident) ? withContainerFate(explainFailure(member, incident), member, sinceMs) : []
  const failedAtMs = failure[0]?.atMs ?? Infinity
  const beganWithFailure = hasCause(failure) && failedAtMs <= sinceMs + slackMs
  const fault = beganWithFailure ? undefined : findFault(member, incident, failedAtMs)
  const hasLockQueue = (findLock(member, incident)?.atMs ?? Infinity) <= sinceMs + togetherMs
  // A cause precedes its effect: a later kill explains neither a lock queue, nor alerts that show nobody down.
  const isLate =
    !isAboutFailure && failedAtMs > sinceMs + togetherMs && failure.some((each) => kindOf(each) === 'killed')
  if (isLate && (hasLockQueue || !shows(incident, 'down', 'leadership'))) return fault ? [fault] : []
  if (fault) return [fault, ...failure.filter((each) => kindOf(each) !== kindOf(fault)).map(noCause)]
  if (failure.length === 0) return []
  const isFirstFailure = isAboutFailure && (member.downtime?.upAtMs ?? 0) <= sinceMs + shutdownMs
  // A much later stop or reboot is somebody's remedy.
  const isRemedy = ({ key, atMs }: Finding): boolean =>
    !isFirstFailure && atMs > sinceMs + togetherMs && /^(stopped|deleted|rebooted|recreated|removed)/.test(key)
  return withAftermath(
    failure.map((each) => (isRemedy(each) ? noCause(each) : each)),
    member,
    incident,
  )
}

function silentHost(member: Member): Finding[] {
  const { downtime, hostSilentAtMs } = member
  if (downtime === null || hostSilentAtMs === null || member.hasLiveNeighbour) return []
  const { downAtMs, refusedAtMs, untilMs } = downtime
  if (refusedAtMs === downAtMs || hostSilentAtMs > untilMs) return []
  const proofs = [observed('silent', member, downAtMs), observed('host-silent', member, hostSilentAtMs)] as const
  return [noCause(cause('host-silent', member, downAtMs, ...proofs))]
}

/** A replica keeps failing to connect, although every member has run throughout. */
function unreachableSource(member: Member, members: readonly Member[], incident: Case): Finding[] {
  const recent = (lines: readonly Line[]): Line[] => between(lines, incident.sinceMs - togetherMs, Infinity)
  const haveRun = members.every((each) => each.downtime === null && recent(startsOf(each)).length === 0)
  const [first, ...later] = recent(member.lines).filter(({ isOfSource }) => isOfSource)
  return first && later.length > 0 && haveRun && shows(incident, 'replication') && !shows(incident, 'leadership')
    ? [cause('source-unreachable', member, first.atMs, first)]
    : []
}

/** What was there at the start comes before what the evidence dates later. */
function rankFindings(members: readonly Member[], incident: Case): Finding[] {
  const { sinceMs, nodeIds, alertedNodeIds = [] } = incident
  const isNamed = ({ nodeId }: Member): boolean => nodeIds.includes(nodeId)
  const isEarly = ({ atMs }: Finding): boolean => atMs <= sinceMs + togetherMs
  const isAboutFailure = incident.isAboutMember && members.some(isNamed)
  const locks = isAboutFailure ? [] : members.flatMap((member) => findLock(member, incident) ?? [])
  const isLockQueue = locks.some(isEarly) && !shows(incident, 'leadership', 'store', 'network')
  const suspects = members.filter((member) => {
    if (isNamed(member)) return true
    // One member's failure does not explain another's, and an earlier one has an incident of its own.
    if (isAboutFailure || (member.downtime?.downAtMs ?? Infinity) < sinceMs - shutdownMs) return false
    return member.wasLeader || (!isLockQueue && (nodeIds.length === 0 || shows(incident, 'leadership', 'writes')))
  })
  const joined = members.filter((member) => alertedNodeIds.includes(member.nodeId) && !suspects.includes(member))
  // A cause precedes its effect. A much later failure belongs to the incident only through an alert of its own.
  const isTooLate = ({ atMs, member }: Finding): boolean =>
    isLockQueue && !shows(incident, 'down') && member.downtime !== null && atMs > sinceMs + togetherMs
  const findings = [
    ...suspects.flatMap((member) => explainMember(member, incident, isAboutFailure)),
    ...joined.flatMap((member) => explainMember(member, incident, false)).filter((each) => !isWeak(each)),
  ]
    .filter((each) => !isTooLate(each))
    .sort(byTime)
  const strong = findings.filter((each) => !isWeak(each))
  if (hasCause(strong.filter(isEarly))) return strong
  const hasEnded = strong.some(isEarly)
  const partition = isDisruption(incident) && !hasEnded && !isLockQueue ? findPartition(members, incident) : undefined
  // A partition between others does not explain why a member is silent.
  if (partition && (!isAboutFailure || members.some((each) => isNamed(each) && each.host === partition.member.host)))
    return [partition, ...strong]
  const isOutranked = hasEnded || hasCause(strong.filter((each) => !onlyBreaksReplication(each)))
  return [
    ...locks.filter(isEarly),
    ...(isOutranked ? strong : findings),
    ...locks.filter((each) => !isEarly(each)),
    ...suspects.flatMap(silentHost),
    ...(hasCause(findings) ? [] : suspects.flatMap((each) => unreachableSource(each, members, incident))),
  ]
}

export function explainCluster(members: readonly Member[], incident: Case): Finding[] {
  const findings = between(rankFindings(members, incident), -Infinity, (incident.untilMs ?? Infinity) + slackMs)
  const leaderFailedAtMs = members.find(({ wasLeader, downtime }) => wasLeader && downtime)?.downtime?.downAtMs
  // Broken replication follows from a failover, and must not pass for its cause.
  const followsFailover = (finding: Finding): boolean =>
    onlyBreaksReplication(finding) &&
    (finding.atMs > (leaderFailedAtMs ?? Infinity) || (finding.member.wasLeader && finding.key === 'diverged'))
  return hasCause(findings.filter((each) => !followsFailover(each))) ? findings : findings.map(noCause)
}
