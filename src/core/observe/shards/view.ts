/** Slots, moves, transactions and sagas, merged over what the members of all groups say. */
import {
  isUnknown,
  unknown,
  type GroupObservation,
  type Move,
  type SagaCounts,
  type ShardEntry,
  type ShardObservation,
} from '../../observation'
import { boundOf, isUnfinished, slotsIn } from '../../shards'
import type { Census, Placement } from '../group-table'
import { leaderOf } from '../groups'
import type { GroupBrief } from '../types'
import { CONFIGURATION } from './rows'
import type {
  GroupStanding,
  ShardCondition,
  ShardGroup,
  ShardMove,
  ShardSaga,
  ShardsDerivation,
  TransactionInDoubt,
} from './types'

interface Report {
  readonly group: number
  readonly said: ShardObservation
  readonly atMs: number
}

export const isMoveOver = (move: Pick<Move, 'state'>): boolean => !isUnfinished(move)
export const isSagaOver = ({ state }: Pick<ShardSaga, 'state'>): boolean => state === 'done' || state === 'undone'
export const hasStopped = ({ state }: Pick<GroupStanding, 'state'>): boolean =>
  state === 'lost' || state === 'leaderless'

function conditionOf({ state, margin }: GroupBrief): ShardCondition {
  if (state === 'no-quorum') return margin.answering < margin.needed ? 'lost' : 'leaderless'
  return state === 'quorate' || state === 'at-risk' ? 'going' : state
}

function standingOf(brief: GroupBrief | undefined, members: readonly string[]): GroupStanding {
  if (brief === undefined)
    return {
      state: 'empty',
      leaderId: null,
      margin: null,
      members: members.map((nodeId) => ({ nodeId, name: nodeId, role: unknown('not-measured'), agrees: false })),
    }
  return { state: conditionOf(brief), leaderId: leaderOf(brief), margin: brief.margin, members: brief.members }
}

const appliedBy = ({ log }: GroupObservation): bigint => (isUnknown(log.applied) ? -1n : log.applied.value)

/**
 * A member that lags still tells of transactions that have ended. So the member that has applied most speaks for its
 * group.
 */
function reportOf({ table, moment }: Census, group: number, staleAfterMs: number): Report[] {
  const row = table.rows.get(String(group))
  const told = moment.observations.flatMap(({ nodeId, atMs }) => {
    const word = row?.words[row.ids.indexOf(nodeId)]
    return word?.shard === undefined || moment.atMs - atMs > staleAfterMs
      ? []
      : [{ word, group, said: word.shard, atMs }]
  })
  return told
    .sort(
      (one, other) =>
        Number(appliedBy(other.word) - appliedBy(one.word)) ||
        Number(other.word.role === 'leader') - Number(one.word.role === 'leader'),
    )
    .slice(0, 1)
}

function groupOf(
  { id, slots, isLeaving }: ShardEntry,
  standing: GroupStanding,
  said: ShardObservation | undefined,
): ShardGroup {
  const none = unknown(standing.state === 'empty' || standing.state === 'starting' ? 'not-measured' : 'unreachable')
  const writesPerSecond =
    said === undefined || standing.state !== 'going' ? none : (said.writesPerSecond ?? unknown('not-reported'))
  return {
    ...standing,
    id,
    slots,
    slotCount: slotsIn(slots).length,
    isLeaving,
    keys: said?.keys ?? none,
    bytes: said?.bytes ?? none,
    writesPerSecond,
  }
}

function moveOf(move: Move, { progress }: Placement, stopped: readonly number[]): ShardMove {
  const told = progress.find(({ id }) => id === move.id)
  const group = [0, move.from, move.to].find((id) => stopped.includes(id))
  const waitsFor = isMoveOver(move) ? null : group === undefined ? (told?.waitsFor ?? null) : { group }
  return {
    ...move,
    slotCount: slotsIn(move.slots).length,
    copiedBytes: told?.copiedBytes ?? unknown('not-reported'),
    totalBytes: told?.totalBytes ?? unknown('not-reported'),
    waitsFor,
  }
}

function inDoubtOf(reports: readonly Report[], stopped: readonly number[], nowMs: number): TransactionInDoubt[] {
  const merged = new Map<string, Pick<TransactionInDoubt, 'id' | 'coordinator' | 'groups' | 'holders' | 'sinceAtMs'>>()
  for (const { group, said, atMs } of reports) {
    for (const { id, coordinator, groups, keys, keyCount, forMs } of said.prepared) {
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
      // A coordinator that runs can decide. Then only a group that cannot write down the outcome holds the transaction
      // up.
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
  const sagas = reports.flatMap(({ group, said }) =>
    said.sagas.map((saga) => ({
      ...saga,
      group,
      waitsFor: !isSagaOver(saga) && stopped.includes(group) ? { group } : saga.waitsFor,
    })),
  )
  return sagas.sort((one, other) => Number(isSagaOver(one)) - Number(isSagaOver(other)))
}

/** `briefs` are the groups that the census has judged. */
export function shardsOf(
  census: Census,
  placement: Placement,
  briefs: readonly GroupBrief[],
  nowMs: number,
  staleAfterMs: number,
): ShardsDerivation {
  const { table, by, atMs } = placement
  const briefOf = (id: number | string): GroupBrief | undefined => briefs.find(({ groupId }) => groupId === String(id))
  const reports = table.groups.flatMap(({ id }) => reportOf(census, id, staleAfterMs))
  const groups = table.groups.map((entry) =>
    groupOf(entry, standingOf(briefOf(entry.id), entry.members), reports.find(({ group }) => group === entry.id)?.said),
  )
  const configuration = standingOf(briefOf(CONFIGURATION), [])
  const stopped = [{ ...configuration, id: 0 }, ...groups].filter(hasStopped).map(({ id }) => id)
  const inDoubt = inDoubtOf(reports, stopped, nowMs)
  const waits = reports.flatMap(({ said }) => said.lastWaitedMs ?? [])
  const leftOut = (kind: keyof SagaCounts): number =>
    reports.reduce((sum, { said }) => sum + (said.sagasLeftOut?.[kind] ?? 0), 0)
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
    inDoubtCount: Math.max(inDoubt.length, ...reports.map(({ said }) => said.preparedCount)),
    lastWaitedMs: waits.length > 0 ? Math.max(...waits) : null,
    sagas: sagasOf(reports, stopped),
    sagasLeftOut: { unfinished: leftOut('unfinished'), finished: leftOut('finished') },
  }
}
