/** Reads the history of one cluster around an incident. */
import type { EngineMetric } from '#contract/engines'
import type { SeriesPoints } from '#contract/history'
import { untilRecovery, type Incident } from '#contract/incidents'
import type { Translations } from '#core/base'
import { isUnknown, type ClusterMoment } from '#core/observation'
import {
  derive,
  INITIAL_DERIVATION_STATE,
  advanceDerivationState,
  LAG_HISTORY_METRICS,
  lagHistoryOf,
  REPLICATION_LAG_METRIC,
  seriesOfLagLine,
  type ClusterDerivation,
  type Thresholds,
} from '#core/observe'

/** Deriving a moment costs about one unit of the budget per group and member, and other reads wait for it. */
const SAMPLES = { min: 8, max: 160, budget: 1_000 } as const
const MARGIN_MS_MIN = 15_000
const POINTS_MAX = 240
const CHARTS_MAX = 8
const COMMON_METRICS = {
  'committed-index': 'count',
  'replication.lag': 'ms',
  'rtt-ms': 'ms',
  'requests-per-second': 'rate',
  'commit-p99-ms': 'ms',
} as const

export interface Span {
  readonly fromMs: number
  readonly toMs: number
}

export interface RecordedCluster {
  readonly id: string
  readonly name: string
  readonly engine: string
  readonly metrics: readonly EngineMetric[]
  readonly thresholds: Thresholds
  /** Null if the history cannot be read. */
  readonly moment: (atMs: number) => ClusterMoment | null
  readonly series: (metrics: readonly string[], span: Span, pointsMax: number) => readonly SeriesPoints[]
}

export interface Sample {
  readonly moment: ClusterMoment
  readonly derivation: ClusterDerivation
}

export interface Chart {
  readonly title: keyof typeof COMMON_METRICS | 'lag-entries' | Translations
  readonly unit: EngineMetric['unit']
  readonly series: readonly SeriesPoints[]
}

/** Returns the time range of the incident, with padding before and after. */
export function spanOf(incident: Incident, nowMs: number): Span {
  const { sinceMs, untilMs } = untilRecovery(incident)
  const marginMs = Math.max(MARGIN_MS_MIN, ((untilMs ?? nowMs) - sinceMs) / 4)
  return {
    fromMs: Math.round(sinceMs - marginMs),
    toMs: Math.round(Math.max(sinceMs + 1, Math.min(nowMs, (untilMs ?? nowMs) + marginMs))),
  }
}

/**
 * Samples the history at even intervals, at the start of the incident and at each of its events. Empty if nothing was
 * recorded.
 */
export function samplesOf(cluster: RecordedCluster, { sinceMs, parts }: Incident, { fromMs, toMs }: Span): Sample[] {
  const size =
    cluster.moment(sinceMs)?.observations.reduce((sum, { groups }) => sum + Math.max(1, groups.length), 0) ?? 0
  const count = Math.max(SAMPLES.min, Math.min(SAMPLES.max, Math.floor(SAMPLES.budget / size)))
  const even = Array.from({ length: count }, (_, at) => fromMs + (at * (toMs - fromMs)) / (count - 1))
  const times = new Set(
    [...even, sinceMs, ...parts.slice(0, count).map(({ atMs }) => atMs)]
      .map(Math.ceil)
      .filter((atMs) => atMs >= fromMs && atMs <= toMs),
  )
  let derivationState = INITIAL_DERIVATION_STATE
  const samples = [...times]
    .sort((one, other) => one - other)
    .flatMap((atMs) => {
      const moment = cluster.moment(atMs)
      if (moment === null || moment.observations.length === 0) return []
      const derivation = derive(moment, atMs, cluster.thresholds, derivationState)
      derivationState = advanceDerivationState(derivationState, moment, cluster.thresholds)
      return [{ moment, derivation }]
    })
  return samples.some(({ derivation }) => derivation.topology.nodes.some(({ stale }) => !stale)) ? samples : []
}

/** Positions are large numbers that change little, so they are drawn relative to their minimum. */
function subtractMinimum(series: readonly SeriesPoints[]): SeriesPoints[] {
  const lowest = Math.min(...series.map(({ maximum }) => Math.min(...maximum)))
  return series.map((each) => ({ ...each, maximum: each.maximum.map((value) => value - lowest) }))
}

function lagChart(all: readonly SeriesPoints[]): Chart {
  const { unit, lines } = lagHistoryOf(all)
  const scale = unit === 'seconds' ? 1_000 : 1
  return {
    title: unit === 'entries' ? 'lag-entries' : REPLICATION_LAG_METRIC,
    unit: ({ seconds: 'ms', bytes: 'bytes', entries: 'count' } as const)[unit],
    series: lines.map((line) => seriesOfLagLine({ ...line, values: line.values.map((value) => scale * value) })),
  }
}

export function chartsOf(cluster: RecordedCluster, samples: readonly Sample[], span: Span): Chart[] {
  const all = cluster.series(
    [...new Set([...Object.keys(COMMON_METRICS), ...LAG_HISTORY_METRICS, ...cluster.metrics.map(({ name }) => name)])],
    span,
    POINTS_MAX,
  )
  const of = (metric: string): SeriesPoints[] => all.filter(({ key }) => key.metric === metric)
  const isInBytes = samples.some(({ derivation }) =>
    derivation.positions.some(({ committed }) => !isUnknown(committed) && committed.unit === 'bytes'),
  )
  const shared = (Object.keys(COMMON_METRICS) as (keyof typeof COMMON_METRICS)[]).map((title): Chart =>
    title === 'committed-index'
      ? { title, unit: isInBytes ? 'bytes' : 'count', series: subtractMinimum(of(title)) }
      : title === REPLICATION_LAG_METRIC
        ? lagChart(all)
        : { title, unit: COMMON_METRICS[title], series: of(title) },
  )
  const own = cluster.metrics.map(({ name, unit, title }): Chart => ({ title, unit, series: of(name) }))
  return [...shared, ...own].filter(({ series }) => series.length > 0).slice(0, CHARTS_MAX)
}
