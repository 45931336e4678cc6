/** What a change of the shards would do, and whether it can be done now. Pure. */
import { fail, ok, type Failure, type Result } from '../../../../core/base'
import type { NodeObservation, ShardTable } from '../../../../core/observation'
import {
  changeTable,
  CONFIGURATION_GROUP,
  groupOf,
  isUnfinished,
  REPLICAS,
  slotsIn,
  type PlanChange,
  type ShardNode,
  type TableRefusal,
} from '../../../../core/shards'
import { EVEN_ALREADY, type ShardChange, type ShardsPlan, type ShardsRefusal } from '../../../../contract/shards'
import { answeringIn, groupIn, groupInWords, groupOfEntry, hasMembers, sizeOf } from './groups'

/** What a move takes on loopback, apart from its copy, and how fast that is. */
const USUAL = { moveMs: 150, groupMs: 1_000, bytesPerSecond: 4_000_000 } as const

export interface Scene {
  readonly table: ShardTable
  readonly nodes: readonly ShardNode[]
  readonly observations: readonly NodeObservation[]
  /** Of the slowest link, if a fault limits any. */
  readonly bytesPerSecondMax?: number
}

export interface Planned {
  readonly plan: ShardsPlan
  readonly change: PlanChange
}

export function planChange(scene: Scene, wanted: ShardChange): Result<Planned, 'invalid-input'> {
  const change = changeFor(scene, wanted)
  const changed = changeTable(scene.table, change)
  if (changed.ok) {
    const plan = planOf(scene, changed.value, wanted.kind === 'balance')
    return ok({ change, plan: { ...plan, refused: refusalOf(scene, plan) } })
  }
  const { code, message, hint } = changed.error
  const refusal = STATE_REFUSALS[code]
  if (refusal === undefined) return fail('invalid-input', message, hint)
  const nothing = {
    table: scene.table,
    added: [],
    removed: [],
    moves: [],
    replicas: [],
    leaders: [],
    slots: 0,
    bytes: 0,
    likelyMs: 0,
  }
  return ok({ change, plan: { ...nothing, refused: { ...changed.error, code: refusal } } })
}

/** The other refusals of the table are wrong input. */
const STATE_REFUSALS: Partial<Record<TableRefusal, ShardsRefusal>> = {
  'plan-running': 'wrong-state',
  'bad-nodes': 'wrong-state',
  'nothing-to-do': 'nothing-to-do',
}

function changeFor({ table, nodes, observations }: Scene, wanted: ShardChange): PlanChange {
  const after = table.plan.id
  const answering = nodes.filter(({ id }) => answeringIn(observations).includes(id))
  switch (wanted.kind) {
    case 'balance':
      return { ...wanted, after, nodes }
    // A new group begins with all of its members, if that is possible.
    case 'add':
    case 'undo':
      return { ...wanted, after, nodes: answering.length >= REPLICAS ? answering : nodes }
    case 'remove':
    case 'move':
    case 'continue':
      return { ...wanted, after }
  }
}

const sumOf = (parts: readonly (number | null)[]): number | null =>
  parts.reduce((sum, each) => (sum === null || each === null ? null : sum + each), 0)

/** `isBalance`: members and leaders count that differ from the table, though the table stays as it is. */
function planOf(
  { table: before, observations, bytesPerSecondMax = Infinity }: Scene,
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
    const was = groupOf(before, entry.id)
    return was === undefined || entry.isLeaving ? [] : [{ entry, was, group: groupOfEntry(observations, entry) }]
  })
  const replicas = staying.flatMap(({ entry, group }) =>
    isBalance && !hasMembers(group, entry.wanted) ? [{ group: entry.id, from: group.members, to: entry.wanted }] : [],
  )
  const leaders = staying.flatMap(({ entry: { id, preferredLeader: to }, was, group }) =>
    to !== group.leaderId && (isBalance || to !== was.preferredLeader) ? [{ group: id, to }] : [],
  )
  const added = table.groups.flatMap(({ id, wanted }) => (groupOf(before, id) ? [] : [{ group: id, members: wanted }]))
  const bytes = sumOf([
    ...moves.map((move) => move.bytes),
    ...replicas.map(({ group, from, to }) => bytesOf(group, to.filter((each) => !from.includes(each)).length)),
  ])
  const fixedMs =
    moves.length * USUAL.moveMs + (added.length + replicas.length + leaders.length > 0 ? USUAL.groupMs : 0)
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
      bytes === null ? null : Math.round(fixedMs + (1_000 * bytes) / Math.min(USUAL.bytesPerSecond, bytesPerSecondMax)),
  }
}

function refusalOf(
  { observations }: Scene,
  { added, removed, moves, replicas, leaders }: Omit<ShardsPlan, 'refused'>,
): Failure<ShardsRefusal> | null {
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
      `${groupInWords(leaderless)} has no leader, and this change needs it.`,
      'Bring its members back first.',
    ).error
  const silent = replicas
    .flatMap(({ from, to }) => to.filter((each) => !from.includes(each)))
    .find((each) => !answeringIn(observations).includes(each))
  if (silent !== undefined)
    return fail(
      'wrong-state',
      `${silent} does not answer, and would get replicas.`,
      'Bring it back, replace it or remove it first.',
    ).error
  const mayLead = leaders.filter(({ to }) => answeringIn(observations).includes(to))
  return [added, removed, moves, replicas, mayLead].some(({ length }) => length > 0)
    ? null
    : fail('nothing-to-do', EVEN_ALREADY).error
}
