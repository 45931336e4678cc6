/** Load generator metrics as chart series over one minute. Pure. */
import type { Metric, SeriesPoints } from '#contract/history'
import type { LoadSample } from '#contract/load'
import { peaksOf, pointsWithGaps, type ChartPoint } from '../../composables/charts/points'

export const METER_SPAN_MS = 60_000
/** The largest gap between samples: one arrives every second, and may be late. */
const SAMPLE_WITHIN_MS = 2_000

const perSecond = (count: number, sample: LoadSample): number => (count * 1000) / Math.max(1, sample.intervalMs)

/** An interval with no completed requests has a measured throughput of 0, and no latency. */
const SAMPLE_READERS = {
  'load-operations-per-second': (sample) => perSecond(sample.completed, sample),
  'load-p50-ms': (sample) => sample.p50Ms,
  'load-p99-ms': (sample) => sample.p99Ms,
  'load-errors-per-second': (sample) => perSecond(sample.errors, sample),
  'load-unknown-per-second': (sample) => perSecond(sample.unknownOutcomes, sample),
} satisfies Partial<Record<Metric, (sample: LoadSample) => number | null>>
export type LoadMetric = keyof typeof SAMPLE_READERS
export const LOAD_METRICS = Object.keys(SAMPLE_READERS) as readonly LoadMetric[]

/** Returns the minute up to `toMs`: the samples of the latest load, preceded by recorded history. */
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
    samples.map((sample) => SAMPLE_READERS[metric](sample) ?? Number.NaN),
    SAMPLE_WITHIN_MS,
  )
  // A chart is frozen while the user inspects it, and then needs older points.
  return [...earlier, ...latest].filter(({ x }) => x >= toMs - 2 * METER_SPAN_MS && x <= toMs)
}
