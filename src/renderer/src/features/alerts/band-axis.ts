/** The stretch of time that the band shows. Pure. */
const MINUTE_MS = 60_000
/** The axis grows in steps, so that it does not change all the time. */
const REACHES_MS = [2, 5, 10, 20, 40, 60, 120, 240, 360, 720].map((minutes) => minutes * MINUTE_MS)
const REACH_MS_MAX = 1_440 * MINUTE_MS
/** The future is at least and at most so many times as long as the past. */
const AHEAD_TIMES = { min: 0.1, max: 1 } as const

const reachOf = (spansMs: readonly number[]): number =>
  REACHES_MS.find((reachMs) => spansMs.every((spanMs) => spanMs <= reachMs)) ?? REACH_MS_MAX

/**
 * Holds the start of all that touches the day before and after `atMs`. A long silence runs off the edge: its words tell
 * its end.
 */
export function axisAround(
  atMs: number,
  stretches: readonly { readonly fromMs: number; readonly untilMs: number }[],
): { readonly fromMs: number; readonly toMs: number } {
  const near = stretches.filter(({ fromMs, untilMs }) => untilMs > atMs - REACH_MS_MAX && fromMs < atMs + REACH_MS_MAX)
  const backMs = reachOf(near.map(({ fromMs }) => atMs - fromMs))
  const planned = near.filter(({ fromMs }) => fromMs > atMs + MINUTE_MS).map(({ untilMs }) => untilMs - atMs)
  const aheadMs = Math.max(
    planned.length > 0 ? reachOf(planned) : 0,
    backMs * (near.some(({ untilMs }) => untilMs > atMs) ? AHEAD_TIMES.max : AHEAD_TIMES.min),
  )
  return { fromMs: atMs - Math.max(backMs, aheadMs / AHEAD_TIMES.max), toMs: atMs + aheadMs }
}
