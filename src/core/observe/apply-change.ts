import type { ClusterMoment, NodeObservation } from '../observation'
import { isSameMemberList } from './member-list'

const SHARING_GROUPS_MAX = 2

/** Returns the moment updated with `observation`. An observation older than the member's current one is ignored. */
export function applyChange(moment: ClusterMoment, observation: NodeObservation): ClusterMoment {
  const index = moment.observations.findIndex((known) => known.nodeId === observation.nodeId)
  const known = moment.observations[index]
  if (known !== undefined && known.atMs > observation.atMs) return moment
  const shared = withSharedMemberLists(observation, known ?? moment.observations[0])
  const observations = known === undefined ? [...moment.observations, shared] : moment.observations.with(index, shared)
  return { ...moment, atMs: Math.max(moment.atMs, observation.atMs), observations }
}

/**
 * Reuses the previous member list if the new one is equal, so that later comparisons are by identity. Every response
 * repeats that list.
 */
function withSharedMemberLists(observation: NodeObservation, known: NodeObservation | undefined): NodeObservation {
  // Thousands of groups are compared by identity, which a copy would break.
  if (observation.groups.length > SHARING_GROUPS_MAX) return observation
  const groups = observation.groups.map((group, i) => {
    const members = known?.groups[i]?.members
    return Array.isArray(group.members) &&
      Array.isArray(members) &&
      group.members !== members &&
      isSameMemberList(group.members, members)
      ? { ...group, members }
      : group
  })
  return groups.some((group, i) => group !== observation.groups[i]) ? { ...observation, groups } : observation
}
