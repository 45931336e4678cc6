/**
 * The model checker's set of visited states, with subsumption. State A covers state B if their nodes are equal and each
 * inbox of A is a superset of B's. No message has to be delivered, so every transition of B is also enabled in A, and
 * leads to a covered state again. B therefore need not be explored.
 *
 * States with equal nodes share a key. Each key has a linked list of entries, none of which covers another.
 */
import { grown, Tuples } from '#core/base'
import type { MessageSets } from './messages'

const FIRST_CAPACITY = 1 << 10
const NONE = -1
/** The state number of an entry that only covers others, and is not explored itself. */
export const NO_STATE = -1

export class Covering {
  readonly #keys: Tuples
  readonly #sets: MessageSets
  readonly #instances: number
  /** The newest entry of each key. */
  #heads = new Int32Array(FIRST_CAPACITY).fill(NONE)
  /** One row for each entry: the next entry of its key, its state number, and the inbox of each instance. */
  #entries: Int32Array
  readonly #width: number
  #count = 0
  /** Head of the free list of entries. */
  #free = NONE
  /** The number of entries that are not covered. */
  size = 0

  /** Keys have `keyWidth` integers and compare by equality. The inboxes of the `instances` compare by inclusion. */
  constructor(keyWidth: number, instances: number, sets: MessageSets) {
    this.#keys = new Tuples(keyWidth)
    this.#sets = sets
    this.#instances = instances
    this.#width = instances + 2
    this.#entries = new Int32Array(FIRST_CAPACITY * this.#width)
  }

  /** The number of distinct keys. */
  get keys(): number {
    return this.#keys.count
  }

  keyOf(key: Int32Array): number {
    const number = this.#keys.add(key)
    if (number >= this.#heads.length) {
      const { length } = this.#heads
      this.#heads = grown(this.#heads).fill(NONE, length)
    }
    return number
  }

  isCovered(key: number, inboxes: Int32Array): boolean {
    for (let at = this.#heads[key] as number; at !== NONE; at = this.#entries[at * this.#width] as number) {
      if (this.#isCoveredBy(inboxes, at)) return true
    }
    return false
  }

  /** Adds an entry that is not covered. Removes the entries that it covers, and calls `onCovered` with their states. */
  add(key: number, inboxes: Int32Array, state: number, onCovered: (state: number) => void): void {
    let before = NONE
    for (let at = this.#heads[key] as number; at !== NONE;) {
      const next = this.#entries[at * this.#width] as number
      if (this.#covers(inboxes, at)) {
        const covered = this.#entries[at * this.#width + 1] as number
        if (covered !== NO_STATE) onCovered(covered)
        if (before === NONE) this.#heads[key] = next
        else this.#entries[before * this.#width] = next
        this.#entries[at * this.#width] = this.#free
        this.#free = at
        this.size--
      } else before = at
      at = next
    }
    const entry = this.#newEntry()
    this.#entries[entry * this.#width] = this.#heads[key] as number
    this.#entries[entry * this.#width + 1] = state
    for (let instance = 0; instance < this.#instances; instance++)
      this.#entries[entry * this.#width + 2 + instance] = inboxes[instance] as number
    this.#heads[key] = entry
    this.size++
  }

  #newEntry(): number {
    if (this.#free !== NONE) {
      const entry = this.#free
      this.#free = this.#entries[entry * this.#width] as number
      return entry
    }
    if ((this.#count + 1) * this.#width > this.#entries.length) this.#entries = grown(this.#entries)
    return this.#count++
  }

  #isCoveredBy(inboxes: Int32Array, entry: number): boolean {
    const from = entry * this.#width + 2
    for (let instance = 0; instance < this.#instances; instance++)
      if (!this.#sets.mayBeSubset(inboxes[instance] as number, this.#entries[from + instance] as number)) return false
    for (let instance = 0; instance < this.#instances; instance++)
      if (!this.#sets.isSubset(inboxes[instance] as number, this.#entries[from + instance] as number)) return false
    return true
  }

  #covers(inboxes: Int32Array, entry: number): boolean {
    const from = entry * this.#width + 2
    for (let instance = 0; instance < this.#instances; instance++)
      if (!this.#sets.mayBeSubset(this.#entries[from + instance] as number, inboxes[instance] as number)) return false
    for (let instance = 0; instance < this.#instances; instance++)
      if (!this.#sets.isSubset(this.#entries[from + instance] as number, inboxes[instance] as number)) return false
    return true
  }
}
