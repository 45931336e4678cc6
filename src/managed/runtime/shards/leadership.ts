/** One term of this member as the leader of a group. Its procedures end with it; the next leader begins them again. */
import { reachWhile, run, type Procedure, type Reach } from '../../core/shards'
import type { Driver } from '../driver'

export class Leadership {
  readonly #driver: Driver
  readonly #term: number
  readonly #reach: Reach
  readonly #running = new Set<string>()
  /** The log holds entries of earlier leaders up to here. */
  readonly #inheritedIndex: number
  #isEnded = false

  /** Returns the leadership that the driver has now: `before` if that goes on, and null if it does not lead. */
  static of(driver: Driver, reach: Reach, before: Leadership | null): Leadership | null {
    if (before !== null && before.#holds()) return before
    return driver.machine.status().isLeader ? new Leadership(driver, reach) : null
  }

  private constructor(driver: Driver, reach: Reach) {
    const { term, lastIndex } = driver.machine.status()
    this.#driver = driver
    this.#term = term
    this.#inheritedIndex = lastIndex
    this.#reach = reachWhile(reach, () => this.#holds())
  }

  /** The state holds all that earlier leaders committed. */
  get isCaughtUp(): boolean {
    return this.#driver.machine.status().appliedIndex >= this.#inheritedIndex
  }

  get isBusy(): boolean {
    return this.#running.size > 0
  }

  /** Begins a procedure, unless one of this name still runs. */
  carryOut(name: string, begin: () => Procedure<unknown>): void {
    if (this.#running.has(name)) return
    this.#running.add(name)
    run(begin(), this.#reach, () => this.#running.delete(name))
  }

  /** The group was closed. */
  end(): void {
    this.#isEnded = true
  }

  #holds(): boolean {
    const { isLeader, term } = this.#driver.machine.status()
    return !this.#isEnded && isLeader && term === this.#term
  }
}
