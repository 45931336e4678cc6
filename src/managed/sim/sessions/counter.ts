/** The model of a counter that only one session increments, so that each reply can be checked on arrival. */
import type { Level } from '../../core/machine'
import { SOURCES, type InvariantFailure } from '../applied-log'
import { levelFailure } from '../workload/levels'

export const notExactlyOnce = (message: string): InvariantFailure => ({
  invariant: 'Exactly-Once',
  source: SOURCES.exactlyOnce,
  message,
})

/** Checks the value in a reply, and returns the violated guarantee, if any. */
type ReplyCheck = (value: number) => InvariantFailure | null

export class Counter {
  readonly key: string
  /** Additions that may have taken effect. */
  #possible = 0
  /** The highest values returned by an increment and by any request. */
  #written = 0
  #seen = 0
  readonly #results = new Set<number>()

  constructor(key: string) {
    this.key = key
  }

  /** An addition of 1 begins. */
  beginIncrement(): ReplyCheck {
    this.#possible++
    const before = this.#seen
    return (value) => {
      if (value <= before || this.#results.has(value))
        return notExactlyOnce(`An addition to ${this.key} returned ${value}, which the counter had reached without it.`)
      this.#results.add(value)
      this.#written = Math.max(this.#written, value)
      return this.#observe(value)
    }
  }

  /** The client reports that an increment definitely had no effect. */
  refused(): void {
    this.#possible--
  }

  beginRead(level: Level): ReplyCheck {
    const minimum = level === 'read-your-writes' ? this.#written : this.#seen
    return (value) =>
      value < minimum
        ? levelFailure(level, `A read of ${this.key} returned ${value}, after its session had been told ${minimum}.`)
        : this.#observe(value)
  }

  #observe(value: number): InvariantFailure | null {
    this.#seen = Math.max(this.#seen, value)
    return value > this.#possible
      ? notExactlyOnce(`${this.key} counts ${value}, but at most ${this.#possible} additions took effect.`)
      : null
  }
}
