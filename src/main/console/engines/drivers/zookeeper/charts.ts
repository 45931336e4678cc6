/** The charts of the Health page. */
import type { EngineDescription, EngineMetric } from '#contract/engines'
import { t } from '#core/base'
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
    title: t`Average latency`,
    help: t`Average request latency since the server started serving, from srvr.`,
  },
  {
    name: 'zookeeper.outstanding',
    watchedAs: 'backlog',
    unit: 'count',
    whole: 'sum',
    rule: 'zookeeper.backlog',
    of: metricValue('Outstanding'),
    title: t`Outstanding requests`,
    help: t`Requests received but not yet processed, from srvr.`,
  },
  {
    name: 'zookeeper.fsync',
    watchedAs: 'flush',
    unit: 'ms',
    whole: 'highest',
    of: ({ rates }) => (rates.get('sum_fsynctime') ?? NaN) / (rates.get('cnt_fsynctime') ?? NaN),
    title: t`Fsync time`,
    help: t`Average transaction log flush time since the last sample, from zk_sum_fsynctime in mntr.`,
  },
  {
    name: 'zookeeper.synced-followers',
    unit: 'count',
    whole: 'highest',
    of: metricValue('synced_followers'),
    title: t`Synced followers`,
    help: t`Followers that are in sync with the leader, from zk_synced_followers in mntr.`,
  },
  {
    name: 'zookeeper.connections',
    unit: 'count',
    whole: 'sum',
    rule: 'zookeeper.connections',
    of: metricValue('Connections'),
    title: t`Connections`,
    help: t`Open client connections, including Quorate’s, from srvr.`,
  },
  {
    name: 'zookeeper.sessions',
    unit: 'count',
    whole: 'highest',
    of: metricValue('global_sessions'),
    title: t`Sessions`,
    help: t`Sessions across the whole ensemble, from zk_global_sessions in mntr.`,
  },
  {
    name: 'zookeeper.znodes',
    unit: 'count',
    whole: 'highest',
    rule: 'zookeeper.znodes',
    of: metricValue('Node count'),
    title: t`Znodes`,
    help: t`Znodes in the data tree, from srvr.`,
  },
  {
    name: 'zookeeper.watches',
    unit: 'count',
    whole: 'sum',
    rule: 'zookeeper.watches',
    of: metricValue('watch_count'),
    title: t`Watches`,
    help: t`Watches that clients have set, from zk_watch_count in mntr.`,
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
