/**
 * The configurations in the log, by index. The latest is in effect; older ones are retained in case it is truncated.
 *
 * The _log base_ is the point after which the log starts: a snapshot's last index, its term and its configuration.
 */
import { assert } from '#core/base'
import type { Configuration } from './configuration'

export interface IndexedConfiguration {
  /** Index of the configuration entry. If that is not in the log: the log's base index, or 0. */
  readonly index: number
  readonly configuration: Configuration
}

export class ConfigurationHistory {
  #history: IndexedConfiguration[]

  constructor(base: IndexedConfiguration, rest: readonly IndexedConfiguration[]) {
    this.#history = [base, ...rest]
  }

  /** The configuration in effect. */
  get current(): IndexedConfiguration {
    return this.#history.at(-1) as IndexedConfiguration
  }

  /** The configuration before the current one, or null if unknown. */
  get previous(): IndexedConfiguration | null {
    return this.#history.at(-2) ?? null
  }

  /** True if the current configuration is the log's base configuration, or the oldest one retained. */
  get isOldest(): boolean {
    return this.#history.length === 1
  }

  /** The configuration in effect at `index`, which must be in the log or be its base. */
  asOf(index: number): IndexedConfiguration {
    let at = this.#history.length - 1
    while (at > 0 && (this.#history[at] as IndexedConfiguration).index > index) at--
    return this.#history[at] as IndexedConfiguration
  }

  append(index: number, configuration: Configuration): void {
    assert(index > this.current.index, 'a configuration follows the one before it')
    this.#history.push({ index, configuration })
  }

  /** Rolls back the configurations at or after index `from`. */
  truncate(from: number): void {
    while (this.#history.length > 1 && this.current.index >= from) this.#history.pop()
  }

  /** Drops the configurations that were superseded at or before `index`. */
  compact(index: number): void {
    while (this.#history.length > 1 && (this.#history[1] as IndexedConfiguration).index <= index) this.#history.shift()
  }

  reset(base: IndexedConfiguration): void {
    this.#history = [base]
  }
}
