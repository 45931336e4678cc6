/** Postpones the work that can wait, so that polls and pages come first. Times are monotonic. */
import { START_MS_MAX, type Overload } from './overload'
import { waitUntil } from './wait'

export type Chore = 'evidence' | 'changes' | 'catch-up' | 'readiness' | 'chart'

export const SPARE_TIME = {
  /** An overloaded console still gives each kind of chore a turn this often. */
  turnEveryMs: 5_000,
  recheckMs: 250,
} as const

export interface SpareTimePorts {
  /** False in a console that runs for one command, whose user waits for the chores themselves. */
  readonly isEnabled: boolean
  readonly overload: Overload
}

export class SpareTime {
  readonly #ports: SpareTimePorts
  readonly #ranAtMs = new Map<Chore, number>()

  constructor(ports: SpareTimePorts) {
    this.#ports = ports
  }

  /** For periodic work, which asks again at its next tick. A true result uses up the chore's turn. */
  takeTurn(chore: Chore): boolean {
    const { isEnabled, overload } = this.#ports
    if (!isEnabled) return true
    const nowMs = performance.now()
    if (overload.isStarting()) return false
    const waitedMs = nowMs - (this.#ranAtMs.get(chore) ?? -Infinity)
    if (overload.isBusy() && waitedMs < SPARE_TIME.turnEveryMs) return false
    this.#ranAtMs.set(chore, nowMs)
    return true
  }

  /** Also resolves on an abort, and after `timeoutMs`. */
  async waitForTurn(chore: Chore, signal: AbortSignal, timeoutMs: number = START_MS_MAX): Promise<void> {
    await waitUntil(() => this.takeTurn(chore), { intervalMs: SPARE_TIME.recheckMs, timeoutMs, signal })
  }
}
