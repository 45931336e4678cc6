/**
 * Breadth-first linearizability search: the just-in-time linearization of Lowe, "Testing for linearizability"
 * (Concurrency and Computation 29 (4), 2017). A configuration is the object's state and the set of in-flight operations
 * that are already linearized. After each completion, the frontier has every configuration that the history so far
 * allows, and no older ones are stored. If it becomes empty, the earlier events are the longest linearizable prefix,
 * and the operation that just completed has no linearization point.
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
    if (this.#problem.returned[operation] === NEVER) this.#unknownInvoked++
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

  #has(operation: number): boolean {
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
      if (!this.#has(read) && machine.step(state, read) === state) this.#flip(read)
    }
    this.steps++
    if (!this.#has(target)) {
      this.#expanded.add(this.#row)
      return
    }
    this.#flip(target)
    this.#survivors.add(this.#row)
  }

  #expand(row: number, target: number): void {
    const { machine, unknown, called } = this.#problem
    this.#expanded.read(row, this.#row)
    const state = this.#row[STATE] as number
    const set = this.#row[UNKNOWN] as number
    for (const operation of this.#updates) {
      this.steps++
      this.#expanded.read(row, this.#row)
      if (this.#has(operation)) continue
      const next = machine.step(state, operation)
      if (next < 0) continue
      this.#row[STATE] = next
      this.#flip(operation)
      this.#enter(target)
    }
    for (let ordinal = 0; ordinal < this.#unknownInvoked; ordinal++) {
      const operation = unknown.members[ordinal] as number
      const equivalent = unknown.previousEquivalent[ordinal] as number
      if (
        unknown.has(set, ordinal) ||
        (equivalent >= 0 && !unknown.has(set, equivalent)) ||
        (called[operation] as number) < 0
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
  const { size, called, returned, byReturn } = problem
  const frontier = new Frontier(problem)
  let reported = 0
  let begun = 0
  for (const operation of byReturn) {
    const endsAt = returned[operation] as number
    for (; begun < size && (called[begun] as number) < endsAt; begun++) frontier.begin(begun)
    const ending = frontier.end(operation)
    for (let turn = ending.next(); ; turn = ending.next()) {
      if (turn.done === true) {
        if (turn.value === 'too-large') return { kind: 'too-large' }
        if (turn.value !== null) return { kind: 'dead-end', end: turn.value }
        break
      }
      yield turn.value
      reported += turn.value
    }
    if (frontier.steps - reported >= SLICE_STEPS) {
      yield frontier.steps - reported
      reported = frontier.steps
    }
  }
  return { kind: 'linearizable' }
}
