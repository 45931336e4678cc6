/** Postpones the work that can wait, so that polls and pages come first. Times are monotonic. */
import { performance as eventLoop } from 'node:perf_hooks'
import { waitUntil } from './wait'

export type Chore = 'evidence' | 'changes' | 'catch-up' | 'readiness' | 'chart'

export const SPARE_TIME = {
  /** The first polls hold back all chores for at most this long after the start. */
  startMsMax: 60_000,
  /** The console is overloaded if its event loop was busy for this share of the last window. */
  busyShare: 0.85,
  windowMs: 2_000,
  /** An overloaded console still gives each kind of chore a turn this often. */
  turnEveryMs: 5_000,
  recheckMs: 250,
} as const

export interface SpareTimePorts {
  /** False in a console that runs for one command, whose user waits for the chores themselves. */
  readonly isEnabled: boolean
  readonly awaitsFirstPolls: () => boolean
}

export class SpareTime {
  readonly #ports: SpareTimePorts
  readonly #startedAtMs = performance.now()
  readonly #ranAtMs = new Map<Chore, number>()
  #window = { sinceMs: performance.now(), usage: eventLoop.eventLoopUtilization() }
  #wasBusy = false

  constructor(ports: SpareTimePorts) {
    this.#ports = ports
  }

  /** For periodic work, which asks again at its next tick. A true result uses up the chore's turn. */
  takeTurn(chore: Chore): boolean {
    const { isEnabled, awaitsFirstPolls } = this.#ports
    if (!isEnabled) return true
    const nowMs = performance.now()
    if (nowMs - this.#startedAtMs < SPARE_TIME.startMsMax && awaitsFirstPolls()) return false
    const waitedMs = nowMs - (this.#ranAtMs.get(chore) ?? -Infinity)
    if (this.#isOverloaded(nowMs) && waitedMs < SPARE_TIME.turnEveryMs) return false
    this.#ranAtMs.set(chore, nowMs)
    return true
  }

  /** Also resolves on an abort, and after `timeoutMs`. */
  async waitForTurn(chore: Chore, signal: AbortSignal, timeoutMs: number = SPARE_TIME.startMsMax): Promise<void> {
    await waitUntil(() => this.takeTurn(chore), { intervalMs: SPARE_TIME.recheckMs, timeoutMs, signal })
  }

  #isOverloaded(nowMs: number): boolean {
    if (nowMs - this.#window.sinceMs >= SPARE_TIME.windowMs) {
      const usage = eventLoop.eventLoopUtilization()
      this.#wasBusy = usage.active - this.#window.usage.active > SPARE_TIME.busyShare * (nowMs - this.#window.sinceMs)
      this.#window = { sinceMs: nowMs, usage }
    }
    return this.#wasBusy
  }
}
