/**
 * The MariaDB alerts that Quorate's shared rules do not cover. MariaDB publishes none; the mixin of its exporter has
 * some.
 */
import type { EngineRule } from '#contract/engines'
import { positionRegressionRule } from '../../polling/position-regression'

const MIXIN = 'Prometheus, mysqld_exporter/mysqld-mixin'
const QUORATE_SOURCE = 'Quorate'
/** Shared by the rules for why a primary or a Galera node rejects or blocks writes. */
const WRITE_REJECTION = { severity: 'critical', limit: null, pendingForMs: 2_000, source: QUORATE_SOURCE } as const

export const RULES: readonly EngineRule[] = [
  {
    code: 'mariadb.replication-stopped',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Replication is stopped',
        message: 'Replication is stopped at {subject}.',
        cause: 'Somebody ran STOP SLAVE, or the server started with skip-slave-start.',
        advice:
          'Run START SLAVE once the reason is gone. If the server is the new primary, check that it has applied its relay log before RESET SLAVE ALL, which deletes that.',
      },
      'zh-CN': {
        title: '复制已停止',
        message: '{subject} 的复制已停止。',
        cause: '有人执行了 STOP SLAVE，或服务器以 skip-slave-start 启动。',
        advice:
          '原因消除后执行 START SLAVE。若该服务器是新的主节点，请先确认中继日志已全部应用，再执行会删除它的 RESET SLAVE ALL。',
      },
    },
  },
  {
    code: 'mariadb.io-stopped',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A replica receives nothing',
        message: 'The IO thread of {subject} has stopped: {detail}.',
        cause:
          'The source no longer has the binary log that is needed, the two have diverged, or somebody stopped the thread.',
        advice:
          'If the source has purged the log, rebuild the replica. If the replica is ahead of its source, save its data first: it may hold writes that the source has lost.',
      },
      'zh-CN': {
        title: '副本不再接收',
        message: '{subject} 的 IO 线程已停止：{detail}。',
        cause: '源已没有所需的二进制日志、两者已分叉，或有人停止了该线程。',
        advice: '若源已清除所需日志，重建该副本。若副本超前于源，请先保存其数据：其中可能有源已丢失的写入。',
      },
    },
  },
  {
    code: 'mariadb.sql-stopped',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A replica applies nothing',
        message: 'The SQL thread of {subject} has stopped: {detail}.',
        cause: 'A write of the source does not fit the data of the replica, or somebody stopped the thread.',
        advice:
          'After an error, its error log has the details. Repair the data before START SLAVE: a skipped write leaves the two different.',
      },
      'zh-CN': {
        title: '副本不再应用',
        message: '{subject} 的 SQL 线程已停止：{detail}。',
        cause: '源的某次写入与副本的数据不符，或有人停止了该线程。',
        advice: '若因错误停止，详情见其错误日志。先修复数据再执行 START SLAVE：跳过写入会使两者不一致。',
      },
    },
  },
  {
    code: 'mariadb.source-unreachable',
    advisesPromotion: true,
    verb: 'failover',
    severity: 'warning',
    limit: null,
    pendingForMs: 15_000,
    isEffect: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A replica cannot connect',
        message: '{subject} cannot connect to its source: {detail}.',
        cause: 'The source is down, the network is cut, or the replication user is refused.',
        advice:
          'Check the address, the user and the password that CHANGE MASTER was given. If the primary cannot be brought back, plan a failover.',
      },
      'zh-CN': {
        title: '副本无法连接',
        message: '{subject} 无法连接到其源：{detail}。',
        cause: '源已宕机、网络中断，或复制用户被拒绝。',
        advice: '检查 CHANGE MASTER 所用的地址、用户和密码。若主节点无法恢复，请生成故障转移计划。',
      },
    },
  },
  {
    code: 'mariadb.former-primary',
    verb: 'rejoin',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A former primary accepts writes',
        message: '{name} accepts writes, although {detail} has replaced it.',
        cause: 'It returned after a failover without read_only. What is written there reaches no other server.',
        advice:
          'Run SET GLOBAL read_only = 1 there, and disconnect its clients. If the new primary’s gtid_binlog_state covers its gtid_binlog_pos, rejoin it: turn off rpl_semi_sync_master_enabled, CHANGE MASTER TO the new primary with MASTER_USE_GTID = current_pos, and START SLAVE. Otherwise keep its binary logs, which hold the lost writes, and rebuild it from a backup of the new primary.',
      },
      'zh-CN': {
        title: '旧主节点在接受写入',
        message: '{name} 已被 {detail} 取代，却仍在接受写入。',
        cause: '它在故障转移后恢复，且未开启 read_only。写入它的数据不会到达其他服务器。',
        advice:
          '在其上执行 SET GLOBAL read_only = 1 并断开其客户端。若新主节点的 gtid_binlog_state 已涵盖它的 gtid_binlog_pos，可让它重新加入：关闭 rpl_semi_sync_master_enabled，用 CHANGE MASTER TO 指向新主节点并设置 MASTER_USE_GTID = current_pos，再执行 START SLAVE。否则请保留其二进制日志（其中有丢失的写入），并用新主节点的备份重建它。',
      },
    },
  },
  {
    code: 'mariadb.time-lag',
    severity: 'warning',
    limit: { value: 30_000, unit: 'ms' },
    pendingForMs: 60_000,
    source: MIXIN,
    translations: {
      en: {
        title: 'A replica applies old writes',
        message: '{subject} applies writes {valueMs} late; the limit is {limitMs}.',
        cause: 'A large transaction, a table without a primary key, or more load than the replica can apply.',
        advice: 'Check what the replica runs in SHOW PROCESSLIST, and check slave_parallel_threads.',
      },
      'zh-CN': {
        title: '副本应用滞后',
        message: '{subject} 应用写入滞后 {valueMs}；上限为 {limitMs}。',
        cause: '存在大事务、没有主键的表，或负载超出副本的应用能力。',
        advice: '用 SHOW PROCESSLIST 查看副本正在执行什么，并检查 slave_parallel_threads。',
      },
    },
  },
  {
    code: 'mariadb.asynchronous',
    severity: 'warning',
    limit: null,
    pendingForMs: 3_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Replication has become asynchronous',
        message: '{name} no longer waits for a replica: semi-synchronous replication has fallen back to asynchronous.',
        cause: 'No replica confirmed within rpl_semi_sync_master_timeout. Clients get no error.',
        advice:
          'Bring a semi-synchronous replica back. Until it has caught up, a failover can lose acknowledged writes.',
      },
      'zh-CN': {
        title: '复制已变为异步',
        message: '{name} 不再等待副本：半同步复制已退回异步。',
        cause: '在 rpl_semi_sync_master_timeout 内没有副本确认。客户端不会收到错误。',
        advice: '恢复一个半同步副本。在它追上之前，故障转移可能丢失已确认的写入。',
      },
    },
  },
  {
    code: 'mariadb.unlisted-replicas',
    isMissingGrant: true,
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Replicas cannot be found',
        message: 'The user may not list the replicas of {name}, so {value} of them cannot be polled.',
        cause: 'SHOW SLAVE HOSTS needs the right REPLICATION MASTER ADMIN.',
        advice:
          'Specify the address of each replica, or run GRANT REPLICATION MASTER ADMIN ON *.* TO the monitoring user.',
      },
      'zh-CN': {
        title: '找不到副本',
        message: '该用户无权列出 {name} 的副本，因此其中 {value} 个无法轮询。',
        cause: 'SHOW SLAVE HOSTS 需要 REPLICATION MASTER ADMIN 权限。',
        advice: '提供每个副本的地址，或对监控用户执行 GRANT REPLICATION MASTER ADMIN ON *.*。',
      },
    },
  },
  {
    code: 'mariadb.connections',
    verb: 'terminate',
    severity: 'warning',
    limit: { value: 0.8, unit: 'share' },
    pendingForMs: 120_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Connections are running out',
        message: '{name} uses {value} of its connections; the limit is {limit}.',
        cause: 'Clients leak connections, or wait for slow statements.',
        advice: 'Check SHOW PROCESSLIST before you raise max_connections.',
      },
      'zh-CN': {
        title: '连接即将用尽',
        message: '{name} 已使用 {value} 的连接；上限为 {limit}。',
        cause: '客户端泄漏连接，或在等待缓慢的语句。',
        advice: '在提高 max_connections 之前先查看 SHOW PROCESSLIST。',
      },
    },
  },
  {
    code: 'mariadb.non-primary',
    severity: 'warning',
    limit: null,
    pendingForMs: 3_000,
    isEffect: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Outside the primary component',
        message: '{name} is outside the primary component ({detail}), and rejects reads and writes.',
        cause: 'It is isolated from the majority, or has left the cluster after an error.',
        advice: 'Read its error log, and check the network between the members.',
      },
      'zh-CN': {
        title: '不在主组件中',
        message: '{name} 不在主组件中（{detail}），拒绝读写。',
        cause: '它与多数派隔离，或因错误而退出了集群。',
        advice: '查看其错误日志，并检查成员之间的网络。',
      },
    },
  },
  {
    code: 'mariadb.not-synced',
    severity: 'warning',
    limit: null,
    pendingForMs: 300_000,
    source: MIXIN,
    translations: {
      en: {
        title: 'A member is not in sync',
        message: '{name} is not in sync: its state is {detail}.',
        cause: 'It has joined, and is receiving or applying what it missed.',
        advice: 'Follow the state transfer in its error log. Send it no clients until it is Synced.',
      },
      'zh-CN': {
        title: '成员未同步',
        message: '{name} 未同步：其状态为 {detail}。',
        cause: '它刚加入，正在获取或应用错过的写入。',
        advice: '在其错误日志中跟踪状态传输。在它变为 Synced 之前不要向它发送客户端。',
      },
    },
  },
  {
    code: 'mariadb.donor',
    severity: 'warning',
    limit: null,
    pendingForMs: 300_000,
    source: MIXIN,
    translations: {
      en: {
        title: 'A member is a donor',
        message: '{name} is transferring its state to another member, or to a backup ({detail}).',
        cause: 'A member joins and needs a state transfer, or a backup holds a lock.',
        advice: 'Check that the transfer advances. With rsync, the donor accepts no writes meanwhile.',
      },
      'zh-CN': {
        title: '成员正作为捐献者',
        message: '{name} 正在向其他成员或备份提供其状态（{detail}）。',
        cause: '有成员加入并需要状态传输，或备份持有锁。',
        advice: '确认传输仍在推进。使用 rsync 时，捐献者在此期间不接受写入。',
      },
    },
  },
  {
    code: 'mariadb.donor-behind',
    severity: 'warning',
    limit: { value: 100, unit: 'count' },
    pendingForMs: 300_000,
    source: MIXIN,
    translations: {
      en: {
        title: 'A donor falls behind',
        message: 'The donor {name} has {value} writes in its receive queue; the limit is {limit}.',
        cause: 'A donor does not slow the others down, so its queue grows under load.',
        advice: 'Send it no readers, and let the transfer or the backup end.',
      },
      'zh-CN': {
        title: '捐献者落后',
        message: '捐献者 {name} 的接收队列中有 {value} 个写入；上限为 {limit}。',
        cause: '捐献者不会让其他成员减速，因此其队列在负载下增长。',
        advice: '不要向它发送读请求，并等待传输或备份结束。',
      },
    },
  },
  {
    code: 'mariadb.flow-control',
    severity: 'warning',
    limit: { value: 0.1, unit: 'share' },
    pendingForMs: 30_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Flow control pauses writes',
        message: 'Flow control pauses writes {value} of the time; the limit is {limit}.',
        cause: 'One member applies writes more slowly than the others accept them.',
        advice:
          'Find the member with the longest receive queue on the Replication page. Check its disk and wsrep_slave_threads.',
      },
      'zh-CN': {
        title: '流量控制暂停写入',
        message: '流量控制使写入在 {value} 的时间内暂停；上限为 {limit}。',
        cause: '某个成员应用写入的速度慢于其他成员接受写入的速度。',
        advice: '在“复制”页面找出接收队列最长的成员，检查其磁盘和 wsrep_slave_threads。',
      },
    },
  },
  {
    code: 'mariadb.weights',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Members have weights',
        message: 'The members have weights; the fault tolerance holds even if the heaviest fail.',
        cause: 'pc.weight is not 1 at every member. The next view needs more than half of the weight.',
        advice: 'Compare pc.weight in wsrep_provider_options before you stop a member.',
      },
      'zh-CN': {
        title: '成员带有权重',
        message: '成员带有权重；即使权重最高的成员故障，所示容错余量也成立。',
        cause: '并非每个成员的 pc.weight 都是 1。下一个视图需要超过一半的权重。',
        advice: '停止成员之前，比较 wsrep_provider_options 中的 pc.weight。',
      },
    },
  },
  {
    code: 'mariadb.unfound-members',
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Members cannot be found',
        message: 'The address of {value} of the members is unknown.',
        cause: 'They announce no address for clients, and do not respond at the same port as the others.',
        advice: 'Specify the address of each member, or set wsrep_node_incoming_address to its host and port.',
      },
      'zh-CN': {
        title: '找不到成员',
        message: '有 {value} 个成员的地址未知。',
        cause: '它们未公布客户端地址，也不在与其他成员相同的端口上响应。',
        advice: '提供每个成员的地址，或将 wsrep_node_incoming_address 设为其主机和端口。',
      },
    },
  },
  {
    code: 'mariadb.galera-node',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A member belongs to a Galera cluster',
        message: '{name} is also a node of a Galera cluster.',
        cause: 'Asynchronous replication leads into or out of Galera. The other nodes do not count here.',
        advice: 'Attach the Galera cluster separately, by the address of one of its nodes.',
      },
      'zh-CN': {
        title: '成员属于 Galera 集群',
        message: '{name} 同时是一个 Galera 集群的节点。',
        cause: '有异步复制进出 Galera。其余节点不计入此处。',
        advice: '用其中一个节点的地址单独接入该 Galera 集群。',
      },
    },
  },
  {
    code: 'mariadb.asynchronous-replicas',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A node has asynchronous replicas',
        message: '{name} also replicates to asynchronous replicas ({value}).',
        cause: 'They read its binary log. They are not members of Galera, and do not count toward fault tolerance.',
        advice: 'To observe them, attach one of them as a cluster of its own.',
      },
      'zh-CN': {
        title: '节点带有异步副本',
        message: '{name} 还向异步副本（{value} 个）提供数据。',
        cause: '它们读取其二进制日志，不是 Galera 成员，也不计入容错余量。',
        advice: '若要观察它们，请将其中一个作为单独的集群接入。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.read-only',
    advisesPromotion: true,
    translations: {
      en: {
        title: 'The server is read-only',
        message: '{name} rejects writes: read_only is on.',
        cause:
          'A switchover or a promotion was not finished, or the server restarted with read_only in its configuration.',
        advice:
          'If an operation was interrupted, continue or undo it. Otherwise make sure that no other server has replaced it, then run SET GLOBAL read_only = 0.',
      },
      'zh-CN': {
        title: '服务器为只读',
        message: '{name} 拒绝写入：read_only 已开启。',
        cause: '切换或提升尚未完成，或服务器按配置中的 read_only 重新启动。',
        advice: '若有操作被中断，请继续或撤销它。否则在确认没有其他服务器接替它之后，执行 SET GLOBAL read_only = 0。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.read-only-transactions',
    translations: {
      en: {
        title: 'Transactions are read-only',
        message: '{name} rejects the writes of new sessions: {detail} is on.',
        cause: 'Somebody ran SET GLOBAL TRANSACTION READ ONLY, or the configuration has transaction-read-only.',
        advice:
          'Unless it was fenced on purpose, run SET GLOBAL TRANSACTION READ WRITE. Sessions that began meanwhile stay read-only until they reconnect.',
      },
      'zh-CN': {
        title: '事务为只读',
        message: '{name} 拒绝新会话的写入：{detail} 已开启。',
        cause: '有人执行了 SET GLOBAL TRANSACTION READ ONLY，或配置中有 transaction-read-only。',
        advice: '若并非有意隔离，执行 SET GLOBAL TRANSACTION READ WRITE。期间建立的会话在重新连接之前仍为只读。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.innodb-read-only',
    translations: {
      en: {
        title: 'InnoDB is read-only',
        message: '{name} rejects writes to InnoDB tables: it runs with {detail}.',
        cause: 'The server was started for read-only media, or to rescue damaged data.',
        advice:
          'If the data is damaged, dump it, and let another member accept the writes. Only otherwise remove the option and restart.',
      },
      'zh-CN': {
        title: 'InnoDB 为只读',
        message: '{name} 拒绝写入 InnoDB 表：它以 {detail} 运行。',
        cause: '服务器是为只读介质或抢救损坏的数据而启动的。',
        advice: '若数据已损坏，请先导出，并让其他成员接受写入。否则才可去掉该选项并重启。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.commit-lock',
    verb: 'terminate',
    translations: {
      en: {
        title: 'A global lock blocks commits',
        message: 'A global lock blocks all commits at {name}.',
        cause: 'A session, usually that of a backup, holds FLUSH TABLES WITH READ LOCK or BACKUP STAGE BLOCK_COMMIT.',
        advice:
          'Let the backup end, or find its session in SHOW PROCESSLIST and KILL it: the lock ends with the session.',
      },
      'zh-CN': {
        title: '全局锁阻塞提交',
        message: '{name} 上的全局锁阻塞了所有提交。',
        cause: '某个会话（通常是备份）持有 FLUSH TABLES WITH READ LOCK 或 BACKUP STAGE BLOCK_COMMIT。',
        advice: '等待备份结束，或在 SHOW PROCESSLIST 中找到该会话并 KILL：锁随会话一起释放。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.semi-sync-wait',
    translations: {
      en: {
        title: 'Commits wait for a replica',
        message: 'Commits at {name} wait for a semi-synchronous replica, and none acknowledges them.',
        cause:
          'The semi-synchronous replicas are down, hang or are isolated. Commits wait until rpl_semi_sync_master_timeout has passed.',
        advice:
          'Bring one back. SET GLOBAL rpl_semi_sync_master_enabled = 0 ends the wait, but a failover can then lose writes.',
      },
      'zh-CN': {
        title: '提交在等待副本',
        message: '{name} 上的提交在等待半同步副本，但没有副本确认。',
        cause: '半同步副本已宕机、挂起或被隔离。提交会一直等到 rpl_semi_sync_master_timeout 超时。',
        advice: '恢复一个副本。SET GLOBAL rpl_semi_sync_master_enabled = 0 可结束等待，但此后故障转移可能丢失写入。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.no-connections',
    stopsSomeWrites: true,
    appendsDetail: true,
    translations: {
      en: {
        title: 'No connection is free',
        message: '{name} has reached max_connections: only clients that are connected already can write.',
        cause: 'Clients leak connections, or wait for slow statements.',
        advice:
          'Log in as an administrator, for whom one connection is reserved. End idle sessions, or raise max_connections.',
      },
      'zh-CN': {
        title: '没有空闲连接',
        message: '{name} 已达到 max_connections：只有已连接的客户端能够写入。',
        cause: '客户端泄漏连接，或在等待缓慢的语句。',
        advice: '以管理员身份登录（为其保留了一个连接），结束空闲会话或提高 max_connections。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.disk-full',
    concernsSpace: true,
    appendsDetail: true,
    translations: {
      en: {
        title: 'A disk is full',
        message: 'A statement at {name} waits for disk space, and no commit is seen.',
        cause: 'The disk of the binary log, the data or tmpdir is full. The error log names the file.',
        advice:
          'Free or add space; the server tries again each minute. Remove binary logs only with PURGE BINARY LOGS, and only those that all replicas have read.',
      },
      'zh-CN': {
        title: '磁盘已满',
        message: '{name} 上有语句在等待磁盘空间，且未见任何提交。',
        cause: '二进制日志、数据或 tmpdir 所在的磁盘已满。错误日志会指出具体文件。',
        advice:
          '释放或增加空间；服务器每分钟重试一次。只用 PURGE BINARY LOGS 删除二进制日志，且只删除所有副本都已读取的部分。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.commits-wait',
    verb: 'terminate',
    translations: {
      en: {
        title: 'Statements wait, and no commit is seen',
        message: 'Statements at {name} are in the state "{detail}", and no commit is seen.',
        cause: 'A session, usually that of a backup, holds a global lock, or waits for one behind a long write.',
        advice: 'Find that session in SHOW PROCESSLIST. Ending it frees the writes, and spoils its backup.',
      },
      'zh-CN': {
        title: '语句在等待，未见提交',
        message: '{name} 上有语句处于“{detail}”状态，且未见任何提交。',
        cause: '某个会话（通常是备份）持有全局锁，或正排在一个耗时的写入之后等待该锁。',
        advice: '在 SHOW PROCESSLIST 中找到该会话。结束它可恢复写入，但其备份将作废。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.writes-rolled-back',
    severity: 'warning',
    translations: {
      en: {
        title: 'Writes are rolled back, and no commit is seen',
        message: '{name} keeps rolling writes back, and no commit is seen.',
        cause: 'The counters do not show whether the server is at fault, as with a full disk, or the writes are.',
        advice: 'Read the error that clients get. If a table is full, check the free space of datadir and tmpdir.',
      },
      'zh-CN': {
        title: '写入被回滚，未见提交',
        message: '{name} 持续回滚写入，且未见任何提交。',
        cause: '计数器无法区分是服务器的问题（如磁盘已满）还是写入本身的问题。',
        advice: '查看客户端收到的错误。若提示表已满，请检查 datadir 和 tmpdir 的剩余空间。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.rejects-queries',
    translations: {
      en: {
        title: 'A node rejects queries',
        message: '{name} rejects queries: wsrep_reject_queries is {detail}.',
        cause: 'It was taken out of service for maintenance.',
        advice: 'Run SET GLOBAL wsrep_reject_queries = NONE when the maintenance is over.',
      },
      'zh-CN': {
        title: '节点拒绝查询',
        message: '{name} 拒绝查询：wsrep_reject_queries 为 {detail}。',
        cause: '它因维护而被停止服务。',
        advice: '维护结束后执行 SET GLOBAL wsrep_reject_queries = NONE。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.not-ready',
    pendingForMs: 15_000,
    translations: {
      en: {
        title: 'A node is not ready',
        message: '{name} rejects queries: wsrep_ready is off, and its state is {detail}.',
        cause: 'It still joins the cluster, or it is a donor with wsrep_sst_donor_rejects_queries.',
        advice: 'Follow the state transfer in its error log, and send clients to a node that is Synced.',
      },
      'zh-CN': {
        title: '节点未就绪',
        message: '{name} 拒绝查询：wsrep_ready 为 OFF，其状态为 {detail}。',
        cause: '它仍在加入集群，或是启用了 wsrep_sst_donor_rejects_queries 的捐献者。',
        advice: '在其错误日志中跟踪状态传输，并将客户端指向状态为 Synced 的节点。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.flow-control-stall',
    stopsWrites: true,
    translations: {
      en: {
        title: 'Flow control blocks all writes',
        message: 'Flow control blocks the writes of all nodes.',
        cause:
          'One node applies nothing, because of a table lock, a large transaction or its disk, and its receive queue is full.',
        advice:
          'Find the node with the longest receive queue on the Replication page. End what blocks it, or send its clients elsewhere and set wsrep_desync = ON there.',
      },
      'zh-CN': {
        title: '流量控制阻塞所有写入',
        message: '流量控制阻塞了所有节点的写入。',
        cause: '某个节点因表锁、大事务或磁盘问题而不再应用写入，其接收队列已满。',
        advice:
          '在“复制”页面找出接收队列最长的节点，消除阻塞原因，或先将其客户端移走，再在该节点上设置 wsrep_desync = ON。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.needs-bootstrap',
    verb: 'bootstrap',
    pendingForMs: 3_000,
    explains: ['quorum-lost', 'no-leader'],
    translations: {
      en: {
        title: 'No primary component exists',
        message: 'No node is in a primary component. {detail} has every committed transaction.',
        cause:
          'The nodes lost their majority. They form it again only if all nodes of the last component reach each other.',
        advice:
          'Restore the network between the nodes. If they stay outside, set pc.bootstrap=YES in wsrep_provider_options on the node with the highest wsrep_last_committed, and on no other.',
      },
      'zh-CN': {
        title: '不存在主组件',
        message: '没有节点处于主组件中。{detail} 拥有全部已提交的事务。',
        cause: '节点失去了多数派。只有上一个主组件的所有节点彼此连通，才会重新形成。',
        advice:
          '恢复节点之间的网络。若仍不在主组件中，仅在 wsrep_last_committed 最高的一个节点上，于 wsrep_provider_options 中设置 pc.bootstrap=YES。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.no-group',
    verb: 'bootstrap',
    pendingForMs: 3_000,
    explains: ['quorum-lost', 'no-leader'],
    translations: {
      en: {
        title: 'No primary component is seen',
        message: 'No node that responds is in a primary component, and none is known to have every transaction.',
        cause: 'The nodes lost their majority. One that is not seen, or has restarted, may have later transactions.',
        advice:
          'Bring all nodes back, and restore the network. Before a bootstrap, make sure that no primary component runs elsewhere, and compare wsrep_last_committed; on a stopped node, mariadbd --wsrep-recover shows it.',
      },
      'zh-CN': {
        title: '未发现主组件',
        message: '有响应的节点都不在主组件中，且无法确定哪个节点拥有全部事务。',
        cause: '节点失去了多数派。未被观察到或已重启的节点可能有更新的事务。',
        advice:
          '恢复所有节点和网络。引导之前，请确认别处没有主组件在运行，并比较 wsrep_last_committed；已停止的节点可用 mariadbd --wsrep-recover 查看。',
      },
    },
  },
  {
    ...WRITE_REJECTION,
    code: 'mariadb.all-down',
    verb: 'bootstrap',
    isAdvice: true,
    explains: ['quorum-lost'],
    forCause: 'cause.several-down',
    translations: {
      en: {
        title: 'All servers are down',
        message: 'No server responds.',
        cause: 'They have stopped. A Galera node accepts no connection until it has joined a primary component.',
        advice:
          'Start all servers. If Galera nodes then wait or exit, make sure that none runs, and bootstrap only the one with the highest position in mariadbd --wsrep-recover. Then start the others.',
      },
      'zh-CN': {
        title: '所有服务器都已停机',
        message: '没有服务器响应。',
        cause: '它们已停止。Galera 节点在加入主组件之前不接受连接。',
        advice:
          '启动所有服务器。若 Galera 节点随后一直等待或退出，请确认没有节点在运行，仅引导 mariadbd --wsrep-recover 所示位置最高的节点，再启动其余节点。',
      },
    },
  },
  positionRegressionRule('mariadb'),
]
