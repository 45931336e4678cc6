/**
 * Depth-first linearizability search: Wing and Gong, "Testing and Verifying Concurrent Objects" (JPDC 17, 1993), with
 * the memoisation of Lowe, "Testing for linearizability" (Concurrency and Computation 29 (4), 2017). Pending operations
 * are in linked lists. One is lifted out when it is linearized, and put back on backtracking. Each configuration (the
 * linearized set and the state) is visited once.
 *
 * - Only an operation invoked before the earliest pending completion may come next.
 * - A read that matches the state is linearized immediately, since delaying it enables nothing.
 * - Operations of unknown outcome are tried last, and equivalent ones oldest first.
 * - The linearized set is encoded as the earliest pending completion and one parity bit for each slot. That suffices
 *   because, of a slot's operations invoked before that completion, all but the last are linearized.
 *
 * `machine` is the sequential specification: `step` returns the next state, or a negative number if the operation is
 * illegal, and `pure` marks reads. A slot is a number that overlapping operations never share. An operation of unknown
 * outcome completes `NEVER`.
 */
import { Tuples } from '#core/base'
import type { Machine } from '../models'
import { NEVER, type Problem } from './problem'

/** Steps between two yields. */
export const SLICE_STEPS = 4096
/** The search gives up if the memo and the model's states need more memory than this. */
export const MEMO_BYTES_MAX = 512 * 1024 * 1024

/** A doubly linked list of operation indexes. The index `size` is its sentinel head. */
class OperationList {
  readonly head: number
  readonly next: Int32Array
  readonly #previous: Int32Array

  constructor(size: number, members: Iterable<number>) {
    this.head = size
    this.next = new Int32Array(size + 1)
    this.#previous = new Int32Array(size + 1)
    let last = size
    for (const each of members) {
      this.next[last] = each
      this.#previous[each] = last
      last = each
    }
    this.next[last] = size
    this.#previous[size] = last
  }

  get first(): number {
    return this.next[this.head] as number
  }

  lift(member: number): void {
    const [before, after] = [this.#previous[member] as number, this.next[member] as number]
    this.next[before] = after
    this.#previous[after] = before
  }

  /** Only in the reverse order of lift. */
  unlift(member: number): void {
    this.next[this.#previous[member] as number] = member
    this.#previous[this.next[member] as number] = member
  }
}

/** The backtracking stack: the operation chosen, the state before it, and whether it had no alternative. */
interface Choices {
  readonly operation: Int32Array
  readonly state: Int32Array
  readonly unknownSet: Int32Array
  readonly forced: Uint8Array
}

class Search {
  readonly #problem: Problem
  readonly #machine: Machine
  readonly #reads: OperationList
  readonly #updates: OperationList
  /** Indexed by ordinal among the operations of unknown outcome. */
  readonly #unknown: OperationList
  readonly #completions: OperationList
  readonly #ordinals: Int32Array
  readonly #choices: Choices
  readonly #memo: Tuples
  /** A memo key: the earliest pending completion, the state, the set of unknown operations, and the slot bits. */
  readonly #row: Int32Array
  #depth = 0
  #state: number
  #unknownSet = 0
  steps = 0

  constructor(problem: Problem) {
    const { size, machine, completions, byReturn, unknown, slotCount } = problem
    this.#problem = problem
    this.#machine = machine
    this.#state = machine.initial
    const known = Array.from({ length: size }, (_, i) => i).filter((i) => completions[i] !== NEVER)
    this.#reads = new OperationList(
      size,
      known.filter((i) => machine.pure[i] === 1),
    )
    this.#updates = new OperationList(
      size,
      known.filter((i) => machine.pure[i] === 0),
    )
    this.#unknown = new OperationList(unknown.members.length, unknown.members.keys())
    this.#completions = new OperationList(size, byReturn)
    this.#ordinals = new Int32Array(size).fill(-1)
    unknown.members.forEach((operation, ordinal) => {
      this.#ordinals[operation] = ordinal
    })
    this.#choices = {
      operation: new Int32Array(size),
      state: new Int32Array(size),
      unknownSet: new Int32Array(size),
      forced: new Uint8Array(size),
    }
    this.#memo = new Tuples(3 + Math.ceil(slotCount / 32))
    this.#row = new Int32Array(this.#memo.width)
  }

  get isDone(): boolean {
    return this.#completions.first === this.#problem.size
  }

  get isFull(): boolean {
    return this.#memo.bytes + this.#machine.bytes > MEMO_BYTES_MAX
  }

  /** The earliest pending completion. No operation invoked after it can come next. */
  get #bound(): number {
    return this.#problem.completions[this.#completions.first] as number
  }

  #flip(operation: number): void {
    const slot = this.#problem.slots[operation] as number
    const word = 3 + (slot >> 5)
    this.#row[word] = (this.#row[word] as number) ^ (1 << (slot & 31))
  }

  #linearize(operation: number, next: number, forced: boolean): void {
    const { operation: operations, state, unknownSet, forced: forcedFlags } = this.#choices
    operations[this.#depth] = operation
    state[this.#depth] = this.#state
    unknownSet[this.#depth] = this.#unknownSet
    forcedFlags[this.#depth++] = Number(forced)
    this.#state = next
    const ordinal = this.#ordinals[operation] as number
    if (ordinal >= 0) {
      this.#unknown.lift(ordinal)
      this.#unknownSet = this.#problem.unknown.with(this.#unknownSet, ordinal)
      return
    }
    ;(this.#machine.pure[operation] === 1 ? this.#reads : this.#updates).lift(operation)
    this.#completions.lift(operation)
    this.#flip(operation)
  }

  /** Undoes the last choice, and returns its operation. */
  #undo(): number {
    const depth = --this.#depth
    const operation = this.#choices.operation[depth] as number
    this.#state = this.#choices.state[depth] as number
    this.#unknownSet = this.#choices.unknownSet[depth] as number
    const ordinal = this.#ordinals[operation] as number
    if (ordinal >= 0) {
      this.#unknown.unlift(ordinal)
      return operation
    }
    this.#flip(operation)
    this.#completions.unlift(operation)
    ;(this.#machine.pure[operation] === 1 ? this.#reads : this.#updates).unlift(operation)
    return operation
  }

  linearizeReads(): void {
    const { invocations } = this.#problem
    const { next, head } = this.#reads
    for (let again = true; again && !this.isDone;) {
      again = false
      const bound = this.#bound
      for (
        let read = next[head] as number;
        read !== head && (invocations[read] as number) < bound;
        read = next[read] as number
      ) {
        this.steps++
        if (this.#machine.step(this.#state, read) !== this.#state) continue
        this.#linearize(read, this.#state, true)
        again = true
      }
    }
  }

  /** Linearizes the next legal candidate after `after` (-1 to start with the first). Returns false if there is none. */
  advance(after: number): boolean {
    const { invocations } = this.#problem
    const bound = this.#bound
    const wasUnknown = after >= 0 && (this.#ordinals[after] as number) >= 0
    if (!wasUnknown) {
      const { next, head } = this.#updates
      for (
        let each = next[after < 0 ? head : after] as number;
        each !== head && (invocations[each] as number) < bound;
        each = next[each] as number
      ) {
        if (this.#try(each)) return true
      }
    }
    const { next, head } = this.#unknown
    const { members, previousEquivalent } = this.#problem.unknown
    for (
      let ordinal = next[wasUnknown ? (this.#ordinals[after] as number) : head] as number;
      ordinal !== head;
      ordinal = next[ordinal] as number
    ) {
      const each = members[ordinal] as number
      if ((invocations[each] as number) > bound) return false
      const equivalent = previousEquivalent[ordinal] as number
      if (equivalent >= 0 && !this.#problem.unknown.has(this.#unknownSet, equivalent)) continue
      if (this.#try(each)) return true
    }
    return false
  }

  #try(operation: number): boolean {
    this.steps++
    const next = this.#machine.step(this.#state, operation)
    // Skip an illegal operation, or one of unknown outcome that would change nothing.
    if (next < 0 || (next === this.#state && (this.#ordinals[operation] as number) >= 0)) return false
    this.#linearize(operation, next, false)
    this.#row[0] = this.#completions.first
    this.#row[1] = this.#state
    this.#row[2] = this.#unknownSet
    if (this.#memo.addNew(this.#row)) return true
    this.#undo()
    return false
  }

  /** Undoes up to the last choice that was not forced. Returns its operation, or -1 if no choice is left. */
  backtrack(): number {
    while (this.#depth > 0) {
      const forced = this.#choices.forced[this.#depth - 1] === 1
      const operation = this.#undo()
      if (!forced) return operation
    }
    return -1
  }
}

/** Yields the steps that are not yet reported, then returns `value`. */
function* finish<T>(steps: number, value: T): Generator<number, T> {
  if (steps > 0) yield steps
  return value
}

/** Returns whether a linearization exists, or null if the memo is full. Yields the steps taken since the last yield. */
export function* searchLinearization(problem: Problem): Generator<number, boolean | null> {
  const search = new Search(problem)
  let reported = 0
  let after = -1
  let atNewState = true
  for (;;) {
    if (search.steps - reported >= SLICE_STEPS) {
      if (search.isFull) return null
      yield search.steps - reported
      reported = search.steps
    }
    if (atNewState) search.linearizeReads()
    if (search.isDone) return yield* finish(search.steps - reported, true)
    atNewState = search.advance(atNewState ? -1 : after)
    if (atNewState) continue
    after = search.backtrack()
    if (after < 0) return yield* finish(search.steps - reported, false)
  }
}
