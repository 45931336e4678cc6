/** The replication groups of a cluster: one, one with its configuration group, or several (queues, shards, streams). */
import type { ClusterMoment, GroupKind, GroupObservation, Ineligibility, NodeObservation } from '../observation'
import type { ClusterDerivation } from './types'

/** How many groups a derivation and a view hold: the worst ones. */
export const GROUPS_SHOWN_MAX = 100

const holdsData = ({ purpose }: GroupObservation): boolean => purpose === undefined

/** A configuration group is no part of its own: it is derived together with the group that it serves. */
export const dataGroups = ({ groups }: NodeObservation): readonly GroupObservation[] =>
  groups.every(holdsData) ? groups : groups.filter(holdsData)

/** The configuration group, as if it were a cluster of its own; null if no member tells of one. */
export function configurationPart(moment: ClusterMoment): ClusterMoment | null {
  if (moment.observations.every(({ groups }) => groups.every(holdsData))) return null
  return {
    ...moment,
    observations: moment.observations.map((each) => ({
      ...each,
      groups: each.groups.flatMap(({ purpose, ...group }) => (purpose === undefined ? [] : [group])),
    })),
  }
}

/** The member votes on who belongs, and holds no data. */
export const onlyVotes = (said: NodeObservation): boolean =>
  !said.groups.every(holdsData) && dataGroups(said).every(({ role }) => role === 'witness')

/** In the order in which a sentence speaks of them. */
export const GROUP_KINDS: readonly GroupKind[] = ['data', 'shard', 'queue', 'stream', 'consumer', 'meta', 'watchers']

export const takesWrites = (kind: GroupKind): boolean => kind !== 'watchers' && kind !== 'meta'

/** What the key of an issue ends with, if the issue is about groups that take writes. */
export const OF_WRITERS = '@groups'

/** Whom the members agree to follow; null where they do not, or where it is not known. */
export const leaderOf = ({ leader }: Pick<ClusterDerivation, 'leader'>): string | null =>
  'value' in leader ? leader.value : null

/** The leader, if only one group takes writes; else null. */
export const soleLeaderOf = (derivation: Pick<ClusterDerivation, 'leader' | 'totals'>): string | null =>
  (derivation.totals?.kinds.reduce((sum, { kind, total }) => sum + (takesWrites(kind) ? total : 0), 0) ?? 1) === 1
    ? leaderOf(derivation)
    : null

/** In a cluster of one group, its id; '' while no group is known. */
export const onlyGroupId = ({ observations }: ClusterMoment): string =>
  observations.map((each) => dataGroups(each)[0]).find((group) => group !== undefined)?.groupId ?? ''

/** Members tell of different groups, or of a group of a kind that never comes alone. */
export function tellsOfSeveral(moment: ClusterMoment): boolean {
  const first = onlyGroupId(moment)
  return moment.observations.some((each) =>
    dataGroups(each).some(({ groupId, kind = 'data' }) => groupId !== first || kind !== 'data'),
  )
}

/** What the members say of themselves and their links. */
export const withoutGroups = (moment: ClusterMoment): ClusterMoment => ({
  ...moment,
  observations: moment.observations.map((each) => ({ ...each, groups: [] })),
})

/** The members of the data that the watchers would not promote. A watcher takes part in no other group. */
export const barredByWatchers = ({ observations }: ClusterMoment): readonly Ineligibility[] =>
  observations.flatMap(({ groups: [group] }) => (group?.kind === 'watchers' ? (group.ineligible ?? []) : []))
