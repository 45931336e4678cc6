/** Where a test write may go. Pure. */
import type { ClusterView } from '../../../contract/clusters'
import type { NodeObservation } from '../../../core/observation'
import { leaderOf } from '../../../core/observe'

/**
 * The agreed leader, or where all members take writes the first that does. Null if there is none, if two claim to lead,
 * or if it reports that it refuses writes. `groupId` names the group with the canary's key, if the cluster has several.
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
        own?.writesRefused === undefined &&
        (leaderId === null ? own?.view !== undefined : nodeId === leaderId),
    ) ?? null
  )
}
