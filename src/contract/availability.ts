/** When a cluster was up, stopped or unobserved, from its history. Pure. */
import type { InputOf } from './define'
import type { historyContract, RecordedEvent, SeriesPoints, SeriesQuery } from './history'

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

const LIFECYCLE_EVENTS_MAX = 100

/** The inputs of `history.series` and `history.events` whose results `segmentsOf` takes. */
export const availabilityQueries = (
  clusterId: string,
  { fromMs, toMs }: Span,
): { readonly up: SeriesQuery; readonly lifecycle: InputOf<(typeof historyContract)['history.events']> } => ({
  up: { clusterId, metrics: ['up'], nodeIds: null, fromMs, toMs, pointsMax: STRIP_POINTS },
  lifecycle: {
    filter: { clusterId, nodeIds: [], kinds: [STOPPED, STARTED], severities: [], text: '', fromMs: null, toMs },
    beforeId: null,
    limit: LIFECYCLE_EVENTS_MAX,
  },
})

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
