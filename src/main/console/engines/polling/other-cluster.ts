/** Tells a member from a server at its address that has formed a cluster of its own. Pure. */
import { knownOr, type ExpectedMember, type NodeObservation } from '#core/observation'
import type { MemberResponse } from '../engine'
import { memberListKey, type MembershipReport } from './membership'

const votersOf = ({ groups: [group] }: Pick<NodeObservation, 'groups'>): readonly string[] =>
  knownOr(group?.members ?? [], []).flatMap(({ id, voter }) => (voter ? [id] : []))

/** False only if the server says that it neither leads nor has a leader, as one that waits for its peers does. */
export const showsWorkingCluster = ({ groups }: Pick<NodeObservation, 'groups'>): boolean =>
  groups.length === 0 ||
  groups.some(({ role, leaderId }) => leaderId !== null || role === 'leader' || role === 'primary')

export interface FirstReport extends MembershipReport {
  readonly isWorking: boolean
}

/**
 * A forced restart keeps the cluster's id, and some engines have none. Such a server leads a group, or is about to,
 * without a majority that responds and still counts the member. The verdict stands while any of them does.
 */
export function hasSeceded(
  expectedId: string,
  { memberId, report }: Pick<MemberResponse, 'memberId' | 'report'>,
  latest: ReadonlyMap<string, NodeObservation>,
): boolean {
  const [group] = report.groups
  if (group === undefined || report.groups.length > 1 || (group.rule ?? 'majority') !== 'majority') return false
  const own = votersOf(report)
  if (!own.includes(memberId ?? '') || (group.role !== 'leader' && own.length > 1)) return false
  const others = [...latest.values()].filter(
    (other) =>
      other.nodeId !== expectedId &&
      !own.includes(other.nodeId) &&
      other.groups[0]?.groupId === group.groupId &&
      [expectedId, other.nodeId].every((id) => votersOf(other).includes(id)),
  )
  return others.some((other) => latest.get(expectedId)?.isOtherCluster ?? 2 * others.length > votersOf(other).length)
}

/** True if the server has shed a majority of the stored voters, and `hasSeceded` still lacks the poll of one. */
export function mayHaveSeceded(
  { memberId, report }: Pick<MemberResponse, 'memberId' | 'report'>,
  expected: readonly ExpectedMember[],
  latest: ReadonlyMap<string, NodeObservation>,
): boolean {
  const [own, stored] = [votersOf(report), expected.filter(({ voter }) => voter)]
  const gone = stored.filter(({ id }) => !own.includes(id))
  const isKnown = stored.some(({ id }) => id === memberId) && own.includes(memberId ?? '')
  const isElected = report.groups.length === 1 && (report.groups[0]?.rule ?? 'majority') === 'majority'
  return isElected && isKnown && 2 * gone.length > stored.length && gone.some(({ id }) => !latest.has(id))
}

/**
 * Returns the reports of the cluster that most endpoints serve. The larger cluster wins a tie, and then a working one.
 * Without an agreed member list the size says little, and comes last.
 */
export function prevailingReports(reports: readonly FirstReport[], forgetsMembers: boolean): readonly FirstReport[] {
  const clusters = new Map<string, readonly FirstReport[]>()
  for (const report of reports) {
    const key = `${report.clusterId} ${forgetsMembers ? '' : memberListKey(report.members ?? [])}`
    clusters.set(key, [...(clusters.get(key) ?? []), report])
  }
  const sizeOf = ([first]: readonly MembershipReport[]): number => first?.members?.length ?? 0
  const works = (cluster: readonly FirstReport[]): number => Number(cluster.some(({ isWorking }) => isWorking))
  const [best = []] = [...clusters.values()].sort((one, other) => {
    const [bySize, byWork] = [sizeOf(other) - sizeOf(one), works(other) - works(one)]
    return other.length - one.length || (forgetsMembers ? byWork || bySize : bySize || byWork)
  })
  return best
}
