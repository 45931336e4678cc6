/** The charts of the Health page. */
import type { EngineMetric } from '#contract/engines'

export const METRICS = [
  {
    name: 'postgres.transactions',
    watchedAs: 'load',
    unit: 'rate',
    whole: 'sum',
    translations: {
      en: {
        title: 'Transactions',
        help: 'Commits and rollbacks per second in all databases, including the queries of monitoring (pg_stat_database).',
      },
      'zh-CN': { title: '事务', help: '所有数据库每秒的提交与回滚次数，含监控查询（pg_stat_database）。' },
    },
  },
  {
    name: 'postgres.connections',
    watchedAs: 'connections',
    unit: 'share',
    whole: 'highest',
    rule: 'postgres.connections',
    translations: {
      en: {
        title: 'Connections in use',
        help: 'Client connections as a share of max_connections, less the reserved ones (pg_stat_activity).',
      },
      'zh-CN': {
        title: '连接使用率',
        help: '客户端连接数占 max_connections（扣除保留连接）的比例（pg_stat_activity）。',
      },
    },
  },
  {
    name: 'postgres.wal-rate',
    unit: 'bytes-per-second',
    whole: 'highest',
    translations: {
      en: {
        title: 'WAL rate',
        help: 'WAL that a primary writes, or a standby receives, per second (pg_current_wal_lsn, pg_last_wal_receive_lsn).',
      },
      'zh-CN': {
        title: 'WAL 速率',
        help: '主库每秒写入或备库每秒接收的 WAL（pg_current_wal_lsn、pg_last_wal_receive_lsn）。',
      },
    },
  },
  {
    name: 'postgres.replay-backlog',
    unit: 'bytes',
    whole: 'highest',
    translations: {
      en: {
        title: 'WAL to replay',
        help: 'WAL that a standby has received and not yet replayed (pg_last_wal_replay_lsn).',
      },
      'zh-CN': { title: '待重放的 WAL', help: '备库已接收但尚未重放的 WAL（pg_last_wal_replay_lsn）。' },
    },
  },
  {
    name: 'postgres.retained-wal',
    unit: 'bytes',
    whole: 'highest',
    rule: 'postgres.slot-size',
    translations: {
      en: {
        title: 'Retained WAL',
        help: 'WAL that the replication slot furthest behind keeps on disk (pg_replication_slots.restart_lsn).',
      },
      'zh-CN': { title: '保留的 WAL', help: '最落后的复制槽在磁盘上保留的 WAL（pg_replication_slots.restart_lsn）。' },
    },
  },
  {
    name: 'postgres.xid-age',
    unit: 'count',
    whole: 'highest',
    rule: 'postgres.wraparound',
    // The server stops assigning IDs up to three million before wraparound.
    exhausted: { kind: 'transaction-ids', at: 2 ** 31 - 3_000_000, rule: 'postgres.xids-exhausted' },
    translations: {
      en: {
        title: 'Transaction ID age',
        help: 'Age of the oldest unfrozen transaction or multixact ID; writes stop near 2.1 billion (pg_database).',
      },
      'zh-CN': {
        title: '事务 ID 年龄',
        help: '最旧的未冻结事务 ID 或多事务 ID 的年龄；接近 21 亿时写入停止（pg_database）。',
      },
    },
  },
  {
    name: 'postgres.longest-transaction',
    unit: 'ms',
    whole: 'highest',
    translations: {
      en: {
        title: 'Longest transaction',
        help: 'How long the oldest open transaction of a client has run (pg_stat_activity.xact_start).',
      },
      'zh-CN': {
        title: '最长事务',
        help: '客户端最早开启且仍未结束的事务已运行的时间（pg_stat_activity.xact_start）。',
      },
    },
  },
  {
    name: 'postgres.lock-waits',
    watchedAs: 'waits',
    unit: 'count',
    whole: 'sum',
    translations: {
      en: {
        title: 'Sessions waiting for a lock',
        help: 'Sessions that wait for a lock that another one holds (pg_stat_activity.wait_event_type).',
      },
      'zh-CN': {
        title: '等待锁的会话',
        help: '正在等待其他会话所持有的锁的会话数（pg_stat_activity.wait_event_type）。',
      },
    },
  },
  {
    name: 'postgres.commit-waits',
    unit: 'count',
    whole: 'sum',
    translations: {
      en: {
        title: 'Commits waiting for a standby',
        help: 'Sessions whose commit waits for a synchronous standby (the wait event SyncRep).',
      },
      'zh-CN': { title: '等待备库的提交', help: '提交正在等待同步备库的会话数（等待事件 SyncRep）。' },
    },
  },
  {
    name: 'postgres.block-reads',
    unit: 'rate',
    whole: 'sum',
    translations: {
      en: {
        title: 'Blocks read',
        help: 'Blocks per second that were not found in shared buffers (pg_stat_database.blks_read).',
      },
      'zh-CN': { title: '读取的数据块', help: '每秒未命中共享缓冲区的数据块数（pg_stat_database.blks_read）。' },
    },
  },
] as const satisfies readonly EngineMetric[]
