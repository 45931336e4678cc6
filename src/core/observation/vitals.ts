/**
 * The health figures of a member, the same for every engine. The record, its schema, the recorded samples and the rows
 * of the Health page are made of this table. Percentiles and rates are of the last second or two. A `time` is in
 * milliseconds since 1970.
 */
export const VITALS = {
  'flush-p50-ms': 'ms',
  'flush-p99-ms': 'ms',
  /**
   * What most flushes have taken for seconds on end, or how long one has been hanging. One slow flush does not move it.
   */
  'flush-sustained-ms': 'ms',
  /** What the engine calls a commit: from proposal to answer, or the commit of its database. */
  'commit-p50-ms': 'ms',
  'commit-p99-ms': 'ms',
  'requests-per-second': 'rate',
  'proposals-pending': 'count',
  'proposals-failed-per-second': 'rate',
  /** In the last hour, or in as much of it as was counted. */
  'leader-changes-per-hour': 'count',
  'memory-bytes': 'bytes',
  'open-files': 'count',
  /**
   * How far its clock is at least ahead of the console's (negative: behind). What the round trip can explain is left
   * out.
   */
  'clock-offset-ms': 'ms',
  'certificate-ends-at': 'time',
  'snapshot-taken-at': 'time',
} as const

export type VitalName = keyof typeof VITALS
export const VITAL_NAMES = Object.keys(VITALS) as readonly VitalName[]
