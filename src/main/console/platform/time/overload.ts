/** Judges the console's load: whether chores must wait, and whether the poll interval must grow. */
import { performance as eventLoop } from 'node:perf_hooks'

/** The start counts as over after this long, even if a first poll is still outstanding. */
export const START_MS_MAX = 60_000
/** Few, since each has thresholds of its own. */
const STRETCHES = [1, 1.5, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64]
/** Chores yield to a burst of work, whereas the interval follows only a lasting load. */
const WINDOW = { burstMs: 2_000, lastingMs: 20_000, roundsMin: 3 } as const
/** Of the event loop. The distance between the last two keeps the interval from swinging. */
const UTILIZATION = { busy: 0.85, saturated: 0.9, comfortable: 0.7 } as const

type Reading = Readonly<Record<'atMs' | 'activeMs', number>>

const readEventLoop = (): Reading => ({ atMs: performance.now(), activeMs: eventLoop.eventLoopUtilization().active })

/** Null until `windowMs` have passed. */
function utilizationSince(before: Reading, windowMs: number): number | null {
  const { atMs, activeMs } = readEventLoop()
  return atMs - before.atMs < windowMs ? null : (activeMs - before.activeMs) / (atMs - before.atMs)
}

const openRoundWindow = () => ({ since: readEventLoop(), rounds: 0, lateRounds: 0 })

export class Overload {
  readonly #awaitsFirstPolls: () => boolean
  readonly #startedAtMs = performance.now()
  #burst = { since: readEventLoop(), wasBusy: false }
  #window = openRoundWindow()
  #level = 0

  constructor(awaitsFirstPolls: () => boolean) {
    this.#awaitsFirstPolls = awaitsFirstPolls
  }

  isStarting(): boolean {
    return performance.now() - this.#startedAtMs < START_MS_MAX && this.#awaitsFirstPolls()
  }

  /** True if the event loop has had little idle time in the last seconds. */
  isBusy(): boolean {
    const utilization = utilizationSince(this.#burst.since, WINDOW.burstMs)
    if (utilization !== null) this.#burst = { since: readEventLoop(), wasBusy: utilization > UTILIZATION.busy }
    return this.#burst.wasBusy
  }

  /**
   * Call it before each round, and say whether the last has yet to reach some clusters. Returns the factor by which the
   * poll interval must grow.
   */
  onRound(isLate: boolean): number {
    // First polls load drivers, connect and discover members, so their cost says nothing about later rounds.
    if (this.isStarting()) this.#window = openRoundWindow()
    else this.#countRound(isLate)
    return STRETCHES[this.#level] ?? 1
  }

  #countRound(isLate: boolean): void {
    const window = this.#window
    window.rounds += 1
    window.lateRounds += Number(isLate)
    const utilization = utilizationSince(window.since, WINDOW.lastingMs)
    if (utilization === null || window.rounds < WINDOW.roundsMin) return
    this.#adjust(utilization, isLate && 2 * window.lateRounds > window.rounds)
    this.#window = openRoundWindow()
  }

  #adjust(utilization: number, isLate: boolean): void {
    const [current = 1, shorter = 1] = [STRETCHES[this.#level], STRETCHES[this.#level - 1]]
    if (isLate && utilization > UTILIZATION.saturated) this.#level = Math.min(STRETCHES.length - 1, this.#level + 1)
    else if ((utilization * current) / shorter < UTILIZATION.comfortable) this.#level = Math.max(0, this.#level - 1)
  }
}
