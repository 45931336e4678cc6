/** The charts of the Health page. */
import type { EngineDescription } from '#contract/engines'
import type { NodeObservation } from '#core/observation'
import type { Metrics } from './metrics-parser'

export const CHARTS: NonNullable<EngineDescription['metrics']> = [
  'flush-p99-ms',
  'commit-p99-ms',
  'requests-per-second',
  'proposals-pending',
  'proposals-failed-per-second',
  {
    name: 'etcd.apply-backlog',
    watchedAs: 'backlog',
    unit: 'count',
    whole: 'highest',
    rule: 'etcd.too-many-requests',
    translations: {
      en: {
        title: 'Entries to apply',
        help: 'Committed minus applied proposals; above 5,000 a member rejects writes.',
      },
      'zh-CN': { title: '待应用条目', help: '已提交与已应用的提案数之差；超过 5,000 时成员会拒绝写入。' },
    },
  },
  'leader-changes-per-hour',
  {
    name: 'etcd.keys',
    unit: 'count',
    whole: 'highest',
    translations: {
      en: { title: 'Keys', help: 'Keys in the store, from etcd_debugging_mvcc_keys_total.' },
      'zh-CN': { title: '键数量', help: '存储中的键数，来自 etcd_debugging_mvcc_keys_total。' },
    },
  },
  {
    name: 'etcd.watchers',
    unit: 'count',
    whole: 'sum',
    translations: {
      en: { title: 'Watchers', help: 'Watches that clients hold open, from etcd_debugging_mvcc_watcher_total.' },
      'zh-CN': { title: '监听数', help: '客户端保持的监听数，来自 etcd_debugging_mvcc_watcher_total。' },
    },
  },
  'memory-bytes',
  'open-files',
  'snapshot-taken-at',
]

export const chartValues = ({
  keys,
  watchers,
  committed,
  applied,
}: Metrics): NonNullable<NodeObservation['metrics']> => ({
  ...(committed !== undefined && applied !== undefined && { 'etcd.apply-backlog': Math.max(0, committed - applied) }),
  ...(keys !== undefined && { 'etcd.keys': keys }),
  ...(watchers !== undefined && { 'etcd.watchers': watchers }),
})
