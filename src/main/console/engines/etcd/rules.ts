/** The alerts of etcd's own mixin that no rule of Quorate covers already. */
import type { EngineRule } from '../../../../contract/engines'
import { knownOr, type Reading, type Vitals } from '../../../../core/observation'

const SOURCE = 'etcd, contrib/mixin'

export const RULES: readonly EngineRule[] = [{
  code: 'etcd.slow-commits', severity: 'warning', limit: { value: 250, unit: 'ms' }, pendingForMs: 10 * 60_000, source: SOURCE,
  words: {
    en: {
      title: 'Slow database commits', says: 'The slowest database commits of {name} take {valueMs}; the limit is {limitMs}.',
      cause: 'The disk is slow or shared, or the database is being defragmented.', advice: 'Look at the flush times of the member, and at other work on its disk.',
    },
    'zh-CN': {
      title: '数据库提交缓慢', says: '{name} 最慢的数据库提交耗时 {valueMs}；上限为 {limitMs}。',
      cause: '磁盘较慢或被共用，或数据库正在整理碎片。', advice: '查看该成员的刷盘耗时，以及其磁盘上的其他负载。',
    },
  },
}, {
  code: 'etcd.failed-proposals', severity: 'warning', limit: { value: 5, unit: 'count' }, pendingForMs: 15 * 60_000, isEffect: true, source: SOURCE,
  words: {
    en: {
      title: 'Proposals fail', says: '{value} proposals of {name} fail each second; the limit is {limit}.',
      cause: 'Leaders change often, or the member is cut off from the majority.', advice: 'Look at the leader changes, and at the links of the member.',
    },
    'zh-CN': {
      title: '提案失败', says: '{name} 每秒有 {value} 个提案失败；上限为 {limit}。',
      cause: '领导者频繁更换，或该成员与多数派隔离。', advice: '查看领导者的更换情况，以及该成员的链路。',
    },
  },
}]

export const readingsOf = (vitals: Vitals): Reading[] => ([['etcd.slow-commits', 'commit-p99-ms'], ['etcd.failed-proposals', 'proposals-failed-per-second']] as const).flatMap(([rule, name]) => {
  const value = knownOr(vitals[name] ?? 0, 0)
  return value > 0 ? [{ rule, value }] : []
})
