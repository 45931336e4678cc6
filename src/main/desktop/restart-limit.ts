/** Limits the number of restarts within a sliding time window. */
export class RestartLimit {
  readonly #timesMax: number
  readonly #withinMs: number
  #recentMs: number[] = []

  constructor(timesMax: number, withinMs: number) {
    this.#timesMax = timesMax
    this.#withinMs = withinMs
  }

  /** Records a restart, and returns whether it is within the limit. */
  allows(nowMs: number): boolean {
    this.#recentMs = [...this.#recentMs.filter((at) => nowMs - at < this.#withinMs), nowMs]
    return this.#recentMs.length <= this.#timesMax
  }
}
