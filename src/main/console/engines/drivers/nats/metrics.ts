import type { EngineDescription } from '#contract/engines'
import { defineBrokerMetrics } from '../../polling/broker-metrics'

export const METRICS: NonNullable<EngineDescription['metrics']> = [
  ...defineBrokerMetrics([
    [
      'nats.messages-in',
      'rate',
      'sum',
      ['Messages received', 'Messages per second from clients and routes: in_msgs of VARZ.'],
      ['接收的消息', '每秒从客户端和路由接收的消息数：VARZ 的 in_msgs。'],
    ],
    [
      'nats.messages-out',
      'rate',
      'sum',
      ['Messages sent', 'Messages per second to clients and routes: out_msgs of VARZ.'],
      ['发送的消息', '每秒发往客户端和路由的消息数：VARZ 的 out_msgs。'],
    ],
    [
      'nats.bytes-in',
      'bytes-per-second',
      'sum',
      ['Data received', 'Payload from clients and routes: in_bytes of VARZ.'],
      ['接收的数据', '来自客户端和路由的负载：VARZ 的 in_bytes。'],
    ],
    [
      'nats.connections',
      'count',
      'sum',
      ['Connections', 'Open client connections: connections of VARZ.'],
      ['连接数', '当前的客户端连接：VARZ 的 connections。'],
    ],
    [
      'nats.file-store',
      'share',
      'highest',
      ['File store', 'The share of max_file_store that streams use: storage of JSZ.'],
      ['文件存储', '流占用 max_file_store 的比例：JSZ 的 storage。'],
      'nats.file-store',
    ],
    [
      'nats.memory-store',
      'share',
      'highest',
      ['Memory store', 'The share of max_memory_store that streams use: memory of JSZ.'],
      ['内存存储', '流占用 max_memory_store 的比例：JSZ 的 memory。'],
      'nats.memory-store',
    ],
    [
      'nats.stored-messages',
      'count',
      'sum',
      ['Stored messages', 'Messages in streams, each replica counted: messages of JSZ.'],
      ['存储的消息', '流中的消息数，每个副本各计一次：JSZ 的 messages。'],
    ],
    [
      'nats.api-errors',
      'rate',
      'sum',
      ['JetStream API errors', 'Failed API requests per second: api.errors of JSZ.'],
      ['JetStream API 错误', '每秒失败的 API 请求数：JSZ 的 api.errors。'],
    ],
  ]),
  'memory-bytes',
]
