/** The charts whose data comes from the REST API. */
import type { EngineMetric } from '#contract/engines'
import type { NodeObservation } from '#core/observation'
import { acceptsWrites, walEndOf } from './responses'
import { dcsAgeMs, type ApiPollResult } from './poll-result'

export const METRICS = [
  {
    name: 'patroni.wal-rate',
    unit: 'bytes-per-second',
    whole: 'highest',
    translations: {
      en: {
        title: 'WAL rate',
        help: 'WAL that the primary writes, or a standby receives, per second (xlog in /patroni).',
      },
      'zh-CN': { title: 'WAL 速率', help: '主库每秒写入或备库每秒接收的 WAL（/patroni 中的 xlog）。' },
    },
  },
  {
    name: 'patroni.lag',
    unit: 'bytes',
    whole: 'highest',
    rule: 'patroni.too-far-behind',
    translations: {
      en: {
        title: 'Lag on failover',
        help: 'WAL of the leader that a standby has not received; Patroni compares it with maximum_lag_on_failover.',
      },
      'zh-CN': {
        title: '故障转移时的落后量',
        help: '备库尚未收到的主库 WAL；Patroni 将其与 maximum_lag_on_failover 比较。',
      },
    },
  },
  {
    name: 'patroni.replay-backlog',
    unit: 'bytes',
    whole: 'highest',
    translations: {
      en: {
        title: 'WAL to replay',
        help: 'WAL that a standby has received and must replay before it is promoted (xlog in /patroni).',
      },
      'zh-CN': { title: '待重放的 WAL', help: '备库已接收、且在提升之前必须重放的 WAL（/patroni 中的 xlog）。' },
    },
  },
  {
    name: 'patroni.streaming',
    unit: 'count',
    whole: 'sum',
    translations: {
      en: {
        title: 'Streaming replicas',
        help: 'Replication connections in the state streaming that a member serves (replication in /patroni).',
      },
      'zh-CN': {
        title: '流复制连接',
        help: '成员所服务的处于 streaming 状态的复制连接数（/patroni 中的 replication）。',
      },
    },
  },
  {
    name: 'patroni.store-age',
    unit: 'ms',
    whole: 'highest',
    rule: 'patroni.store-unseen',
    translations: {
      en: {
        title: 'Time since the store was seen',
        help: 'Stays below loop_wait while the member reaches the store (dcs_last_seen in /patroni).',
      },
      'zh-CN': {
        title: '距上次联系配置存储',
        help: '成员能联系上配置存储时，该值低于 loop_wait（/patroni 中的 dcs_last_seen）。',
      },
    },
  },
  {
    name: 'patroni.timeline',
    unit: 'count',
    whole: 'highest',
    translations: {
      en: { title: 'Timeline', help: 'Rises by one with each promotion (timeline in /patroni).' },
      'zh-CN': { title: '时间线', help: '每次提升后加一（/patroni 中的 timeline）。' },
    },
  },
] as const satisfies readonly EngineMetric[]

export function metricsOf(result: ApiPollResult): NonNullable<NodeObservation['metrics']> {
  const {
    own,
    own: { xlog },
  } = result
  const [end, replayed] = [walEndOf(own), acceptsWrites(own) ? null : xlog?.replayed_location]
  const values: Record<(typeof METRICS)[number]['name'], number | bigint | null | undefined> = {
    'patroni.wal-rate': result.walBytesPerSecond,
    'patroni.lag': result.lag,
    'patroni.store-age': dcsAgeMs(result),
    'patroni.timeline': own.timeline,
    'patroni.replay-backlog': end && replayed ? end - replayed : null,
    'patroni.streaming': xlog && own.replication.filter(({ state }) => state === 'streaming').length,
  }
  return Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) =>
      value === null || value === undefined ? [] : [[name, Number(value)]],
    ),
  )
}
