/**
 * A request that timed out may still occupy the server, so repeating it could use up the server's threads. Costly
 * requests back off. A driver's cheapest status request never does, so that a recovery is noticed at once.
 */
import { nextBackoff } from '#core/base'
import type { ConnectionConfig } from '../engine'
import { POLL_TIMEOUT_MS } from '../limits'

/** The wait is 2, 4, and then 8 times as long as the request was awaited. */
const FACTOR_MAX = 8
export const BACKOFF_MS_MAX = 60_000

export class Backoff {
  #factor = 1
  #untilMs = -Infinity
  readonly #firstMsMin: number

  /** `firstMsMin` is the least that the first wait takes, however short the timeout was. */
  constructor(firstMsMin = 0) {
    this.#firstMsMin = firstMsMin
  }

  get isWaiting(): boolean {
    return performance.now() < this.#untilMs
  }

  /** True from a timeout until the next response. */
  get hasTimedOut(): boolean {
    return this.#factor > 1
  }

  recordTimeout(awaitedMs: number): void {
    this.#factor = nextBackoff(this.#factor, FACTOR_MAX)
    this.#untilMs =
      performance.now() +
      Math.max((this.#factor / 2) * this.#firstMsMin, Math.min(BACKOFF_MS_MAX, this.#factor * awaitedMs))
  }

  reset(): void {
    ;[this.#factor, this.#untilMs] = [1, -Infinity]
  }

  /**
   * Runs the request. Any failure after `slowMs` counts as a timeout, since a proxy or its session may end it first.
   */
  async track<Value>(request: () => Promise<Value>, slowMs: number = POLL_TIMEOUT_MS): Promise<Value> {
    const startedAtMs = performance.now()
    try {
      const value = await request()
      this.reset()
      return value
    } catch (error) {
      const awaitedMs = performance.now() - startedAtMs
      if (awaitedMs >= slowMs) this.recordTimeout(awaitedMs)
      throw error
    }
  }
}

export function backoffIn(backoffs: Map<string, Backoff>, key: string): Backoff {
  const backoff = backoffs.get(key) ?? new Backoff()
  backoffs.set(key, backoff)
  return backoff
}

const BY_MEMBER = new WeakMap<ConnectionConfig, Map<string, Backoff>>()

/** Returns the backoff of one request to a member. It outlives the session, which ends with a timeout. */
export function backoffOf(access: ConnectionConfig, request: string): Backoff {
  const backoffs = BY_MEMBER.get(access) ?? new Map<string, Backoff>()
  BY_MEMBER.set(access, backoffs)
  return backoffIn(backoffs, request)
}
