import type { EngineDescription } from '#contract/engines'
import { t } from '#core/base'
import { defineBrokerMetrics } from '../../polling/broker-metrics'

export const METRICS: NonNullable<EngineDescription['metrics']> = [
  ...defineBrokerMetrics([
    [
      'nats.messages-in',
      'rate',
      'sum',
      t`Messages received`,
      t`Messages per second from clients and routes (in_msgs in VARZ).`,
    ],
    [
      'nats.messages-out',
      'rate',
      'sum',
      t`Messages sent`,
      t`Messages per second to clients and routes (out_msgs in VARZ).`,
    ],
    [
      'nats.bytes-in',
      'bytes-per-second',
      'sum',
      t`Data received`,
      t`Payload bytes received from clients and routes (in_bytes in VARZ).`,
    ],
    ['nats.connections', 'count', 'sum', t`Connections`, t`Open client connections (connections in VARZ).`],
    [
      'nats.file-store',
      'share',
      'highest',
      t`File store`,
      t`The share of max_file_store that streams use (storage in JSZ).`,
      'nats.file-store',
    ],
    [
      'nats.memory-store',
      'share',
      'highest',
      t`Memory store`,
      t`The share of max_memory_store that streams use (memory in JSZ).`,
      'nats.memory-store',
    ],
    [
      'nats.stored-messages',
      'count',
      'sum',
      t`Stored messages`,
      t`Messages in streams, counting every replica. Based on messages in JSZ.`,
    ],
    ['nats.api-errors', 'rate', 'sum', t`JetStream API errors`, t`Failed API requests per second (api.errors in JSZ).`],
  ]),
  'memory-bytes',
]
