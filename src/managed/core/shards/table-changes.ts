/**
 * All changes of the shard table, as one pure function. The configuration group applies it, and the console calls it
 * for dry runs.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. A plan is an operator's latest change, with the
 * slot moves that it needs; one runs at a time. A leaving group is being emptied for removal. A group's version rises
 * with each change of its slots; the higher of its own and the shard table's wins. A forced recovery restarts a group
 * from a survivor, and may lose committed entries.
 */
import { fail, ok, t, type Result } from '#core/base'
import type { Move, MoveFailure, ShardEntry, ShardTable, SlotRanges, TablePlan } from '#core/observation'
import { checkNodes, placeGroups, REPLICAS, type ShardNode } from './placement'
import { evenOut, transfersTo, type Transfer } from './slot-plans'
import { covers, isUnfinished, parseSlots, rangesOf, SLOTS, slotsIn } from '#core/observation/slots'
import { placeNewGroups, groupOf, GROUPS_MAX, isPlanRunning, isRemovalOpen, newGroup } from './table'

/** `after` is the id of the latest plan that the sender saw. So a change that comes late or twice is refused. */
export type PlanChange =
  | { readonly kind: 'add' | 'balance' | 'undo'; readonly after: number; readonly nodes: readonly ShardNode[] }
  | { readonly kind: 'remove'; readonly after: number; readonly group: number }
  | { readonly kind: 'move'; readonly after: number; readonly slots: SlotRanges; readonly to: number }
  /**
   * `cancel` rolls back the unfinished moves, and keeps the finished ones. `continue` plans the rolled-back moves
   * again.
   */
  | { readonly kind: 'cancel' | 'continue'; readonly after: number }

export type TableChange =
  | PlanChange
  /** Spreads replicas and leaders over exactly these nodes, if the table still has this version. No slot moves. */
  | { readonly kind: 'place'; readonly version: number; readonly nodes: readonly ShardNode[] }
  /** Sets replicas and leaders exactly. */
  | {
      readonly kind: 'assign'
      readonly version: number
      readonly groups: readonly Pick<ShardEntry, 'id' | 'wanted' | 'preferredLeader'>[]
    }
  /** Replaces a group that has no survivor by an empty one with a new id. Its data is lost. */
  | { readonly kind: 'give-up'; readonly version: number; readonly group: number; readonly members: readonly string[] }
  /** The leader of a group reports its members. */
  | { readonly kind: 'members'; readonly group: number; readonly members: readonly string[] }
  | {
      readonly kind: 'move-state'
      readonly id: number
      readonly state: Move['state']
      readonly failure: MoveFailure | null
    }
  /** A group reports moves that the table has lost in a forced recovery of the configuration group. */
  | {
      readonly kind: 'ahead'
      readonly group: number
      readonly groupVersion: number
      readonly slots: SlotRanges
      readonly lastMoveId: number
    }
  /**
   * A group gave slots to `peer`, which the table has lost in such a recovery. It gets them back, with what it still
   * holds.
   */
  | { readonly kind: 'reclaim'; readonly group: number; readonly groupVersion: number; readonly peer: number }
  /** Sent after such a recovery, because the lost entries may have allocated ids. */
  | { readonly kind: 'skip-ids' }
  /** Removes a leaving group that has no slots. */
  | { readonly kind: 'drop'; readonly group: number }

export const TABLE_REFUSALS = [
  'malformed',
  'stale-plan',
  'plan-running',
  'nothing-to-do',
  'bad-nodes',
  'bad-slots',
  'bad-group-count',
  'no-such-group',
  'last-group',
  'own-group',
] as const
export type TableRefusal = (typeof TABLE_REFUSALS)[number]
type ChangeResult = Result<ShardTable, TableRefusal>

/** How many plans a member of the configuration group may have missed. Each adds at most one group. */
const MISSED_PLANS_MAX = 100

const STALE = fail('stale-plan', t`The table of slots has changed meanwhile.`, t`Look at the table, then ask again.`)

/**
 * The state transitions of a move. In `ending` the target owns the slots and the source cleans up. `taking-back`
 * (rolling back) may still lead there, because the target can own the slots before the cancel reaches it.
 */
const NEXT_STATES: Record<Move['state'], readonly Move['state'][]> = {
  waiting: ['moving'],
  moving: ['ending', 'taking-back'],
  ending: ['done'],
  'taking-back': ['taken-back', 'ending'],
  done: [],
  'taken-back': [],
}

export function changeTable(table: ShardTable, change: TableChange): ChangeResult {
  const checked = 'nodes' in change ? checkNodes(change.nodes) : ok()
  const changed = checked.ok ? applyChange(table, change) : checked
  return changed.ok ? ok({ ...changed.value, version: table.version + 1 }) : changed
}

function applyChange(table: ShardTable, change: TableChange): ChangeResult {
  if ('after' in change) return change.after === table.plan.id ? applyPlanChange(table, change) : STALE
  if ('version' in change && change.version !== table.version) return STALE
  switch (change.kind) {
    case 'place':
      return ok({ ...table, groups: placeGroups(table.groups, change.nodes, () => true) })
    case 'assign':
      return assign(table, change.groups)
    case 'give-up':
      return replaceLostGroup(table, change.group, change.members)
    case 'members':
      return groupOf(table, change.group)
        ? ok(withGroup(table, change.group, () => ({ members: change.members })))
        : noSuchGroup(table, change.group)
    case 'move-state':
      return advanceMove(table, change)
    case 'ahead':
      return adopt(table, change)
    case 'reclaim': {
      const isOrphaned = groupOf(table, change.group)?.version === change.groupVersion && !groupOf(table, change.peer)
      return isOrphaned ? ok(withGroup(table, change.group, ({ version }) => ({ version: version + 1 }))) : STALE
    }
    case 'skip-ids':
      return ok({
        ...table,
        nextGroupId: table.nextGroupId + MISSED_PLANS_MAX,
        nextMoveId: table.nextMoveId + MISSED_PLANS_MAX * SLOTS,
      })
    case 'drop': {
      const group = groupOf(table, change.group)
      return group?.isLeaving === true && group.slots === ''
        ? ok({ ...table, groups: table.groups.filter((each) => each !== group) })
        : STALE
    }
  }
}

function applyPlanChange(table: ShardTable, change: PlanChange): ChangeResult {
  if (change.kind === 'cancel') return cancel(table)
  if (isPlanRunning(table))
    return fail('plan-running', t`Slots are still moving.`, t`Wait for the end of that change, or cancel it.`)
  switch (change.kind) {
    case 'add':
      return add(table, change.nodes)
    case 'remove':
      return remove(table, change.group)
    case 'move':
      return moveSlots(table, change.slots, change.to)
    case 'balance': {
      const groups = placeGroups(table.groups, change.nodes, () => true)
      return ok(
        beginPlan(
          { ...table, groups },
          { kind: 'balance' },
          // Every group gets at least 90% of the mean.
          evenOut(groups, (_, mean) => Math.floor(0.9 * mean)),
        ),
      )
    }
    case 'undo':
      return undo(table, change.nodes)
    case 'continue':
      return resume(table)
  }
}

const withGroup = (
  table: ShardTable,
  id: number | null,
  change: (group: ShardEntry) => Partial<ShardEntry>,
): ShardTable => ({
  ...table,
  groups: table.groups.map((group) => (group.id === id ? { ...group, ...change(group) } : group)),
})

const withLeaving = (table: ShardTable, id: number | null, isLeaving = true): ShardTable =>
  withGroup(table, id, () => ({ isLeaving }))

const noSuchGroup = (table: ShardTable, id: number): ChangeResult =>
  fail(
    'no-such-group',
    t`There is no group ${id}.`,
    t`Choose one of the groups ${rangesOf(table.groups.map((group) => group.id))}.`,
  )

/** Replaces the plan, with one waiting move per transfer. `kept`: finished moves of a plan that is resumed. */
function beginPlan(
  table: ShardTable,
  plan: Pick<TablePlan, 'kind'> & Partial<TablePlan>,
  transfers: readonly Transfer[],
  kept: readonly Move[] = [],
): ShardTable {
  const moves = transfers.map(({ slots, from, to }, at): Move => ({
    id: table.nextMoveId + at,
    slots,
    from,
    to,
    state: 'waiting',
    failure: null,
  }))
  return {
    ...withLeaving(table, plan.removed ?? null),
    plan: { added: null, removed: null, ...plan, id: table.plan.id + 1 },
    nextMoveId: table.nextMoveId + moves.length,
    moves: [...kept, ...moves],
  }
}

const withNewGroup = (table: ShardTable, nodes: readonly ShardNode[]): ShardTable => ({
  ...table,
  nextGroupId: table.nextGroupId + 1,
  groups: placeNewGroups([...table.groups, newGroup(table.nextGroupId, [])], nodes),
})

function add(table: ShardTable, nodes: readonly ShardNode[]): ChangeResult {
  if (table.groups.length >= GROUPS_MAX)
    return fail(
      'bad-group-count',
      t`The cluster has ${GROUPS_MAX} groups already.`,
      t`A cluster has 1 to ${GROUPS_MAX} groups.`,
    )
  const added = table.nextGroupId
  const grown = withNewGroup(table, nodes)
  return ok(
    beginPlan(
      grown,
      { kind: 'add', added },
      evenOut(grown.groups, (id, mean) => (id === added ? Math.floor(mean) : 0)),
    ),
  )
}

function remove(table: ShardTable, removed: number): ChangeResult {
  if (!groupOf(table, removed)) return noSuchGroup(table, removed)
  if (table.groups.length === 1)
    return fail(
      'last-group',
      t`Group ${removed} is the last group.`,
      t`A cluster has 1 to ${GROUPS_MAX} groups. Add another one first.`,
    )
  return ok(beginPlan(table, { kind: 'remove', removed }, evenOut(withLeaving(table, removed).groups)))
}

function moveSlots(table: ShardTable, ranges: SlotRanges, to: number): ChangeResult {
  const slots = parseSlots(ranges)
  if (!slots.ok) return slots
  const hint = t`Slots go from 0 to ${SLOTS - 1}. Name each once, as in 0-41,300.`
  if (slots.value.length === 0) return fail('bad-slots', t`No slot is named.`, hint)
  const named = new Set<number>()
  for (const range of ranges.split(',')) {
    for (const slot of slotsIn(range)) {
      if (named.has(slot)) return fail('bad-slots', t`Slot ${slot} is named twice.`, hint)
      named.add(slot)
    }
  }
  const target = groupOf(table, to)
  if (!target) return noSuchGroup(table, to)
  const transfers = transfersTo(table.groups, slots.value, to).filter(({ from }) => from !== to)
  if (transfers.length > 0) return ok(beginPlan(table, { kind: 'move' }, transfers))
  const others = rangesOf(table.groups.map(({ id }) => id).filter((id) => id !== to))
  return fail(
    'own-group',
    t`Group ${to} owns these slots already.`,
    others === '' ? t`Add another group first.` : t`Choose one of the groups ${others}.`,
  )
}

/**
 * Plans the reverse of the last plan. A group that it added is removed, and one that it removed returns under a new id.
 */
function undo(table: ShardTable, nodes: readonly ShardNode[]): ChangeResult {
  const removed = table.plan.added
  const previouslyRemoved = table.plan.removed
  const done = table.moves.filter(({ state }) => state === 'done')
  const added = previouslyRemoved !== null && !groupOf(table, previouslyRemoved) ? table.nextGroupId : null
  if (done.length === 0 && added === null && removed === null)
    return fail('nothing-to-do', t`The last change moved no slots.`, t`There is nothing to undo.`)
  const transfers = done.map(({ slots, from, to }) => ({
    slots,
    from: to,
    to: from === previouslyRemoved ? (added ?? from) : from,
  }))
  return ok(beginPlan(added === null ? table : withNewGroup(table, nodes), { kind: 'undo', added, removed }, transfers))
}

function resume(table: ShardTable): ChangeResult {
  const rolledBack = table.moves.filter(({ state }) => state === 'taken-back')
  if (rolledBack.length === 0 && !isRemovalOpen(table))
    return fail('nothing-to-do', t`No move was rolled back.`, t`There is nothing to continue.`)
  return ok(
    beginPlan(
      table,
      table.plan,
      rolledBack,
      table.moves.filter(({ state }) => state === 'done'),
    ),
  )
}

function cancel(table: ShardTable): ChangeResult {
  if (isPlanRunning(table) && !table.moves.some(isUnfinished)) return ok(withLeaving(table, table.plan.removed, false))
  const isOpen = table.moves.some(({ state }) => state === 'waiting' || state === 'moving')
  return isOpen
    ? ok(stop(table, 'cancelled'))
    : fail('nothing-to-do', t`No move is left that could be cancelled.`, t`Undo the change once it has ended.`)
}

/** Rolls back every move that has not handed over its slots yet. */
function stop(table: ShardTable, failure: MoveFailure): ShardTable {
  const moves = table.moves.map((move): Move => {
    if (move.state === 'waiting') return { ...move, state: 'taken-back', failure }
    return move.state === 'moving' ? { ...move, state: 'taking-back', failure } : move
  })
  return keepGroupIfStopped({ ...table, moves })
}

const BAD_MEMBERS = fail(
  'bad-nodes',
  t`The group cannot have these members.`,
  t`Name 1 to ${REPLICAS} different nodes, one of them as the leader.`,
)
const areReplicas = (members: readonly string[], leader: string): boolean =>
  members.includes(leader) && members.length <= REPLICAS && new Set(members).size === members.length

function assign(table: ShardTable, groups: Extract<TableChange, { kind: 'assign' }>['groups']): ChangeResult {
  const unknown = groups.find(({ id }) => !groupOf(table, id))
  if (unknown) return noSuchGroup(table, unknown.id)
  if (!groups.every(({ wanted, preferredLeader }) => areReplicas(wanted, preferredLeader))) return BAD_MEMBERS
  return ok(
    groups.reduce(
      (changed, { id, wanted, preferredLeader }) => withGroup(changed, id, () => ({ wanted, preferredLeader })),
      table,
    ),
  )
}

function replaceLostGroup(table: ShardTable, id: number, members: readonly string[]): ChangeResult {
  const lost = groupOf(table, id)
  const [preferredLeader = ''] = members
  if (!lost) return noSuchGroup(table, id)
  if (!areReplicas(members, preferredLeader)) return BAD_MEMBERS
  const involvesLost = ({ from, to }: Move): boolean => from === id || to === id
  const stopped = table.moves
    .filter((move) => involvesLost(move) && (move.state === 'moving' || move.state === 'taking-back'))
    .reduce(overrule, stop(table, 'group-lost'))
  // Its state begins at version 1 without slots, so it takes them from the table.
  const replacement = {
    id: table.nextGroupId,
    slots: lost.slots,
    version: 2,
    founders: members,
    members,
    wanted: members,
    preferredLeader,
    isLeaving: false,
  }
  return ok({
    ...stopped,
    nextGroupId: replacement.id + 1,
    plan: { ...table.plan, added: null, removed: null },
    moves: stopped.moves.filter((move) => !involvesLost(move)),
    groups: [...stopped.groups.filter((group) => group.id !== id), replacement].map((group) =>
      group.slots === '' ? group : { ...group, isLeaving: false },
    ),
  })
}

/** Accepts the slots that a group reports, if its version is ahead of the table. */
function adopt(
  table: ShardTable,
  { group: id, groupVersion, slots, lastMoveId }: Extract<TableChange, { kind: 'ahead' }>,
): ChangeResult {
  const entry = groupOf(table, id)
  // A target is ahead of the table at the end of every move.
  const hasArrived = table.moves.some(
    (move) => move.to === id && (move.state === 'moving' || move.state === 'taking-back') && covers(slots, move.slots),
  )
  if (!entry || groupVersion <= entry.version || hasArrived) return STALE
  const reassigned = transfersTo(table.groups, slotsIn(slots), id)
    .filter(({ from }) => from !== id)
    .reduce(handOver, table)
  return ok({
    ...withGroup(reassigned, id, () => ({ version: groupVersion })),
    nextMoveId: Math.max(table.nextMoveId, lastMoveId + 1),
  })
}

function advanceMove(
  table: ShardTable,
  { id, state, failure }: Extract<TableChange, { kind: 'move-state' }>,
): ChangeResult {
  const move = table.moves.find((each) => each.id === id)
  if (!move || !NEXT_STATES[move.state].includes(state)) return STALE
  if (state === 'taking-back') return ok(stop(table, failure ?? 'cancelled'))
  const next = {
    ...table,
    moves: table.moves.map((each) =>
      each === move ? { ...move, state, failure: state === 'taken-back' ? move.failure : null } : each,
    ),
  }
  if (state === 'ending') return ok(handOver(next, move))
  return ok(state === 'taken-back' ? keepGroupIfStopped(overrule(next, move)) : next)
}

/** Reassigns the slots, and raises both groups' versions. */
function handOver(table: ShardTable, { slots, from, to }: Transfer): ShardTable {
  const moved = new Set(slotsIn(slots))
  const reassigned = withGroup(table, from, (group) => ({
    version: group.version + 1,
    slots: rangesOf(slotsIn(group.slots).filter((slot) => !moved.has(slot))),
  }))
  return withGroup(reassigned, to, (group) => ({
    version: group.version + 1,
    slots: rangesOf([...slotsIn(group.slots), ...moved]),
  }))
}

/**
 * Raises both groups' versions above any that the move could produce, so that a group which missed its end adopts the
 * table's assignment.
 */
const overrule = (table: ShardTable, { from, to }: Move): ShardTable =>
  [from, to].reduce((changed, id) => withGroup(changed, id, ({ version }) => ({ version: version + 2 })), table)

/** Rolling back any move of a plan cancels the plan's removal of a group. */
function keepGroupIfStopped(table: ShardTable): ShardTable {
  const isStopped = table.moves.some(({ state }) => state === 'taken-back')
  return isStopped ? withLeaving(table, table.plan.removed, false) : table
}
