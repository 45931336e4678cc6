/** Backfills chart points that the console's own history lacks from Prometheus. */
import type { Metric, SeriesKey, SeriesPoints, SeriesQuery } from '#contract/history'
import type { PrometheusBackfill, TimeInterval } from '#contract/prometheus'
import type { Failure } from '#core/base'
import type { PrometheusMetric } from '../prometheus-series'
import { LIMITS } from './limits'
import { rowsForMember, valuesByTime } from './members'
import { metricQuery, type QueryScope } from './queries'
import type { PrometheusClient } from './client'

export const EMPTY_BACKFILL: PrometheusBackfill = { series: [], stretches: [], failure: null }

type Values = ReadonlyMap<number, number | null>
type KeyedSeries = readonly [SeriesKey, Values]

/**
 * Returns the time ranges in which no member was polled. `upSeries` is the history of the `up` metric, which has a
 * point for every poll, successful or not.
 */
export function findHistoryGaps(
  { fromMs, toMs, pointsMax }: SeriesQuery,
  upSeries: readonly SeriesPoints[],
  staleAfterMs: number,
): readonly TimeInterval[] {
  const times = [fromMs - 1, ...upSeries.flatMap(({ atMs }) => atMs).sort((one, other) => one - other), toMs + 1]
  const lengthMsMin = Math.max(LIMITS.holeMsMin, staleAfterMs, (LIMITS.holePointsMin * (toMs - fromMs)) / pointsMax)
  return times
    .slice(1)
    .map((next, i) => ({ fromMs: (times[i] ?? next) + 1, toMs: next - 1 }))
    .filter((gap) => gap.toMs - gap.fromMs >= lengthMsMin)
}

/**
 * Returns a series for each pair of leader and follower. Members are scraped at different times, so a follower may
 * appear to be ahead.
 */
function lagSeries(
  metric: Metric,
  ahead: ReadonlyMap<string, Values>,
  behind: ReadonlyMap<string, Values>,
): readonly KeyedSeries[] {
  return [...ahead].flatMap(([nodeId, leads]) => {
    const led = [...leads].flatMap(([atMs, value]) => (value ? [[atMs, value] as const] : []))
    return [...behind]
      .filter(([peerId]) => peerId !== nodeId)
      .map(([peerId, follows]): KeyedSeries => [
        { nodeId, metric, peerId },
        new Map(
          led.map(([atMs, value]) => {
            const reached = follows.get(atMs)
            return [atMs, reached ? Math.max(0, value - reached) : null]
          }),
        ),
      ])
  })
}

export async function backfillSeries(
  server: Pick<PrometheusClient, 'queryRangeCached'>,
  scope: QueryScope,
  { metrics, nodeIds, fromMs, toMs, pointsMax }: SeriesQuery,
  gaps: readonly TimeInterval[],
): Promise<PrometheusBackfill> {
  const {
    exported: { metrics: figures, lag },
    members,
  } = scope
  const available = [...new Set(metrics)].filter((metric) => figures[metric] !== undefined || metric === lag?.figure)
  const [first, last] = [gaps[0], gaps.at(-1)]
  if (first === undefined || last === undefined || available.length === 0 || members.length === 0) return EMPTY_BACKFILL
  const points = Math.min(pointsMax, LIMITS.tilePoints, LIMITS.pointsMax / available.length / members.length)
  // The step is a power of two seconds, so that charts of similar length share cached tiles.
  const stepMs = 1_000 * 2 ** Math.max(0, Math.ceil(Math.log2((toMs - fromMs) / points / 1_000)))
  const failures: Failure[] = []
  const read = async (figure: PrometheusMetric, isInstant = false): Promise<ReadonlyMap<string, Values>> => {
    const rows = await server.queryRangeCached(
      metricQuery(figure, scope, stepMs, isInstant),
      first.fromMs,
      last.toMs,
      stepMs,
    )
    if (!rows.ok) failures.push(rows.error)
    return new Map(
      rows.ok ? members.map((member) => [member.id, valuesByTime(rowsForMember(member, rows.value, scope))]) : [],
    )
  }
  const keyedSeries = await Promise.all(
    available.map(async (metric): Promise<readonly KeyedSeries[]> => {
      const figure = figures[metric]
      if (figure !== undefined) return [...(await read(figure))].map(([nodeId, values]) => [{ nodeId, metric }, values])
      return lag === undefined
        ? []
        : lagSeries(
            metric,
            ...(await Promise.all([read({ metric: lag.ahead }, true), read({ metric: lag.behind }, true)])),
          )
    }),
  )
  const isIn =
    (atMs: number) =>
    (gap: TimeInterval): boolean =>
      atMs >= gap.fromMs && atMs <= gap.toMs
  const series = keyedSeries
    .flat()
    .filter(([{ nodeId }]) => nodeIds?.includes(nodeId) ?? true)
    .flatMap(([key, values]): SeriesPoints[] => {
      // Accept only the requested timestamps, so that the server cannot control the size of the result.
      const validPoints = [...values]
        .flatMap(([atMs, value]) =>
          value !== null && atMs % stepMs === 0 && gaps.some(isIn(atMs)) ? [[atMs, value] as const] : [],
        )
        .sort(([one], [other]) => one - other)
      const figure = validPoints.map(([, value]) => value)
      return validPoints.length === 0
        ? []
        : [{ key, atMs: validPoints.map(([atMs]) => atMs), minimum: figure, maximum: figure, last: figure, stepMs }]
    })
  const times = [...new Set(series.flatMap(({ atMs }) => atMs))]
  const stretches = gaps.flatMap((gap) => {
    const inside = times.filter((atMs) => isIn(atMs)(gap))
    return inside.length === 0
      ? []
      : [{ fromMs: Math.min(...inside), toMs: Math.min(gap.toMs, Math.max(...inside) + stepMs) }]
  })
  return { series, stretches, failure: failures[0] ?? null }
}
