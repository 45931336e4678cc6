import type { ClusterMoment, NodeObservation } from '../observation'
import { isSameList } from './roster'

const SHARING_GROUPS_MAX = 2

/** The moment after `observation` was made. An observation older than what is known of that member changes nothing. */
export function applyChange(moment: ClusterMoment, observation: NodeObservation): ClusterMoment {
  const index = moment.observations.findIndex((known) => known.nodeId === observation.nodeId)
  const known = moment.observations[index]
  if (known !== undefined && known.atMs > observation.atMs) return moment
  const shared = sharing(observation, known ?? moment.observations[0])
  const observations = known === undefined ? [...moment.observations, shared] : moment.observations.with(index, shared)
  return { ...moment, atMs: Math.max(moment.atMs, observation.atMs), observations }
}

/** Every answer repeats the list of members. An equal one is kept once, so that nothing has to compare it again. */
function sharing(observation: NodeObservation, known: NodeObservation | undefined): NodeObservation {
  // Thousands of groups are compared by identity, which a copy would break.
  if (observation.groups.length > SHARING_GROUPS_MAX) return observation
  const groups = observation.groups.map((group, i) => {
    const members = known?.groups[i]?.members
    return Array.isArray(group.members) &&
      Array.isArray(members) &&
      group.members !== members &&
      isSameList(group.members, members)
      ? { ...group, members }
      : group
  })
  return groups.some((group, i) => group !== observation.groups[i]) ? { ...observation, groups } : observation
}
