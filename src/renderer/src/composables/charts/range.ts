/** Time range that a page shows around the time bar's position. */

export interface TimeRange {
  readonly fromMs: number
  readonly toMs: number
}

/** The lengths that the time bar offers. */
export const RANGES_MS = [
  ...[5, 15, 30].map((minutes) => minutes * 60_000),
  ...[1, 3, 6].map((hours) => hours * 3_600_000),
  ...[1, 7, 30, 90].map((days) => days * 86_400_000),
]

/** Position of a past moment in a repositioned range, so that most of the range precedes it. */
export const MOMENT_AT_SHARE = 0.7
/**
 * The range is repositioned when the moment comes this close to an edge; until then it stays fixed during scrubbing.
 */
const EDGE_SHARE = 0.04
/** Minimum length of a range, however little is recorded. */
const SPAN_MS_MIN = 60_000

/**
 * Returns the last `spanMs`, clamped to recorded history so that a new cluster is not a sliver at the edge.
 * `recordedFromMs` is null if unknown.
 */
export function liveRange(nowMs: number, spanMs: number, recordedFromMs: number | null): TimeRange {
  return {
    fromMs: Math.min(Math.max(nowMs - spanMs, recordedFromMs ?? 0), nowMs - Math.min(spanMs, SPAN_MS_MIN)),
    toMs: nowMs,
  }
}

/**
 * Returns the range to show for `atMs`, which is null while live. Retains `previous` (null if there is none or the span
 * changed) while it contains the moment, so that charts do not slide during scrubbing.
 */
export function rangeAround(
  previous: TimeRange | null,
  atMs: number | null,
  nowMs: number,
  spanMs: number,
  recordedFromMs: number | null,
): TimeRange {
  const live = liveRange(nowMs, spanMs, recordedFromMs)
  if (atMs === null) return live
  if (previous && atMs >= previous.fromMs && atMs <= previous.toMs) {
    const edge = (previous.toMs - previous.fromMs) * EDGE_SHARE
    const isNearStart = atMs < previous.fromMs + edge && previous.fromMs > (recordedFromMs ?? 0)
    const isNearEnd = atMs > previous.toMs - edge && previous.toMs < nowMs - edge
    if (!isNearStart && !isNearEnd) return previous
  }
  const length = live.toMs - live.fromMs
  const toMs = Math.round(
    Math.min(nowMs, Math.max(atMs + length * (1 - MOMENT_AT_SHARE), Math.min(recordedFromMs ?? 0, atMs) + length)),
  )
  return { fromMs: toMs - length, toMs }
}

/** Returns the position of a time in a range: 0 at its start, 1 at its end. */
export const fractionOf = ({ fromMs, toMs }: TimeRange, atMs: number): number => (atMs - fromMs) / (toMs - fromMs)
