/** A counter that only one session adds to, so that each answer can be judged the moment it comes. */
import type { Level } from '../../core/machine'
import { SOURCES, type Broken } from '../ledger'
import { brokenLevel } from '../workload/levels'

export const notExactlyOnce = (message: string): Broken => ({
  invariant: 'Exactly-Once',
  source: SOURCES.exactlyOnce,
  message,
})

/** Takes the value that a request was answered, and returns the promise that it breaks. */
type Judge = (value: number) => Broken | null

export class Counter {
  readonly key: string
  /** Additions that may have taken effect. */
  #possible = 0
  /** The highest value that an addition returned, and that any request did. */
  #written = 0
  #seen = 0
  readonly #results = new Set<number>()

  constructor(key: string) {
    this.key = key
  }

  /** An addition of 1 begins. */
  adding(): Judge {
    this.#possible++
    const before = this.#seen
    return (value) => {
      if (value <= before || this.#results.has(value))
        return notExactlyOnce(`An addition to ${this.key} returned ${value}, which the counter had reached without it.`)
      this.#results.add(value)
      this.#written = Math.max(this.#written, value)
      return this.#saw(value)
    }
  }

  /** The client says that an addition certainly had no effect. */
  refused(): void {
    this.#possible--
  }

  reading(level: Level): Judge {
    const owed = level === 'read-your-writes' ? this.#written : this.#seen
    return (value) =>
      value < owed
        ? brokenLevel(level, `A read of ${this.key} returned ${value}, after its session had been told ${owed}.`)
        : this.#saw(value)
  }

  #saw(value: number): Broken | null {
    this.#seen = Math.max(this.#seen, value)
    return value > this.#possible
      ? notExactlyOnce(`${this.key} counts ${value}, but at most ${this.#possible} additions took effect.`)
      : null
  }
}
