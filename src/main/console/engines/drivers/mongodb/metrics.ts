import type { EngineDescription } from '#contract/engines'
import { t } from '#core/base'
import { defineBrokerMetrics } from '../../polling/broker-metrics'

export const METRICS: NonNullable<EngineDescription['metrics']> = [
  ...defineBrokerMetrics([
    [
      'mongodb.writes',
      'rate',
      'sum',
      t`Writes`,
      t`Inserts, updates and deletes per second (opcounters in serverStatus).`,
    ],
    [
      'mongodb.documents-written',
      'rate',
      'sum',
      t`Client writes`,
      t`Documents written, excluding canary writes. Based on metrics.document in serverStatus.`,
    ],
    ['mongodb.reads', 'rate', 'sum', t`Queries`, t`Queries per second (opcounters.query in serverStatus).`],
    [
      'mongodb.commit-lag',
      'ms',
      'highest',
      t`Majority commit lag`,
      t`How far the majority commit point trails the primary's last write. Based on optimes in replSetGetStatus.`,
    ],
    [
      'mongodb.oplog-window',
      'ms',
      'lowest',
      t`Oplog window`,
      t`The time between the first and the last oplog entry (oplog in serverStatus).`,
      'mongodb.oplog-window',
    ],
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
