/** Which group of a cluster a query means. */
import type { ClusterQuery } from '#contract/discovery'
import { fail, filterByName, ok, t, type Result, type Text } from '#core/base'
import { defaultGroupId, needsGroup, resolvableGroupIds, type ResolverInput } from '#core/observe'
import type { Incumbent } from './incumbents'

const GROUPS_HINTED_MAX = 5

export interface ClusterMemory {
  readonly hasElections: boolean
  readonly incumbent: Incumbent | undefined
}

/** Returns the id of the group that a query means; null for the cluster. */
export function groupOf(
  input: ResolverInput,
  { group, role }: ClusterQuery,
): Result<string | null, 'not-found' | 'group-needed'> {
  if (group === undefined && (role === 'any' || !needsGroup(input))) return ok(null)
  const ids = resolvableGroupIds(input)
  const hint = (): Text => t`The cluster’s groups include ${ids.slice(0, GROUPS_HINTED_MAX).join(', ')}.`
  if (group === undefined) return fail('group-needed', t`The cluster has several groups. Specify one.`, hint())
  // A cluster whose members have never responded may have any group.
  if (ids.length === 0 || ids.includes(group)) return ok(group)
  const [only, ...others] = filterByName(ids, group, (id) => [id, id.slice(id.lastIndexOf('/') + 1)])
  return only !== undefined && others.length === 0
    ? ok(only)
    : fail('not-found', t`The cluster has no group called ${group}.`, hint())
}

/** A query that names the only data group shares the cluster's memory. */
export function meansCluster(input: ResolverInput, { clusterId, group }: ClusterQuery, memory: ClusterMemory): boolean {
  if (group === undefined || memory.hasElections || needsGroup(input)) return false
  const [named, only] = [groupOf(input, { clusterId, group, role: 'any' }), defaultGroupId(input)]
  if (only !== '') return named.ok && named.value === only
  return memory.incumbent !== undefined && !resolvableGroupIds(input).includes(group)
}
