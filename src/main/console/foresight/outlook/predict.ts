/** Reads a target's series from the history, and forecasts it. */
import type { SeriesPoints, SeriesQuery } from '#contract/history'
import { forecast, FORECAST_HISTORY_MS, type Forecast, type Point } from '#core/foresight'
import { stepFor } from '#core/series'
import type { Prediction } from './items'
import type { Target } from './targets'

export type ReadSeries = (query: SeriesQuery) => readonly SeriesPoints[]

/** About one per hour of the longest history. */
const POINTS_MAX = 700
/** A history that fills less of the range than this is read again, at a finer resolution. */
const FILLED_SHARE_MIN = 0.5

function readPoints(target: Target, read: ReadSeries, fromMs: number, toMs: number): Point[] {
  if (target.series === null) return []
  const { historyId: clusterId, key } = target.series
  const query = { clusterId, metrics: [key.metric], nodeIds: [key.nodeId], fromMs, toMs, pointsMax: POINTS_MAX }
  const found = read(query).find((each) => each.key.peerId === key.peerId)
  const stepMs = stepFor(fromMs, toMs, POINTS_MAX)
  // A bucket is dated by its start, and holds its last value.
  const all = found?.atMs.map((atMs, index) => ({
    atMs: Math.min(toMs, atMs + stepMs),
    value: found.last[index] ?? NaN,
  }))
  const points =
    all?.slice(
      Math.max(
        0,
        all.findLastIndex(({ value }) => value <= (target.calm ?? -Infinity)),
      ),
    ) ?? []
  const startMs = (points[0]?.atMs ?? -Infinity) - stepMs
  return startMs > fromMs && toMs - startMs < FILLED_SHARE_MIN * (toMs - fromMs)
    ? readPoints(target, read, startMs, toMs)
    : points
}

const onDate = (atMs: number, nowMs: number): Forecast =>
  atMs <= nowMs
    ? { kind: 'reached' }
    : { kind: 'expected', atMs, earliestMs: atMs, latestMs: atMs, rateChangedAtMs: null }

export function predict(clusterId: string, target: Target, read: ReadSeries, atMs: number): Prediction {
  const { key, kind, nodeId, name, slot, series, value } = target
  const subject = { clusterId, key, kind, nodeId, name, slot }
  if (series === null) return { ...subject, trend: null, forecast: onDate(value, atMs) }
  const points = readPoints(target, read, Math.max(0, atMs - FORECAST_HISTORY_MS), atMs)
  const sign = kind === 'catches-up' ? -1 : 1
  const signed = points.map((each) => ({ ...each, value: sign * each.value }))
  return {
    ...subject,
    trend: { ...series, fromMs: points[0]?.atMs ?? atMs, last: points.at(-1) ?? null },
    forecast: sign * value >= sign * series.limit ? { kind: 'reached' } : forecast(signed, sign * series.limit, atMs),
  }
}
