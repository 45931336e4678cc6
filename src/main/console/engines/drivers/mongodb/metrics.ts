import type { EngineDescription } from '#contract/engines'
import { defineBrokerMetrics } from '../../polling/broker-metrics'

export const METRICS: NonNullable<EngineDescription['metrics']> = [
  ...defineBrokerMetrics([
    [
      'mongodb.writes',
      'rate',
      'sum',
      ['Writes', 'Inserts, updates and deletes per second: opcounters of serverStatus.'],
      ['写入', '每秒的插入、更新和删除数：serverStatus 的 opcounters。'],
    ],
    [
      'mongodb.reads',
      'rate',
      'sum',
      ['Queries', 'Queries per second: opcounters.query of serverStatus.'],
      ['查询', '每秒的查询数：serverStatus 的 opcounters.query。'],
    ],
    [
      'mongodb.commit-lag',
      'ms',
      'highest',
      [
        'Majority commit lag',
        "How far the majority commit point trails the primary's last write: optimes of replSetGetStatus.",
      ],
      ['多数提交延迟', '多数提交点落后于主节点最新写入的时间：replSetGetStatus 的 optimes。'],
    ],
    [
      'mongodb.oplog-window',
      'ms',
      'lowest',
      ['Oplog window', 'The time between the first and the last oplog entry: oplog of serverStatus.'],
      ['oplog 窗口', 'oplog 第一条与最后一条记录之间的时间：serverStatus 的 oplog。'],
      'mongodb.oplog-window',
    ],
    [
      'mongodb.connections',
      'count',
      'sum',
      ['Connections', 'Open incoming connections: connections.current of serverStatus.'],
      ['连接数', '当前的传入连接：serverStatus 的 connections.current。'],
    ],
    [
      'mongodb.queued',
      'count',
      'sum',
      ['Queued operations', 'Operations that wait for a lock: globalLock.currentQueue of serverStatus.'],
      ['排队的操作', '等待锁的操作数：serverStatus 的 globalLock.currentQueue。'],
    ],
  ]),
  'memory-bytes',
]
