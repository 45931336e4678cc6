/**
 * Runs a leader's background procedures for one term. They are cancelled when it ends; the next leader restarts them.
 *
 * A `Procedure` is a coroutine that yields to wait for replies and timers. Its `Environment` provides those.
 */
import { environmentWhile, run, type Procedure, type Environment } from '../../core/shards'
import type { Driver } from '../driver'

export class Leadership {
  readonly #driver: Driver
  readonly #term: number
  readonly #env: Environment
  readonly #running = new Set<string>()
  /** The log holds entries of earlier leaders up to here. */
  readonly #inheritedIndex: number
  #isEnded = false

  /** Returns the driver's current leadership: `previous` if that term continues, and null if it is not the leader. */
  static of(driver: Driver, env: Environment, previous: Leadership | null): Leadership | null {
    if (previous !== null && previous.#isCurrent()) return previous
    return driver.machine.status().isLeader ? new Leadership(driver, env) : null
  }

  private constructor(driver: Driver, env: Environment) {
    const { term, lastIndex } = driver.machine.status()
    this.#driver = driver
    this.#term = term
    this.#inheritedIndex = lastIndex
    this.#env = environmentWhile(env, () => this.#isCurrent())
  }

  /** All entries of earlier terms are applied. */
  get isCaughtUp(): boolean {
    return this.#driver.machine.status().appliedIndex >= this.#inheritedIndex
  }

  get isBusy(): boolean {
    return this.#running.size > 0
  }

  /** Begins a procedure, unless one of this name still runs. */
  start(name: string, begin: () => Procedure<unknown>): void {
    if (this.#running.has(name)) return
    this.#running.add(name)
    run(begin(), this.#env, () => this.#running.delete(name))
  }

  /** Cancels the procedures, because the group was closed. */
  end(): void {
    this.#isEnded = true
  }

  #isCurrent(): boolean {
    const { isLeader, term } = this.#driver.machine.status()
    return !this.#isEnded && isLeader && term === this.#term
  }
}
