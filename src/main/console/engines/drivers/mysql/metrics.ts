/** The charts of the Health page. The last two are Group Replication's. */
import type { EngineMetric } from '#contract/engines'
import { t } from '#core/base'
import { metricsIn } from '../mysql-family/metrics'
import { ownName, TERMS } from './terms'

const SHARED = /\.(queries|writes|connections|threads-running|slow-queries|row-lock-waits|replica-lag)$/

export const METRICS: readonly EngineMetric[] = [
  ...metricsIn(TERMS)
    .filter(({ name }) => SHARED.test(name))
    .map(({ name, rule, ...metric }) => ({ ...metric, name: ownName(name), ...(rule && { rule: ownName(rule) }) })),
  {
    name: 'mysql.rows-changed',
    unit: 'rate',
    whole: 'highest',
    title: t`Rows changed`,
    help: t`Rows inserted, updated or deleted, including by replication. Based on Innodb_rows_inserted, Innodb_rows_updated, Innodb_rows_deleted.`,
  },
  {
    name: 'mysql.applier-queue',
    watchedAs: 'backlog',
    unit: 'count',
    whole: 'highest',
    rule: 'mysql.applier-queue',
    title: t`Applier queue`,
    help: t`Transactions that a group member has yet to apply (COUNT_TRANSACTIONS_REMOTE_IN_APPLIER_QUEUE).`,
  },
  {
    name: 'mysql.conflicts',
    unit: 'rate',
    whole: 'highest',
    title: t`Write conflicts`,
    help: t`Transactions that the group rolls back because they conflict with a write on another member. Based on COUNT_CONFLICTS_DETECTED.`,
  },
]
