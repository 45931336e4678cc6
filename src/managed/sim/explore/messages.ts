/**
 * Interns messages and sets of messages, so that the model checker stores all messages in flight to a member as one
 * small integer.
 *
 * A permutation renames members, for symmetry reduction. A message's `expiry` names the last epoch (term, ballot round
 * or view) in which it can change state; null if there is none. With `getsReply` it is still rejected later, and with
 * `isForCandidates` only a candidate handles it.
 */
import { grown, present, toHex } from '#core/base'
import { PairMemo } from './pair-memo'
import type { Expiry } from './types'

export interface Message {
  /** Member indexes. */
  readonly from: number
  readonly to: number
  readonly kind: string
  readonly bytes: Uint8Array
  readonly key: string
  readonly expiry: Expiry | null
}

const NOT_CACHED = -1
const FIRST_CAPACITY = 1 << 10
const BITS = 31

export class Messages {
  readonly all: Message[] = []
  readonly #byName = new Map<string, number>()
  /** Cache of `permuted`, by permutation and message number. */
  readonly #permuted: number[][]
  readonly #permutations: readonly (readonly number[])[]
  readonly #expiry: (kind: string, bytes: Uint8Array) => Expiry | null

  constructor(
    permutations: readonly (readonly number[])[],
    expiry: (kind: string, bytes: Uint8Array) => Expiry | null,
  ) {
    this.#permutations = permutations
    this.#permuted = permutations.map(() => [])
    this.#expiry = expiry
  }

  of(from: number, to: number, kind: string, bytes: Uint8Array, key = toHex(bytes)): number {
    const name = `${from}>${to}:${key}`
    const known = this.#byName.get(name)
    if (known !== undefined) return known
    const number = this.all.length
    this.all.push({ from, to, kind, bytes, key, expiry: this.#expiry(kind, bytes) })
    this.#byName.set(name, number)
    return number
  }

  get(number: number): Message {
    return present(this.all[number], 'a message is known by its number')
  }

  permuted(permutation: number, number: number): number {
    const row = this.#permuted[permutation] as number[]
    const known = row[number]
    if (known !== undefined) return known
    const { from, to, kind, bytes, key } = this.get(number)
    const order = this.#permutations[permutation] as readonly number[]
    const result = this.of(order[from] as number, order[to] as number, kind, bytes, key)
    row[number] = result
    return result
  }
}

/** Immutable sets of messages, identified by number. Equal sets have the same number, and the empty set is 0. */
export class MessageSets {
  readonly #messages: Messages
  readonly #sets: Int32Array[] = []
  /** A one-word Bloom filter of each set. */
  #filters = new Int32Array(FIRST_CAPACITY)
  readonly #byName = new Map<string, number>()
  readonly #permuted: number[][]
  readonly #with = new PairMemo()
  readonly #withoutStale = new PairMemo()
  readonly #withoutRejected = new PairMemo()

  constructor(messages: Messages, permutations: number) {
    this.#messages = messages
    this.#permuted = Array.from({ length: permutations }, () => [])
    this.#intern(new Int32Array(0))
  }

  /** Returns the set's message numbers in ascending order. */
  get(set: number): Int32Array {
    return present(this.#sets[set], 'a set is known by its number')
  }

  with(set: number, message: number): number {
    return this.#with.get(set, message, () => {
      const before = this.get(set)
      if (before.includes(message)) return set
      const after = new Int32Array(before.length + 1)
      after.set(before)
      after[before.length] = message
      return this.#intern(after.sort())
    })
  }

  /** A fast filter before `isSubset`: false is definite. */
  mayBeSubset(part: number, whole: number): boolean {
    return ((this.#filters[part] as number) & ~(this.#filters[whole] as number)) === 0
  }

  /** Every message of `part` is in `whole`. */
  isSubset(part: number, whole: number): boolean {
    if (part === whole) return true
    const few = this.#sets[part] as Int32Array
    const many = this.#sets[whole] as Int32Array
    if (few.length >= many.length) return false
    let at = 0
    for (let i = 0; i < few.length; i++) {
      const wanted = few[i] as number
      while (at < many.length && (many[at] as number) < wanted) at++
      if (many[at] !== wanted) return false
    }
    return true
  }

  /** Removes the messages that a member in `epoch` will ignore forever. */
  withoutStale(set: number, epoch: number, isCandidate: boolean): number {
    return this.#withoutStale.get(set, epoch * 2 + (isCandidate ? 1 : 0), () =>
      this.#intern(
        this.get(set).filter((number) => {
          const { expiry } = this.#messages.get(number)
          return (
            expiry === null ||
            expiry.getsReply ||
            epoch < expiry.epoch ||
            (epoch === expiry.epoch && (isCandidate || !expiry.isForCandidates))
          )
        }),
      ),
    )
  }

  /**
   * Removes the requests of earlier epochs. `epoch` must be the scope's last, so that the replies to them are final.
   */
  withoutRejected(set: number, epoch: number): number {
    return this.#withoutRejected.get(set, epoch, () =>
      this.#intern(
        this.get(set).filter((number) => {
          const { expiry } = this.#messages.get(number)
          return expiry === null || !expiry.getsReply || epoch <= expiry.epoch
        }),
      ),
    )
  }

  permuted(permutation: number, set: number): number {
    if (permutation === 0) return set
    const row = this.#permuted[permutation] as number[]
    const known = row[set] ?? NOT_CACHED
    if (known !== NOT_CACHED) return known
    const result = this.#intern(
      this.get(set)
        .map((number) => this.#messages.permuted(permutation, number))
        .sort(),
    )
    row[set] = result
    return result
  }

  #intern(sorted: Int32Array): number {
    const name = sorted.join(',')
    const known = this.#byName.get(name)
    if (known !== undefined) return known
    this.#sets.push(sorted)
    if (this.#sets.length > this.#filters.length) this.#filters = grown(this.#filters)
    this.#filters[this.#sets.length - 1] = sorted.reduce((filter, message) => filter | (1 << (message % BITS)), 0)
    this.#byName.set(name, this.#sets.length - 1)
    return this.#sets.length - 1
  }
}
