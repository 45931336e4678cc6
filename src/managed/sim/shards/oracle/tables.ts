/**
 * Checks and traces each change of the shard table: one owner per slot, bounded load and minimal moves. The bounds are
 * computed independently of the production code.
 *
 * Keys hash to slots. The shard table, stored by the configuration group, assigns slots to Raft groups, and a move
 * transfers some. `table.plan` is the current rebalancing, whereas `cluster.plan` is the simulation's input.
 * `taken-back` means rolled back.
 */
import type { Move, MoveFailure, ShardTable } from '#core/observation'
import { CONFIGURATION_GROUP } from '#managed/core/shards'
import { SLOTS, slotsIn } from '#core/observation/slots'
import type { ShardCluster } from '../cluster'
import type { Step } from '../plan'
import { SOURCE } from './contents'

/** The name by which a fault can wait for a move to enter each state. */
const STEPS: Readonly<Record<Move['state'], Step>> = {
  waiting: 'plan',
  moving: 'start',
  ending: 'hand-over',
  done: 'finish',
  'taking-back': 'cancel',
  'taken-back': 'taken-back',
}
/** Clients can outrun a move whose pages are this small. */
const SLOW_PAGE_BYTES = 100
const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0)
/** The most slots that a group may own: 10% above the mean. */
const boundOf = (groups: number): number => Math.ceil((11 * SLOTS) / (10 * groups))

export class Tables {
  readonly #cluster: ShardCluster

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
    this.#checkOwners(cluster.firstTable)
    this.#checkLoad(cluster.firstTable)
  }

  changed(before: ShardTable, table: ShardTable): void {
    const cluster = this.#cluster
    this.#checkOwners(table)
    const isNewPlan = table.plan.id !== before.plan.id
    if (isNewPlan) this.#checkNewPlan(before, table)
    for (const move of table.moves) {
      const previous = before.moves.find(({ id }) => id === move.id)
      if (previous !== undefined && previous.state !== move.state) this.#checkMoveState(move)
    }
    for (const { id, members } of before.groups) {
      const now = table.groups.find((group) => group.id === id)?.members
      if (now === undefined) cluster.trace.cover('group-removed')
      else if (now.join() === members.join()) continue
      else cluster.trace.cover('replica-moved')
      cluster.emit(
        'step',
        now ? `Table: group ${id} has the members ${now.join(', ')}` : `Table: group ${id} has ended`,
        { group: CONFIGURATION_GROUP },
      )
    }
  }

  #step(step: Step, text: string, move: Move | undefined): void {
    this.#cluster.emit('step', `Table: ${text}`, { group: CONFIGURATION_GROUP, step })
    this.#cluster.steps.happened(step, {
      stepping: CONFIGURATION_GROUP,
      ...(move && { source: move.from, target: move.to }),
    })
  }

  #checkNewPlan(before: ShardTable, table: ShardTable): void {
    const moves = table.moves.filter(({ state }) => state === 'waiting')
    const descriptions = moves.map(
      ({ id, slots, from, to }) => `move ${id} takes ${slotsIn(slots).length} slots from group ${from} to group ${to}`,
    )
    this.#step('plan', `${table.plan.kind}: ${descriptions.join(', ') || 'no slot moves'}`, moves[0])
    if (table.nextGroupId > before.nextGroupId) this.#cluster.trace.cover('group-added')
    const { kind, added } = table.plan
    const isContinued =
      before.plan.kind === kind &&
      before.moves.some(({ state }) => state === 'taken-back') &&
      table.nextGroupId === before.nextGroupId
    if (isContinued || (kind !== 'add' && kind !== 'remove' && kind !== 'balance')) return
    this.#checkLoad(table)
    const counts = table.groups.filter(({ isLeaving }) => !isLeaving).map(({ slots }) => slotsIn(slots).length)
    const mean = SLOTS / counts.length
    // Slots that must leave removed or overloaded groups; `deficit` is what new or underloaded groups must gain.
    const excess = SLOTS - sum(counts) + sum(counts.map((count) => Math.max(0, count - boundOf(counts.length))))
    const deficit =
      added !== null
        ? Math.ceil(mean)
        : kind === 'balance'
          ? sum(counts.map((count) => Math.max(0, Math.ceil(0.9 * mean) - count)))
          : 0
    const moved = sum(moves.map(({ slots }) => slotsIn(slots).length))
    if (moved > Math.max(excess, deficit))
      this.#fail('Least Moves', `The plan to ${kind} moves ${moved} slots, and ${Math.max(excess, deficit)} would do.`)
  }

  #checkMoveState(move: Move): void {
    const { plan, trace } = this.#cluster
    const { id, state, failure } = move
    this.#step(STEPS[state], `move ${id} is ${state}${failure === null ? '' : ` (${failure})`}`, move)
    if (state === 'done') trace.cover('move-done')
    if (state === 'taken-back') trace.cover('move-taken-back')
    const causes: Partial<Record<MoveFailure, boolean>> = {
      cancelled: plan.changes.some(({ kind }) => kind === 'cancel'),
      'no-space': plan.faults.some(({ kind }) => kind === 'disk-low'),
      'too-fast': plan.workload.clients > 0 && plan.pageBytes <= SLOW_PAGE_BYTES,
    }
    if (failure !== null && causes[failure] !== true)
      this.#fail('Progress', `Move ${id} is taken back as ${failure}, and nothing in the plan gives a reason for that.`)
  }

  #checkOwners({ groups, version }: ShardTable): void {
    const slots = groups.flatMap((group) => slotsIn(group.slots))
    if (slots.length !== SLOTS || new Set(slots).size !== SLOTS)
      this.#fail('One Owner', `Version ${version} of the table does not give each slot to one group.`)
  }

  /** Checks the table as it will be after its moves. A resumed plan also lists the moves that are done. */
  #checkLoad({ groups, moves }: ShardTable): void {
    const bound = boundOf(groups.filter(({ isLeaving }) => !isLeaving).length)
    const pending = moves.filter(({ state }) => state !== 'done')
    for (const { id, slots, isLeaving } of groups) {
      const count =
        slotsIn(slots).length +
        sum(pending.map((move) => slotsIn(move.slots).length * (Number(move.to === id) - Number(move.from === id))))
      if (count > (isLeaving ? 0 : bound))
        this.#fail('Bounded Load', `Group ${id} is to own ${count} slots, and the bound is ${isLeaving ? 0 : bound}.`)
    }
  }

  #fail(invariant: string, message: string): void {
    this.#cluster.fail({ invariant, source: SOURCE, message })
  }
}
