/**
 * Gathers the clusters that have news. Deriving several in one go takes less processor time, and delays no answer that
 * is on its way.
 */

/**
 * A batch ends this long after its last cluster has joined. Observations that arrive within this time are told as one
 * moment.
 */
const GATHER_MS = 40
/** Clusters can join a batch for this long. */
const OPEN_MS = 110

interface Batch {
  readonly sinceMs: number
  readonly timer: NodeJS.Timeout
}

export class Batches<Item> {
  readonly #nowMs: () => number
  readonly #onDue: (item: Item) => void
  readonly #waiting = new Map<Item, Batch>()
  #open: Batch | null = null

  constructor(nowMs: () => number, onDue: (item: Item) => void) {
    this.#nowMs = nowMs
    this.#onDue = onDue
  }

  /** If the news is urgent, no later cluster joins the batch, and so none delays it. */
  add(item: Item, isUrgent = false): void {
    if (!this.has(item)) {
      if (this.#open !== null && Math.abs(this.#nowMs() - this.#open.sinceMs) < OPEN_MS) this.#open.timer.refresh()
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
    const batch = { sinceMs: this.#nowMs(), timer: setTimeout(() => this.#end(batch), GATHER_MS) }
    return batch
  }

  #end(batch: Batch): void {
    if (this.#open === batch) this.#open = null
    for (const [item, own] of [...this.#waiting]) if (own === batch && this.#waiting.delete(item)) this.#onDue(item)
  }
}
