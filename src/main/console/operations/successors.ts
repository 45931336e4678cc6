/** Finds who has replaced the leader that a run has paused. Pure. */
import { knownOr, type ClusterMoment, type GroupObservation } from '#core/observation'

export const leads = ({ role }: GroupObservation): boolean => role === 'leader' || role === 'primary'

/** Returns the other members that lead a group of `leaderId`, by their word or a follower's, and did not before. */
export function successorsOf(leaderId: string, planned: ClusterMoment, now: ClusterMoment): string[] {
  const groups = planned.observations.find(({ nodeId }) => nodeId === leaderId)?.groups.filter(leads) ?? []
  const leadersIn = ({ observations }: ClusterMoment): string[] =>
    observations
      .filter(({ nodeId, reachability }) => nodeId !== leaderId && reachability === 'ok')
      .flatMap(({ nodeId, groups: reported }) =>
        reported
          .filter(({ groupId }) => groups.some((each) => each.groupId === groupId))
          .flatMap((group) => (leads(group) ? nodeId : (knownOr(group.leaderId, null) ?? []))),
      )
  const [before, after] = [leadersIn(planned), leadersIn(now)]
  return planned.expected.flatMap(({ id }) => (id !== leaderId && after.includes(id) && !before.includes(id) ? id : []))
}
