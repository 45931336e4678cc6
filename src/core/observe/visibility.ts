/** Tells a member that has failed from one that only the console cannot see. */
import { isDown, knownOr, type ClusterMoment, type NodeObservation } from '../observation'

export type PeerStatus = 'up' | 'down'

/**
 * What the failure detectors of all members that answer report, by member. One report of 'down' outweighs all others.
 */
export function peerStatusIn({ observations, peerStatus }: ClusterMoment): Readonly<Record<string, PeerStatus>> {
  if (peerStatus !== undefined) return peerStatus
  const reports = observations.flatMap((each) => Object.entries(each.peerStatus ?? {}))
  return Object.fromEntries([...reports, ...reports.filter(([, status]) => status === 'down')])
}

/** The console reaches it over a network, and does not supervise its process. */
export const isRemote = (observation: NodeObservation | null): boolean =>
  observation?.source.path === 'direct' || observation?.source.path === 'ssh'

interface Member {
  readonly id: string
  readonly observation: NodeObservation | null
  readonly answering: boolean
  readonly stale: boolean
}

/** The status of a member that does not answer, by the failure detectors or the links of those that do. */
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
 * True if the member's silence is a fact about the console. `isVouchedFor`: the others still follow it, or follow a
 * leader that would have stepped down without it.
 */
export function isUnobserved(
  { observation, stale, answering }: Member,
  status: PeerStatus | undefined,
  isVouchedFor: boolean,
  othersAnswer: boolean,
): boolean {
  if (observation === null || stale || answering) return false
  const { reachability, isUnidentified } = observation
  if (isUnidentified === true && !othersAnswer) return true
  // A member that rejects a login runs, whatever its peers report.
  if (reachability === 'auth-failed') return true
  if (isDown(reachability) || status === 'down') return false
  if (reachability === 'tunnel-down') return true
  return isRemote(observation) && (status === 'up' || isVouchedFor || !othersAnswer)
}
