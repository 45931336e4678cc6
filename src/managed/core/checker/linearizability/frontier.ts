/**
 * Breadth-first linearizability search: the just-in-time linearization of Lowe, "Testing for linearizability"
 * (Concurrency and Computation 29 (4), 2017). A configuration is the object's state and the set of in-flight operations
 * that are already linearized. After each completion, the frontier has every configuration that the history so far
 * allows, and no older ones are stored. If it becomes empty, the earlier events are the longest linearizable prefix,
 * and the operation that just completed has no linearization point.
 *
 * `machine` is the sequential specification: `step` returns the next state, or a negative number if the operation is
 * illegal, and `pure` marks reads. A slot is the bit assigned to an in-flight operation. `Tuples` is a set of integer
 * rows.
 */
import { Tuples } from '#core/base'
import { NEVER, type Problem } from './problem'
import { SLICE_STEPS } from './search'

/** The search gives up if the frontier needs more memory than this. */
export const FRONTIER_BYTES_MAX = 512 * 1024 * 1024

export interface DeadEnd {
  /** The index in the problem of the operation whose completion no configuration survives. */
  readonly operation: number
  /** The possible states of the object before that completion. */
  readonly states: readonly number[]
}

export type FrontierOutcome =
  | { readonly kind: 'linearizable' }
  | { readonly kind: 'dead-end'; readonly end: DeadEnd }
  | { readonly kind: 'too-large' }

/** The columns of a configuration: the state, the set of linearized unknown operations, then one bit for each slot. */
const STATE = 0
const UNKNOWN = 1
const SLOTS = 2

class Frontier {
  readonly #problem: Problem
  #configurations: Tuples
  #survivors: Tuples
  /** Intermediate configurations, in which the completing operation is not yet linearized. */
  readonly #expanded: Tuples
  readonly #row: Int32Array
  readonly #updates = new Set<number>()
  readonly #reads = new Set<number>()
  /** The number of operations of unknown outcome invoked so far. */
  #unknownInvoked = 0
  steps = 0

  constructor(problem: Problem) {
    const width = SLOTS + Math.ceil(problem.slotCount / 32)
    this.#problem = problem
    this.#configurations = new Tuples(width)
    this.#survivors = new Tuples(width)
    this.#expanded = new Tuples(width)
    this.#row = new Int32Array(width)
    this.#row[STATE] = problem.machine.initial
    this.#configurations.add(this.#row)
  }

  begin(operation: number): void {
    if (this.#problem.completions[operation] === NEVER) this.#unknownInvoked++
    else (this.#problem.machine.pure[operation] === 1 ? this.#reads : this.#updates).add(operation)
  }

  get isTooLarge(): boolean {
    return this.#expanded.bytes + this.#survivors.bytes + this.#problem.machine.bytes > FRONTIER_BYTES_MAX
  }

  /**
   * Handles a completion: advances to every configuration in which the operation is linearized, after as few others as
   * needed. Returns a dead end if there is none, and null on success.
   */
  *end(operation: number): Generator<number, DeadEnd | null | 'too-large'> {
    this.#survivors.clear()
    this.#expanded.clear()
    let reported = this.steps
    for (let row = 0; row < this.#configurations.count; row++) {
      this.#configurations.read(row, this.#row)
      this.#enter(operation)
    }
    for (let row = 0; row < this.#expanded.count; row++) {
      this.#expand(row, operation)
      if (this.steps - reported < SLICE_STEPS) continue
      if (this.isTooLarge) return 'too-large'
      yield this.steps - reported
      reported = this.steps
    }
    if (this.#survivors.count === 0) return { operation, states: this.#states() }
    ;[this.#configurations, this.#survivors] = [this.#survivors, this.#configurations]
    if (this.#unknownInvoked > 0) this.#dropDominated()
    this.#updates.delete(operation)
    this.#reads.delete(operation)
    return null
  }

  #states(): number[] {
    const states = new Set<number>()
    for (let row = 0; row < this.#expanded.count; row++) states.add(this.#expanded.at(row, STATE))
    return [...states]
  }

  #isLinearized(operation: number): boolean {
    const slot = this.#problem.slots[operation] as number
    return ((this.#row[SLOTS + (slot >> 5)] as number) & (1 << (slot & 31))) !== 0
  }

  #flip(operation: number): void {
    const slot = this.#problem.slots[operation] as number
    const word = SLOTS + (slot >> 5)
    this.#row[word] = (this.#row[word] as number) ^ (1 << (slot & 31))
  }

  /**
   * Linearizes every in-flight read that matches the state, then stores the current row as surviving or intermediate.
   */
  #enter(target: number): void {
    const { machine } = this.#problem
    const state = this.#row[STATE] as number
    for (const read of this.#reads) {
      this.steps++
      if (!this.#isLinearized(read) && machine.step(state, read) === state) this.#flip(read)
    }
    this.steps++
    if (!this.#isLinearized(target)) {
      this.#expanded.add(this.#row)
      return
    }
    this.#flip(target)
    this.#survivors.add(this.#row)
  }

  /** Extends an intermediate configuration by each legal update. `target` is the completing operation. */
  #expand(row: number, target: number): void {
    const { machine, unknown, invocations } = this.#problem
    this.#expanded.read(row, this.#row)
    const state = this.#row[STATE] as number
    const set = this.#row[UNKNOWN] as number
    for (const operation of this.#updates) {
      this.steps++
      this.#expanded.read(row, this.#row)
      if (this.#isLinearized(operation)) continue
      const next = machine.step(state, operation)
      if (next < 0) continue
      this.#row[STATE] = next
      this.#flip(operation)
      this.#enter(target)
    }
    // Operations of unknown outcome, numbered in invocation order. Of equivalent ones, the oldest goes first.
    for (let ordinal = 0; ordinal < this.#unknownInvoked; ordinal++) {
      const operation = unknown.members[ordinal] as number
      const equivalent = unknown.previousEquivalent[ordinal] as number
      if (
        unknown.has(set, ordinal) ||
        (equivalent >= 0 && !unknown.has(set, equivalent)) ||
        (invocations[operation] as number) < 0
      )
        continue
      this.steps++
      const next = machine.step(state, operation)
      if (next < 0 || next === state) continue
      this.#expanded.read(row, this.#row)
      this.#row[STATE] = next
      this.#row[UNKNOWN] = unknown.with(set, ordinal)
      this.#enter(target)
    }
  }

  /** Among configurations that differ only in their unknown operations, a subset dominates its supersets. */
  #dropDominated(): void {
    const { unknown } = this.#problem
    const groups = new Map<string, number[]>()
    const row = this.#row
    for (let at = 0; at < this.#configurations.count; at++) {
      this.#configurations.read(at, row)
      const set = row[UNKNOWN] as number
      row[UNKNOWN] = 0
      const key = row.join(' ')
      const group = groups.get(key)
      if (group === undefined) groups.set(key, [set])
      else if (!group.some((other) => unknown.isSubset(other, set))) {
        groups.set(key, [...group.filter((other) => !unknown.isSubset(set, other)), set])
      }
      this.steps++
    }
    const minimal = [...groups.values()].reduce((sum, group) => sum + group.length, 0)
    if (minimal === this.#configurations.count) return
    this.#survivors.clear()
    for (const [key, sets] of groups) {
      row.set(key.split(' ').map(Number))
      for (const set of sets) {
        row[UNKNOWN] = set
        this.#survivors.add(row)
      }
    }
    ;[this.#configurations, this.#survivors] = [this.#survivors, this.#configurations]
  }
}

/** Yields the number of steps taken since the last yield. */
export function* searchFrontier(problem: Problem): Generator<number, FrontierOutcome> {
  const { size, invocations, completions, byReturn } = problem
  const frontier = new Frontier(problem)
  let reported = 0
  let invokedCount = 0
  for (const operation of byReturn) {
    const endsAt = completions[operation] as number
    for (; invokedCount < size && (invocations[invokedCount] as number) < endsAt; invokedCount++)
      frontier.begin(invokedCount)
    const ending = frontier.end(operation)
    for (let slice = ending.next(); ; slice = ending.next()) {
      if (slice.done === true) {
        if (slice.value === 'too-large') return { kind: 'too-large' }
        if (slice.value !== null) return { kind: 'dead-end', end: slice.value }
        break
      }
      yield slice.value
      reported += slice.value
    }
    if (frontier.steps - reported >= SLICE_STEPS) {
      yield frontier.steps - reported
      reported = frontier.steps
    }
  }
  return { kind: 'linearizable' }
}
