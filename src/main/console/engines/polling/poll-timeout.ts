/** The learnt timeout of one member's polls. */
import { AdaptiveTimeout, TIMEOUT_BOUNDS_MS } from '#core/foresight'

export class PollTimeout {
  readonly #learnt = new AdaptiveTimeout()
  /** When the first of the polls that timed out in a row began. */
  #silentSinceMs: number | null = null

  get ms(): number {
    return this.#learnt.timeoutMs
  }

  /** Records a poll. Returns true if it timed out, but would not have with the initial timeout. */
  record(fromMs: number, toMs: number, outcome: 'ok' | 'timeout' | 'failed'): boolean {
    // A response after a timeout shows how long the pause was.
    const waitedMs = toMs - (this.#silentSinceMs ?? fromMs)
    if (outcome === 'ok') this.#learnt.add(waitedMs)
    this.#silentSinceMs = outcome === 'timeout' ? (this.#silentSinceMs ?? fromMs) : null
    return outcome === 'timeout' && this.ms < TIMEOUT_BOUNDS_MS.initial && waitedMs < TIMEOUT_BOUNDS_MS.initial
  }
}
