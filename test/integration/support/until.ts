/** The pause is a share of the time waited so far: asking costs the processor that the awaited thing needs. */
const PAUSE = { minMs: 5, maxMs: 100, share: 0.05 }

/** Waits for a condition; fails with what was waited for, and with what `describe` says of the state at that time. */
export async function until<Value>(
  what: string,
  timeoutMs: number,
  condition: () => Promise<Value | undefined | false> | Value | undefined | false,
  describe?: () => Promise<string> | string,
): Promise<Value> {
  const beganMs = performance.now()
  for (;;) {
    // Read before the condition, so that a test that stalled past its limit looks once more.
    const waitedMs = performance.now() - beganMs
    const value = await condition()
    if (value !== undefined && value !== false) return value
    if (waitedMs > timeoutMs)
      throw new Error(`waited ${timeoutMs} ms in vain for: ${what}${describe ? `\n${await describe()}` : ''}`)
    await new Promise((resolve) =>
      setTimeout(resolve, Math.min(PAUSE.maxMs, Math.max(PAUSE.minMs, waitedMs * PAUSE.share))),
    )
  }
}
