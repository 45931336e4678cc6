/**
 * Decides which register operations can be removed while a counterexample is minimised. A read always can. A write can
 * only if no retained operation may have observed it: none saw its value, or a retained write lies strictly between the
 * two. Any linearization of the whole history then restricts to one of the sub-history, so a violation in the
 * sub-history proves a violation in the whole.
 *
 * Operations are given by index. An observer is a read or cas, and a `certain` writer is an acknowledged one.
 */
import type { Operation } from '../history'
import { canonical } from '../values'
import type { Access } from './access'
import type { Closure } from './model'

/** With appends, a read depends on every writer since the last overwrite, so all writers share this key. */
const ANY = 'any'

/** The writers of one value in invocation order. `latestEnd` is the running maximum of the completions in `certain`. */
interface Writers {
  readonly certain: number[]
  readonly latestEnd: number[]
  readonly unknown: number[]
}

class RegisterClosure implements Closure {
  readonly #accesses: readonly Access[]
  readonly #operations: readonly Operation[]
  readonly #appends: boolean
  readonly #writers = new Map<string, Writers>()
  readonly #observers: number[] = []
  /** Successful writes and compare-and-sets, in order of completion. */
  readonly #overwrites: number[] = []

  constructor(accesses: readonly Access[], operations: readonly Operation[]) {
    this.#accesses = accesses
    this.#operations = operations
    this.#appends = accesses.some(({ effect }) => effect === 'append')
    accesses.forEach((access, i) => {
      this.#index(access, i)
    })
    this.#overwrites.sort((a, b) => this.#operationAt(a).completed - this.#operationAt(b).completed)
  }

  #operationAt(at: number): Operation {
    return this.#operations[at] as Operation
  }

  #keyOf(value: Access['seen']): string {
    return this.#appends ? ANY : canonical(value === '' ? null : value)
  }

  #index({ effect, written }: Access, at: number): void {
    const { completed, outcome } = this.#operationAt(at)
    if (effect === 'read' || effect === 'cas') this.#observers.push(at)
    if (effect === 'read') return
    if ((effect === 'write' || effect === 'cas') && outcome === 'ok') this.#overwrites.push(at)
    const key = this.#keyOf(written)
    const writers = this.#writers.get(key) ?? { certain: [], latestEnd: [], unknown: [] }
    this.#writers.set(key, writers)
    if (outcome === 'ok') {
      writers.certain.push(at)
      writers.latestEnd.push(Math.max(completed, writers.latestEnd.at(-1) ?? -1))
    } else writers.unknown.push(at)
  }

  /** `retained` has 1 for each operation that stays. Also removes the observers that may depend on a removed write. */
  close(retained: Uint8Array): void {
    for (let changed = true; changed;) {
      changed = false
      const overwrites = this.#retainedOverwrites(retained)
      for (const observer of this.#observers) {
        if (retained[observer] === 1 && this.#mayHaveSeenRemoved(observer, retained, overwrites)) {
          retained[observer] = 0
          changed = true
        }
      }
    }
  }

  /** Returns the completions of the retained overwrites, ascending, and the running maximum of their invocations. */
  #retainedOverwrites(retained: Uint8Array): { ends: number[]; beginnings: number[] } {
    const ends: number[] = []
    const beginnings: number[] = []
    for (const at of this.#overwrites) {
      if (retained[at] === 0) continue
      ends.push(this.#operationAt(at).completed)
      beginnings.push(Math.max(this.#operationAt(at).invoked, beginnings.at(-1) ?? -1))
    }
    return { ends, beginnings }
  }

  #mayHaveSeenRemoved(
    observer: number,
    retained: Uint8Array,
    { ends, beginnings }: { ends: number[]; beginnings: number[] },
  ): boolean {
    const { invoked, completed } = this.#operationAt(observer)
    const writers = this.#writers.get(this.#keyOf((this.#accesses[observer] as Access).seen))
    if (writers === undefined) return false
    const overwrittenBefore = beginnings[firstFrom(ends.length, (i) => (ends[i] as number) >= invoked) - 1] ?? -1
    const suspect = (at: number): boolean =>
      at !== observer &&
      retained[at] === 0 &&
      this.#operationAt(at).completed >= overwrittenBefore &&
      this.#operationAt(at).invoked < completed
    if (writers.unknown.some(suspect)) return true
    const { certain, latestEnd } = writers
    for (
      let i = firstFrom(certain.length, (each) => this.#operationAt(certain[each] as number).invoked >= completed) - 1;
      i >= 0;
      i--
    ) {
      if ((latestEnd[i] as number) < overwrittenBefore) return false
      if (suspect(certain[i] as number)) return true
    }
    return false
  }
}

/** Binary search: the first index below `length` at which the monotonic predicate `holds` is true. */
function firstFrom(length: number, holds: (at: number) => boolean): number {
  let low = 0
  let high = length
  while (low < high) {
    const middle = (low + high) >> 1
    if (holds(middle)) high = middle
    else low = middle + 1
  }
  return low
}

export const registerClosure = (accesses: readonly Access[], operations: readonly Operation[]): Closure =>
  new RegisterClosure(accesses, operations)
