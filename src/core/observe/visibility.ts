/** Distinguishes a failed member from one that only the console cannot reach. */
import { isDown, knownOr, type ClusterMoment, type NodeObservation } from '../observation'

export type PeerStatus = 'up' | 'down'

const mergedCache = new WeakMap<ClusterMoment['observations'], Readonly<Record<string, PeerStatus>>>()

/** Merges the failure detector reports of all responding members, by member. One 'down' overrides all other reports. */
export function peerStatusIn({ observations, peerStatus }: ClusterMoment): Readonly<Record<string, PeerStatus>> {
  const known = peerStatus ?? mergedCache.get(observations)
  if (known !== undefined) return known
  const reports = observations.flatMap((each) => Object.entries(each.peerStatus ?? {}))
  const merged = Object.fromEntries([...reports, ...reports.filter(([, status]) => status === 'down')])
  mergedCache.set(observations, merged)
  return merged
}

/** True if the console reaches the member over a network, and does not supervise its process. */
export const isRemote = (observation: NodeObservation | null): boolean =>
  ['direct', 'ssh', 'port-forward'].includes(observation?.source.path ?? '')

interface Member {
  readonly id: string
  readonly observation: NodeObservation | null
  readonly answering: boolean
  readonly stale: boolean
}

/** Returns the status of an unreachable member, from the failure detectors or links of the responding ones. */
export function reportedStatus(
  moment: ClusterMoment,
  members: readonly Member[],
  id: string,
  downAfterMs: number,
): PeerStatus | undefined {
  const reports = peerStatusIn(moment)
  if (Object.hasOwn(reports, id)) return reports[id]
  const links = members.flatMap(({ answering, observation }) =>
    answering ? (observation?.links.filter(({ peerId }) => peerId === id) ?? []) : [],
  )
  if (links.some(({ connected, silentForMs }) => connected === true && knownOr(silentForMs, Infinity) <= downAfterMs))
    return 'up'
  return links.some(({ connected, silentForMs }) => connected === false || knownOr(silentForMs, 0) > downAfterMs)
    ? 'down'
    : undefined
}

/**
 * True if only the console cannot reach the member. `isImpliedAlive`: the others still follow it, or follow a leader
 * that would have stepped down without it.
 */
export function isUnobserved(
  { observation, stale, answering }: Member,
  status: PeerStatus | undefined,
  isImpliedAlive: boolean,
  othersRespond: boolean,
): boolean {
  if (observation === null || answering) return false
  if (stale) return observation.isUntimed === true
  const { reachability, isUnidentified, isUnpolled } = observation
  if (isUnidentified === true && !othersRespond) return true
  // A member that rejects a login, or responds as another product, is running, whatever its peers report.
  if (reachability === 'auth-failed' || observation.relative !== undefined) return true
  if (isDown(reachability) || status === 'down') return false
  if (observation.plannedStop && othersRespond && status !== 'up' && !isImpliedAlive) return false
  if (observation.isOutOfReach) return true
  if (reachability === 'tunnel-down' || isUnpolled === true || observation.isUntimed) return true
  if (observation.progress?.rejectsClients !== undefined) return true
  return isRemote(observation) && (status === 'up' || isImpliedAlive || !othersRespond)
}

/** True if the console has never reached the member, other members see it, and none reports it down. */
export const isOutOfReach = ({ id, observation }: Member, unobserved: ReadonlySet<string>): boolean =>
  observation?.isOutOfReach === true && unobserved.has(id)
