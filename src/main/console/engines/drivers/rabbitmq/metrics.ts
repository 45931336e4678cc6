/** The charts of the Health page, and their values. Pure. */
import type { EngineDescription } from '#contract/engines'
import { t } from '#core/base'
import { compactMetricValues, defineBrokerMetrics } from '../../polling/broker-metrics'
import type { Node } from './responses'
import type { GaugeScrape } from './gauges'

export const METRICS: NonNullable<EngineDescription['metrics']> = [
  ...defineBrokerMetrics([
    [
      'rabbitmq.messages-ready',
      'count',
      'sum',
      t`Messages ready`,
      t`Messages waiting for a consumer in the queues that the node leads. Based on queue_messages_ready.`,
    ],
    [
      'rabbitmq.messages-unacked',
      'count',
      'sum',
      t`Messages unacknowledged`,
      t`Messages delivered to consumers but not yet acknowledged (queue_messages_unacked).`,
    ],
    [
      'rabbitmq.memory',
      'share',
      'highest',
      t`Memory vs. alarm limit`,
      t`Memory in use, as a share of the high watermark (mem_used / mem_limit).`,
      'rabbitmq.memory',
    ],
    [
      'rabbitmq.disk-free',
      'bytes',
      'lowest',
      t`Free disk space`,
      t`Free space on the data directory’s disk (disk_free).`,
    ],
    [
      'rabbitmq.files',
      'share',
      'highest',
      t`File descriptors`,
      t`Open file descriptors, as a share of the limit (fd_used / fd_total).`,
      'rabbitmq.files',
    ],
    [
      'rabbitmq.connections-opened',
      'rate',
      'sum',
      t`Connections opened`,
      t`New client connections per second (connection_created).`,
    ],
    [
      'rabbitmq.queues',
      'count',
      'highest',
      t`Queues`,
      t`Queues and streams in all virtual hosts (object_totals.queues).`,
    ],
    [
      'rabbitmq.processes',
      'count',
      'sum',
      t`Erlang processes`,
      t`The Erlang process count, which grows with connections, channels and queues. Based on proc_used.`,
    ],
  ]),
  'memory-bytes',
]

/** Rounds to three significant digits, because free space changes with every write. */
const roundBytes = (bytes: number | undefined): number => Number(bytes?.toPrecision(3))

export const chartValues = (own: Node | undefined, gauges: GaugeScrape | undefined, queues: number | undefined) =>
  compactMetricValues({
    'rabbitmq.messages-ready': gauges?.totals.ready,
    'rabbitmq.messages-unacked': gauges?.totals.unacknowledged,
    'rabbitmq.memory': Number(own?.mem_used) / Number(own?.mem_limit),
    'rabbitmq.disk-free': roundBytes(own?.disk_free),
    'rabbitmq.files': Number(own?.fd_used) / Number(own?.fd_total),
    'rabbitmq.connections-opened': own?.connection_created_details.rate,
    'rabbitmq.queues': queues,
    'rabbitmq.processes': own?.proc_used,
  })
