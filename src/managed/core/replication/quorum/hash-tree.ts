/**
 * A hash tree over the names of keys. A place is a string of hexadecimal digits: the root has none, and a slot has
 * `DEPTH`.
 */
import { Fingerprint, OrderedKeys } from '../../statemachine'

export const DEPTH = 4
export const FAN_OUT = 16
/** Sums and prints have 48 bits, so they add up exactly. */
const SUM_END = 2 ** 48

export const childrenOf = (place: string): string[] =>
  Array.from({ length: FAN_OUT }, (_, digit) => place + digit.toString(FAN_OUT))
const slotOf = (name: string): string => new Fingerprint().text(name).finish().toString().slice(0, DEPTH)

export class HashTree {
  readonly #places = new Map<string, { sum: number; keys: number }>()
  /** Each name behind its slot. */
  readonly #names = new OrderedKeys()

  sum(place: string): number {
    return this.#places.get(place)?.sum ?? 0
  }

  keys(place: string): number {
    return this.#places.get(place)?.keys ?? 0
  }

  /** Replaces the print of a key; 0 stands for no key. */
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

  /** The names below a place. In a slot they begin at `from`. */
  *names(place: string, from = ''): Generator<string> {
    for (const placed of this.#names.from(place + from)) {
      if (!placed.startsWith(place)) return
      yield placed.slice(DEPTH)
    }
  }
}
