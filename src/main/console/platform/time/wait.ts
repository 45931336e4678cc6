/** Polling with a timeout. */

export interface WaitOptions {
  /** No pause begins after this long. An attempt in progress is not interrupted. */
  readonly timeoutMs: number
  /** The pause between attempts. */
  readonly intervalMs: number
  /** Ends the wait early, like the timeout. */
  readonly signal?: AbortSignal
}

/** Resolves after `ms`, or as soon as the signal aborts. */
export const sleep = (ms: number, signal?: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (signal?.aborted) return resolve()
    const wake = (): void => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', wake)
      resolve()
    }
    const timer = setTimeout(wake, ms)
    signal?.addEventListener('abort', wake)
  })

/** Calls `attempt` at least once, and again while `shouldRetry` holds for its result. Returns the last result. */
export async function retry<Value>(
  attempt: () => Value | Promise<Value>,
  shouldRetry: (result: Value) => boolean,
  { timeoutMs, intervalMs, signal }: WaitOptions,
): Promise<Value> {
  const endMs = performance.now() + timeoutMs
  for (;;) {
    const result = await attempt()
    if (!shouldRetry(result) || performance.now() >= endMs) return result
    await sleep(intervalMs, signal)
    if (signal?.aborted) return result
  }
}

/** Polls `condition` until it holds. Returns false on timeout or abort. */
export const waitUntil = (condition: () => boolean | Promise<boolean>, options: WaitOptions): Promise<boolean> =>
  retry(condition, (holds) => !holds, options)
