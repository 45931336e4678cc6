/** The last hours of a cluster as stretches on the axis that all strips share. Pure. */
import type { RecordedEvent, SeriesPoints } from '../../../../contract/history'

export interface Span {
  readonly fromMs: number
  readonly toMs: number
}
export interface Stretch extends Span {
  readonly kind: 'well' | 'stopped' | 'no-word' | 'maintenance'
}

export const HOUR_MS = 3_600_000
export const STRIP_POINTS = 120
export const [STOPPED, STARTED] = ['operation-cluster-stopped', 'operation-cluster-started']

/** Six hours; one while no cluster is older than that. */
export const axisOf = (toMs: number, oldestMs: number): Span => ({
  fromMs: toMs - (toMs - oldestMs > HOUR_MS ? 6 : 1) * HOUR_MS,
  toMs,
})

/** Six round times of the local clock. */
export function ticksOf({ fromMs, toMs }: Span): number[] {
  const stepMs = (toMs - fromMs) / 6
  const lastMs = toMs - ((toMs - new Date(toMs).getTimezoneOffset() * 60_000) % stepMs)
  return Array.from({ length: 6 }, (_, i) => lastMs - (5 - i) * stepMs)
}

export const overlaps = (one: Span, other: Span): boolean => one.fromMs <= other.toMs && other.fromMs <= one.toMs

/** As a style. Placed from the right, so that the least width of a stretch never passes the present. */
export function placeOn(axis: Span, { fromMs, toMs }: Span): { right: string; width: string } {
  const percent = (ms: number): string => `${((100 * ms) / (axis.toMs - axis.fromMs)).toFixed(1)}%`
  const endMs = Math.min(toMs, axis.toMs)
  return { right: percent(axis.toMs - endMs), width: percent(endMs - Math.max(fromMs, axis.fromMs)) }
}

/**
 * When some member answered, when the cluster was stopped on purpose, and when nothing is known. `switches` are its
 * stops and starts, newest first.
 */
export function stretchesOf(
  span: Span,
  up: readonly Pick<SeriesPoints, 'atMs' | 'maximum' | 'stepMs'>[],
  switches: readonly Pick<RecordedEvent, 'atMs' | 'kind'>[],
): Stretch[] {
  const heard = up
    .flatMap(({ atMs, maximum, stepMs }) =>
      atMs.filter((_, i) => maximum[i] === 1).map((fromMs) => ({ fromMs, toMs: fromMs + stepMs })),
    )
    .sort((one, other) => other.fromMs - one.fromMs)
  let heardUntilMs = -Infinity
  const stepMs = Math.max((span.toMs - span.fromMs) / STRIP_POINTS, HOUR_MS / STRIP_POINTS)
  const stretches: Stretch[] = []
  for (let fromMs = span.fromMs; fromMs < span.toMs; fromMs += stepMs) {
    const toMs = Math.min(fromMs + stepMs, span.toMs)
    while ((heard.at(-1)?.fromMs ?? Infinity) <= toMs) heardUntilMs = Math.max(heardUntilMs, heard.pop()?.toMs ?? 0)
    const kind =
      heardUntilMs >= toMs - stepMs
        ? 'well'
        : switches.find(({ atMs }) => atMs <= toMs)?.kind === STOPPED
          ? 'stopped'
          : 'no-word'
    const joined = stretches.at(-1)?.kind === kind ? stretches.pop() : undefined
    stretches.push({ kind, fromMs: joined?.fromMs ?? fromMs, toMs })
  }
  return stretches
}
