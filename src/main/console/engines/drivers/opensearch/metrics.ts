import type { EngineDescription } from '#contract/engines'
import { defineBrokerMetrics } from '../../polling/broker-metrics'

export const METRICS: NonNullable<EngineDescription['metrics']> = [
  ...defineBrokerMetrics([
    [
      'opensearch.indexing',
      'rate',
      'sum',
      ['Indexing', 'Documents indexed, on primaries and replicas (index_total).'],
      ['索引速率', '主分片和副本上索引的文档数（index_total）。'],
    ],
    [
      'opensearch.queries',
      'rate',
      'sum',
      ['Queries', 'Queries of single shards (query_total).'],
      ['查询', '对单个分片的查询数（query_total）。'],
    ],
    [
      'opensearch.heap-used',
      'share',
      'highest',
      ['Heap', 'The used share of the JVM heap (heap_used_percent).'],
      ['堆内存', 'JVM 堆的使用比例（heap_used_percent）。'],
      'opensearch.heap',
    ],
    [
      'opensearch.disk-used',
      'share',
      'highest',
      ['Disk', 'The used share of the fullest data path (fs.data).'],
      ['磁盘', '最满的数据路径的使用比例（fs.data）。'],
    ],
    [
      'opensearch.write-queue',
      'count',
      'sum',
      ['Write queue', 'Requests that wait for a thread (thread_pool.write.queue).'],
      ['写入队列', '等待线程的请求数（thread_pool.write.queue）。'],
    ],
    [
      'opensearch.rejections',
      'rate',
      'sum',
      ['Rejected writes', 'Requests turned away by a full write queue or by indexing pressure.'],
      ['被拒绝的写入', '因写入队列已满或索引压力而被拒绝的请求数。'],
    ],
    [
      'opensearch.shards',
      'count',
      'sum',
      ['Active shards', 'Started primaries and replicas of open indices (routing_table).'],
      ['活动分片', '已打开索引中已启动的主分片和副本数（routing_table）。'],
    ],
  ]),
  {
    name: 'opensearch.flood-share',
    unit: 'share',
    whole: 'highest',
    exhausted: { kind: 'watermark', at: 1, rule: 'opensearch.flood-stage' },
    translations: {
      en: { title: 'Disk against flood stage', help: 'Used space, as a share of the watermark that blocks writes.' },
      'zh-CN': { title: '磁盘相对洪水位', help: '已用空间占阻止写入的水位线的比例。' },
    },
  },
  'open-files',
]
