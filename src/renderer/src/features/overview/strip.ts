/** A cluster's recent status as segments on the time axis that all strips share. Pure. */
import type { RecordedEvent, SeriesPoints } from '../../../../contract/history'

export interface Span {
  readonly fromMs: number
  readonly toMs: number
}
export interface Segment extends Span {
  readonly kind: 'well' | 'stopped' | 'no-word' | 'maintenance'
}

export const HOUR_MS = 3_600_000
export const STRIP_POINTS = 120
export const [STOPPED, STARTED] = ['operation-cluster-stopped', 'operation-cluster-started']

/** Returns the last six hours, or the last hour if no cluster is older than that. */
export const axisOf = (toMs: number, oldestMs: number): Span => ({
  fromMs: toMs - (toMs - oldestMs > HOUR_MS ? 6 : 1) * HOUR_MS,
  toMs,
})

/** Returns six ticks at round local times. */
export function ticksOf({ fromMs, toMs }: Span): number[] {
  const stepMs = (toMs - fromMs) / 6
  const lastMs = toMs - ((toMs - new Date(toMs).getTimezoneOffset() * 60_000) % stepMs)
  return Array.from({ length: 6 }, (_, i) => lastMs - (5 - i) * stepMs)
}

export const overlaps = (one: Span, other: Span): boolean => one.fromMs <= other.toMs && other.fromMs <= one.toMs

/**
 * Returns the CSS position of a span. It is anchored on the right, so that a segment's minimum width never extends past
 * the present.
 */
export function placeOn(axis: Span, { fromMs, toMs }: Span): { right: string; width: string } {
  const percent = (ms: number): string => `${((100 * ms) / (axis.toMs - axis.fromMs)).toFixed(1)}%`
  const endMs = Math.min(toMs, axis.toMs)
  return { right: percent(axis.toMs - endMs), width: percent(endMs - Math.max(fromMs, axis.fromMs)) }
}

/**
 * Splits a span into segments: some member was up, the cluster was stopped on purpose, or there is no data.
 * `lifecycleEvents` are its stops and starts, newest first.
 */
export function segmentsOf(
  span: Span,
  up: readonly Pick<SeriesPoints, 'atMs' | 'maximum' | 'stepMs'>[],
  lifecycleEvents: readonly Pick<RecordedEvent, 'atMs' | 'kind'>[],
): Segment[] {
  const upIntervals = up
    .flatMap(({ atMs, maximum, stepMs }) =>
      atMs.filter((_, i) => maximum[i] === 1).map((fromMs) => ({ fromMs, toMs: fromMs + stepMs })),
    )
    .sort((one, other) => other.fromMs - one.fromMs)
  let upUntilMs = -Infinity
  const stepMs = Math.max((span.toMs - span.fromMs) / STRIP_POINTS, HOUR_MS / STRIP_POINTS)
  const segments: Segment[] = []
  for (let fromMs = span.fromMs; fromMs < span.toMs; fromMs += stepMs) {
    const toMs = Math.min(fromMs + stepMs, span.toMs)
    while ((upIntervals.at(-1)?.fromMs ?? Infinity) <= toMs)
      upUntilMs = Math.max(upUntilMs, upIntervals.pop()?.toMs ?? 0)
    const kind =
      upUntilMs >= toMs - stepMs
        ? 'well'
        : lifecycleEvents.find(({ atMs }) => atMs <= toMs)?.kind === STOPPED
          ? 'stopped'
          : 'no-word'
    const joined = segments.at(-1)?.kind === kind ? segments.pop() : undefined
    segments.push({ kind, fromMs: joined?.fromMs ?? fromMs, toMs })
  }
  return segments
}
