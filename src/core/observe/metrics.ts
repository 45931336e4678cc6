import { MEMBER_METRIC_NAMES, type EngineMetricName } from '../observation'

/** The series of `ReplicationLag.seconds`. It is stored under a name like that of an engine's metric. */
export const REPLICATION_LAG_METRIC = 'replication.lag'

/** All metrics that history samples, apart from engine-specific ones. */
export const METRICS = [
  'up',
  'rtt-ms',
  'epoch',
  'last-index',
  'committed-index',
  'applied-index',
  'storage-bytes',
  ...MEMBER_METRIC_NAMES,
  'lag-entries',
  'lag-bytes',
  'lag-seconds',
  REPLICATION_LAG_METRIC,
  'silent-ms',
  'link-rtt-ms',
  'link-bytes-per-second',
  'link-messages-per-second',
  'load-operations-per-second',
  'load-p50-ms',
  'load-p99-ms',
  'load-errors-per-second',
  'load-unknown-per-second',
  'host-cpu-share',
  'host-load',
  'host-memory-share',
  'host-disk-share',
  'host-received-per-second',
  'host-sent-per-second',
  'host-clock-ms',
  'host-uptime-ms',
  'host-volume-share',
  'host-inode-share',
  'host-io-ms',
  'updates-on-one-disk',
  'open-conflicts',
  'slot-kept-bytes',
  'limit-used',
] as const

export type MetricName = (typeof METRICS)[number] | EngineMetricName
