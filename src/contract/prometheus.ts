/**
 * A Prometheus server that scrapes the members of a cluster. Charts use it to backfill what the console has not
 * recorded.
 */
import * as v from 'valibot'
import type { Failure } from '#core/base'
import { call, stream, visibleEntries } from './define'
import { clusterId } from './fields'
import { seriesQuerySchema, type Metric, type SeriesPoints } from './history'
import { localUnlessPem, marked } from './marks'

/** A URL without user, query or fragment. The secret has its own field. */
export const PROMETHEUS_URL = /^https?:\/\/(\[[0-9a-f:.]{2,45}\]|[\w.-]{1,253})(:\d{1,5})?(\/[\w.~%/:-]{0,500})?$/i
const MATCHER = String.raw`\s*[a-zA-Z_]\w*\s*(=|!=|=~|!~)\s*"([^"\\\p{Cc}]|\\[^\p{Cc}])*"\s*`
/** Label matchers, with or without braces. No other PromQL is accepted. */
export const LABEL_SELECTOR = new RegExp(String.raw`^(|${MATCHER}(,${MATCHER})*|\{${MATCHER}(,${MATCHER})*\})$`, 'u')

/** Several tenants are joined by `|`. */
export const TENANT = /^[\w!.*'()|-]{1,1000}$/

export const prometheusSourceSchema = v.object({
  url: marked(v.pipe(v.string(), v.regex(PROMETHEUS_URL), v.url()), 'address'),
  /** Distinguishes this cluster from others in the same Prometheus. */
  selector: marked(v.pipe(v.string(), v.maxLength(1_000), v.regex(LABEL_SELECTOR)), 'text'),
  /** Sent as X-Scope-OrgID, for Mimir and Cortex. */
  tenant: v.exactOptional(marked(v.pipe(v.string(), v.regex(TENANT)), 'text')),
  /** True to connect through the cluster's SSH host, where the address is resolved. */
  isThroughHost: v.boolean(),
  /** With a user, the secret is a password. If empty, the secret is a bearer token. */
  user: marked(v.pipe(v.string(), v.regex(/^[^:\p{Cc}]{0,256}$/u)), 'text'),
  /** The path of the CA certificate. Empty: the system's CAs. */
  ca: marked(v.pipe(v.string(), v.maxLength(4_000)), 'address', localUnlessPem),
})
export type PrometheusSource = v.InferOutput<typeof prometheusSourceSchema>

/** Empty: no secret is needed. Null: reuse the stored secret for the same server and user. */
const secret = v.nullable(marked(v.pipe(v.string(), v.maxLength(8_192)), 'secret'))

export interface ConfiguredPrometheusSource extends PrometheusSource {
  readonly clusterId: string
  readonly secretHeld: 'none' | 'kept' | 'memory' | 'missing'
}

export interface PrometheusMemberMatch {
  readonly name: string
  /** The Prometheus targets that match this member. If two overlap in time, neither is used. */
  readonly instances: readonly string[]
  readonly isAmbiguous: boolean
  /** The time of the oldest sample found; null if there is none. */
  readonly sinceMs: number | null
  readonly metrics: readonly Metric[]
}

export interface TimeInterval {
  readonly fromMs: number
  readonly toMs: number
}

export interface PrometheusBackfill {
  readonly series: readonly SeriesPoints[]
  /** The time ranges of the points. The console has recorded nothing in them. */
  readonly stretches: readonly TimeInterval[]
  /** Why some or all points are missing; null if nothing failed. */
  readonly failure: Failure | null
}

export const PROMETHEUS_ERRORS = ['prometheus-unreachable', 'prometheus-refused', 'prometheus-strange'] as const
export type PrometheusCode = (typeof PROMETHEUS_ERRORS)[number]

export const prometheusContract = {
  /** `engines`: the ids of the engines whose members export metrics. */
  'prometheus.watch': stream<{
    readonly sources: readonly ConfiguredPrometheusSource[]
    readonly engines: readonly string[]
  }>('read', { scope: (state, sees) => ({ ...state, sources: visibleEntries(state.sources, sees) }) })(v.object({}), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
  /** Reports what was found for each member. Changes nothing. */
  'prometheus.check': call<readonly PrometheusMemberMatch[]>('admin', { scope: 'console' })(
    v.object({ clusterId, source: prometheusSourceSchema, secret }),
    PROMETHEUS_ERRORS,
  ),
  'prometheus.set': call<null>('admin', { scope: 'console', configuresCluster: true })(
    v.object({ clusterId, source: prometheusSourceSchema, secret }),
    PROMETHEUS_ERRORS,
  ),
  'prometheus.remove': call<null>('admin', { configuresCluster: true })(v.object({ clusterId }), []),
  /**
   * Returns the points that `history.series` lacks. It is a separate call, so that a slow Prometheus delays no chart.
   */
  'prometheus.series': call<PrometheusBackfill>('read')(seriesQuerySchema, []),
} as const
