/** Finds the leaders that failed, restarted or were replaced, with no proof that their writes were kept. Pure. */
import { dataGroupOf, recordOf, termsOf, wasReplaced, type LeadershipHistory } from '#core/leadership'
import { isDown, type GroupObservation } from '#core/observation'
import { isLeaderRole } from '#core/observe/group-state'
import { isAccountedFor } from '../failovers'
import type { IncidentRecord } from '../incident-record'
import { INCIDENT_LIMITS } from '../limits'
import { memberName, type IncidentSnapshot } from '../symptoms'

const QUORUM_LOST = 'quorum-lost'

/** True if other members hold every write that the group's leader has acknowledged. */
function isReplicatedFirst(group: GroupObservation, snapshot: IncidentSnapshot, hasLostQuorum: boolean): boolean {
  const { rule, waitsFor, isr } = group
  if (rule === 'isr') return (isr?.ids.length ?? 0) > 1
  // The members of a managed cluster prove themselves that their logs are whole.
  if (rule !== 'primary') return snapshot.lab !== null || !(snapshot.rollsBack === true || hasLostQuorum)
  if (waitsFor === undefined || waitsFor.count === 0 || waitsFor.refusesBy !== undefined) return false
  const holders = snapshot.moment.observations.filter(
    ({ nodeId, reachability }) => reachability === 'ok' && waitsFor.among.includes(nodeId),
  )
  return holders.length > Math.max(0, waitsFor.among.length - waitsFor.count)
}

/** `involvedIds` are the members of the incident. */
export function unprovenIdsOf(
  { facts, failover, losses = [], keys, sinceMs }: IncidentRecord,
  involvedIds: readonly string[],
  snapshot: IncidentSnapshot,
  { members, terms, restarts }: LeadershipHistory,
): string[] {
  const { moment, derivation } = snapshot
  const reportOf = (id: string) => recordOf(members, id).lastReport
  const anyGroups = moment.observations.flatMap((each) => dataGroupOf(each) ?? []).slice(0, 1)
  const lacksQuorum = derivation.issues.some(({ code }) => code === QUORUM_LOST)
  const isExposed = (groups: readonly GroupObservation[], hasLostQuorum = lacksQuorum): boolean =>
    groups.some((group) => !isReplicatedFirst(group, snapshot, hasLostQuorum))
  const failed = moment.observations.flatMap(({ nodeId: id, reachability, plannedStop, isOtherCluster }) => {
    const isGone = (isDown(reachability) || reachability === 'timeout' || isOtherCluster) && !plannedStop
    const led = reportOf(id)?.groups.filter(isLeaderRole) ?? (terms.at(-1)?.leaderId === id ? anyGroups : [])
    const current = led.filter(({ groupId }) => !wasReplaced(id, { terms: termsOf(terms, groupId) }))
    return isGone && involvedIds.includes(id) && isExposed(current) ? id : []
  })
  const lasting = (facts?.unprovenIds ?? []).filter((id) => {
    const poll = moment.observations.find(({ nodeId }) => nodeId === id)
    const group = dataGroupOf(poll)
    // A replaced primary may come back in its former role.
    const isReplaced = losses.some(({ finding }) => finding.formerPrimaryId === id)
    const leadsAgain = group !== undefined && isLeaderRole(group) && !recordOf(members, id).baseline && !isReplaced
    return !leadsAgain && isExposed(reportOf(id)?.groups ?? anyGroups)
  })
  const replaced = moment.expected.flatMap(({ id }) =>
    losses.length === 0 && memberName(snapshot, id) === failover?.from && isExposed(anyGroups) ? id : [],
  )
  const restarted = restarts.flatMap(({ memberId, verdict, atMs }) => {
    const isDuring = atMs >= sinceMs - INCIDENT_LIMITS.aftermathMs && involvedIds.includes(memberId)
    return isDuring && verdict !== 'kept' && isExposed(anyGroups, keys.includes(QUORUM_LOST)) ? memberId : []
  })
  return [
    ...new Set([...[...failed, ...lasting, ...replaced].filter((id) => !isAccountedFor(id, losses)), ...restarted]),
  ]
}
