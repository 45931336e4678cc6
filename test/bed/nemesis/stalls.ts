/** Measures how much a busy machine delays the writers, which run in this process. */
const TICK_MS = 50
/** A reconnection and a write take about this many turns of the event loop, and each can be late. */
const TURNS = 10

export class Stalls {
  longestMs = 0
  readonly #ticksMs: number[] = []
  readonly #timer = setInterval(() => {
    if (this.#ticksMs.push(performance.now()) <= TURNS) return
    this.longestMs = Math.max(this.longestMs, performance.now() - (this.#ticksMs.shift() ?? 0) - TURNS * TICK_MS)
  }, TICK_MS);

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
  }
}
