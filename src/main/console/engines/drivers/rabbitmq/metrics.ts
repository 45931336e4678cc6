/** The charts of the Health page, and their values. Pure. */
import type { EngineDescription } from '#contract/engines'
import { compactMetricValues, defineBrokerMetrics } from '../../polling/broker-metrics'
import type { Node } from './responses'
import type { GaugeScrape } from './gauges'

export const METRICS: NonNullable<EngineDescription['metrics']> = [
  ...defineBrokerMetrics([
    [
      'rabbitmq.messages-ready',
      'count',
      'sum',
      ['Messages ready', 'Messages that wait for a consumer in the queues that the node leads: queue_messages_ready.'],
      ['就绪消息', '该节点领导的队列中等待消费者的消息：queue_messages_ready。'],
    ],
    [
      'rabbitmq.messages-unacked',
      'count',
      'sum',
      ['Messages unacknowledged', 'Messages that consumers hold and have not acknowledged: queue_messages_unacked.'],
      ['未确认消息', '已投递给消费者但尚未确认的消息：queue_messages_unacked。'],
    ],
    [
      'rabbitmq.memory',
      'share',
      'highest',
      ['Memory against the alarm', 'The share of the high watermark that is used: mem_used of mem_limit.'],
      ['内存占告警线比例', '已用内存占高水位线的比例：mem_used / mem_limit。'],
      'rabbitmq.memory',
    ],
    [
      'rabbitmq.disk-free',
      'bytes',
      'lowest',
      ['Free disk space', 'Free space on the disk of the data directory: disk_free.'],
      ['可用磁盘空间', '数据目录所在磁盘的可用空间：disk_free。'],
    ],
    [
      'rabbitmq.files',
      'share',
      'highest',
      ['File descriptors', 'The share of the limit that is open: fd_used of fd_total.'],
      ['文件描述符', '已打开的文件描述符占上限的比例：fd_used / fd_total。'],
      'rabbitmq.files',
    ],
    [
      'rabbitmq.connections-opened',
      'rate',
      'sum',
      ['Connections opened', 'New client connections per second: connection_created.'],
      ['新建连接', '每秒新建的客户端连接：connection_created。'],
    ],
    [
      'rabbitmq.queues',
      'count',
      'highest',
      ['Queues', 'Queues and streams in all virtual hosts: object_totals.queues.'],
      ['队列数', '所有虚拟主机中的队列和流：object_totals.queues。'],
    ],
    [
      'rabbitmq.processes',
      'count',
      'sum',
      ['Erlang processes', 'They grow with connections, channels and queues: proc_used.'],
      ['Erlang 进程', '随连接、信道和队列的数量增长：proc_used。'],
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
