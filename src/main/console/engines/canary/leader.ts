/** Selects the member that receives canary writes. Pure. */
import type { ClusterView } from '#contract/clusters'
import type { NodeObservation } from '#core/observation'
import { leaderOf } from '#core/observe'

/**
 * Returns the agreed leader, or the first writable member if all members accept writes. Returns null if there is none,
 * if two members claim to be leader, or if the leader reports that it refuses writes. `groupId` names the group that
 * holds the canary key, if the cluster has several.
 */
export function writableLeader(
  { moment, derivation }: Pick<ClusterView, 'moment' | 'derivation'>,
  groupId: string | undefined,
): NodeObservation | null {
  const group = groupId === undefined ? derivation : derivation.groups.find((each) => each.groupId === groupId)
  if (
    group === undefined ||
    (group.state !== 'quorate' && group.state !== 'at-risk') ||
    derivation.issues.some(({ code }) => code === 'two-primaries')
  )
    return null
  const leaderId = leaderOf(group)
  return (
    moment.observations.find(
      ({ nodeId, reachability, groups: [own] }) =>
        reachability === 'ok' &&
        (own?.writesRefused === undefined || own.stalledSinceMs !== undefined) &&
        (leaderId === null ? own?.view !== undefined : nodeId === leaderId),
    ) ?? null
  )
}
