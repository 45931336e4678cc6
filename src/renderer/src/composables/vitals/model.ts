/** From observations and recorded samples to values and lines. Pure. */
import type { SeriesPoints } from '../../../../contract/history'
import {
  isUnknown,
  unknown,
  vitalOf,
  type EngineMetricName,
  type Measured,
  type NodeObservation,
} from '../../../../core/observation'
import { pointAt, pointsWithGaps, type ChartPoint } from '../charts/points'
import type { Row } from './rows'

/** A point in time is shown as the time left, or as its age. */
function shown({ metric }: Row, value: number, atMs: number): number {
  if (metric === 'certificate-ends-at') return value - atMs
  return metric === 'snapshot-taken-at' ? Math.max(0, atMs - value) : value
}

const isOfEngine = (metric: string): metric is EngineMetricName => metric.includes('.')

function figureOf(metric: Row['metric'], said: NodeObservation): Measured<number | bigint> {
  if (isOfEngine(metric))
    return said.metrics?.[metric] ?? unknown(said.reachability === 'ok' ? 'not-reported' : 'unreachable')
  return metric === 'rtt-ms' ? said.rttMs : metric === 'storage-bytes' ? said.storage.usedBytes : vitalOf(said, metric)
}

/** Whether all members that answer leave this figure out; null if none answers. */
export function isUnreported(metric: Row['metric'], observations: readonly NodeObservation[]): boolean | null {
  const figures = observations.filter(({ reachability }) => reachability === 'ok').map((said) => figureOf(metric, said))
  return figures.length === 0 ? null : figures.every((figure) => isUnknown(figure) && figure.unknown === 'not-reported')
}

export function valueOf(row: Row, said: NodeObservation | undefined): Measured<number> {
  if (said === undefined) return unknown('unreachable')
  const value = figureOf(row.metric, said)
  return isUnknown(value) ? value : shown(row, Number(value), said.atMs)
}

/**
 * The peaks of one member. Gaps are judged by how often the member was asked: a figure that is rarely reported must not
 * become a line.
 */
export function pointsOf(row: Row, ofMember: readonly SeriesPoints[]): readonly ChartPoint[] {
  const series = ofMember.find(({ key }) => key.metric === row.metric)
  if (series === undefined) return []
  const values = series.atMs.map((atMs, index) => {
    const [low = 0, high = 0] = [series.minimum[index], series.maximum[index]]
    return shown(row, -low > high ? low : high, atMs)
  })
  return pointsWithGaps(series.atMs, values, (ofMember.find(({ key }) => key.metric === 'up') ?? series).stepMs)
}

/** NaN if no member has a value. */
export function wholeOf({ whole }: Row, values: readonly number[]): number {
  if (values.length === 0) return Number.NaN
  if (whole === 'lowest') return Math.min(...values)
  return values.reduce((one, other) => (whole === 'sum' ? one + other : Math.abs(other) > Math.abs(one) ? other : one))
}

export function wholeLine(row: Row, lines: readonly (readonly ChartPoint[])[]): readonly ChartPoint[] {
  const times = [...new Set(lines.flat().map(({ x }) => x))].sort((one, other) => one - other)
  const ends = new Set(lines.flatMap((line) => line.filter((_, index) => Number.isNaN(line[index + 1]?.y))))
  return times.flatMap((x) => {
    const points = lines.flatMap((line) => pointAt(line, x) ?? [])
    // Where one line ends and others go on, its last value and the work that they took over would count twice.
    const isHandover = points.some((point) => ends.has(point)) && !points.every((point) => ends.has(point))
    const isHeld = points.length > 0 && points.every((point) => point.x < x)
    return isHeld || (isHandover && row.whole === 'sum')
      ? []
      : [
          {
            x,
            y: wholeOf(
              row,
              points.map(({ y }) => y),
            ),
          },
        ]
  })
}
