/** Raises a fault while no poll is evaluated. It counts its own ticks, so sleep and clock changes do not trip it. */
import type { Notices } from '../platform/system'

const ID = 'polling-stalled'
const TICK_MS = 5_000
const STALLED = { msMin: 45_000, intervals: 3 } as const

interface WatchdogPorts {
  readonly notices: Pick<Notices, 'raise' | 'withdraw'>
  readonly nowMs: () => number
  readonly pollIntervalMs: () => number
  readonly hasPolledSince: (atMs: number) => boolean
}

/** Returns the function that stops it. */
export function watchPolling({ notices, nowMs, pollIntervalMs, hasPolledSince }: WatchdogPorts): () => void {
  let [checkedAtMs, idleMs] = [nowMs(), 0]
  const timer = setInterval(() => {
    idleMs = hasPolledSince(checkedAtMs - 1) ? 0 : idleMs + TICK_MS
    checkedAtMs = nowMs()
    const limitMs = Math.max(STALLED.msMin, STALLED.intervals * pollIntervalMs())
    if (idleMs === 0) notices.withdraw(ID)
    else if (idleMs >= limitMs) notices.raise(ID, 'critical', 'notice.polling-stalled', { limitMs }, false)
  }, TICK_MS).unref()
  return () => clearInterval(timer)
}
