/** The charts of the Health page. */
import type { EngineDescription, EngineMetric } from '#contract/engines'

type ChartText = readonly [title: string, help: string]

const metric = (definition: Omit<EngineMetric, 'translations'>, en: ChartText, zh: ChartText): EngineMetric => ({
  ...definition,
  translations: { en: { title: en[0], help: en[1] }, 'zh-CN': { title: zh[0], help: zh[1] } },
})

export const METRICS: NonNullable<EngineDescription['metrics']> = [
  'requests-per-second',
  metric(
    { name: 'redis.errors', watchedAs: 'errors', unit: 'rate', whole: 'sum' },
    ['Error replies', 'Commands that ended in an error, redirections included (total_error_replies).'],
    ['错误回复', '以错误结束的命令，含重定向（total_error_replies）。'],
  ),
  metric(
    { name: 'redis.used-memory', watchedAs: 'memory', unit: 'bytes', whole: 'highest', rule: 'redis.system-memory' },
    ['Used memory', 'What the server has allocated for data and buffers (used_memory).'],
    ['已用内存', '服务器为数据和缓冲区分配的内存（used_memory）。'],
  ),
  metric(
    {
      name: 'redis.maxmemory-used',
      unit: 'share',
      whole: 'highest',
      rule: 'redis.maxmemory',
      exhausted: {
        kind: 'memory',
        at: 1,
        rule: 'redis.out-of-memory',
        unless: { extra: 'maxmemory_policy', prefix: 'allkeys' },
      },
    },
    [
      'Memory against maxmemory',
      'The share of maxmemory in use, if it is set (used_memory less mem_not_counted_for_evict).',
    ],
    ['maxmemory 使用率', '设置了 maxmemory 时其已用的比例（used_memory 减去 mem_not_counted_for_evict）。'],
  ),
  metric(
    { name: 'redis.evictions', watchedAs: 'evictions', unit: 'rate', whole: 'sum' },
    ['Evictions', 'Keys that were removed to stay below maxmemory (evicted_keys).'],
    ['键淘汰', '为不超过 maxmemory 而移除的键（evicted_keys）。'],
  ),
  metric(
    { name: 'redis.keys', unit: 'count', whole: 'sum' },
    ['Keys', 'The keys in all databases of a primary (INFO keyspace).'],
    ['键数', '主节点所有数据库中的键（INFO keyspace）。'],
  ),
  metric(
    { name: 'redis.hit-ratio', unit: 'share', whole: 'lowest' },
    ['Hit ratio', 'The share of lookups that found their key (keyspace_hits, keyspace_misses).'],
    ['命中率', '找到键的查找所占的比例（keyspace_hits、keyspace_misses）。'],
  ),
  metric(
    { name: 'redis.maxclients-used', watchedAs: 'connections', unit: 'share', whole: 'highest', rule: 'redis.clients' },
    [
      'Connections against maxclients',
      'The share of maxclients that clients, replicas and the cluster bus take (INFO clients).',
    ],
    ['maxclients 使用率', '客户端、副本和集群总线占用 maxclients 的比例（INFO clients）。'],
  ),
  metric(
    { name: 'redis.blocked-clients', unit: 'count', whole: 'sum' },
    [
      'Blocked clients',
      'Clients that wait in a command such as BLPOP or WAIT, or for a pause to end (blocked_clients).',
    ],
    ['阻塞的客户端', '在 BLPOP、WAIT 等命令中等待，或等待暂停结束的客户端（blocked_clients）。'],
  ),
  metric(
    { name: 'redis.replication-rate', unit: 'bytes-per-second', whole: 'sum' },
    ['Replication stream', 'How fast the replication offset of a primary grows (master_repl_offset).'],
    ['复制流', '主节点复制偏移量的增长速度（master_repl_offset）。'],
  ),
  'memory-bytes',
  'clock-offset-ms',
]
