/** Recorded history: samples for charts, events, and every change of every observation. */
import * as v from 'valibot'
import type { ClusterMoment, EngineMetricName, NodeObservation } from '#core/observation'
import { METRICS, type MetricName } from '#core/observe'
import { DAYS_MAX, type DailyAvailability, type Span } from './availability'
import { call, stream, visibleEntries, visibleItem } from './define'
import { clusterId, groupId, nodeId, timeMs } from './fields'
import { marked } from './marks'

/**
 * For a member with more groups than this, history stores the metrics of the worst groups only, and its moments and
 * recordings omit the groups.
 */
export const FULLY_RECORDED_GROUPS_MAX = 16

export type Metric = MetricName

export interface SeriesKey {
  readonly nodeId: string
  readonly metric: Metric
  readonly peerId?: string
}

/** The points of one series in time order. A missing measurement is a gap: no point, never 0. */
export interface SeriesPoints {
  readonly key: SeriesKey
  readonly atMs: readonly number[]
  readonly minimum: readonly number[]
  readonly maximum: readonly number[]
  readonly last: readonly number[]
  /** The bucket width. A longer interval between points is a gap. */
  readonly stepMs: number
  /** The points that a gap follows however short it is, since the member did not respond. */
  readonly gapsAfterMs?: readonly number[]
}

const engineMetric = marked(
  v.custom<EngineMetricName>((name) => typeof name === 'string' && /^[a-z0-9-]{1,31}\.[a-z0-9-]{1,60}$/.test(name)),
  'text',
)

export const seriesQuerySchema = v.object({
  clusterId,
  metrics: v.pipe(v.array(v.union([v.picklist(METRICS), engineMetric])), v.minLength(1), v.maxLength(METRICS.length)),
  nodeIds: v.nullable(v.array(nodeId)),
  fromMs: timeMs,
  toMs: timeMs,
  pointsMax: v.pipe(v.number(), v.integer(), v.minValue(2), v.maxValue(4000)),
})
export type SeriesQuery = v.InferOutput<typeof seriesQuerySchema>

export interface RecordedEvent {
  readonly id: number
  readonly atMs: number
  readonly clusterId: string | null
  readonly nodeId: string | null
  /** A ClusterEvent kind, or alert-*, operation-*, fault-*, console-*. */
  readonly kind: string
  readonly severity: 'info' | 'warning' | 'critical'
  readonly sentence: { readonly key: string; readonly parameters: Readonly<Record<string, string | number>> }
}

/** Findings of the anomaly detectors are stored as events, but only a filter that names their kind matches them. */
export const ANOMALY_EVENT_KIND = 'anomaly'

export const eventFilterSchema = v.object({
  clusterId: v.nullable(clusterId),
  /** Only the events of these clusters. The guard sets it for a caller that is limited to them. */
  clusterIds: v.exactOptional(v.pipe(v.array(clusterId), v.maxLength(2_000))),
  nodeIds: v.array(nodeId),
  kinds: marked(v.array(v.pipe(v.string(), v.maxLength(64))), 'text'),
  severities: v.array(v.picklist(['info', 'warning', 'critical'])),
  text: marked(v.pipe(v.string(), v.maxLength(200)), 'text'),
  fromMs: v.nullable(timeMs),
  toMs: v.nullable(timeMs),
})
export type EventFilter = v.InferOutput<typeof eventFilterSchema>

export interface HistoryExtent {
  readonly fromMs: number | null
  readonly toMs: number | null
  /** The unobserved periods that overlap `gapsIn`, if that is given. */
  readonly gaps?: readonly Span[]
  /** Only in the extent of all clusters, once any of them is downsampled. */
  readonly downsampled?: { readonly fromMs: number; readonly toMs: number }
}

export const historyContract = {
  'history.extent': call<HistoryExtent>('read', { scope: (extent) => extent })(
    v.object({ clusterId: v.nullable(clusterId), gapsIn: v.exactOptional(v.object({ fromMs: timeMs, toMs: timeMs })) }),
    ['unavailable'],
  ),
  /**
   * Returns every series of the requested metrics, with at most `pointsMax` points each (min, max and last of each
   * bucket).
   */
  'history.series': call<{ readonly series: readonly SeriesPoints[] }>('read')(seriesQuerySchema, ['unavailable']),
  /** `boundaries` ascend, and are those of the caller's days. */
  'history.availability': call<DailyAvailability>('read')(
    v.object({ clusterId, boundaries: v.pipe(v.array(timeMs), v.minLength(1), v.maxLength(DAYS_MAX + 1)) }),
    ['unavailable'],
  ),
  /** Returns the cluster at a past time: each member's latest observation up to then. */
  'history.moment': call<ClusterMoment>('read')(v.object({ clusterId, atMs: timeMs }), ['unavailable']),
  /**
   * Returns a time range for playback: the moment at its start, then every change in time order. With `groupId`,
   * observations contain only that group.
   */
  'history.recording': call<{
    readonly base: ClusterMoment
    readonly changes: readonly NodeObservation[]
    readonly completeUntilMs: number
  }>('read')(
    v.object({
      clusterId,
      fromMs: timeMs,
      toMs: timeMs,
      changesMax: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(5000)),
      groupId: v.exactOptional(groupId),
    }),
    ['unavailable'],
  ),
  /** Newest first. `beforeId` is the paging cursor. */
  'history.events': call<{ readonly events: readonly RecordedEvent[]; readonly more: boolean }>('read', {
    scope: (page, sees) => ({ ...page, events: visibleEntries(page.events, sees) }),
  })(
    v.object({
      filter: eventFilterSchema,
      beforeId: v.nullable(v.number()),
      limit: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(1000)),
    }),
    ['unavailable'],
  ),
  'history.exportEvents': call<{ readonly text: string; readonly rows: number; readonly truncated: boolean }>('read', {
    scope: (exported) => exported,
  })(v.object({ filter: eventFilterSchema, format: v.picklist(['csv', 'ndjson']) }), ['unavailable']),
  'history.tail': stream<RecordedEvent>('read', { scope: visibleItem })(v.object({ filter: eventFilterSchema }), {
    policy: 'drop-oldest',
    itemsMax: 1000,
  }),
} as const
