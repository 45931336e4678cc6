/** The groups of a sharded cluster. The table says which exist, and the leader of each says who its members are. */
import {
  isUnknown,
  knownOr,
  type ClusterMoment,
  type GroupObservation,
  type NodeObservation,
  type ShardEntry,
} from '../../observation'
import { blankRow, rowOf, type GroupRow, type GroupTable, type Placement } from '../group-table'

export const CONFIGURATION = 'configuration'

const termOf = ({ fence }: GroupObservation): bigint => (isUnknown(fence) ? -1n : fence.value)

const latestLeaderIn = (words: readonly GroupObservation[]): GroupObservation | undefined =>
  words.filter(({ role }) => role === 'leader').sort((one, other) => Number(termOf(other) - termOf(one)))[0]

/**
 * Returns the newest table that a member reports, with the progress that the leader reports. Null if no member reports
 * a table.
 */
export function placementIn(
  observations: readonly NodeObservation[],
): (Placement & { readonly isOfLeader: boolean }) | null {
  const told = observations.flatMap(({ nodeId, atMs, groups }) => {
    const word = groups.find(({ groupId }) => groupId === CONFIGURATION)
    return word?.placement === undefined
      ? []
      : [{ word, table: word.placement.table, by: nodeId, atMs, isOfLeader: word.role === 'leader' }]
  })
  const [newest] = told.sort(
    (one, other) =>
      other.table.version - one.table.version ||
      Number(other.isOfLeader) - Number(one.isOfLeader) ||
      other.atMs - one.atMs,
  )
  if (newest === undefined) return null
  const { word: _, ...placement } = newest
  return { ...placement, progress: latestLeaderIn(told.map(({ word }) => word))?.placement?.progress ?? [] }
}

/**
 * `before` stays while no member reports a table as new, unless the leader reports an older one: then it was recovered
 * by force.
 */
export function placementAt({ observations }: ClusterMoment, before: Placement | null): Placement | null {
  const newest = placementIn(observations)
  if (newest !== null && (newest.isOfLeader || newest.table.version >= (before?.table.version ?? 0))) return newest
  return before && { ...before, progress: [] }
}

/** A former member may still speak of a group, and a future one already. Neither belongs to it. */
function membersOf(words: readonly GroupObservation[], otherwise: readonly string[]): string[] {
  const listed = knownOr(latestLeaderIn(words)?.members ?? [], []).map(({ id }) => id)
  return [...(listed.length > 0 ? listed : otherwise)].sort()
}

export function shardTableAt(
  before: GroupTable,
  moment: ClusterMoment,
  { table }: Placement,
  lagEntries: number,
): GroupTable {
  const lists = new Map(
    moment.observations.flatMap(({ nodeId, reachability, groups }) =>
      reachability === 'ok' ? [[nodeId, groups] as const] : [],
    ),
  )
  // A recording that begins before its cluster expects nobody.
  const everybody = [
    ...new Set([...moment.expected.map(({ id }) => id), ...moment.observations.map(({ nodeId }) => nodeId)]),
  ]
  const rowFor = (groupId: string, entry: ShardEntry | null): [string, GroupRow] => {
    const wordOf = (nodeId: string): GroupObservation | null =>
      lists.get(nodeId)?.find((word) => word.groupId === groupId) ?? null
    const ids = membersOf(
      [...lists.keys()].flatMap((id) => wordOf(id) ?? []),
      entry?.members ?? everybody,
    )
    const row: GroupRow = {
      ...(before.rows.get(groupId) ?? blankRow(groupId)),
      kind: entry === null ? 'meta' : 'shard',
      isOfShards: true,
    }
    return [groupId, rowOf(row, ids, ids.map(wordOf), moment, lagEntries)]
  }
  return {
    rows: new Map([...table.groups.map((entry) => rowFor(String(entry.id), entry)), rowFor(CONFIGURATION, null)]),
    lists,
    terms: '',
  }
}

/** A group without slots costs no keys. It is judged only while it stays and all its members take part. */
export const isEmptyShard = ({ table }: Placement, { groupId }: GroupRow, isWhole: boolean): boolean =>
  table.groups.some(({ id, slots, isLeaving }) => String(id) === groupId && slots === '' && (isLeaving || !isWhole))
