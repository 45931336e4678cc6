/**
 * Asks the pure rules of the planner and the gate about the repairs that an incident may advise. It reads only what
 * the polls have collected. The verdicts are stored among the incident's facts.
 */
import { isRunning, type Explanation, type Run } from '#contract/plans'
import { joined } from '#core/base'
import { knownOr, type GroupObservation, type NodeObservation, type Writes } from '#core/observation'
import { comebackOf, soleLeaderOf } from '#core/observe'
import { furthestReplica, isBeyond, isPromotable } from '#core/observe/furthest'
import { compareEpochs } from '#core/observe/group-state'
import type { Effect } from '#console/operations/effects'
import { judge } from '#console/operations/gate/judge'
import { replicasOf } from '#console/operations/gate/replication'
import type { Situation } from '#console/operations/gate/situation'
import { KEEPS_INTENT } from '#console/operations/gate/starts'
import { whyBlocking } from '#console/operations/refusals'
import { leaderFor, whyNoLeader } from '#console/operations/repair/leader'
import { lastReports } from '#console/operations/repair/start-role'
import { responds } from '#console/operations/restart/readiness'
import { memberName, type ClusterSnapshot } from '#console/operations/verb'
import type { Facts, MemberFact } from './facts'

/** A member's report on a group whose primary is promoted. */
type Report = GroupObservation & Pick<NodeObservation, 'nodeId' | 'rivalOf' | 'persistence'>

const reportsIn = (observations: readonly NodeObservation[]): Report[] =>
  observations.flatMap(({ groups: [group], nodeId, rivalOf, persistence }) =>
    group?.rule === 'primary' && ['data', 'shard'].includes(group.kind ?? 'data')
      ? { ...group, nodeId, ...(rivalOf && { rivalOf }), ...(persistence && { persistence }) }
      : [],
  )

const lastReportOf = (cluster: ClusterSnapshot, memberId: string): Report | undefined =>
  reportsIn(lastReports(cluster)).find(({ nodeId }) => nodeId === memberId)

/** A standby that has diverged seems to stream for a moment at each attempt, but never reaches the new epoch. */
function hasJoined(standby: Report, primary: Report): boolean {
  const [own, later] = [standby, primary].map(({ fence }) => knownOr(fence, null))
  return standby.leaderId === primary.nodeId && !(own && later && compareEpochs(own, later) === -1)
}

/** Returns the name of a responding member that holds writes which an unconfirmed claimant lacks. */
function memberAheadOf(cluster: ClusterSnapshot, claimant: Report | undefined): string | undefined {
  if (claimant?.rivalOf === undefined || claimant.nodeId === cluster.succession?.incumbentId) return undefined
  const ahead = reportsIn(cluster.moment.observations).find(
    (each) => each.nodeId !== claimant.nodeId && !hasJoined(each, claimant) && isBeyond(each, claimant.forkedAt),
  )
  return ahead && memberName(cluster, ahead.nodeId)
}

/** True for a former claimant that would come back as the only primary, although the writes to keep are elsewhere. */
function isSuperseded(cluster: ClusterSnapshot, memberId: string): boolean {
  const last = lastReportOf(cluster, memberId)
  const { incumbentId = null, abandonedIds = [] } = cluster.succession ?? {}
  if (last?.role !== 'primary' || incumbentId === null || incumbentId === memberId) return false
  return (
    abandonedIds.includes(memberId) ||
    replicasOf(cluster.moment, incumbentId).length > 0 ||
    memberAheadOf(cluster, last) !== undefined
  )
}

const groupsIn = ({ moment }: ClusterSnapshot): GroupObservation[] =>
  moment.observations.flatMap(({ groups }) => groups)

/** True for a member that may hold data, and has never responded to this console. */
function isUnseenServer(cluster: ClusterSnapshot, memberId: string): boolean {
  const isWatcher = groupsIn(cluster).some(
    ({ kind, members }) => kind === 'watchers' && knownOr(members, []).some(({ id }) => id === memberId),
  )
  return (
    !isWatcher && !lastReports(cluster).some(({ nodeId, reachability }) => nodeId === memberId && reachability === 'ok')
  )
}

/** True for an unseen member beside a primary that was promoted. */
const mayHaveLed = (cluster: ClusterSnapshot, memberId: string): boolean =>
  isUnseenServer(cluster, memberId) &&
  groupsIn(cluster).some(({ role, forkedAt }) => role === 'primary' && forkedAt !== undefined)

/**
 * For an unseen member while the watchers' primary is down. Whichever member returns first becomes the primary, and
 * the others copy whatever it holds.
 */
function firstReturnRiskOf(cluster: ClusterSnapshot, memberId: string): 'data' | 'superseded' | undefined {
  const primaryIds = groupsIn(cluster).flatMap(({ kind, leaderId }) =>
    kind === 'watchers' ? (knownOr(leaderId, null) ?? []) : [],
  )
  const isPrimaryDown = primaryIds.length > 0 && !primaryIds.some((id) => responds(cluster.moment, id))
  if (!isPrimaryDown || !isUnseenServer(cluster, memberId)) return undefined
  return primaryIds.includes(memberId) ? 'data' : 'superseded'
}

function returnRiskOf(cluster: ClusterSnapshot, memberId: string): MemberFact['risk'] {
  if (leaderFor(cluster, memberId) === null && isSuperseded(cluster, memberId)) return 'superseded'
  const comeback = comebackOf(memberId, cluster.moment, cluster.lastResponses ?? [])
  const isIncumbent = (cluster.succession?.incumbentId ?? memberId) === memberId
  // A copy that was polled later has not succeeded a primary from which replicas still stream.
  const stillLeads = isIncumbent && replicasOf(cluster.moment, memberId).length > 0
  if (comeback.kind === 'sound' && mayHaveLed(cluster, memberId)) return 'own-writes'
  if (comeback.kind === 'sound') return firstReturnRiskOf(cluster, memberId)
  if (stillLeads && 'leaderId' in comeback) return undefined
  if (comeback.kind !== 'unknown') return comeback.kind
  // A promotion keeps what the replicas hold, whatever the files have.
  return comeback.check === 'data' && comeback.candidateId !== null && isIncumbent ? 'sets-back' : comeback.check
}

/** Returns why the member may not give way to its leader, by a rejoin or a rebuild. */
function whyNotRejoin(situation: Situation, memberId: string, leaderId: string | undefined): Explanation | undefined {
  const { cluster } = situation
  const { moment, derivation, succession } = cluster
  if (leaderId === undefined) return soleLeaderOf(derivation) === memberId ? whyNoLeader(cluster, memberId) : undefined
  // The resolver names no primary for a cluster of several groups.
  if (!succession?.incumbentId && !succession?.primaryIds.length) return undefined
  const effect: Effect = { kind: responds(moment, memberId) ? 'replaces-data' : 'follows', memberId, leaderId }
  return judge([effect], situation)[0]
}

export function withVerdicts(member: MemberFact, situation: Situation): MemberFact {
  const { cluster } = situation
  const { nodeId } = member
  const isDown = member.state === 'down'
  const leader = leaderFor(cluster, nodeId)
  const last = lastReportOf(cluster, nodeId)
  const objection = whyNotRejoin(situation, nodeId, leader?.id)
  const [undone] = isDown ? KEEPS_INTENT.whyNot([{ kind: 'starts', memberId: nodeId }], situation) : []
  return {
    ...member,
    // A firewall refuses connections just as a host without the process does.
    mayRun: member.mayRun || (isDown && replicasOf(cluster.moment, nodeId).length > 0),
    risk: isDown ? returnRiskOf(cluster, nodeId) : undefined,
    leader: leader?.name ?? null,
    objection: objection && joined(objection.message, objection.advice),
    undoes: undone && joined(undone.message, undone.advice),
    reliesOnFiles: isDown && leader === null && last?.role === 'primary' && last.persistence !== undefined,
    isRival: last?.rivalOf !== undefined,
    behind: memberAheadOf(cluster, last),
  }
}

/** An operation that has stopped half way raises its own alert. */
export const blockingRun = (run: Run | null, verbs: readonly string[], writes: Writes): Facts['run'] =>
  run !== null && isRunning(run)
    ? { id: run.plan.id, by: run.operator, blocks: verbs.filter((verb) => whyBlocking(run, verb, writes) !== null) }
    : undefined

/** Finds the first group whose replicas have lost their primary, and the one of them that could take over. */
export function takeoverIn(cluster: ClusterSnapshot): Facts['takeover'] {
  const { moment } = cluster
  const reports = reportsIn(moment.observations)
  const ledIds = new Set(reports.flatMap(({ role, groupId }) => (role === 'primary' ? groupId : [])))
  const orphan = reports.find(({ groupId }) => !ledIds.has(groupId))
  if (orphan === undefined) return undefined
  const replicas = reports.filter(({ groupId }) => groupId === orphan.groupId)
  const isPrimaryHeard = moment.expected.some(
    ({ id }) =>
      !responds(moment, id) && replicasOf(moment, id).some((each) => replicas.some(({ nodeId }) => nodeId === each)),
  )
  const furthest = furthestReplica(replicas.map((each) => ({ ...each, group: each })))
  const nodeId = furthest && isPromotable(furthest) && !isPrimaryHeard ? furthest.nodeId : undefined
  return {
    candidate: nodeId === undefined ? null : { nodeId, name: memberName(cluster, nodeId) },
    mode: orphan.failover ?? 'automatic',
    shard: orphan.kind === 'shard' ? orphan.groupId : undefined,
    mayLackReplicas: !reportsIn(lastReports(cluster)).some(({ role }) => role === 'primary'),
  }
}
