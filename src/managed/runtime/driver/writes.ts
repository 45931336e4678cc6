/**
 * The queue of a machine's writes that are not yet durable. A write without records completes with the one before it.
 */
import { assert } from '#core/base'
import type { Persist } from '../../core/machine'

export class Writes {
  #pending: Persist[] = []

  /** Returns false if there is nothing to wait for. */
  add(persist: Persist): boolean {
    if (persist.records.length === 0 && this.#pending.length === 0) return false
    this.#pending.push(persist)
    return true
  }

  /** Dequeues the write that has become durable, and the empty writes directly after it. */
  completed(persist: Persist): readonly Persist[] {
    assert(this.#pending[0] === persist, 'writes become durable in the order given')
    const next = this.#pending.findIndex((each, i) => i > 0 && each.records.length > 0)
    return this.#pending.splice(0, next < 0 ? this.#pending.length : next)
  }

  stop(): void {
    this.#pending = []
  }
}
