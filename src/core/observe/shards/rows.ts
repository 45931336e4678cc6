/** The groups of a sharded cluster. The table defines which exist, and each group's leader reports its members. */
import {
  isUnknown,
  knownOr,
  type ClusterMoment,
  type GroupObservation,
  type NodeObservation,
  type ShardEntry,
} from '../../observation'
import { blankRow, rowOf, type GroupRow, type GroupTable, type Placement } from '../group-table'

export const CONFIGURATION_GROUP_ID = 'configuration'

const termOf = ({ fence: epoch }: GroupObservation): bigint => (isUnknown(epoch) ? -1n : epoch.value)

const latestLeaderIn = (reports: readonly GroupObservation[]): GroupObservation | undefined =>
  reports.filter(({ role }) => role === 'leader').sort((one, other) => Number(termOf(other) - termOf(one)))[0]

/**
 * Returns the newest table that a member reports, with the progress that the leader reports. Null if no member reports
 * a table.
 */
export function placementIn(
  observations: readonly NodeObservation[],
): (Placement & { readonly isOfLeader: boolean }) | null {
  const candidates = observations.flatMap(({ nodeId, atMs, groups }) => {
    // A group with in-sync replicas ends the search: it is in no such cluster, and thousands may follow.
    const report = groups.find(({ groupId, isr }) => groupId === CONFIGURATION_GROUP_ID || isr)
    return report?.placement === undefined
      ? []
      : [{ word: report, table: report.placement.table, by: nodeId, atMs, isOfLeader: report.role === 'leader' }]
  })
  const [newest] = candidates.sort(
    (one, other) =>
      other.table.version - one.table.version ||
      Number(other.isOfLeader) - Number(one.isOfLeader) ||
      other.atMs - one.atMs,
  )
  if (newest === undefined) return null
  const { word: _, ...placement } = newest
  return {
    ...placement,
    progress: latestLeaderIn(candidates.map(({ word: report }) => report))?.placement?.progress ?? [],
  }
}

/**
 * Retains `before` until a member reports a table at least as new, unless the leader reports an older one, which means
 * a forced recovery.
 */
export function placementAt({ observations }: ClusterMoment, before: Placement | null): Placement | null {
  const newest = placementIn(observations)
  if (newest !== null && (newest.isOfLeader || newest.table.version >= (before?.table.version ?? 0))) return newest
  return before && { ...before, progress: [] }
}

/** A former member may still report a group, and a future member may already do so. Neither belongs to it. */
function membersOf(reports: readonly GroupObservation[], otherwise: readonly string[]): string[] {
  const listed = knownOr(latestLeaderIn(reports)?.members ?? [], []).map(({ id }) => id)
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
  // A recording that starts before its cluster exists has no expected members.
  const allMemberIds = [
    ...new Set([...moment.expected.map(({ id }) => id), ...moment.observations.map(({ nodeId }) => nodeId)]),
  ]
  const rowFor = (groupId: string, entry: ShardEntry | null): [string, GroupRow] => {
    const reportOf = (nodeId: string): GroupObservation | null =>
      lists.get(nodeId)?.find((report) => report.groupId === groupId) ?? null
    const ids = membersOf(
      [...lists.keys()].flatMap((id) => reportOf(id) ?? []),
      entry?.members ?? allMemberIds,
    )
    const row: GroupRow = {
      ...(before.rows.get(groupId) ?? blankRow(groupId)),
      kind: entry === null ? 'meta' : 'shard',
      isOfShards: true,
    }
    return [groupId, rowOf(row, ids, ids.map(reportOf), moment, lagEntries)]
  }
  return {
    rows: new Map([
      ...table.groups.map((entry) => rowFor(String(entry.id), entry)),
      rowFor(CONFIGURATION_GROUP_ID, null),
    ]),
    lists,
    silent: new Set(),
    lagEntries: NaN,
    layout: {},
  }
}

/**
 * A group without slots holds no keys. It is evaluated only if it is not being removed and all its members participate.
 */
export const isEmptyShard = ({ table }: Placement, { groupId }: GroupRow, isHealthy: boolean): boolean =>
  table.groups.some(({ id, slots, isLeaving }) => String(id) === groupId && slots === '' && (isLeaving || !isHealthy))
