/** What the load got, as lines over one minute. Pure. */
import type { Metric, SeriesPoints } from '../../../../contract/history'
import type { LoadSample } from '../../../../contract/load'
import { peaksOf, pointsWithGaps, type ChartPoint } from '../../composables/charts/points'

export const METER_SPAN_MS = 60_000
/** A sample comes every second, and may be late. */
const SAMPLE_WITHIN_MS = 2_000

const perSecond = (count: number, sample: LoadSample): number => (count * 1000) / Math.max(1, sample.intervalMs)

/** An interval in which nothing completed has a throughput of 0, measured, and no latency at all. */
const READINGS = {
  'load-operations-per-second': (sample) => perSecond(sample.completed, sample),
  'load-p50-ms': (sample) => sample.p50Ms,
  'load-p99-ms': (sample) => sample.p99Ms,
  'load-errors-per-second': (sample) => perSecond(sample.errors, sample),
  'load-unknown-per-second': (sample) => perSecond(sample.unknownOutcomes, sample),
} satisfies Partial<Record<Metric, (sample: LoadSample) => number | null>>
export type LoadMetric = keyof typeof READINGS
export const LOAD_METRICS = Object.keys(READINGS) as readonly LoadMetric[]

/** The minute up to `toMs`: the samples of the latest load, and before them what the history has. */
export function minuteOf(
  metric: LoadMetric,
  samples: readonly LoadSample[],
  recorded: readonly SeriesPoints[],
  toMs: number,
): readonly ChartPoint[] {
  const earlier = recorded
    .filter(({ key }) => key.metric === metric)
    .flatMap((series) => peaksOf(series))
    .filter(({ x }) => x < (samples[0]?.atMs ?? Infinity))
  const latest = pointsWithGaps(
    samples.map(({ atMs }) => atMs),
    samples.map((sample) => READINGS[metric](sample) ?? Number.NaN),
    SAMPLE_WITHIN_MS,
  )
  // A chart stands still while it is read, and then needs older points.
  return [...earlier, ...latest].filter(({ x }) => x >= toMs - 2 * METER_SPAN_MS && x <= toMs)
}
