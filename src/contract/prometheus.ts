/**
 * A Prometheus that collects what the members of a cluster export. Charts take from it what the console has not
 * recorded.
 */
import * as v from 'valibot'
import type { Failure } from '../core/base'
import { call, stream } from './define'
import { clusterId } from './fields'
import { seriesQuerySchema, type Metric, type SeriesPoints } from './history'

/** Without a user, a query or a fragment: a secret has a field of its own. */
export const PROMETHEUS_URL = /^https?:\/\/(\[[0-9a-f:.]{2,45}\]|[\w.-]{1,253})(:\d{1,5})?(\/[\w.~%/:-]{0,500})?$/i
const MATCHER = String.raw`\s*[a-zA-Z_]\w*\s*(=|!=|=~|!~)\s*"([^"\\\p{Cc}]|\\[^\p{Cc}])*"\s*`
/** Matchers of labels, with or without their braces. Nothing else of PromQL passes. */
export const LABEL_SELECTOR = new RegExp(String.raw`^(|${MATCHER}(,${MATCHER})*|\{${MATCHER}(,${MATCHER})*\})$`, 'u')

export const sourceSchema = v.object({
  url: v.pipe(v.string(), v.regex(PROMETHEUS_URL), v.url()),
  /** Tells this cluster from others in the same Prometheus. */
  selector: v.pipe(v.string(), v.maxLength(1_000), v.regex(LABEL_SELECTOR)),
  /** Reached through the SSH host of the cluster, where the address holds. */
  isThroughHost: v.boolean(),
  /** With a user the secret is a password. Empty: it is a bearer token. */
  user: v.pipe(v.string(), v.regex(/^[^:\p{Cc}]{0,256}$/u)),
  /** The path of the authority that issued its certificate. Empty: the system's authorities. */
  ca: v.pipe(v.string(), v.maxLength(4_000)),
})
export type Source = v.InferOutput<typeof sourceSchema>

/** Empty: none is needed. Null: the one that the console holds for the same server and user. */
const secret = v.nullable(v.pipe(v.string(), v.maxLength(8_192)))

export interface NamedSource extends Source {
  readonly clusterId: string
  readonly secretHeld: 'none' | 'kept' | 'memory' | 'missing'
}

export interface MemberFound {
  readonly name: string
  /** The targets of Prometheus that are this member. Where two are at the same time, neither is believed. */
  readonly instances: readonly string[]
  readonly isAmbiguous: boolean
  /** The oldest value that was found; null if none was. */
  readonly sinceMs: number | null
  readonly metrics: readonly Metric[]
}

export interface Stretch {
  readonly fromMs: number
  readonly toMs: number
}

export interface Borrowed {
  readonly series: readonly SeriesPoints[]
  /** Where the points lie. The console has recorded nothing there. */
  readonly stretches: readonly Stretch[]
  /** Why some or all points are missing; null if nothing failed. */
  readonly failure: Failure | null
}

export const PROMETHEUS_ERRORS = ['prometheus-unreachable', 'prometheus-refused', 'prometheus-strange'] as const
export type PrometheusCode = (typeof PROMETHEUS_ERRORS)[number]

export const prometheusContract = {
  /** `engines`: the ids of those whose members export metrics. */
  'prometheus.watch': stream<{ readonly sources: readonly NamedSource[]; readonly engines: readonly string[] }>()(
    v.object({}),
    { policy: 'coalesce', itemsMax: 1 },
  ),
  /** Tells what was found for each member; changes nothing. */
  'prometheus.check': call<readonly MemberFound[]>()(
    v.object({ clusterId, source: sourceSchema, secret }),
    PROMETHEUS_ERRORS,
  ),
  'prometheus.set': call<null>()(v.object({ clusterId, source: sourceSchema, secret }), PROMETHEUS_ERRORS),
  'prometheus.remove': call<null>()(v.object({ clusterId }), []),
  /** What `history.series` lacks. It is a call of its own, so that a slow Prometheus delays no chart. */
  'prometheus.series': call<Borrowed>()(seriesQuerySchema, []),
} as const
