/** Maps the Prometheus metrics that an engine's members export to Quorate's metrics. */
import type { MetricName } from '#core/observe'

export interface PrometheusMetric {
  readonly metric: string
  /** Label matchers that select the series. The series of one member are summed. */
  readonly where?: string
  /**
   * Omitted for a gauge. `per-second` and `per-hour` give the increase of a counter. `percentile` (0 to 1) reads a
   * histogram of seconds and gives milliseconds.
   */
  readonly as?: 'per-second' | 'per-hour' | { readonly percentile: number }
}

export interface PrometheusMapping {
  /**
   * A metric that every member exports. A Prometheus target is a member if one of these labels holds the member's id,
   * name or endpoint.
   */
  readonly identity: { readonly metric: string; readonly labels: readonly string[] }
  readonly metrics: Readonly<Partial<Record<MetricName, PrometheusMetric>>>
  /**
   * Lag is the leader's `ahead` gauge minus another member's `behind` gauge. A gauge at 0 counts as unknown, so only
   * the leader has `ahead`.
   */
  readonly lag?: { readonly figure: 'lag-bytes' | 'lag-entries'; readonly ahead: string; readonly behind: string }
}
