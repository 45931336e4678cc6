/** Computes the time range of the incident timeline. Pure. */
const MINUTE_MS = 60_000
/** The axis grows in steps, so that it does not rescale continuously. */
const EXTENTS_MS = [2, 5, 10, 20, 40, 60, 120, 240, 360, 720].map((minutes) => minutes * MINUTE_MS)
const EXTENT_MS_MAX = 1_440 * MINUTE_MS
/** Minimum and maximum length of the future, relative to the past. */
const FUTURE_RATIO = { min: 0.1, max: 1 } as const

const extentOf = (spansMs: readonly number[]): number =>
  EXTENTS_MS.find((reachMs) => spansMs.every((spanMs) => spanMs <= reachMs)) ?? EXTENT_MS_MAX

/**
 * Returns a range that includes the start of every interval within a day of `atMs`. A long silence runs off the edge;
 * its label gives its end.
 */
export function axisAround(
  atMs: number,
  intervals: readonly { readonly fromMs: number; readonly untilMs: number }[],
): { readonly fromMs: number; readonly toMs: number } {
  const near = intervals.filter(
    ({ fromMs, untilMs }) => untilMs > atMs - EXTENT_MS_MAX && fromMs < atMs + EXTENT_MS_MAX,
  )
  const backMs = extentOf(near.map(({ fromMs }) => atMs - fromMs))
  const planned = near.filter(({ fromMs }) => fromMs > atMs + MINUTE_MS).map(({ untilMs }) => untilMs - atMs)
  const aheadMs = Math.max(
    planned.length > 0 ? extentOf(planned) : 0,
    backMs * (near.some(({ untilMs }) => untilMs > atMs) ? FUTURE_RATIO.max : FUTURE_RATIO.min),
  )
  return { fromMs: atMs - Math.max(backMs, aheadMs / FUTURE_RATIO.max), toMs: atMs + aheadMs }
}
