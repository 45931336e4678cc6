/**
 * Notices that this process did not run for a while: the machine slept or is overloaded, the process was stopped, or
 * the event loop was blocked. What was not observed meanwhile is a gap, not a failure.
 */
export const SLEEP_LIMITS = {
  beatMs: 500,
  /** A beat that comes this much too late means that time was lost. */
  lateMs: 2_500,
  /** A beat that is late by less than this says nothing. */
  noticedMs: 250,
  /** After a late beat, answers wait in the queue for up to this long: members have to be asked, or asked again. */
  catchUpMs: 2_000,
} as const

export interface SleepOptions {
  readonly nowMs: () => number
  readonly onBeat: () => void
  /** Told before the beat that found it. */
  readonly onGap: (fromMs: number, toMs: number) => void
}

export type SleepWatch = ReturnType<typeof watchForSleep>

export function watchForSleep(options: SleepOptions) {
  let lastMs = options.nowMs()
  let late = { byMs: 0, untilMs: -Infinity }
  const lateBy = (nowMs: number): number => Math.max(0, nowMs - lastMs - SLEEP_LIMITS.beatMs)
  const timer = setInterval(() => {
    const nowMs = options.nowMs()
    const byMs = lateBy(nowMs)
    if (byMs >= SLEEP_LIMITS.noticedMs && (byMs >= late.byMs || nowMs >= late.untilMs))
      late = { byMs, untilMs: nowMs + SLEEP_LIMITS.catchUpMs }
    if (nowMs - lastMs > SLEEP_LIMITS.beatMs + SLEEP_LIMITS.lateMs) options.onGap(lastMs, nowMs)
    lastMs = nowMs
    options.onBeat()
  }, SLEEP_LIMITS.beatMs)
  return {
    /** How late this process is at present with reading what it is told; 0 while it keeps up. */
    delayMs: (): number => {
      const nowMs = options.nowMs()
      // The beat itself may be overdue: other timers come before it.
      const overdueMs = lateBy(nowMs)
      return Math.max(overdueMs >= SLEEP_LIMITS.noticedMs ? overdueMs : 0, nowMs < late.untilMs ? late.byMs : 0)
    },
    close: () => clearInterval(timer),
  }
}
