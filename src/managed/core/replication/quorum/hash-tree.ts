/**
 * The Merkle tree for anti-entropy. A node is addressed by a hexadecimal prefix of the hash of a key's name: empty for
 * the root, `DEPTH` digits for a leaf. It stores the number of keys below it and the sum of their digests, so a change
 * updates only one path.
 */
import { Fingerprint, OrderedKeys } from '../../statemachine'

export const DEPTH = 4
export const FAN_OUT = 16
/** Digests and their sums have 48 bits, so addition is exact. */
const SUM_MODULUS = 2 ** 48

export const childrenOf = (prefix: string): string[] =>
  Array.from({ length: FAN_OUT }, (_, digit) => prefix + digit.toString(FAN_OUT))
const leafOf = (name: string): string => new Fingerprint().text(name).finish().toString().slice(0, DEPTH)

export class HashTree {
  readonly #nodes = new Map<string, { sum: number; keys: number }>()
  /** Each name prefixed with its leaf, so that a subtree is a contiguous range. */
  readonly #names = new OrderedKeys()

  sum(prefix: string): number {
    return this.#nodes.get(prefix)?.sum ?? 0
  }

  /** The number of keys under a prefix. */
  keys(prefix: string): number {
    return this.#nodes.get(prefix)?.keys ?? 0
  }

  /** Replaces a key's digest. 0 means that the key is absent. */
  change(name: string, before: number, after: number): void {
    if (before === after) return
    const leaf = leafOf(name)
    if (before === 0) this.#names.add(leaf + name)
    if (after === 0) this.#names.delete(leaf + name)
    for (let level = 1; level <= DEPTH; level++) {
      const prefix = leaf.slice(0, level)
      this.#nodes.set(prefix, {
        sum: (this.sum(prefix) + SUM_MODULUS + after - before) % SUM_MODULUS,
        keys: this.keys(prefix) + Math.sign(after) - Math.sign(before),
      })
    }
  }

  /** Iterates over the names under a prefix. For a leaf, it starts at `from`. */
  *names(prefix: string, from = ''): Generator<string> {
    for (const entry of this.#names.from(prefix + from)) {
      if (!entry.startsWith(prefix)) return
      yield entry.slice(DEPTH)
    }
  }
}
