/** The charts of the Health page. The last two are Group Replication's. */
import type { EngineMetric } from '#contract/engines'
import { localized, METRICS as MARIADB } from '../mysql-family/metrics'
import { inOwnTerms, ownName } from './terms'

const SHARED = /\.(queries|connections|threads-running|slow-queries|row-lock-waits|replica-lag)$/

export const METRICS: readonly EngineMetric[] = [
  ...MARIADB.filter(({ name }) => SHARED.test(name)).map(({ name, rule, translations, ...metric }) => ({
    ...metric,
    name: ownName(name),
    ...(rule && { rule: ownName(rule) }),
    translations: inOwnTerms(translations),
  })),
  {
    name: 'mysql.rows-changed',
    unit: 'rate',
    whole: 'highest',
    translations: localized(
      [
        'Rows changed',
        'Rows inserted, updated or deleted, also by replication (Innodb_rows_inserted, Innodb_rows_updated, Innodb_rows_deleted).',
      ],
      [
        '变更的行',
        '插入、更新或删除的行，包括复制带来的变更（Innodb_rows_inserted、Innodb_rows_updated、Innodb_rows_deleted）。',
      ],
    ),
  },
  {
    name: 'mysql.applier-queue',
    watchedAs: 'backlog',
    unit: 'count',
    whole: 'highest',
    rule: 'mysql.applier-queue',
    translations: localized(
      [
        'Applier queue',
        'Transactions that a group member has yet to apply (COUNT_TRANSACTIONS_REMOTE_IN_APPLIER_QUEUE).',
      ],
      ['应用队列', '组成员尚未应用的事务（COUNT_TRANSACTIONS_REMOTE_IN_APPLIER_QUEUE）。'],
    ),
  },
  {
    name: 'mysql.conflicts',
    unit: 'rate',
    whole: 'highest',
    translations: localized(
      [
        'Write conflicts',
        'Transactions that the group rolls back for a write at another member (COUNT_CONFLICTS_DETECTED).',
      ],
      ['写冲突', '因其他成员的写入而被组回滚的事务（COUNT_CONFLICTS_DETECTED）。'],
    ),
  },
]
