import type { EngineDescription } from '#contract/engines'
import { t } from '#core/base'
import { defineBrokerMetrics } from '../../polling/broker-metrics'

export const METRICS: NonNullable<EngineDescription['metrics']> = [
  {
    name: 'mongodb.writes',
    unit: 'rate',
    whole: 'sum',
    isUncompared: true,
    title: t`Writes`,
    help: t`Inserts, updates and deletes per second (opcounters in serverStatus).`,
  },
  {
    name: 'mongodb.documents-written',
    unit: 'rate',
    whole: 'sum',
    isUncompared: true,
    title: t`Client writes`,
    help: t`Documents written, excluding canary writes. Based on metrics.document in serverStatus.`,
  },
  ...defineBrokerMetrics([
    ['mongodb.reads', 'rate', 'sum', t`Queries`, t`Queries per second (opcounters.query in serverStatus).`],
    [
      'mongodb.commit-lag',
      'ms',
      'highest',
      t`Majority commit lag`,
      t`How far the majority commit point trails the primary's last write. Based on optimes in replSetGetStatus.`,
    ],
  ]),
  {
    name: 'mongodb.oplog-window',
    unit: 'ms',
    whole: 'lowest',
    rule: 'mongodb.oplog-window',
    isUncompared: true,
    title: t`Oplog window`,
    help: t`The time between the first and the last oplog entry (oplog in serverStatus).`,
  },
  ...defineBrokerMetrics([
    [
      'mongodb.connections',
      'count',
      'sum',
      t`Connections`,
      t`Open incoming connections (connections.current in serverStatus).`,
    ],
    [
      'mongodb.queued',
      'count',
      'sum',
      t`Queued operations`,
      t`Operations waiting for a lock (globalLock.currentQueue in serverStatus).`,
    ],
  ]),
  'memory-bytes',
]
