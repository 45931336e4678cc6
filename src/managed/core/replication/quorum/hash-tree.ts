/**
 * The Merkle tree for anti-entropy. A node is addressed by a hexadecimal prefix of the hash of a key's name: empty for
 * the root, `DEPTH` digits for a leaf. It stores the number of keys below it and the sum of their digests, so a change
 * updates only one path.
 */
import { Fingerprint, OrderedKeys } from '../../statemachine'

export const DEPTH = 4
export const FAN_OUT = 16
/** Digests and their sums have 48 bits, so addition is exact. */
const SUM_END = 2 ** 48

export const childrenOf = (place: string): string[] =>
  Array.from({ length: FAN_OUT }, (_, digit) => place + digit.toString(FAN_OUT))
const slotOf = (name: string): string => new Fingerprint().text(name).finish().toString().slice(0, DEPTH)

export class HashTree {
  readonly #places = new Map<string, { sum: number; keys: number }>()
  /** Each name prefixed with its leaf, so that a subtree is a contiguous range. */
  readonly #names = new OrderedKeys()

  sum(place: string): number {
    return this.#places.get(place)?.sum ?? 0
  }

  keys(place: string): number {
    return this.#places.get(place)?.keys ?? 0
  }

  /** Replaces a key's digest. 0 means that the key is absent. */
  change(name: string, before: number, after: number): void {
    if (before === after) return
    const slot = slotOf(name)
    if (before === 0) this.#names.add(slot + name)
    if (after === 0) this.#names.delete(slot + name)
    for (let level = 1; level <= DEPTH; level++) {
      const place = slot.slice(0, level)
      this.#places.set(place, {
        sum: (this.sum(place) + SUM_END + after - before) % SUM_END,
        keys: this.keys(place) + Math.sign(after) - Math.sign(before),
      })
    }
  }

  /** Iterates over the names under a prefix. For a leaf, it starts at `from`. */
  *names(place: string, from = ''): Generator<string> {
    for (const placed of this.#names.from(place + from)) {
      if (!placed.startsWith(place)) return
      yield placed.slice(DEPTH)
    }
  }
}
