/** The groups of a sharded cluster, by the word of the members that answer. Pure. */
import {
  isUnknown,
  type NodeObservation,
  type PlacementObservation,
  type ShardEntry,
  type ShardTable,
} from '../../../../core/observation'
import { placementIn } from '../../../../core/observe'
import { CONFIGURATION_GROUP } from '../../../../core/shards'
import type { ShardsState } from '../../../../contract/shards'
import { leadersFirst } from '../leadership'

export interface Group {
  readonly id: number
  /** What each member says, as if it ran this group alone. The leader comes first. */
  readonly words: readonly NodeObservation[]
  /** Null unless a majority of the voters follows it. */
  readonly leaderId: string | null
  readonly members: readonly string[]
  readonly voters: readonly string[]
  /** The voters that follow the leader, itself included. */
  readonly agreeing: readonly string[]
}

export const groupInWords = (id: number): string =>
  id === CONFIGURATION_GROUP ? 'The configuration group' : `Group ${id}`

export const answeringIn = (observations: readonly NodeObservation[]): readonly string[] =>
  observations.flatMap(({ nodeId, reachability }) => (reachability === 'ok' ? [nodeId] : []))

/** `known` are its voters if no member answers. */
export function groupIn(observations: readonly NodeObservation[], id: number, known: readonly string[] = []): Group {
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
  const said = first?.groups[0]?.members
  const members = said === undefined || isUnknown(said) ? known.map((each) => ({ id: each, voter: true })) : said
  const voters = members.flatMap((each) => (each.voter ? [each.id] : []))
  const claimant = first?.groups[0]?.role === 'leader' ? first.nodeId : undefined
  const agreeing = words.flatMap(({ nodeId, groups }) =>
    voters.includes(nodeId) && groups[0]?.leaderId === claimant ? [nodeId] : [],
  )
  return {
    id,
    words,
    leaderId: 2 * agreeing.length > voters.length ? (claimant ?? null) : null,
    members: members.map((each) => each.id),
    voters,
    agreeing,
  }
}

export const groupOfEntry = (observations: readonly NodeObservation[], { id, members }: ShardEntry): Group =>
  groupIn(observations, id, members)

/** The configuration group comes first. */
export const groupsIn = (observations: readonly NodeObservation[]): readonly Group[] => [
  groupIn(observations, CONFIGURATION_GROUP),
  ...(placementIn(observations)?.table.groups ?? []).map((entry) => groupOfEntry(observations, entry)),
]

/** True if the group keeps its quorum without this node. What is not known is no. */
export const spares = ({ voters, agreeing }: Group, nodeId: string): boolean =>
  voters.length > 0 &&
  (!voters.includes(nodeId) || 2 * agreeing.filter((each) => each !== nodeId).length > voters.length)

export const hasMembers = ({ members, voters }: Group, wanted: readonly string[]): boolean =>
  members.length === wanted.length && wanted.every((each) => voters.includes(each))

export const sizeOf = ({ words }: Group): { readonly keys: number; readonly bytes: number } | undefined =>
  words[0]?.groups[0]?.shard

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
 * Returns the table if the leader has applied its whole log. A member that was just started reports old tables while it
 * reads its log.
 */
export function currentTable(observations: readonly NodeObservation[]): ShardTable | null {
  const { leaderId, words } = groupIn(observations, CONFIGURATION_GROUP)
  const word = leaderId === null ? undefined : words[0]?.groups[0]
  if (word === undefined || isUnknown(word.log.applied) || isUnknown(word.log.last)) return null
  return word.log.applied.value === word.log.last.value ? (word.placement?.table ?? null) : null
}
