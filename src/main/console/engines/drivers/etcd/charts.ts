/** The charts of the Health page. */
import type { EngineDescription } from '#contract/engines'
import { t } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { Metrics } from './metrics-parser'

export const CHARTS: NonNullable<EngineDescription['metrics']> = [
  'flush-p99-ms',
  'commit-p99-ms',
  'requests-per-second',
  {
    name: 'etcd.writes',
    unit: 'rate',
    whole: 'sum',
    isUncompared: true,
    title: t`Client writes`,
    help: t`Successful write requests, excluding canary writes. Based on grpc_server_handled_total.`,
  },
  'proposals-pending',
  'proposals-failed-per-second',
  {
    name: 'etcd.apply-backlog',
    watchedAs: 'backlog',
    unit: 'count',
    whole: 'highest',
    rule: 'etcd.too-many-requests',
    title: t`Entries to apply`,
    help: t`Proposals that are committed but not yet applied. A member rejects writes when this exceeds 5,000.`,
  },
  'leader-changes-per-hour',
  {
    name: 'etcd.keys',
    unit: 'count',
    whole: 'highest',
    title: t`Keys`,
    help: t`Keys in the store, from etcd_debugging_mvcc_keys_total.`,
  },
  {
    name: 'etcd.watchers',
    unit: 'count',
    whole: 'sum',
    title: t`Watchers`,
    help: t`Watches that clients hold open, from etcd_debugging_mvcc_watcher_total.`,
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
