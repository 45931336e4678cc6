/** Derives slots, moves, transactions and sagas from the merged reports of all groups. */
import {
  isUnknown,
  unknown,
  type GroupObservation,
  type Move,
  type SagaCounts,
  type ShardEntry,
  type ShardObservation,
} from '../../observation'
import { boundOf, isUnfinished, slotsIn } from '../../observation/slots'
import type { GroupRanking, Placement } from '../group-table'
import { leaderOf } from '../groups'
import type { GroupOverview } from '../types'
import { CONFIGURATION_GROUP_ID } from './rows'
import type {
  ShardGroupStatus,
  ShardCondition,
  ShardGroup,
  ShardMove,
  ShardSaga,
  ShardsDerivation,
  TransactionInDoubt,
} from './types'

interface Report {
  readonly group: number
  readonly shard: ShardObservation
  readonly atMs: number
}

export const isMoveFinished = (move: Pick<Move, 'state'>): boolean => !isUnfinished(move)
export const isSagaFinished = ({ state }: Pick<ShardSaga, 'state'>): boolean => state === 'done' || state === 'undone'
export const isGroupUnavailable = ({ state }: Pick<ShardGroupStatus, 'state'>): boolean =>
  state === 'lost' || state === 'leaderless'

function conditionOf({ state, margin }: GroupOverview): ShardCondition {
  if (state === 'no-quorum') return margin.answering < margin.needed ? 'lost' : 'leaderless'
  return state === 'quorate' || state === 'at-risk' ? 'going' : state
}

function statusOf(overview: GroupOverview | undefined, members: readonly string[]): ShardGroupStatus {
  if (overview === undefined)
    return {
      state: 'empty',
      leaderId: null,
      margin: null,
      members: members.map((nodeId) => ({ nodeId, name: nodeId, role: unknown('not-measured'), agrees: false })),
    }
  return {
    state: conditionOf(overview),
    leaderId: leaderOf(overview),
    margin: overview.margin,
    members: overview.members,
  }
}

const appliedBy = ({ log }: GroupObservation): bigint => (isUnknown(log.applied) ? -1n : log.applied.value)

/**
 * Returns the report of the member that has applied the most. A lagging member still reports transactions that have
 * finished.
 */
function reportOf({ table, moment }: GroupRanking, group: number, staleAfterMs: number): Report[] {
  const row = table.rows.get(String(group))
  const reported = moment.observations.flatMap(({ nodeId, atMs }) => {
    const report = row?.reports[row.ids.indexOf(nodeId)]
    return report?.shard === undefined || moment.atMs - atMs > staleAfterMs
      ? []
      : [{ word: report, group, shard: report.shard, atMs }]
  })
  return reported
    .sort(
      (one, other) =>
        Number(appliedBy(other.word) - appliedBy(one.word)) ||
        Number(other.word.role === 'leader') - Number(one.word.role === 'leader'),
    )
    .slice(0, 1)
}

function groupOf(
  { id, slots, isLeaving }: ShardEntry,
  status: ShardGroupStatus,
  shard: ShardObservation | undefined,
): ShardGroup {
  const none = unknown(status.state === 'empty' || status.state === 'starting' ? 'not-measured' : 'unreachable')
  const writesPerSecond =
    shard === undefined || status.state !== 'going' ? none : (shard.writesPerSecond ?? unknown('not-reported'))
  return {
    ...status,
    id,
    slots,
    slotCount: slotsIn(slots).length,
    isLeaving,
    keys: shard?.keys ?? none,
    bytes: shard?.bytes ?? none,
    writesPerSecond,
  }
}

function moveOf(move: Move, { progress }: Placement, stopped: readonly number[]): ShardMove {
  const reported = progress.find(({ id }) => id === move.id)
  const group = [0, move.from, move.to].find((id) => stopped.includes(id))
  const waitsFor = isMoveFinished(move) ? null : group === undefined ? (reported?.waitsFor ?? null) : { group }
  return {
    ...move,
    slotCount: slotsIn(move.slots).length,
    copiedBytes: reported?.copiedBytes ?? unknown('not-reported'),
    totalBytes: reported?.totalBytes ?? unknown('not-reported'),
    waitsFor,
  }
}

function inDoubtOf(reports: readonly Report[], stopped: readonly number[], nowMs: number): TransactionInDoubt[] {
  const merged = new Map<string, Pick<TransactionInDoubt, 'id' | 'coordinator' | 'groups' | 'holders' | 'sinceAtMs'>>()
  for (const { group, shard, atMs } of reports) {
    for (const { id, coordinator, groups, keys, keyCount, forMs } of shard.prepared) {
      const { holders = [], sinceAtMs = Infinity } = merged.get(id) ?? {}
      merged.set(id, {
        id,
        coordinator,
        groups,
        holders: [...holders, { group, keys, keyCount }],
        sinceAtMs: Math.min(sinceAtMs, Math.round(atMs - forMs)),
      })
    }
  }
  return [...merged.values()]
    .sort((one, other) => one.sinceAtMs - other.sinceAtMs)
    .map((each) => {
      // A running coordinator can decide. The transaction is then blocked only by a group that cannot record the
      // outcome.
      const blocking = stopped.includes(each.coordinator)
        ? [each.coordinator]
        : each.holders.map(({ group }) => group).filter((id) => stopped.includes(id))
      return {
        ...each,
        forMs: Math.max(0, nowMs - each.sinceAtMs),
        waitsFor: blocking.length > 0 ? blocking : [each.coordinator],
        isBlocked: blocking.length > 0,
      }
    })
}

function sagasOf(reports: readonly Report[], stopped: readonly number[]): ShardSaga[] {
  const sagas = reports.flatMap(({ group, shard }) =>
    shard.sagas.map((saga) => ({
      ...saga,
      group,
      waitsFor: !isSagaFinished(saga) && stopped.includes(group) ? { group } : saga.waitsFor,
    })),
  )
  return sagas.sort((one, other) => Number(isSagaFinished(one)) - Number(isSagaFinished(other)))
}

/** `overviews` are the groups that the ranking has evaluated. */
export function deriveShards(
  ranking: GroupRanking,
  placement: Placement,
  overviews: readonly GroupOverview[],
  nowMs: number,
  staleAfterMs: number,
): ShardsDerivation {
  const { table, by, atMs } = placement
  const overviewOf = (id: number | string): GroupOverview | undefined =>
    overviews.find(({ groupId }) => groupId === String(id))
  const reports = table.groups.flatMap(({ id }) => reportOf(ranking, id, staleAfterMs))
  const groups = table.groups.map((entry) =>
    groupOf(
      entry,
      statusOf(overviewOf(entry.id), entry.members),
      reports.find(({ group }) => group === entry.id)?.shard,
    ),
  )
  const configuration = statusOf(overviewOf(CONFIGURATION_GROUP_ID), [])
  const stopped = [{ ...configuration, id: 0 }, ...groups].filter(isGroupUnavailable).map(({ id }) => id)
  const inDoubt = inDoubtOf(reports, stopped, nowMs)
  const waits = reports.flatMap(({ shard }) => shard.lastWaitedMs ?? [])
  const leftOut = (kind: keyof SagaCounts): number =>
    reports.reduce((sum, { shard }) => sum + (shard.sagasLeftOut?.[kind] ?? 0), 0)
  return {
    table,
    by,
    atMs,
    isStale: nowMs - atMs > staleAfterMs,
    configuration,
    groups,
    inDoubt,
    bound: boundOf(Math.max(1, groups.filter(({ isLeaving }) => !isLeaving).length)),
    moves: table.moves.map((move) => moveOf(move, placement, stopped)),
    inDoubtCount: Math.max(inDoubt.length, ...reports.map(({ shard }) => shard.preparedCount)),
    lastWaitedMs: waits.length > 0 ? Math.max(...waits) : null,
    sagas: sagasOf(reports, stopped),
    sagasLeftOut: { unfinished: leftOut('unfinished'), finished: leftOut('finished') },
  }
}
