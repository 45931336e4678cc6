/** The model checker's work queue: a bucket queue of state numbers, lowest level first and FIFO within a level. */
import { grown } from '#core/base'

const FIRST_CAPACITY = 16

interface Level {
  numbers: Int32Array<ArrayBuffer>
  count: number
  taken: number
}

export class BucketQueue {
  readonly #levels: (Level | undefined)[] = []
  /** The level of the last state taken. */
  level = 0

  /** A state below the current level is queued at the current level. */
  put(number: number, level: number): void {
    const at = Math.max(level, this.level)
    const row = (this.#levels[at] ??= { numbers: new Int32Array(FIRST_CAPACITY), count: 0, taken: 0 })
    if (row.count === row.numbers.length) row.numbers = grown(row.numbers)
    row.numbers[row.count++] = number
  }

  /** Returns null if the queue is empty. */
  take(): number | null {
    for (; this.level < this.#levels.length; this.level++) {
      const row = this.#levels[this.level]
      if (row && row.taken < row.count) return row.numbers[row.taken++] as number
      this.#levels[this.level] = undefined
    }
    return null
  }
}
