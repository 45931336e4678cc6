/** Plans a shard change: its effects, and whether it is allowed now. Pure. */
import { fail, ok, t, type Failure, type Result } from '#core/base'
import type { NodeObservation, ShardTable } from '#core/observation'
import {
  changeTable,
  CONFIGURATION_GROUP,
  groupOf,
  REPLICAS,
  type PlanChange,
  type ShardNode,
  type TableRefusal,
} from '#managed/core/shards'
import { isUnfinished, slotsIn } from '#core/observation/slots'
import { ALREADY_BALANCED, type ShardChange, type ShardsPlan, type ShardsErrorCode } from '#contract/shards'
import { respondingNodes, groupIn, groupLabel, groupOfEntry, hasMembers, sizeOf } from './groups'

/** Typical overhead of a move on loopback, excluding the data copy, and the copy throughput. */
const ESTIMATES = { moveMs: 150, groupMs: 1_000, bytesPerSecond: 4_000_000 } as const

export interface PlanContext {
  readonly table: ShardTable
  readonly nodes: readonly ShardNode[]
  readonly observations: readonly NodeObservation[]
  /** Bandwidth of the slowest link, if a fault limits any. */
  readonly bytesPerSecondMax?: number
}

export interface PlannedShardChange {
  readonly plan: ShardsPlan
  readonly change: PlanChange
}

export function planChange(context: PlanContext, wanted: ShardChange): Result<PlannedShardChange, 'invalid-input'> {
  const change = changeFor(context, wanted)
  const changed = changeTable(context.table, change)
  if (changed.ok) {
    const plan = planOf(context, changed.value, wanted.kind === 'balance')
    return ok({ change, plan: { ...plan, refused: refusalOf(context, plan) } })
  }
  const refusal = STATE_REFUSALS[changed.error.code]
  if (refusal === undefined) return { ok: false, error: { ...changed.error, code: 'invalid-input' } }
  const emptyPlan = {
    table: context.table,
    added: [],
    removed: [],
    moves: [],
    replicas: [],
    leaders: [],
    slots: 0,
    bytes: 0,
    likelyMs: 0,
  }
  return ok({ change, plan: { ...emptyPlan, refused: { ...changed.error, code: refusal } } })
}

/** Table errors caused by cluster state. All others are invalid input. */
const STATE_REFUSALS: Partial<Record<TableRefusal, ShardsErrorCode>> = {
  'plan-running': 'wrong-state',
  'bad-nodes': 'wrong-state',
  'nothing-to-do': 'nothing-to-do',
}

function changeFor({ table, nodes, observations }: PlanContext, wanted: ShardChange): PlanChange {
  const after = table.plan.id
  const responding = nodes.filter(({ id }) => respondingNodes(observations).includes(id))
  switch (wanted.kind) {
    case 'balance':
      return { ...wanted, after, nodes }
    // A new group starts with all its members responding, if possible.
    case 'add':
    case 'undo':
      return { ...wanted, after, nodes: responding.length >= REPLICAS ? responding : nodes }
    case 'remove':
    case 'move':
    case 'continue':
      return { ...wanted, after }
  }
}

const sumOf = (parts: readonly (number | null)[]): number | null =>
  parts.reduce((sum, each) => (sum === null || each === null ? null : sum + each), 0)

/**
 * With `isBalance`, members and leaders that differ from the table count as changes even if the table itself is
 * unchanged.
 */
function planOf(
  { table: before, observations, bytesPerSecondMax = Infinity }: PlanContext,
  table: ShardTable,
  isBalance: boolean,
): Omit<ShardsPlan, 'refused'> {
  const bytesOf = (id: number, share = 1): number | null => {
    const size = sizeOf(groupIn(observations, id))
    return size === undefined ? null : Math.round(size.bytes * share)
  }
  const moves = table.moves
    .filter(isUnfinished)
    .map(({ slots, from, to }) => ({
      slots,
      from,
      to,
      bytes: bytesOf(from, slotsIn(slots).length / slotsIn(groupOf(table, from)?.slots ?? '').length),
    }))
  const staying = table.groups.flatMap((entry) => {
    const previous = groupOf(before, entry.id)
    return previous === undefined || entry.isLeaving
      ? []
      : [{ entry, was: previous, group: groupOfEntry(observations, entry) }]
  })
  const replicas = staying.flatMap(({ entry, group }) =>
    isBalance && !hasMembers(group, entry.wanted) ? [{ group: entry.id, from: group.members, to: entry.wanted }] : [],
  )
  const leaders = staying.flatMap(({ entry: { id, preferredLeader: to }, was: previous, group }) =>
    to !== group.leaderId && (isBalance || to !== previous.preferredLeader) ? [{ group: id, to }] : [],
  )
  const added = table.groups.flatMap(({ id, wanted }) => (groupOf(before, id) ? [] : [{ group: id, members: wanted }]))
  const bytes = sumOf([
    ...moves.map((move) => move.bytes),
    ...replicas.map(({ group, from, to }) => bytesOf(group, to.filter((each) => !from.includes(each)).length)),
  ])
  const fixedMs =
    moves.length * ESTIMATES.moveMs + (added.length + replicas.length + leaders.length > 0 ? ESTIMATES.groupMs : 0)
  return {
    table,
    added,
    removed: table.groups.flatMap(({ id, isLeaving }) => (isLeaving ? [id] : [])),
    moves,
    replicas,
    leaders,
    bytes,
    slots: moves.flatMap(({ slots }) => slotsIn(slots)).length,
    likelyMs:
      bytes === null
        ? null
        : Math.round(fixedMs + (1_000 * bytes) / Math.min(ESTIMATES.bytesPerSecond, bytesPerSecondMax)),
  }
}

function refusalOf(
  { observations }: PlanContext,
  { added, removed, moves, replicas, leaders }: Omit<ShardsPlan, 'refused'>,
): Failure<ShardsErrorCode> | null {
  const involved = [
    ...moves.flatMap(({ from, to }) => [from, to]),
    ...removed,
    ...[...replicas, ...leaders].map(({ group }) => group),
  ]
  const leaderless = [CONFIGURATION_GROUP, ...involved].find(
    (id) => !added.some(({ group }) => group === id) && groupIn(observations, id).leaderId === null,
  )
  if (leaderless !== undefined)
    return fail(
      'no-leader',
      t`${groupLabel(leaderless)} has no leader, but is needed for this change.`,
      t`Bring the group’s members back first.`,
    ).error
  const unresponsive = replicas
    .flatMap(({ from, to }) => to.filter((each) => !from.includes(each)))
    .find((each) => !respondingNodes(observations).includes(each))
  if (unresponsive !== undefined)
    return fail(
      'wrong-state',
      t`${unresponsive} is not responding, but would be assigned replicas.`,
      t`First bring the member back, replace it or remove it.`,
    ).error
  const mayLead = leaders.filter(({ to }) => respondingNodes(observations).includes(to))
  return [added, removed, moves, replicas, mayLead].some(({ length }) => length > 0)
    ? null
    : fail('nothing-to-do', ALREADY_BALANCED).error
}
