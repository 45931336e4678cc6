/** Reads from observations who replicates from whom, where members are promoted and not elected. Pure. */
import { isDown, isUnknown, type ClusterMoment, type GroupObservation } from '#core/observation'
import { observationOf, responds } from '../restart/readiness'

const NUMBERED_MAX = 100

const replicatedGroups = (moment: ClusterMoment, memberId: string): GroupObservation[] =>
  observationOf(moment, memberId)?.groups.filter(
    ({ rule, kind = 'data' }) => rule === 'primary' && (kind === 'data' || kind === 'shard'),
  ) ?? []

/** The members from which it replicates now. One that does not name its source has those that list it. */
export function sourcesOf(moment: ClusterMoment, memberId: string): string[] {
  const own = replicatedGroups(moment, memberId)
  const isNamed = own.length > 0 && own.every(({ leaderId }) => !isUnknown(leaderId))
  const sources = isNamed
    ? own.flatMap(({ leaderId, sources = [] }) => (typeof leaderId === 'string' ? [leaderId, ...sources] : sources))
    : moment.observations.flatMap(({ nodeId, peerStatus }) =>
        peerStatus?.[memberId] !== 'down' &&
        replicatedGroups(moment, nodeId).some(({ peers }) => peers.some(({ id }) => id === memberId))
          ? nodeId
          : [],
      )
  return sources.filter((id) => id !== memberId)
}

/** The members that replicate from it now. A replica may name a source that it knows to be silent. */
export const replicasOf = (moment: ClusterMoment, memberId: string): string[] =>
  moment.expected.flatMap(({ id }) =>
    sourcesOf(moment, id).includes(memberId) && observationOf(moment, id)?.peerStatus?.[memberId] !== 'down' ? id : [],
  )

/** True if the console or another member reaches it. */
export const isReached = (moment: ClusterMoment, memberId: string): boolean =>
  responds(moment, memberId) ||
  moment.observations.some(({ peerStatus }) => peerStatus?.[memberId] === 'up') ||
  replicasOf(moment, memberId).length > 0

/** True if the member is known to be down. One witness that reaches it outweighs all that do not. */
export const hasFailed = (moment: ClusterMoment, memberId: string): boolean =>
  !isReached(moment, memberId) &&
  (isDown(observationOf(moment, memberId)?.reachability) ||
    moment.observations.some(({ peerStatus }) => peerStatus?.[memberId] === 'down'))

/** The names of the replicas, subscribers and archivers that it feeds, and that are no members. */
export function outsidersOf(moment: ClusterMoment, memberId: string): string[] {
  if (!responds(moment, memberId)) return []
  const named = replicatedGroups(moment, memberId)
    .flatMap(({ peers }) => peers)
    .flatMap(({ id, name }) => (moment.expected.some((each) => each.id === id) ? [] : (name ?? id)))
  // A member of a synchronous group only counts them.
  const { readings = [] } = observationOf(moment, memberId) ?? {}
  const count = readings.find(({ rule }) => rule.endsWith('.asynchronous-replicas'))?.value ?? 0
  return [...named, ...Array.from({ length: Math.min(count, NUMBERED_MAX) }, (_, at) => `#${at + 1}`)]
}
