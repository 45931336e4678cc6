/** The groups of a sharded cluster, as reported by the responding members. Pure. */
import { t, type Text } from '#core/base'
import {
  isUnknown,
  type NodeObservation,
  type PlacementObservation,
  type ShardEntry,
  type ShardTable,
} from '#core/observation'
import { placementIn } from '#core/observe'
import { CONFIGURATION_GROUP } from '#managed/core/shards'
import type { ShardsState } from '#contract/shards'
import { leadersFirst } from '../leadership'

export interface ShardGroupState {
  readonly id: number
  /** Each member's observation, reduced to this group. The leader comes first. */
  readonly observations: readonly NodeObservation[]
  /** Null unless a majority of the voters follows the leader. */
  readonly leaderId: string | null
  readonly members: readonly string[]
  readonly voters: readonly string[]
  /** The voters that follow the leader, itself included. */
  readonly agreeing: readonly string[]
}

export const groupLabel = (id: number): Text =>
  id === CONFIGURATION_GROUP ? t`The configuration group` : t`Group ${id}`

export const respondingNodes = (observations: readonly NodeObservation[]): readonly string[] =>
  observations.flatMap(({ nodeId, reachability }) => (reachability === 'ok' ? [nodeId] : []))

/** Returns one group's state. `known` supplies its voters if no member responds. */
export function groupIn(
  observations: readonly NodeObservation[],
  id: number,
  known: readonly string[] = [],
): ShardGroupState {
  const [groupId, termName] =
    id === CONFIGURATION_GROUP ? ['configuration', 'lastTerm'] : [String(id), `lastTerm.${id}`]
  const words = leadersFirst(
    observations.flatMap((observation) => {
      const groups =
        observation.reachability === 'ok' ? observation.groups.filter((each) => each.groupId === groupId) : []
      return groups.length === 0
        ? []
        : [{ ...observation, groups, extras: { lastTerm: observation.extras[termName] ?? -1 } }]
    }),
  )
  const [first] = words
  const reported = first?.groups[0]?.members
  const members =
    reported === undefined || isUnknown(reported) ? known.map((each) => ({ id: each, voter: true })) : reported
  const voters = members.flatMap((each) => (each.voter ? [each.id] : []))
  const claimant = first?.groups[0]?.role === 'leader' ? first.nodeId : undefined
  const agreeing = words.flatMap(({ nodeId, groups }) =>
    voters.includes(nodeId) && groups[0]?.leaderId === claimant ? [nodeId] : [],
  )
  return {
    id,
    observations: words,
    leaderId: 2 * agreeing.length > voters.length ? (claimant ?? null) : null,
    members: members.map((each) => each.id),
    voters,
    agreeing,
  }
}

export const groupOfEntry = (observations: readonly NodeObservation[], { id, members }: ShardEntry): ShardGroupState =>
  groupIn(observations, id, members)

/** Returns all groups, the configuration group first. */
export const groupsIn = (observations: readonly NodeObservation[]): readonly ShardGroupState[] => [
  groupIn(observations, CONFIGURATION_GROUP),
  ...(placementIn(observations)?.table.groups ?? []).map((entry) => groupOfEntry(observations, entry)),
]

/** Returns true if the group retains its quorum without this node. Unknown counts as false. */
export const groupKeepsQuorumWithout = ({ voters, agreeing }: ShardGroupState, nodeId: string): boolean =>
  voters.length > 0 &&
  (!voters.includes(nodeId) || 2 * agreeing.filter((each) => each !== nodeId).length > voters.length)

export const hasMembers = ({ members, voters }: ShardGroupState, wanted: readonly string[]): boolean =>
  members.length === wanted.length && wanted.every((each) => voters.includes(each))

export const sizeOf = ({
  observations,
}: ShardGroupState): { readonly keys: number; readonly bytes: number } | undefined => observations[0]?.groups[0]?.shard

export function stateOf(
  observations: readonly NodeObservation[],
  { table, progress }: PlacementObservation,
): ShardsState {
  const groups = table.groups.map((entry) => {
    const group = groupOfEntry(observations, entry)
    const { keys = null, bytes = null } = sizeOf(group) ?? {}
    return {
      id: entry.id,
      members: group.members,
      leaderId: group.leaderId,
      slots: entry.slots,
      keys,
      bytes,
      isLeaving: entry.isLeaving,
    }
  })
  const moves = table.moves.map((move) => ({ ...move, progress: progress.find(({ id }) => id === move.id) ?? null }))
  return { version: table.version, commit: table.commit, groups, moves }
}

/**
 * Returns the table if the leader has applied its whole log. A just-started member reports old tables while replaying
 * its log.
 */
export function currentTable(observations: readonly NodeObservation[]): ShardTable | null {
  const { leaderId, observations: words } = groupIn(observations, CONFIGURATION_GROUP)
  const leaderGroup = leaderId === null ? undefined : words[0]?.groups[0]
  if (leaderGroup === undefined || isUnknown(leaderGroup.log.applied) || isUnknown(leaderGroup.log.last)) return null
  return leaderGroup.log.applied.value === leaderGroup.log.last.value ? (leaderGroup.placement?.table ?? null) : null
}
