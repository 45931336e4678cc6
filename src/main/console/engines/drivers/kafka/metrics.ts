import { t } from '#core/base'
import { defineBrokerMetrics } from '../../polling/broker-metrics'

export const METRICS = defineBrokerMetrics([
  [
    'kafka.records-in',
    'rate',
    'sum',
    t`Records committed`,
    t`Growth of the high watermarks per second. Measured up to 2,000 partitions.`,
  ],
  [
    'kafka.under-replicated',
    'count',
    'sum',
    t`Under-replicated partitions`,
    t`Partitions that it leads with a replica outside the ISR.`,
  ],
  [
    'kafka.at-minimum',
    'count',
    'sum',
    t`Partitions at their minimum`,
    t`Partitions that it leads with exactly the effective min.insync.replicas.`,
  ],
  [
    'kafka.below-minimum',
    'count',
    'sum',
    t`Partitions below their minimum`,
    t`Partitions that it leads, and that refuse writes with acks=all.`,
  ],
  ['kafka.offline', 'count', 'highest', t`Offline partitions`, t`Partitions of the cluster without a leader.`],
  ['kafka.leaders', 'count', 'sum', t`Partitions led`, t`Partitions whose leader it is.`],
  [
    'kafka.not-preferred',
    'count',
    'sum',
    t`Leaders not preferred`,
    t`Partitions that it leads in place of their first replica.`,
  ],
  [
    'kafka.metadata-lag',
    'ms',
    'highest',
    t`Metadata lag`,
    t`How long it has lacked metadata that another broker has.`,
    'kafka.stale-metadata',
  ],
  ['kafka.log-bytes', 'bytes', 'sum', t`Log size`, t`The size of its replicas, from DescribeLogDirs.`],
  [
    'kafka.disk',
    'share',
    'highest',
    t`Disk used`,
    t`The fullest disk with a log directory, from DescribeLogDirs.`,
    'kafka.disk-full',
    { kind: 'host-disk', at: 1, rule: 'kafka.disk-full' },
  ],
])
