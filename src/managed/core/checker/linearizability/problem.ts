/**
 * Compiles one object's operations into the integer arrays that both linearizability searches use.
 *
 * A `Machine` is the model (sequential specification) with integer states. An operation is redundant if its outcome is
 * unknown and no linearization needs it. `lookAhead` lets the machine prune by later responses.
 */
import type { Operation } from '../history'
import type { Machine, Model } from '../models'

/** The completion position of an operation whose outcome is unknown. */
export const NEVER = 0x7fff_ffff

export interface Problem {
  readonly operations: readonly Operation[]
  readonly machine: Machine
  readonly size: number
  /** Event positions of each invocation and completion. The latter is NEVER for an unknown outcome. */
  readonly invocations: Int32Array
  readonly completions: Int32Array
  /** The completed operations, in order of completion. */
  readonly byReturn: Int32Array
  /**
   * The bit assigned to each operation; -1 for an unknown outcome. Overlapping operations never share a slot, so a
   * small bit set can describe those in flight at any moment.
   */
  readonly slots: Int32Array
  readonly slotCount: number
  readonly unknown: UnknownSets
}

/** Drops failed and redundant operations. `operations` must be in invocation order. */
export function problemOf(model: Model, operations: readonly Operation[], lookAhead = true): Problem {
  const notFailed = operations.filter(({ outcome }) => outcome !== 'fail')
  const { redundant } = model.compile(notFailed, lookAhead)
  const relevant = redundant.includes(1) ? notFailed.filter((_, i) => redundant[i] === 0) : notFailed
  const machine = model.compile(relevant, lookAhead)
  const size = relevant.length
  const invocations = Int32Array.from(relevant, ({ invoked }) => invoked)
  const completions = Int32Array.from(relevant, ({ completed }) => (completed === Infinity ? NEVER : completed))
  const known = Int32Array.from({ length: size }, (_, i) => i).filter((i) => completions[i] !== NEVER)
  const byReturn = known.slice().sort((a, b) => (completions[a] as number) - (completions[b] as number))
  const slots = new Int32Array(size).fill(-1)
  const free: number[] = []
  let slotCount = 0
  let ended = 0
  for (const i of known) {
    for (; (completions[byReturn[ended] as number] as number) < (invocations[i] as number); ended++)
      free.push(slots[byReturn[ended] as number] as number)
    slots[i] = free.pop() ?? slotCount++
  }
  const unknown = new UnknownSets(
    Array.from({ length: size }, (_, i) => i).filter((i) => completions[i] === NEVER),
    machine.classes,
  )
  return { operations: relevant, machine, size, invocations, completions, byReturn, slots, slotCount, unknown }
}

/** Interns sets of linearized operations of unknown outcome. Each set is a number, and 0 is the empty set. */
export class UnknownSets {
  /** All operations of unknown outcome, in invocation order. An ordinal is an index into this list. */
  readonly members: readonly number[]
  /** By ordinal: the previous operation with the same effect, or -1. The searches linearize the older one first. */
  readonly previousEquivalent: Int32Array
  readonly #sets: (readonly number[])[] = [[]]
  readonly #ids = new Map<string, number>([['', 0]])
  readonly #joined = new Map<number, number>()

  constructor(members: readonly number[], classes: Int32Array) {
    this.members = members
    this.previousEquivalent = new Int32Array(members.length).fill(-1)
    const last = new Map<number, number>()
    members.forEach((operation, ordinal) => {
      const kind = classes[operation] as number
      this.previousEquivalent[ordinal] = last.get(kind) ?? -1
      last.set(kind, ordinal)
    })
  }

  has(set: number, ordinal: number): boolean {
    return (this.#sets[set] as readonly number[]).includes(ordinal)
  }

  /** The set with one more member. */
  with(set: number, ordinal: number): number {
    const pair = set * this.members.length + ordinal
    const known = this.#joined.get(pair)
    if (known !== undefined) return known
    const members = [...(this.#sets[set] as readonly number[]), ordinal].sort((a, b) => a - b)
    const text = members.join(' ')
    let id = this.#ids.get(text)
    if (id === undefined) {
      id = this.#sets.push(members) - 1
      this.#ids.set(text, id)
    }
    this.#joined.set(pair, id)
    return id
  }

  /** Whether `small` is a subset of `large`. */
  isSubset(small: number, large: number): boolean {
    const all = this.#sets[large] as readonly number[]
    return (this.#sets[small] as readonly number[]).every((each) => all.includes(each))
  }
}
