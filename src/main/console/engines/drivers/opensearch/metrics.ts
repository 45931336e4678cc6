import type { EngineDescription } from '#contract/engines'
import { t } from '#core/base'
import { defineBrokerMetrics } from '../../polling/broker-metrics'

export const METRICS: NonNullable<EngineDescription['metrics']> = [
  ...defineBrokerMetrics([
    [
      'opensearch.indexing',
      'rate',
      'sum',
      t`Indexing`,
      t`Documents indexed, on primaries and replicas. Based on index_total.`,
    ],
    ['opensearch.queries', 'rate', 'sum', t`Queries`, t`Shard-level queries (query_total).`],
    [
      'opensearch.heap-used',
      'share',
      'highest',
      t`Heap`,
      t`The share of the JVM heap in use (heap_used_percent).`,
      'opensearch.heap',
    ],
    ['opensearch.disk-used', 'share', 'highest', t`Disk`, t`Disk usage of the fullest data path (fs.data).`],
    [
      'opensearch.write-queue',
      'count',
      'sum',
      t`Write queue`,
      t`Requests waiting for a thread (thread_pool.write.queue).`,
    ],
    [
      'opensearch.rejections',
      'rate',
      'sum',
      t`Rejected writes`,
      t`Requests rejected because of a full write queue or indexing pressure.`,
    ],
    [
      'opensearch.shards',
      'count',
      'sum',
      t`Active shards`,
      t`Started primaries and replicas of open indices. Based on routing_table.`,
    ],
  ]),
  {
    name: 'opensearch.flood-share',
    unit: 'share',
    whole: 'highest',
    exhausted: { kind: 'watermark', at: 1, rule: 'opensearch.flood-stage' },
    title: t`Disk use vs. flood stage`,
    help: t`Used space, as a share of the watermark that blocks writes.`,
  },
  'open-files',
]
