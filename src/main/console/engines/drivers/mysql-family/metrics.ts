/** The charts of the Health page. The last three are Galera's. */
import type { EngineMetric } from '#contract/engines'

type ChartText = readonly [title: string, help: string]

export const localized = ([title, help]: ChartText, zh: ChartText): EngineMetric['translations'] => ({
  en: { title, help },
  'zh-CN': { title: zh[0], help: zh[1] },
})

export const METRICS: readonly EngineMetric[] = [
  {
    name: 'mariadb.queries',
    watchedAs: 'load',
    unit: 'rate',
    whole: 'sum',
    translations: localized(
      ['Queries', 'Statements that clients send, without those of this console (Questions).'],
      ['查询', '客户端发送的语句，不含本控制台的语句（Questions）。'],
    ),
  },
  {
    name: 'mariadb.rows-changed',
    unit: 'rate',
    whole: 'highest',
    translations: localized(
      [
        'Rows changed',
        'Rows inserted, updated or deleted, also by replication (Handler_write, Handler_update, Handler_delete).',
      ],
      ['变更的行', '插入、更新或删除的行，包括复制带来的变更（Handler_write、Handler_update、Handler_delete）。'],
    ),
  },
  {
    name: 'mariadb.connections',
    watchedAs: 'connections',
    unit: 'share',
    whole: 'highest',
    rule: 'mariadb.connections',
    translations: localized(
      ['Connections', 'Open connections as a share of the limit (Threads_connected, max_connections).'],
      ['连接', '已打开的连接占上限的比例（Threads_connected、max_connections）。'],
    ),
  },
  {
    name: 'mariadb.threads-running',
    unit: 'count',
    whole: 'sum',
    translations: localized(
      ['Running threads', 'Threads that are not idle (Threads_running).'],
      ['运行中的线程', '未处于空闲状态的线程（Threads_running）。'],
    ),
  },
  {
    name: 'mariadb.slow-queries',
    unit: 'rate',
    whole: 'sum',
    translations: localized(
      ['Slow queries', 'Statements that take longer than long_query_time (Slow_queries).'],
      ['慢查询', '耗时超过 long_query_time 的语句（Slow_queries）。'],
    ),
  },
  {
    name: 'mariadb.row-lock-waits',
    watchedAs: 'waits',
    unit: 'count',
    whole: 'sum',
    translations: localized(
      ['Row lock waits', 'Transactions that wait for a row lock now (Innodb_row_lock_current_waits).'],
      ['行锁等待', '当前正在等待行锁的事务（Innodb_row_lock_current_waits）。'],
    ),
  },
  {
    name: 'mariadb.binlog-rate',
    unit: 'bytes-per-second',
    whole: 'highest',
    translations: localized(
      ['Binary log rate', 'Bytes written to the binary log (Binlog_bytes_written).'],
      ['二进制日志速率', '写入二进制日志的字节数（Binlog_bytes_written）。'],
    ),
  },
  {
    name: 'mariadb.replica-lag',
    unit: 'ms',
    whole: 'highest',
    rule: 'mariadb.time-lag',
    translations: localized(
      ['Replica lag', 'The age of the write that a replica applies, beyond its MASTER_DELAY (Seconds_Behind_Master).'],
      ['副本延迟', '副本正在应用的写入距今的时间，不含 MASTER_DELAY（Seconds_Behind_Master）。'],
    ),
  },
  {
    name: 'mariadb.flow-control',
    unit: 'share',
    whole: 'highest',
    rule: 'mariadb.flow-control',
    translations: localized(
      ['Flow control', 'The share of time in which Galera pauses writes (wsrep_flow_control_paused_ns).'],
      ['流量控制', 'Galera 暂停写入的时间占比（wsrep_flow_control_paused_ns）。'],
    ),
  },
  {
    name: 'mariadb.receive-queue',
    watchedAs: 'backlog',
    unit: 'count',
    whole: 'highest',
    translations: localized(
      ['Receive queue', 'Write sets that a Galera node has yet to apply (wsrep_local_recv_queue).'],
      ['接收队列', 'Galera 节点尚未应用的写集（wsrep_local_recv_queue）。'],
    ),
  },
  {
    name: 'mariadb.conflicts',
    unit: 'rate',
    whole: 'sum',
    translations: localized(
      [
        'Write conflicts',
        'Transactions that Galera aborts for a write at another node (wsrep_local_cert_failures, wsrep_local_bf_aborts).',
      ],
      ['写冲突', '因其他节点的写入而被 Galera 中止的事务（wsrep_local_cert_failures、wsrep_local_bf_aborts）。'],
    ),
  },
]
