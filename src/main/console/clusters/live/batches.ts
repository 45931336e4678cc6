/**
 * Batches clusters with new observations. Deriving several together uses less CPU time, and does not delay responses
 * that are in flight.
 */

/**
 * A batch is flushed this long after its last cluster joined. Observations that arrive within this time are published
 * as one moment.
 */
const DEBOUNCE_MS = 40
/** Clusters can join a batch for this long. */
const JOIN_WINDOW_MS = 110
/** A flush yields to the event loop after this long. At the start, one batch holds every cluster. */
const SLICE_MS = 50

interface Batch {
  readonly sinceMs: number
  timer: NodeJS.Timeout
}

export class Batches<Item> {
  readonly #nowMs: () => number
  readonly #onDue: (item: Item) => void
  readonly #inTransaction: (flush: () => void) => void
  readonly #waiting = new Map<Item, Batch>()
  #open: Batch | null = null

  constructor(nowMs: () => number, onDue: (item: Item) => void, inTransaction = (flush: () => void): void => flush()) {
    this.#inTransaction = inTransaction
    this.#nowMs = nowMs
    this.#onDue = onDue
  }

  /** Adds an item. An urgent item closes the batch to later clusters, so that none delays it. */
  add(item: Item, isUrgent = false): void {
    if (!this.has(item)) {
      if (this.#open !== null && Math.abs(this.#nowMs() - this.#open.sinceMs) < JOIN_WINDOW_MS)
        this.#open.timer.refresh()
      else this.#open = this.#begin()
      this.#waiting.set(item, this.#open)
    }
    if (isUrgent && this.#waiting.get(item) === this.#open) this.#open = null
  }

  has(item: Item): boolean {
    return this.#waiting.has(item)
  }

  delete(item: Item): void {
    this.#waiting.delete(item)
  }

  clear(): void {
    for (const { timer } of this.#waiting.values()) clearTimeout(timer)
    this.#waiting.clear()
    this.#open = null
  }

  #begin(): Batch {
    const batch = { sinceMs: this.#nowMs(), timer: setTimeout(() => this.#end(batch), DEBOUNCE_MS) }
    return batch
  }

  #end(batch: Batch): void {
    if (this.#open === batch) this.#open = null
    this.#inTransaction(() => this.#flushSlice(batch))
  }

  #flushSlice(batch: Batch): void {
    const startedAtMs = this.#nowMs()
    for (const [item, own] of [...this.#waiting]) {
      if (own !== batch || !this.#waiting.delete(item)) continue
      this.#onDue(item)
      if (this.#nowMs() - startedAtMs < SLICE_MS) continue
      batch.timer = setTimeout(() => this.#end(batch))
      return
    }
  }
}
