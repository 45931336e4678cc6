/** Tells a member from a server at its address that has formed a cluster of its own. Pure. */
import { knownOr, type NodeObservation, type ReportedMember } from '../../../../core/observation'
import { memberListKey, type MembershipReport } from './membership'

/** Returns the members of the consensus group that it leads; null unless that is its only group. */
function ledMembers({ groups: [group, other] }: Pick<NodeObservation, 'groups'>): readonly ReportedMember[] | null {
  if (group?.role !== 'leader' || (group.rule ?? 'majority') !== 'majority' || other !== undefined) return null
  return knownOr(group.members, null)
}

/**
 * A forced restart keeps the cluster's id, and some engines have none. Such a server leads a group without a majority
 * that has its own leader, and still counts the member. The verdict stands while any of them does.
 */
export function hasSeceded(
  memberId: string,
  report: Pick<NodeObservation, 'groups'>,
  latest: ReadonlyMap<string, NodeObservation>,
): boolean {
  const own = ledMembers(report)
  if (own === null) return false
  const others = [...latest.values()].filter(
    ({ nodeId, groups: [group] }) =>
      nodeId !== memberId &&
      !own.some(({ id }) => id === nodeId) &&
      group?.groupId === report.groups[0]?.groupId &&
      knownOr(group?.members ?? [], []).some(({ id }) => id === memberId),
  )
  if (latest.get(memberId)?.isOtherCluster) return others.length > 0
  return others.some(
    (other) => 2 * others.length > (ledMembers(other)?.filter(({ voter }) => voter).length ?? Infinity),
  )
}

/** Returns the reports of the cluster that most endpoints serve. The larger cluster wins a tie. */
export function prevailingReports(
  reports: readonly MembershipReport[],
  forgetsMembers: boolean,
): readonly MembershipReport[] {
  const clusters = Map.groupBy(
    reports,
    ({ clusterId, members }) => `${clusterId} ${forgetsMembers ? '' : memberListKey(members ?? [])}`,
  )
  const sizeOf = ([first]: readonly MembershipReport[]): number => first?.members?.length ?? 0
  return [...clusters.values()].sort((one, other) => other.length - one.length || sizeOf(other) - sizeOf(one))[0] ?? []
}
