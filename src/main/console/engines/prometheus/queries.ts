/** Builds PromQL for the metrics that an engine's members export. Pure. */
import type { ExpectedMember } from '#core/observation'
import type { PrometheusMapping, PrometheusMetric } from '../prometheus-series'
import { LIMITS } from './limits'

/** The scope of a query: these members of this engine, among the series that the selector matches. */
export interface QueryScope {
  readonly exported: PrometheusMapping
  readonly members: readonly ExpectedMember[]
  readonly selector: string
}

const TARGET = 'job, instance'

/** Returns the label values that may identify the member. */
export const aliasesOf = ({ id, name, endpoint }: ExpectedMember): readonly string[] =>
  [
    ...new Set([
      id,
      name,
      endpoint,
      endpoint.replace(/^127\.0\.0\.1:/, 'localhost:'),
      endpoint.replace(/^localhost:/, '127.0.0.1:'),
    ]),
  ].filter((each) => each !== '')

const seriesSelector = (metric: string, { selector }: QueryScope, where = ''): string =>
  `${metric}{${[selector.replace(/^\{|\}$/g, ''), where].filter((each) => each !== '').join(',')}}`
const duration = (ms: number): string => `[${Math.ceil(ms / 1_000)}s]`

/** Returns a query that yields 1 for each target that is a member, or that was one within the last `overMs`. */
export function identityQuery(scope: QueryScope, overMs = 0): string {
  const { metric, labels } = scope.exported.identity
  // Members choose their own names, so every character that is special in RE2 or PromQL is escaped.
  const pattern = JSON.stringify(
    scope.members
      .flatMap(aliasesOf)
      .map((each) => each.replace(/\p{Cs}/gu, '\uFFFD').replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
      .join('|'),
  )
  const each = labels
    .map((label) => seriesSelector(metric, scope, `${label}=~${pattern}`))
    .map((series) => (overMs > 0 ? `last_over_time(${series}${duration(overMs)})` : series))
  return `group by (${[...new Set(['job', 'instance', ...labels])].join(', ')}) (${each.join(' or ')})`
}

/**
 * Joins values with members inside Prometheus, so the response contains no other cluster, and a member may have changed
 * its address.
 */
const joinWithMembers = (values: string, scope: QueryScope, overMs = 0): string =>
  `(${values}) * on (${TARGET}) group_right () ${identityQuery(scope, overMs)}`

/**
 * Returns a query for the peak of each step, as the console's own charts show it. With `isInstant` a gauge is sampled
 * at the step, so that two gauges can be compared.
 */
export function metricQuery(
  { metric, where, as }: PrometheusMetric,
  scope: QueryScope,
  stepMs: number,
  isInstant = false,
): string {
  const series = seriesSelector(metric, scope, where)
  const window = duration(Math.max(stepMs, LIMITS.rateWindowMsMin))
  if (typeof as === 'object')
    return joinWithMembers(
      `1000 * histogram_quantile(${as.percentile}, sum by (${TARGET}, le) (rate(${series}${window})))`,
      scope,
    )
  const gauge = isInstant || stepMs < LIMITS.rateWindowMsMin ? series : `max_over_time(${series}${window})`
  return joinWithMembers(
    `sum by (${TARGET}) (${as === undefined ? gauge : as === 'per-second' ? `rate(${series}${window})` : `round(increase(${series}[1h]))`})`,
    scope,
  )
}

/** Returns a query with a series for each member that has exported the metric in the last `overMs`. */
export const presenceQuery = ({ metric, where }: PrometheusMetric, scope: QueryScope, overMs: number): string =>
  joinWithMembers(
    `group by (${TARGET}) (last_over_time(${seriesSelector(metric, scope, where)}${duration(overMs)}))`,
    scope,
    overMs,
  )
