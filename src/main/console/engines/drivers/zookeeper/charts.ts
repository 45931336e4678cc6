/** The charts of the Health page. */
import type { EngineDescription, EngineMetric } from '#contract/engines'
import type { NodeObservation } from '#core/observation'
import type { MetricsSample } from './mntr-samples'

type Chart = EngineMetric & { readonly of: (sample: MetricsSample) => number | undefined }

const metricValue =
  (name: string): Chart['of'] =>
  ({ metrics }) =>
    metrics.get(name)

const ENGINE_CHARTS: readonly Chart[] = [
  {
    name: 'zookeeper.latency',
    unit: 'ms',
    whole: 'highest',
    rule: 'zookeeper.latency',
    of: metricValue('Latency'),
    translations: {
      en: { title: 'Average latency', help: 'The time of a request since the server began to serve, from srvr.' },
      'zh-CN': { title: '平均延迟', help: '服务器开始服务以来每个请求的平均耗时，来自 srvr。' },
    },
  },
  {
    name: 'zookeeper.outstanding',
    watchedAs: 'backlog',
    unit: 'count',
    whole: 'sum',
    rule: 'zookeeper.backlog',
    of: metricValue('Outstanding'),
    translations: {
      en: { title: 'Outstanding requests', help: 'Requests that are received and not yet processed, from srvr.' },
      'zh-CN': { title: '未完成的请求', help: '已收到但尚未响应的请求数，来自 srvr。' },
    },
  },
  {
    name: 'zookeeper.fsync',
    watchedAs: 'flush',
    unit: 'ms',
    whole: 'highest',
    of: ({ rates }) => (rates.get('sum_fsynctime') ?? NaN) / (rates.get('cnt_fsynctime') ?? NaN),
    translations: {
      en: {
        title: 'Fsync time',
        help: 'The average flush of the transaction log since the last reading, from zk_sum_fsynctime of mntr.',
      },
      'zh-CN': { title: 'fsync 耗时', help: '上次读取以来事务日志刷盘的平均耗时，来自 mntr 的 zk_sum_fsynctime。' },
    },
  },
  {
    name: 'zookeeper.synced-followers',
    unit: 'count',
    whole: 'highest',
    of: metricValue('synced_followers'),
    translations: {
      en: {
        title: 'Synced followers',
        help: 'Followers that are in sync with the leader, from zk_synced_followers of mntr.',
      },
      'zh-CN': { title: '已同步的跟随者', help: '与领导者保持同步的跟随者数，来自 mntr 的 zk_synced_followers。' },
    },
  },
  {
    name: 'zookeeper.connections',
    unit: 'count',
    whole: 'sum',
    rule: 'zookeeper.connections',
    of: metricValue('Connections'),
    translations: {
      en: { title: 'Connections', help: 'Open client connections, those of Quorate included, from srvr.' },
      'zh-CN': { title: '连接数', help: '打开的客户端连接数（含 Quorate 的连接），来自 srvr。' },
    },
  },
  {
    name: 'zookeeper.sessions',
    unit: 'count',
    whole: 'highest',
    of: metricValue('global_sessions'),
    translations: {
      en: { title: 'Sessions', help: 'Sessions of the whole ensemble, from zk_global_sessions of mntr.' },
      'zh-CN': { title: '会话数', help: '整个集群的会话数，来自 mntr 的 zk_global_sessions。' },
    },
  },
  {
    name: 'zookeeper.znodes',
    unit: 'count',
    whole: 'highest',
    rule: 'zookeeper.znodes',
    of: metricValue('Node count'),
    translations: {
      en: { title: 'Znodes', help: 'Znodes in the data tree, from srvr.' },
      'zh-CN': { title: 'znode 数', help: '数据树中的 znode 数，来自 srvr。' },
    },
  },
  {
    name: 'zookeeper.watches',
    unit: 'count',
    whole: 'sum',
    rule: 'zookeeper.watches',
    of: metricValue('watch_count'),
    translations: {
      en: { title: 'Watches', help: 'Watches that clients have set, from zk_watch_count of mntr.' },
      'zh-CN': { title: '监听数', help: '客户端设置的监听数，来自 mntr 的 zk_watch_count。' },
    },
  },
]

export const CHARTS: NonNullable<EngineDescription['metrics']> = [
  'requests-per-second',
  ...ENGINE_CHARTS.map(({ of: _of, ...metric }) => metric),
  'open-files',
]

export const chartValues = (sample: MetricsSample): NonNullable<NodeObservation['metrics']> =>
  Object.fromEntries(
    ENGINE_CHARTS.flatMap(({ name, of }) => {
      const value = of(sample) ?? NaN
      return Number.isFinite(value) ? [[name, Math.round(value * 10) / 10]] : []
    }),
  )
