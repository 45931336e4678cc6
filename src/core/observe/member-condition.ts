/** The one judgement of a member that the header, the overview and the topology show. */
import type { Condition } from './condition'
import type { ClusterDerivation, HealthIssue, TopologyNode } from './types'

export const leads = ({ role, isDeposed }: TopologyNode): boolean =>
  (role === 'leader' || role === 'primary') && !isDeposed

/** An issue that is too brief to change the cluster's state changes no member's either. */
export function issueOf({ id }: TopologyNode, { need, issues }: ClusterDerivation): HealthIssue | undefined {
  if (need === 'well') return undefined
  const own = issues.filter(
    ({ nodeId, nodeIds, severity }) => severity !== 'info' && (nodeId === id || nodeIds?.includes(id)),
  )
  return (
    own.find(
      ({ severity, stopsWrites, stopsSomeWrites }) => stopsWrites ?? stopsSomeWrites ?? severity === 'critical',
    ) ?? own.find(({ isRuleOff }) => !isRuleOff)
  )
}

export function memberConditionOf(node: TopologyNode, derivation: ClusterDerivation): Condition {
  if (node.reachability === 'stopped' || node.plannedStop) return 'stopped'
  if (node.joining) return issueOf(node, derivation) ? 'degraded' : 'healthy'
  if (node.stale || node.isUnobserved || node.reachability === 'unknown') return 'unknown'
  if (node.reachability !== 'ok') return 'down'
  return (node.fault ?? node.isDeposed ?? node.isProvenByzantine ?? issueOf(node, derivation)) ? 'degraded' : 'healthy'
}

/** Includes those that are down, and so report no role. */
export const watcherIdsOf = ({ groups, topology }: ClusterDerivation): ReadonlySet<string> =>
  new Set([
    ...topology.nodes.flatMap(({ id, isWatcher }) => (isWatcher ? id : [])),
    ...groups.flatMap(({ kind, members }) => (kind === 'watchers' ? members.map(({ nodeId }) => nodeId) : [])),
  ])

export const isLeaderless = ({ store, rule }: ClusterDerivation): boolean => store !== undefined || rule === 'last-view'
