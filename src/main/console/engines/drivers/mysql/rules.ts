/** The MySQL alerts that Quorate's shared rules do not cover. */
import type { EngineRule } from '#contract/engines'
import { RULES as MARIADB } from '../mysql-family/rules'
import { inOwnTerms, ownName } from './terms'

const SHARED = [
  ...['replication-stopped', 'io-stopped', 'sql-stopped', 'time-lag', 'asynchronous', 'connections', 'went-back'],
  ...['read-only', 'read-only-transactions', 'innodb-read-only', 'semi-sync-wait', 'no-connections', 'commits-wait'],
  ...['disk-full', 'writes-rolled-back'],
].map((name) => `mariadb.${name}`)

const WARNING = { severity: 'warning', limit: null, source: 'Quorate' } as const
const LAYOUT = { ...WARNING, severity: 'info', pendingForMs: 0, isLayout: true } as const

export const RULES: readonly EngineRule[] = [
  ...MARIADB.filter(({ code }) => SHARED.includes(code)).map((rule) => ({
    ...rule,
    code: ownName(rule.code),
    translations: inOwnTerms(rule.translations),
  })),
  {
    ...WARNING,
    code: 'mysql.source-unreachable',
    pendingForMs: 15_000,
    isEffect: true,
    translations: {
      en: {
        title: 'A replica cannot connect',
        message: '{subject} cannot connect to its source: {detail}.',
        cause: 'The source is down, the network is cut, or the replication user is refused.',
        advice:
          'Check the address, the user and the password of the channel. With caching_sha2_password, it needs SOURCE_SSL or the source’s public key.',
      },
      'zh-CN': {
        title: '副本无法连接',
        message: '{subject} 无法连接到其源：{detail}。',
        cause: '源已宕机、网络中断，或复制用户被拒绝。',
        advice: '检查该通道的地址、用户和密码。使用 caching_sha2_password 时，通道需要 SOURCE_SSL 或源的公钥。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.errant-transactions',
    verb: 'rejoin',
    pendingForMs: 5_000,
    translations: {
      en: {
        title: 'A replica has errant transactions',
        message: '{name} has transactions that the primary lacks: {detail}.',
        cause: 'Somebody wrote to the replica, or it was ahead of the server that was promoted.',
        advice:
          'Read them with mysqlbinlog --include-gtids. If they changed no data, commit empty transactions with their GTIDs on the primary; otherwise rebuild the replica. Turn on super_read_only.',
      },
      'zh-CN': {
        title: '副本存在游离事务',
        message: '{name} 上有主节点所没有的事务：{detail}。',
        cause: '有人向副本写入，或它的进度超过了被提升的服务器。',
        advice:
          '用 mysqlbinlog --include-gtids 查看这些事务。若未改动数据，可在主节点上以相同的 GTID 提交空事务；否则请重建该副本。请开启 super_read_only。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.unlisted-replicas',
    isMissingGrant: true,
    pendingForMs: 30_000,
    translations: {
      en: {
        title: 'Replicas cannot be found',
        message: 'The address of {value} of the replicas of {name} is unknown, so they cannot be polled.',
        cause: 'They listen at another port than their source, or the user may not log in there.',
        advice:
          'Specify the address of each replica, or set report_host there and grant the monitoring user REPLICATION SLAVE.',
      },
      'zh-CN': {
        title: '找不到副本',
        message: '{name} 有 {value} 个副本的地址未知，因此无法轮询。',
        cause: '它们监听的端口与源不同，或该用户无法登录它们。',
        advice: '提供每个副本的地址，或在副本上设置 report_host 并授予监控用户 REPLICATION SLAVE。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.offline-mode',
    severity: 'critical',
    pendingForMs: 2_000,
    translations: {
      en: {
        title: 'The server is in offline mode',
        message: '{name} accepts only administrators: offline_mode is on.',
        cause: 'It was taken out of service, or has left its group with the exit action OFFLINE_MODE.',
        advice: 'Run SET GLOBAL offline_mode = OFF once the reason is gone.',
      },
      'zh-CN': {
        title: '服务器处于离线模式',
        message: '{name} 只接受管理员连接：offline_mode 已开启。',
        cause: '它被停止服务，或按退出动作 OFFLINE_MODE 离开了组。',
        advice: '原因消除后执行 SET GLOBAL offline_mode = OFF。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.stranded-writes',
    pendingForMs: 2_000,
    isEffect: true,
    stopsSomeWrites: true,
    translations: {
      en: {
        title: 'Clients write to a former primary',
        message: 'Writes wait on {name}, which is cut off from its group.',
        cause: 'It is not read-only, so clients that look for a writable server stay with it.',
        advice: 'Point them to the primary of the majority.',
      },
      'zh-CN': {
        title: '客户端仍在写入原主节点',
        message: '写入在 {name} 上等待，而它已与组断开。',
        cause: '它不是只读的，因此寻找可写服务器的客户端会留在该节点。',
        advice: '请将客户端指向多数派的主节点。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.no-majority',
    severity: 'critical',
    pendingForMs: 2_000,
    translations: {
      en: {
        title: 'A member is cut off from its group',
        message: '{name} still calls itself {detail}, but has no majority of its group and cannot commit.',
        cause: 'The network is partitioned, or half of the members have failed at once.',
        advice:
          'Restore the network or the members, and keep clients away from it. Set group_replication_force_members only if the others are certainly down.',
      },
      'zh-CN': {
        title: '成员与组隔离',
        message: '{name} 仍自称 {detail}，但不具备组内多数派，无法提交。',
        cause: '发生了网络分区，或半数成员同时故障。',
        advice: '恢复网络或成员，并让客户端避开它。仅在确定其他成员已停机时才设置 group_replication_force_members。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.outside-group',
    verb: 'rejoin',
    pendingForMs: 5_000,
    translations: {
      en: {
        title: 'A member is outside its group',
        message: '{name} is outside its group: its state is {detail}.',
        cause:
          'It was expelled, failed to apply a transaction, has transactions that the group lacks, or Group Replication was not started.',
        advice:
          'Read its error log. If other members are ONLINE and it has no transactions that they lack, run STOP GROUP_REPLICATION and START GROUP_REPLICATION there. If none is, attach the addresses of all members to see which to bootstrap.',
      },
      'zh-CN': {
        title: '成员不在组内',
        message: '{name} 不在组内：其状态为 {detail}。',
        cause: '它已被驱逐、应用事务失败、存在组内没有的事务，或组复制未启动。',
        advice:
          '查看其错误日志。若其他成员为 ONLINE 且它没有多出的事务，在其上执行 STOP GROUP_REPLICATION 和 START GROUP_REPLICATION。若没有成员为 ONLINE，请接入所有成员的地址，以确定应从哪个成员引导。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.recovering',
    pendingForMs: 300_000,
    translations: {
      en: {
        title: 'A member is recovering',
        message: '{name} is still fetching the transactions that it missed.',
        cause: 'It has much to apply or to clone, or no donor accepts its recovery user.',
        advice: 'Read its error log, and the channel group_replication_recovery in replication_connection_status.',
      },
      'zh-CN': {
        title: '成员正在恢复',
        message: '{name} 仍在获取其错过的事务。',
        cause: '需要应用或克隆的数据较多，或没有捐献者接受其恢复用户。',
        advice: '查看其错误日志，以及 replication_connection_status 中的 group_replication_recovery 通道。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.applier-queue',
    limit: { value: 25_000, unit: 'count' },
    pendingForMs: 30_000,
    source: 'MySQL, the default of group_replication_flow_control_applier_threshold',
    translations: {
      en: {
        title: 'A member falls behind its group',
        message: '{name} has {value} transactions to apply; the limit is {limit}.',
        cause: 'It applies more slowly than the group commits. Flow control then slows all writes down.',
        advice: 'Check its disk, its locks and replica_parallel_workers.',
      },
      'zh-CN': {
        title: '成员落后于组',
        message: '{name} 有 {value} 个事务待应用；上限为 {limit}。',
        cause: '它应用事务的速度慢于组提交的速度，流量控制随后会减慢所有写入。',
        advice: '检查其磁盘、锁和 replica_parallel_workers。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.flow-control',
    pendingForMs: 30_000,
    appendsDetail: true,
    explains: ['replication-lag'],
    translations: {
      en: {
        title: 'A member throttles its group',
        message: 'Flow control slows the writes of the group, because {name} has {value} transactions to apply.',
        cause: 'Its queue exceeds group_replication_flow_control_applier_threshold.',
        advice:
          'If its workers wait for a lock, have that released: a backup often holds it. Otherwise check its disk and replica_parallel_workers.',
      },
      'zh-CN': {
        title: '成员拖慢了整个组',
        message: '{name} 有 {value} 个事务待应用，流量控制因此减慢了组的写入。',
        cause: '其队列超过了 group_replication_flow_control_applier_threshold。',
        advice: '若其工作线程在等待锁，请释放该锁：持有者通常是备份。否则请检查其磁盘和 replica_parallel_workers。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.primary-backlog',
    severity: 'critical',
    pendingForMs: 2_000,
    appendsDetail: true,
    translations: {
      en: {
        title: 'The new primary has a backlog',
        message: '{name} is the new primary, and accepts writes only after it has applied {value} transactions.',
        cause: 'It was elected while it was behind the group.',
        advice:
          'If its workers wait for a lock, find the holder in SHOW PROCESSLIST, and have the lock released. The group then makes it writable; doing that by hand lets clients write to stale data.',
      },
      'zh-CN': {
        title: '新主节点有积压',
        message: '{name} 是新的主节点，需先应用 {value} 个事务才接受写入。',
        cause: '它在落后于组时当选。',
        advice:
          '若其工作线程在等待锁，请在 SHOW PROCESSLIST 中找到持有者并释放该锁。之后组会使其可写；手动使其可写会让客户端基于过期数据写入。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.needs-bootstrap',
    verb: 'bootstrap',
    severity: 'critical',
    pendingForMs: 5_000,
    stopsWrites: true,
    explains: ['quorum-lost', 'no-leader'],
    translations: {
      en: {
        title: 'The group needs a bootstrap',
        message: 'No group exists, and none forms without a bootstrap. {detail} has the most transactions.',
        cause: 'All members have left the group, as after a complete outage.',
        advice:
          'Check in replication_connection_status that no member has received transactions beyond those. Then, only on the member with the most: set group_replication_bootstrap_group = ON, START GROUP_REPLICATION, and set it OFF again. Then start Group Replication on the others.',
      },
      'zh-CN': {
        title: '组需要引导',
        message: '组已不存在，不引导就不会形成。{detail} 的事务最多。',
        cause: '所有成员都已离开组，例如在全部停机之后。',
        advice:
          '先在 replication_connection_status 中确认没有成员接收过更多事务。然后仅在事务最多的成员上：设置 group_replication_bootstrap_group = ON，执行 START GROUP_REPLICATION，再将其设回 OFF。最后在其余成员上启动组复制。',
      },
    },
  },
  {
    ...WARNING,
    code: 'mysql.no-group',
    verb: 'bootstrap',
    severity: 'critical',
    pendingForMs: 5_000,
    explains: ['quorum-lost', 'no-leader'],
    translations: {
      en: {
        title: 'No group is seen',
        message: 'No member that responds is in a group, and none is known to have every transaction.',
        cause: 'They have left the group. A member is not seen, or each has transactions that another lacks.',
        advice:
          'Bring all members back, and compare their gtid_executed. A bootstrap before that can lose transactions, or form a second group.',
      },
      'zh-CN': {
        title: '未发现组',
        message: '有响应的成员都不在组内，且无法确定哪个成员拥有全部事务。',
        cause: '它们已离开组。有成员未被观察到，或各成员都有别的成员所没有的事务。',
        advice: '恢复所有成员并比较其 gtid_executed。在此之前引导可能丢失事务，或形成第二个组。',
      },
    },
  },
  {
    ...LAYOUT,
    code: 'mysql.threads-hidden',
    isMissingGrant: true,
    translations: {
      en: {
        title: 'Threads are not visible',
        message:
          '{name} has performance_schema off, so replicas and blocked writes may go unseen without the privilege PROCESS.',
        cause: 'Without the Performance Schema, only the process list shows the threads of other users.',
        advice: 'Grant PROCESS to the monitoring user.',
      },
      'zh-CN': {
        title: '线程不可见',
        message: '{name} 关闭了 performance_schema，没有 PROCESS 权限可能看不到副本和被阻塞的写入。',
        cause: '没有 Performance Schema 时，只有进程列表能显示其他用户的线程。',
        advice: '授予监控用户 PROCESS 权限。',
      },
    },
  },
  {
    ...LAYOUT,
    code: 'mysql.aurora',
    translations: {
      en: {
        title: 'Aurora’s readers are not observed',
        message: '{name} is the writer of Amazon Aurora, whose readers are not observed and not counted.',
        cause: 'They share its storage, and do not read its binary log.',
        advice: 'Check them in the console of Amazon RDS.',
      },
      'zh-CN': {
        title: '未观察 Aurora 的读取器',
        message: '{name} 是 Amazon Aurora 的写入器，其读取器未被观察，也不计入。',
        cause: '它们共享其存储，不读取其二进制日志。',
        advice: '请在 Amazon RDS 控制台中查看。',
      },
    },
  },
  {
    ...LAYOUT,
    code: 'mysql.no-gtids',
    translations: {
      en: {
        title: 'GTIDs are off',
        message: 'Without gtid_mode=ON, positions and errant transactions are unknown.',
        cause: 'The servers replicate by file and offset.',
        advice: 'Turn on enforce_gtid_consistency and gtid_mode, then SOURCE_AUTO_POSITION.',
      },
      'zh-CN': {
        title: 'GTID 未开启',
        message: '未设置 gtid_mode=ON，位置和游离事务未知。',
        cause: '这些服务器按文件和偏移量复制。',
        advice: '开启 enforce_gtid_consistency 和 gtid_mode，再开启 SOURCE_AUTO_POSITION。',
      },
    },
  },
  {
    ...LAYOUT,
    code: 'mysql.group-member',
    translations: {
      en: {
        title: 'A member belongs to a replication group',
        message: '{name} is also a member of a replication group.',
        cause: 'Asynchronous replication leads into or out of the group. Its other members do not count here.',
        advice: 'Attach the group separately, by the address of one of its members.',
      },
      'zh-CN': {
        title: '成员属于某个复制组',
        message: '{name} 同时是一个复制组的成员。',
        cause: '有异步复制进出该组。组内其余成员不计入此处。',
        advice: '用其中一个成员的地址单独接入该组。',
      },
    },
  },
]
