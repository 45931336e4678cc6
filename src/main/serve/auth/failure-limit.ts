/** Counts the failed sign-ins of each network, in bounded memory. */

export const FAILURES_MAX = 10
const WINDOW_MS = 60_000
const NETWORKS_MAX = 10_000

export class FailureLimit {
  /** In the order in which the windows began. */
  readonly #windows = new Map<string, { readonly endsAtMs: number; failures: number }>()
  readonly #nowMs: () => number

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Records a failure. Returns the network's failures in this window, and the seconds until the window ends. */
  add(network: string): { readonly failures: number; readonly retryAfterS: number } {
    const nowMs = this.#nowMs()
    for (const [oldest, { endsAtMs }] of this.#windows) {
      if (endsAtMs > nowMs && (this.#windows.size < NETWORKS_MAX || this.#windows.has(network))) break
      this.#windows.delete(oldest)
    }
    const window = this.#windows.get(network) ?? { endsAtMs: nowMs + WINDOW_MS, failures: 0 }
    this.#windows.set(network, window)
    window.failures += 1
    return { failures: window.failures, retryAfterS: Math.ceil((window.endsAtMs - nowMs) / 1000) }
  }
}
