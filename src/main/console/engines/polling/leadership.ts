/** What in the members' observations shows that a failover may be in progress. Pure. */
import { diff } from '../../../../core/base'
import type { GroupObservation, NodeObservation } from '../../../../core/observation'

/** `liveness`: a member has failed or returned. `leadership`: a role, leader, epoch or replication link has changed. */
export type Change = 'liveness' | 'leadership'

const leads = ({ role }: GroupObservation): boolean => role === 'leader' || role === 'primary'

export const leadsAnyGroup = ({ groups }: NodeObservation): boolean => groups.some(leads)

/** True if a responding member is in a group that no responding member leads. */
export function lacksLeader(observations: readonly NodeObservation[]): boolean {
  const groups = observations.flatMap((each) => each.groups).filter(({ kind }) => kind !== 'watchers')
  const led = new Set(groups.filter(leads).map(({ groupId }) => groupId))
  return groups.some(({ groupId }) => !led.has(groupId))
}

/** `up` is not compared: it comes and goes with the heartbeats of a healthy cluster. */
const livenessOf = ({ reachability, peerStatus = {} }: NodeObservation) => [
  reachability,
  Object.keys(peerStatus)
    .filter((id) => peerStatus[id] === 'down')
    .sort(),
]

const leadershipOf = ({ role, leaderId, fence, writesRefused, peers }: GroupObservation) => [
  role,
  leaderId,
  fence,
  writesRefused ?? null,
  peers.map(({ id }) => id).sort(),
]

/** Compares two observations of one member. A group that was created or deleted is no change. */
export function changeBetween(before: NodeObservation, after: NodeObservation): Change | null {
  if (diff(livenessOf(before), livenessOf(after)) !== undefined) return 'liveness'
  if (before.isSwitchingOver !== true && after.isSwitchingOver === true) return 'leadership'
  if (after.lockHolderId !== undefined && after.lockHolderId !== before.lockHolderId) return 'leadership'
  if (after.groups.every((group, at) => group === before.groups[at])) return null
  const earlier = new Map(before.groups.map((group) => [group.groupId, group]))
  const hasChanged = (group: GroupObservation): boolean => {
    const was = earlier.get(group.groupId) ?? group
    return was !== group && diff(leadershipOf(was), leadershipOf(group)) !== undefined
  }
  return after.groups.some(hasChanged) ? 'leadership' : null
}
