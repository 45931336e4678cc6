/**
 * A faster model for a string that is only appended to and read. Every read must be a prefix of the longest read, so a
 * state is just a prefix length, and an append that does not continue the prefix is rejected immediately. Otherwise a
 * search would try every order of the concurrent appends up to the next read.
 *
 * States and operations are small integers. `pure` marks read-only operations, `redundant` ignorable ones of unknown
 * outcome, and `classes` those with equal effects. `possible` describes the legal response for an error message.
 */
import { canonical, formatValue, type Value } from '../values'
import type { Access } from './access'
import { classify, ILLEGAL, type Machine } from './model'

export const asText = (value: Value): string =>
  value === null ? '' : typeof value === 'string' ? value : canonical(value)

class AppendOnlyMachine implements Machine {
  readonly initial = 0
  readonly bytes = 0
  readonly looksAhead = true
  readonly pure: Uint8Array
  readonly redundant: Uint8Array
  readonly classes: Int32Array
  readonly #longest: string
  /** For each read: the length that it requires, or -1 if it is not a prefix of the longest read. */
  readonly #readLengths: Int32Array
  readonly #suffixes: readonly string[]

  constructor(accesses: readonly Access[], unknown: (at: number) => boolean, longest: string) {
    this.#longest = longest
    this.pure = Uint8Array.from(accesses, ({ effect }) => Number(effect === 'read'))
    this.#suffixes = accesses.map(({ effect, written }) => (effect === 'append' ? asText(written) : ''))
    this.#readLengths = Int32Array.from(accesses, ({ effect, seen }, i) => {
      if (effect !== 'read' || unknown(i)) return -1
      const text = typeof seen === 'string' || seen === null ? asText(seen) : null
      return text !== null && longest.startsWith(text) ? text.length : -1
    })
    this.redundant = Uint8Array.from(accesses, ({ effect }, i) =>
      Number(
        unknown(i) && (effect === 'read' || !longest.includes(this.#suffixes[i] as string) || this.#suffixes[i] === ''),
      ),
    )
    this.classes = classify(
      accesses.map(({ effect }, i) =>
        effect === 'read' ? `read ${String(this.#readLengths[i])}` : `append ${this.#suffixes[i] as string}`,
      ),
    )
  }

  /**
   * A state is a prefix length. One more than the longest read represents all longer strings, which were never read.
   */
  step(state: number, operation: number): number {
    if (this.pure[operation] === 1) return this.#readLengths[operation] === state ? state : ILLEGAL
    const suffix = this.#suffixes[operation] as string
    const longest = this.#longest
    if (suffix === '' || state > longest.length) return state
    if (state === longest.length) return state + 1
    return longest.startsWith(suffix, state) ? state + suffix.length : ILLEGAL
  }

  possible(state: number, operation: number): string {
    if (this.pure[operation] !== 1) return 'a value that continues what was read'
    return state > this.#longest.length
      ? 'something longer than what was read'
      : formatValue(this.#longest.slice(0, state))
  }
}

/** Returns null unless appends, and only appends, change the value. */
export function appendOnlyMachine(accesses: readonly Access[], unknown: (at: number) => boolean): Machine | null {
  let longest = ''
  let appends = 0
  for (const [i, { effect, seen }] of accesses.entries()) {
    if (effect !== 'read' && effect !== 'append') return null
    if (effect === 'append') appends++
    else if (!unknown(i) && typeof seen === 'string' && seen.length > longest.length) longest = seen
  }
  return appends === 0 ? null : new AppendOnlyMachine(accesses, unknown, longest)
}
