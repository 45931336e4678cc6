import { t } from '#core/base'
import { defineBrokerMetrics } from '../../polling/broker-metrics'

export const METRICS = defineBrokerMetrics([
  [
    'kafka.records-in',
    'rate',
    'sum',
    t`Records committed`,
    t`Growth of the high watermarks per second. Measured for up to 2,000 partitions.`,
  ],
  [
    'kafka.under-replicated',
    'count',
    'sum',
    t`Under-replicated partitions`,
    t`Partitions led by this broker that have a replica outside the ISR.`,
  ],
  [
    'kafka.at-minimum',
    'count',
    'sum',
    t`Partitions at min ISR`,
    t`Partitions led by this broker whose ISR size equals the effective min.insync.replicas.`,
  ],
  [
    'kafka.below-minimum',
    'count',
    'sum',
    t`Partitions under min ISR`,
    t`Partitions led by this broker that reject writes with acks=all.`,
  ],
  ['kafka.offline', 'count', 'highest', t`Offline partitions`, t`Partitions in the cluster that have no leader.`],
  ['kafka.leaders', 'count', 'sum', t`Partitions led`, t`Partitions led by this broker.`],
  [
    'kafka.not-preferred',
    'count',
    'sum',
    t`Non-preferred leaders`,
    t`Partitions that this broker leads although it is not their preferred leader.`,
  ],
  [
    'kafka.metadata-lag',
    'ms',
    'highest',
    t`Metadata lag`,
    t`How long this broker’s metadata has been behind another broker’s.`,
    'kafka.stale-metadata',
  ],
  ['kafka.log-bytes', 'bytes', 'sum', t`Log size`, t`The size of this broker’s replicas, from DescribeLogDirs.`],
  [
    'kafka.disk',
    'share',
    'highest',
    t`Disk used`,
    t`Usage of the fullest disk that holds a log directory, from DescribeLogDirs.`,
    'kafka.disk-full',
    { kind: 'host-disk', at: 1, rule: 'kafka.disk-full' },
  ],
])
