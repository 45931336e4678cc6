/** How an engine says which metrics of its members, as a Prometheus collects them, are figures of Quorate. */
import type { MetricName } from '../../../core/observe'

export interface ExportedFigure {
  readonly metric: string
  /** Matchers that pick series. Those of one member are added up. */
  readonly where?: string
  /**
   * Left out: a gauge. Else a counter, by how much it rises; or a histogram of seconds, by the percentile (0 to 1) in
   * milliseconds.
   */
  readonly as?: 'per-second' | 'per-hour' | { readonly percentile: number }
}

export interface Exported {
  /**
   * A metric that every member exports. A target of Prometheus is a member if one of these labels holds the member's
   * id, name or endpoint.
   */
  readonly identity: { readonly metric: string; readonly labels: readonly string[] }
  readonly figures: Readonly<Partial<Record<MetricName, ExportedFigure>>>
  /**
   * Lag is the gauge `ahead` of the leader less the gauge `behind` of another member. A gauge at 0 is not known, so
   * only the leader has `ahead`.
   */
  readonly lag?: { readonly figure: 'lag-bytes' | 'lag-entries'; readonly ahead: string; readonly behind: string }
}
