/** What in the members' observations shows that a failover may be in progress. Pure. */
import { diff } from '#core/base'
import type { GroupObservation, NodeObservation } from '#core/observation'

/** `liveness`: a member has failed or returned. `leadership`: a role, leader, epoch or replication link has changed. */
export type Change = 'liveness' | 'leadership'

const leads = ({ role }: GroupObservation): boolean => role === 'leader' || role === 'primary'

export const leadsAnyGroup = ({ groups }: NodeObservation): boolean => groups.some(leads)

/** True if a responding member is in a group that no responding member leads, or that waits for a silent member. */
export function lacksLeader(observations: readonly NodeObservation[]): boolean {
  const responding = new Set(observations.flatMap(({ nodeId, reachability }) => (reachability === 'ok' ? nodeId : [])))
  const waits = ({ isr, leaderId }: GroupObservation): boolean =>
    isr !== undefined && (leaderId === null || isr.ids.some((id) => !responding.has(id)))
  if (observations.some(({ groups }) => groups.some(waits))) return true
  const groups = observations.flatMap((each) => each.groups.filter(({ kind, isr }) => kind !== 'watchers' && !isr))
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

const leadershipOf = ({ role, leaderId, fence, writesRefused, peers, isr }: GroupObservation) => [
  role,
  leaderId,
  fence,
  writesRefused ?? null,
  isr?.ids ?? peers.map(({ id }) => id).sort(),
]

/** Compares two observations of one member. A group that was created or deleted is no change. */
export function changeBetween(before: NodeObservation, after: NodeObservation): Change | null {
  if (diff(livenessOf(before), livenessOf(after)) !== undefined) return 'liveness'
  if (before.isSwitchingOver !== true && after.isSwitchingOver === true) return 'leadership'
  if (after.lockHolderId !== undefined && after.lockHolderId !== before.lockHolderId) return 'leadership'
  const replaced = before.groups.filter((group, at) => group !== after.groups[at])
  if (replaced.length === 0) return null
  const earlier = new Map(replaced.map((group) => [group.groupId, group]))
  const hasChanged = (group: GroupObservation, at: number): boolean => {
    if (group === before.groups[at]) return false
    const was = earlier.get(group.groupId) ?? group
    return was !== group && diff(leadershipOf(was), leadershipOf(group)) !== undefined
  }
  return after.groups.some(hasChanged) ? 'leadership' : null
}
