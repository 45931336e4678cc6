/** Rules for the reasons why a primary or a Galera node rejects or blocks writes. */
import type { EngineRule } from '../../../../../contract/engines'

const WRITE_REJECTION = { severity: 'critical', limit: null, pendingForMs: 2_000, source: 'Quorate' } as const

export const WRITE_RULES: readonly EngineRule[] = [
  {
    ...WRITE_REJECTION,
    code: 'mariadb.read-only',
    words: {
      en: {
        title: 'The server is read-only',
        says: '{name} refuses writes: read_only is on.',
        cause:
          'A switchover or a promotion was not finished, or the server restarted with read_only in its configuration.',
        advice: 'Make sure that no other server has taken its place, then run SET GLOBAL read_only = 0.',
      },
      'zh-CN': {
        title: '服务器为只读',
        says: '{name} 拒绝写入：read_only 已开启。',
        cause: '切换或提升尚未完成，或服务器按配置中的 read_only 重新启动。',
        advice: '确认没有其他服务器接替它之后，执行 SET GLOBAL read_only = 0。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.read-only-transactions',
    words: {
      en: {
        title: 'Transactions are read-only',
        says: '{name} refuses the writes of new sessions: {detail} is on.',
        cause: 'Somebody ran SET GLOBAL TRANSACTION READ ONLY, or the configuration has transaction-read-only.',
        advice:
          'Run SET GLOBAL TRANSACTION READ WRITE. Sessions that began meanwhile stay read-only until they reconnect.',
      },
      'zh-CN': {
        title: '事务为只读',
        says: '{name} 拒绝新会话的写入：{detail} 已开启。',
        cause: '有人执行了 SET GLOBAL TRANSACTION READ ONLY，或配置中有 transaction-read-only。',
        advice: '执行 SET GLOBAL TRANSACTION READ WRITE。期间建立的会话在重新连接之前仍为只读。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.innodb-read-only',
    words: {
      en: {
        title: 'InnoDB is read-only',
        says: '{name} refuses writes to InnoDB tables: it runs with {detail}.',
        cause: 'The server was started for read-only media, or to rescue damaged data.',
        advice:
          'Remove the option and restart. If the data is damaged, dump it first, and let another member take the writes.',
      },
      'zh-CN': {
        title: 'InnoDB 为只读',
        says: '{name} 拒绝写入 InnoDB 表：它以 {detail} 运行。',
        cause: '服务器是为只读介质或抢救损坏的数据而启动的。',
        advice: '去掉该选项并重启。若数据已损坏，请先导出，并让其他成员接受写入。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.commit-lock',
    words: {
      en: {
        title: 'A global lock blocks commits',
        says: 'A global lock blocks all commits at {name}.',
        cause: 'A session, usually that of a backup, holds FLUSH TABLES WITH READ LOCK or BACKUP STAGE BLOCK_COMMIT.',
        advice:
          'Let the backup end, or find its session in SHOW PROCESSLIST and KILL it: the lock ends with the session.',
      },
      'zh-CN': {
        title: '全局锁阻塞提交',
        says: '{name} 上的全局锁阻塞了所有提交。',
        cause: '某个会话（通常是备份）持有 FLUSH TABLES WITH READ LOCK 或 BACKUP STAGE BLOCK_COMMIT。',
        advice: '等待备份结束，或在 SHOW PROCESSLIST 中找到该会话并 KILL：锁随会话一起释放。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.semi-sync-wait',
    words: {
      en: {
        title: 'Commits wait for a replica',
        says: 'Commits at {name} wait for a semi-synchronous replica, and none acknowledges them.',
        cause:
          'The semi-synchronous replicas are down, hang or are cut off. Commits wait until rpl_semi_sync_master_timeout has passed.',
        advice:
          'Bring one back. SET GLOBAL rpl_semi_sync_master_enabled = 0 ends the wait, but a failover can then lose writes.',
      },
      'zh-CN': {
        title: '提交在等待副本',
        says: '{name} 上的提交在等待半同步副本，但没有副本确认。',
        cause: '半同步副本已宕机、挂起或被隔离。提交会一直等到 rpl_semi_sync_master_timeout 超时。',
        advice: '恢复一个副本。SET GLOBAL rpl_semi_sync_master_enabled = 0 可结束等待，但此后故障转移可能丢失写入。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.no-connections',
    words: {
      en: {
        title: 'No connection is free',
        says: '{name} has reached max_connections: only clients that are connected already can write.',
        cause: 'Clients leak connections, or wait for slow statements.',
        advice:
          'Log in as an administrator, for whom one connection is kept. End idle sessions, or raise max_connections.',
      },
      'zh-CN': {
        title: '没有空闲连接',
        says: '{name} 已达到 max_connections：只有已连接的客户端能够写入。',
        cause: '客户端泄漏连接，或在等待缓慢的语句。',
        advice: '以管理员身份登录（为其保留了一个连接），结束空闲会话或提高 max_connections。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.disk-full',
    words: {
      en: {
        title: 'A disk is full',
        says: 'A statement at {name} waits for disk space, and no commit is seen.',
        cause: 'The disk of the binary log, the data or tmpdir is full. The error log names the file.',
        advice:
          'Free space; the server goes on by itself. Remove binary logs only with PURGE BINARY LOGS, and only those that all replicas have read.',
      },
      'zh-CN': {
        title: '磁盘已满',
        says: '{name} 上有语句在等待磁盘空间，且未见任何提交。',
        cause: '二进制日志、数据或 tmpdir 所在的磁盘已满。错误日志会指出具体文件。',
        advice: '释放空间后服务器会自行继续。只用 PURGE BINARY LOGS 删除二进制日志，且只删除所有副本都已读取的部分。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.commits-wait',
    severity: 'warning',
    words: {
      en: {
        title: 'Statements wait, and no commit is seen',
        says: 'Statements at {name} are in the state "{detail}", and no commit is seen.',
        cause: 'A global lock waits for a long write and holds up all others, or the disk stalls.',
        advice: 'Look for the oldest statement in SHOW PROCESSLIST, and check the disk.',
      },
      'zh-CN': {
        title: '语句在等待，未见提交',
        says: '{name} 上有语句处于“{detail}”状态，且未见任何提交。',
        cause: '全局锁在等待一个耗时的写入并挡住了其他写入，或磁盘停滞。',
        advice: '在 SHOW PROCESSLIST 中查找最早的语句，并检查磁盘。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.rejects-queries',
    words: {
      en: {
        title: 'A node rejects queries',
        says: '{name} rejects queries: wsrep_reject_queries is {detail}.',
        cause: 'It was taken out of service for maintenance.',
        advice: 'Run SET GLOBAL wsrep_reject_queries = NONE when the maintenance is over.',
      },
      'zh-CN': {
        title: '节点拒绝查询',
        says: '{name} 拒绝查询：wsrep_reject_queries 为 {detail}。',
        cause: '它因维护而被停止服务。',
        advice: '维护结束后执行 SET GLOBAL wsrep_reject_queries = NONE。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.not-ready',
    pendingForMs: 15_000,
    words: {
      en: {
        title: 'A node is not ready',
        says: '{name} refuses queries: wsrep_ready is off, and its state is {detail}.',
        cause: 'It still joins the cluster, or it is a donor with wsrep_sst_donor_rejects_queries.',
        advice: 'Follow the state transfer in its error log, and send clients to a node that is Synced.',
      },
      'zh-CN': {
        title: '节点未就绪',
        says: '{name} 拒绝查询：wsrep_ready 为 OFF，其状态为 {detail}。',
        cause: '它仍在加入集群，或是启用了 wsrep_sst_donor_rejects_queries 的捐献者。',
        advice: '在其错误日志中跟踪状态传输，并将客户端指向状态为 Synced 的节点。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.flow-control-stall',
    stopsWrites: true,
    words: {
      en: {
        title: 'Flow control blocks all writes',
        says: 'Flow control blocks the writes of all nodes.',
        cause:
          'One node applies nothing, because of a table lock, a large transaction or its disk, and its receive queue is full.',
        advice:
          'Find the node with the longest receive queue on the page Replication. End what blocks it, or set wsrep_desync = ON there.',
      },
      'zh-CN': {
        title: '流量控制阻塞所有写入',
        says: '流量控制阻塞了所有节点的写入。',
        cause: '某个节点因表锁、大事务或磁盘问题而不再应用写入，其接收队列已满。',
        advice: '在“复制”页面找出接收队列最长的节点，消除阻塞原因，或在该节点上设置 wsrep_desync = ON。',
      },
    },
  },
]
