/**
 * The member metrics common to all engines, with their units. The record type, its schema, the recorded samples and the
 * rows of the Health page are generated from this table. Percentiles and rates cover the last second or two. A `time`
 * is in Unix milliseconds.
 */
export const MEMBER_METRICS = {
  'flush-p50-ms': 'ms',
  'flush-p99-ms': 'ms',
  /**
   * The latency of most flushes over several seconds, or how long one has been hanging. A single slow flush does not
   * affect it.
   */
  'flush-sustained-ms': 'ms',
  /** Commit latency as the engine defines it: from proposal to response, or the commit of its database. */
  'commit-p50-ms': 'ms',
  'commit-p99-ms': 'ms',
  'requests-per-second': 'rate',
  'proposals-pending': 'count',
  'proposals-failed-per-second': 'rate',
  /** Over the last hour, or the part of it that was measured. */
  'leader-changes-per-hour': 'count',
  'memory-bytes': 'bytes',
  'open-files': 'count',
  /**
   * A lower bound on how far its clock is ahead of the console's (negative: behind). The part that the RTT can explain
   * is excluded.
   */
  'clock-offset-ms': 'ms',
  'certificate-ends-at': 'time',
  'snapshot-taken-at': 'time',
} as const

export type MemberMetricName = keyof typeof MEMBER_METRICS
export const MEMBER_METRIC_NAMES = Object.keys(MEMBER_METRICS) as readonly MemberMetricName[]
