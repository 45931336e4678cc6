/**
 * Checks sequential consistency (Lamport 1979): some total order of all operations, across all keys, preserves program
 * order and explains every response. Real time is ignored. The problem is NP-complete even when linearizability is
 * easy, so two shortcuts precede the backtracking search: a linearizable history is sequential, and one that is not
 * causal is not.
 *
 * `machine` is the sequential specification: `step` returns the next state, or a negative number if the operation is
 * illegal, and `pure` marks reads. A lane is one process's operations. `unknownSet` identifies the set of indeterminate
 * operations ordered so far.
 */
import { Tuples } from '#core/base'
import type { History, Operation } from '../history'
import { linearizabilityCheck, partitionByKey } from '../linearizability/check'
import { UnknownSets } from '../linearizability/problem'
import { MEMO_BYTES_MAX, SLICE_STEPS } from '../linearizability/search'
import { MODELS, type Machine, type ModelName } from '../models'
import { canonical } from '../values'
import { checkCausal } from './causal'
import { evidenceOf } from './evidence'
import { satisfied, inconclusive, violated, type ConsistencyReport } from './report'

const CHECK = 'sequential'
/** The step budget of the shortcuts. */
const QUICK_STEPS = 2_000_000

interface Candidate {
  readonly operation: Operation
  /** The index of its object (key), and its index among that object's operations. */
  readonly object: number
  readonly at: number
}

interface Problem {
  readonly machines: readonly Machine[]
  /** The completed operations of each process, in program order. */
  readonly lanes: readonly (readonly Candidate[])[]
  /** Operations of unknown outcome. Each is enabled once the first `after` operations of its lane have been ordered. */
  readonly indeterminate: readonly { readonly candidate: Candidate; readonly lane: number; readonly after: number }[]
}

function problemOf(history: History, model: ModelName): Problem {
  const lanes = new Map<Operation['process'], Candidate[]>()
  const indeterminate: { candidate: Candidate; process: Operation['process']; after: number }[] = []
  const parts = partitionByKey({ operations: history.operations.filter(({ outcome }) => outcome !== 'fail') })
  const objects = new Map(parts.map(({ key }, i) => [canonical(key), { number: i, size: 0 }]))
  const machines = parts.map(({ operations }) => MODELS[model].compile(operations))
  for (const operation of parts.flatMap(({ operations }) => operations).sort((a, b) => a.index - b.index)) {
    const object = objects.get(canonical(operation.key)) as { number: number; size: number }
    const candidate: Candidate = { operation, object: object.number, at: object.size++ }
    const lane = lanes.get(operation.process) ?? []
    lanes.set(operation.process, lane)
    if (operation.outcome === 'ok') lane.push(candidate)
    else if (machines[candidate.object]?.redundant[candidate.at] === 0)
      indeterminate.push({ candidate, process: operation.process, after: lane.length })
  }
  const numbers = new Map([...lanes.keys()].map((process, i) => [process, i]))
  return {
    machines,
    lanes: [...lanes.values()],
    indeterminate: indeterminate.map(({ candidate, process, after }) => ({
      candidate,
      lane: numbers.get(process) ?? 0,
      after,
    })),
  }
}

/** A backtracking frame: the lane or the indeterminate operation chosen (the other is -1), and the state to restore. */
interface Choice {
  readonly lane: number
  readonly indeterminate: number
  /** A greedily ordered read, which has no alternative to try. */
  readonly forced: boolean
  readonly object: number
  readonly state: number
  readonly unknownSet: number
  /** The next candidate to try after backtracking. */
  cursor: number
}

class SequentialSearch {
  readonly #problem: Problem
  readonly #positions: Int32Array
  readonly #states: Int32Array
  readonly #unknownSets: UnknownSets
  readonly #memo: Tuples
  readonly #row: Int32Array
  readonly #choices: Choice[] = []
  #unknownSet = 0
  #remaining: number
  steps = 0

  constructor(problem: Problem) {
    this.#problem = problem
    this.#positions = new Int32Array(problem.lanes.length)
    this.#states = Int32Array.from(problem.machines, ({ initial }) => initial)
    this.#remaining = problem.lanes.reduce((sum, lane) => sum + lane.length, 0)
    this.#unknownSets = new UnknownSets(
      problem.indeterminate.map((_, i) => i),
      Int32Array.from(problem.indeterminate.keys()),
    )
    this.#row = new Int32Array(problem.lanes.length + problem.machines.length + 1)
    this.#memo = new Tuples(this.#row.length)
  }

  get isDone(): boolean {
    return this.#remaining === 0
  }

  get isFull(): boolean {
    return this.#memo.bytes > MEMO_BYTES_MAX
  }

  #step({ object, at }: Candidate): number {
    this.steps++
    return (this.#problem.machines[object] as Machine).step(this.#states[object] as number, at)
  }

  #place({ object }: Candidate, next: number, lane: number, indeterminate: number, forced: boolean): void {
    this.#choices.push({
      lane,
      indeterminate,
      forced,
      object,
      state: this.#states[object] as number,
      unknownSet: this.#unknownSet,
      cursor: 0,
    })
    this.#states[object] = next
    if (lane < 0) this.#unknownSet = this.#unknownSets.with(this.#unknownSet, indeterminate)
    else {
      this.#positions[lane] = (this.#positions[lane] as number) + 1
      this.#remaining--
    }
  }

  #undo(): Choice {
    const choice = this.#choices.pop() as Choice
    this.#states[choice.object] = choice.state
    this.#unknownSet = choice.unknownSet
    if (choice.lane >= 0) {
      this.#positions[choice.lane] = (this.#positions[choice.lane] as number) - 1
      this.#remaining++
    }
    return choice
  }

  /** Greedily orders every next read that matches the current state. */
  placeReads(): void {
    for (let again = true; again;) {
      again = false
      for (const [i, lane] of this.#problem.lanes.entries()) {
        for (
          let next = lane[this.#positions[i] as number];
          next !== undefined;
          next = lane[this.#positions[i] as number]
        ) {
          const machine = this.#problem.machines[next.object] as Machine
          if (machine.pure[next.at] === 0 || this.#step(next) !== this.#states[next.object]) break
          this.#place(next, this.#states[next.object] as number, i, -1, true)
          again = true
        }
      }
    }
  }

  /**
   * Orders the next legal operation, trying candidates by invocation time from index `cursor`. False if none is legal.
   */
  advance(cursor: number): boolean {
    const open = this.#problem.lanes
      .flatMap((lane, i) => {
        const next = lane[this.#positions[i] as number]
        return next === undefined ? [] : [{ next, lane: i, indeterminate: -1 }]
      })
      .sort((a, b) => a.next.operation.invoked - b.next.operation.invoked)
    const indeterminate = this.#problem.indeterminate.flatMap(({ candidate, lane, after }, i) =>
      (this.#positions[lane] as number) >= after && !this.#unknownSets.has(this.#unknownSet, i)
        ? [{ next: candidate, lane: -1, indeterminate: i }]
        : [],
    )
    const all = [...open, ...indeterminate]
    for (let i = cursor; i < all.length; i++) {
      const { next, lane, indeterminate: ordinal } = all[i] as (typeof all)[number]
      const state = this.#step(next)
      if (state < 0 || (lane < 0 && state === this.#states[next.object])) continue
      this.#place(next, state, lane, ordinal, false)
      ;(this.#choices.at(-1) as Choice).cursor = i + 1
      if (this.#isNew()) return true
      this.#undo()
    }
    return false
  }

  #isNew(): boolean {
    this.#row.set(this.#positions)
    this.#row.set(this.#states, this.#positions.length)
    this.#row[this.#row.length - 1] = this.#unknownSet
    return this.#memo.addNew(this.#row)
  }

  /** Undoes up to the last free choice. Returns the cursor to resume from, or -1 if no choice is left. */
  backtrack(): number {
    while (this.#choices.length > 0) {
      const { forced, cursor } = this.#undo()
      if (!forced) return cursor
    }
    return -1
  }
}

/** Yields the number of steps since the last yield. To cancel, stop iterating. */
export function* sequentialCheck(history: History, model: ModelName): Generator<number, ConsistencyReport> {
  const linearizability = linearizabilityCheck(history, model, { budget: QUICK_STEPS, explainBudget: 0 })
  let slice = linearizability.next()
  for (; slice.done !== true; slice = linearizability.next()) yield SLICE_STEPS
  if (slice.value.verdict === 'linearizable') return satisfied(CHECK)
  if (model === 'register' || model === 'kv') {
    const causal = checkCausal(history, 'causal')
    if (causal.verdict === 'violated')
      return violated(CHECK, `It is not even causal. ${causal.sentence ?? ''}`, causal.evidence)
  }
  const isOrdered = yield* searchOrder(history, model)
  if (isOrdered === null) return inconclusive(CHECK, 'The memory that the search may use ran out.')
  if (isOrdered) return satisfied(CHECK)
  const evidence = evidenceOf(history.operations, (operations) => hasOrder({ operations }, model) === false)
  return violated(
    CHECK,
    'No order of the operations that keeps the order of each process explains all answers.',
    evidence,
  )
}

/** The step budget for each sub-history tried while shrinking the counterexample. */
const EVIDENCE_STEPS = 100_000

/** Returns null if the budget runs out. */
function hasOrder(history: History, model: ModelName): boolean | null {
  const searching = searchOrder(history, model)
  for (let slice = searching.next(), steps = 0; steps < EVIDENCE_STEPS; slice = searching.next()) {
    if (slice.done === true) return slice.value
    steps += slice.value
  }
  return null
}

/** Whether a valid order exists; null if the memory limit is reached. */
function* searchOrder(history: History, model: ModelName): Generator<number, boolean | null> {
  const search = new SequentialSearch(problemOf(history, model))
  let reported = 0
  let cursor = 0
  for (;;) {
    if (search.steps - reported >= SLICE_STEPS) {
      if (search.isFull) return null
      yield search.steps - reported
      reported = search.steps
    }
    if (cursor === 0) search.placeReads()
    if (search.isDone) return true
    if (search.advance(cursor)) {
      cursor = 0
      continue
    }
    cursor = search.backtrack()
    if (cursor < 0) return false
  }
}

/** Runs the check synchronously, within `budget` steps. */
export function checkSequential(history: History, model: ModelName, budget: number): ConsistencyReport {
  const checking = sequentialCheck(history, model)
  let steps = 0
  for (let slice = checking.next(); ; slice = checking.next()) {
    if (slice.done === true) return slice.value
    steps += slice.value
    if (steps > budget) return inconclusive(CHECK, 'The budget ran out.')
  }
}
