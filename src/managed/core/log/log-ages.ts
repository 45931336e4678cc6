/** Records the log's last index over time, at most once per tick, to express a follower's lag in seconds. */
const SAMPLES_MAX = 4096

export class LogAges {
  readonly #ticks = new Float64Array(SAMPLES_MAX)
  readonly #lastIndexes = new Float64Array(SAMPLES_MAX)
  #count = 0

  /** Records the last index at `tick`. An unchanged index is skipped, so an idle leader retains its old samples. */
  sample(tick: number, lastIndex: number): void {
    if (this.#count > 0 && this.#lastIndexes[(this.#count - 1) % SAMPLES_MAX] === lastIndex) return
    this.#ticks[this.#count % SAMPLES_MAX] = tick
    this.#lastIndexes[this.#count % SAMPLES_MAX] = lastIndex
    this.#count++
  }

  clear(): void {
    this.#count = 0
  }

  /**
   * Returns the age in seconds of the first entry after `match`, accurate to a tick. Null if that entry is older than
   * the retained samples.
   */
  secondsBehind(match: number, lastIndex: number, tick: number, tickMs: number): number | null {
    if (match >= lastIndex) return 0
    let low = Math.max(0, this.#count - SAMPLES_MAX)
    if (low > 0 && (this.#lastIndexes[low % SAMPLES_MAX] as number) > match) return null
    let high = this.#count
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#lastIndexes[middle % SAMPLES_MAX] as number) > match) high = middle
      else low = middle + 1
    }
    if (low === this.#count) return 0
    return ((tick - (this.#ticks[low % SAMPLES_MAX] as number)) * tickMs) / 1000
  }
}
