export interface Ticker {
  start(): void
  /**
   * Makes the ticks that are due already. For a lease, before every input: what a pause let come in must not meet a
   * clock that stood still.
   */
  catchUp(): void
  /** Changes the length of a tick. The next one is a whole tick away. */
  setTickMs(tickMs: number): void
  stop(): void
}

export interface TickerOptions {
  readonly tickMs: number
  /** After a pause of the process at most so many ticks are made up for; the rest never happened. */
  readonly ticksAtOnceMax: number
  readonly nowMs: () => number
  readonly tick: () => void
}

/** Calls `tick` once per `tickMs` on average, never more often; nothing before it is started. */
export function createTicker({ tickMs: firstTickMs, ticksAtOnceMax, nowMs, tick }: TickerOptions): Ticker {
  let timer: ReturnType<typeof setInterval> | null = null
  let dueMs = 0
  let tickMs = firstTickMs
  const catchUp = (): void => {
    if (timer === null) return
    const now = nowMs()
    let ticks = 0
    for (; dueMs <= now && ticks < ticksAtOnceMax; ticks += 1) {
      dueMs += tickMs
      tick()
    }
    if (dueMs <= now) dueMs = now + tickMs
  }
  const start = (): void => {
    dueMs = nowMs() + tickMs
    // Long ticks are never made up for.
    timer = setInterval(tickMs > firstTickMs ? tick : catchUp, tickMs)
  }
  return {
    start,
    catchUp,
    setTickMs: (next) => {
      if (timer === null) return
      clearInterval(timer)
      tickMs = next
      start()
    },
    stop: () => {
      if (timer !== null) clearInterval(timer)
      timer = null
    },
  }
}
