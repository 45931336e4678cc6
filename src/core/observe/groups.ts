/** The replication groups of a cluster: one, one with its configuration group, or several (queues, shards, streams). */
import {
  knownOr,
  type ClusterMoment,
  type GroupKind,
  type GroupObservation,
  type NodeObservation,
} from '../observation'
import type { ClusterDerivation } from './types'

/** The most groups that a derivation and a view include. They are the worst ones. */
export const GROUPS_SHOWN_MAX = 100

const holdsData = ({ purpose }: GroupObservation): boolean => purpose === undefined

/**
 * Returns a member's groups without the configuration group, which is derived together with the group that it serves.
 * Groups with in-sync replicas have none, and are too many to search.
 */
export const dataGroups = ({ groups }: NodeObservation): readonly GroupObservation[] =>
  groups.at(-1)?.isr || groups.every(holdsData) ? groups : groups.filter(holdsData)

/** Returns the moment of the configuration group, as if it were its own cluster; null if no member reports one. */
export function configurationGroupMoment(moment: ClusterMoment): ClusterMoment | null {
  if (moment.observations.every(({ groups }) => groups.every(holdsData))) return null
  return {
    ...moment,
    observations: moment.observations.map((each) => ({
      ...each,
      groups: each.groups.flatMap(({ purpose, ...group }) => (purpose === undefined ? [] : [group])),
    })),
  }
}

/** True if the member votes on membership and holds no data. */
export const isWitnessOnly = (observation: NodeObservation): boolean =>
  !observation.groups.every(holdsData) && dataGroups(observation).every(({ role }) => role === 'witness')

/** In the order in which the summary mentions them. */
export const GROUP_KINDS: readonly GroupKind[] = [
  'data',
  'shard',
  'partition',
  'queue',
  'stream',
  'consumer',
  'meta',
  'controllers',
  'voters',
  'watchers',
]

/** True for the quorum that elects the leaders of groups with the rule 'isr'. */
export const controlsIsr = (kind: GroupKind | undefined): boolean => kind === 'controllers' || kind === 'voters'

export const isWritableKind = (kind: GroupKind): boolean => kind !== 'watchers' && kind !== 'meta' && !controlsIsr(kind)

/** The key suffix of an issue about groups that accept writes. */
export const WRITABLE_GROUPS_SUFFIX = '@groups'

/** Returns the agreed leader; null if there is none, or if it is unknown. */
export const leaderOf = ({ leader }: Pick<ClusterDerivation, 'leader'>): string | null =>
  'value' in leader ? leader.value : null

/** Returns the leader if only one group accepts writes; else null. */
export const soleLeaderOf = (derivation: Pick<ClusterDerivation, 'leader' | 'totals'>): string | null =>
  (derivation.totals?.kinds.reduce((sum, { kind, total }) => sum + (isWritableKind(kind) ? total : 0), 0) ?? 1) === 1
    ? leaderOf(derivation)
    : null

/** Returns the group id of a single-group cluster; '' while no group is known. */
export const onlyGroupId = ({ observations }: ClusterMoment): string =>
  observations.map((each) => dataGroups(each)[0]).find((group) => group !== undefined)?.groupId ?? ''

/** True if members report different groups, or a group of a kind that never occurs alone. */
export function hasSeveralGroups(moment: ClusterMoment): boolean {
  const first = onlyGroupId(moment)
  return moment.observations.some((each) =>
    dataGroups(each).some(({ groupId, kind = 'data' }) => groupId !== first || kind !== 'data'),
  )
}

/** Returns the moment with only what members report about themselves and their links, and whom the watchers name. */
export const withoutGroups = (moment: ClusterMoment): ClusterMoment => ({
  ...moment,
  namedPrimaryId: reportOfWatchers(moment).namedPrimaryId,
  watcherIds: moment.observations.flatMap(({ groups: [group] }) =>
    group?.kind === 'watchers' ? knownOr(group.members, []).map(({ id }) => id) : [],
  ),
  observations: moment.observations.map((each) => ({ ...each, groups: [] })),
})

/** Returns what the watchers report about the data members. A watcher belongs to no other group. */
export function reportOfWatchers({
  observations,
}: ClusterMoment): Pick<ClusterMoment, 'ineligible' | 'namedPrimaryId'> {
  const reports = observations.flatMap(({ groups: [group] }) => (group?.kind === 'watchers' ? [group] : []))
  const ineligible = reports.flatMap((each) => each.ineligible ?? [])
  const total = Math.max(reports.length, ...reports.map(({ members }) => knownOr(members, []).length))
  const namedPrimaryId = reports
    .flatMap(({ leaderId }) => knownOr(leaderId, null) ?? [])
    .find((id, _at, named) => 2 * named.filter((each) => each === id).length > total)
  return { ...(ineligible.length > 0 && { ineligible }), namedPrimaryId }
}
