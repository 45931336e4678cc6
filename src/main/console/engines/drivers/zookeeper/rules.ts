/**
 * The example alerts of ZooKeeper's Monitor Guide that Quorate's shared rules do not cover, layout notices, and the
 * reasons for rejected writes. Thresholds that healthy ensembles often exceed have the severity info.
 */
import type { EngineRule } from '#contract/engines'
import { positionRegressionRule } from '../../polling/position-regression'

const PUBLISHED = { pendingForMs: 60_000, source: 'ZooKeeper, Monitor Guide' }
const QUORATE_RULE = { limit: null, source: 'Quorate' } as const
const LAYOUT = { ...QUORATE_RULE, severity: 'info', pendingForMs: 60_000, isLayout: true } as const

export const RULES: readonly EngineRule[] = [
  {
    code: 'zookeeper.znodes',
    severity: 'warning',
    limit: { value: 1_000_000, unit: 'count' },
    ...PUBLISHED,
    translations: {
      en: {
        title: 'Many znodes',
        message: '{name} holds {value} znodes; this rule warns above {limit}.',
        cause: 'A client creates znodes and does not delete them.',
        advice: 'Find the largest subtree with getAllChildrenNumber. Every server holds all znodes in memory.',
      },
      'zh-CN': {
        title: 'znode 过多',
        message: '{name} 持有 {value} 个 znode；此规则的阈值为 {limit}。',
        cause: '有客户端不断创建 znode 却不删除。',
        advice: '用 getAllChildrenNumber 找出最大的子树。每台服务器都把全部 znode 放在内存中。',
      },
    },
  },
  {
    code: 'zookeeper.data-size',
    severity: 'warning',
    limit: { value: 1_024 ** 3, unit: 'bytes' },
    ...PUBLISHED,
    translations: {
      en: {
        title: 'Much data in znodes',
        message: 'The znodes of {name} hold {value}; the limit is {limit}.',
        cause: 'Clients keep large values in ZooKeeper.',
        advice: 'Move large values elsewhere, and compare the size with the heap of the servers.',
      },
      'zh-CN': {
        title: 'znode 数据过多',
        message: '{name} 的 znode 共有 {value}；上限为 {limit}。',
        cause: '客户端在 ZooKeeper 中存放了较大的值。',
        advice: '把较大的值移到别处，并将数据量与服务器的堆大小比较。',
      },
    },
  },
  {
    code: 'zookeeper.fsync-time',
    severity: 'warning',
    limit: { value: 100, unit: 'ms' },
    ...PUBLISHED,
    translations: {
      en: {
        title: 'Much time in disk flushes',
        message: '{name} spends {valueMs} of each second flushing its log; the limit is {limitMs}.',
        cause: 'The disk is slow or shared, or clients write a lot.',
        advice: 'Put the transaction log on a disk of its own (dataLogDir).',
      },
      'zh-CN': {
        title: '刷盘耗时过多',
        message: '{name} 每秒有 {valueMs} 用于日志刷盘；上限为 {limitMs}。',
        cause: '磁盘较慢或被共用，或客户端写入很多。',
        advice: '为事务日志单独配一块磁盘（dataLogDir）。',
      },
    },
  },
  {
    code: 'zookeeper.snapshot-time',
    severity: 'warning',
    limit: { value: 100, unit: 'ms' },
    ...PUBLISHED,
    translations: {
      en: {
        title: 'Much time in snapshots',
        message: '{name} spends {valueMs} of each second on snapshots; the limit is {limitMs}.',
        cause: 'The data is large, or snapshots are taken too often.',
        advice: 'Check snapCount and the disk of dataDir.',
      },
      'zh-CN': {
        title: '快照耗时过多',
        message: '{name} 每秒有 {valueMs} 用于快照；上限为 {limitMs}。',
        cause: '数据量较大，或快照过于频繁。',
        advice: '查看 snapCount，以及 dataDir 所在的磁盘。',
      },
    },
  },
  {
    code: 'zookeeper.latency',
    severity: 'info',
    limit: { value: 100, unit: 'ms' },
    ...PUBLISHED,
    translations: {
      en: {
        title: 'Slow requests',
        message: 'Requests to {name} have taken {valueMs} on average since it began to serve; the limit is {limitMs}.',
        cause: 'The disk is slow, or garbage collection stops the server.',
        advice: 'Check the flush times and the pauses in the log of the server.',
      },
      'zh-CN': {
        title: '请求缓慢',
        message: '{name} 开始服务以来，请求平均耗时 {valueMs}；上限为 {limitMs}。',
        cause: '磁盘较慢，或垃圾回收使服务器停顿。',
        advice: '查看刷盘耗时，以及服务器日志中的停顿。',
      },
    },
  },
  {
    code: 'zookeeper.connections',
    severity: 'info',
    limit: { value: 50, unit: 'count' },
    ...PUBLISHED,
    translations: {
      en: {
        title: 'Many connections',
        message: '{name} has {value} connections; this rule warns above {limit}.',
        cause: 'There are many clients, or a client does not close its connections.',
        advice: 'List them with the command cons. One address may open only maxClientCnxns.',
      },
      'zh-CN': {
        title: '连接过多',
        message: '{name} 有 {value} 个连接；此规则的阈值为 {limit}。',
        cause: '客户端很多，或有客户端不关闭连接。',
        advice: '用 cons 命令列出连接。同一地址最多只能打开 maxClientCnxns 个。',
      },
    },
  },
  {
    code: 'zookeeper.watches',
    severity: 'info',
    limit: { value: 10_000, unit: 'count' },
    ...PUBLISHED,
    translations: {
      en: {
        title: 'Many watches',
        message: '{name} holds {value} watches; this rule warns above {limit}.',
        cause: 'Clients watch many znodes, or do not remove their watches.',
        advice: 'Count them with the command wchs.',
      },
      'zh-CN': {
        title: '监听过多',
        message: '{name} 持有 {value} 个监听；此规则的阈值为 {limit}。',
        cause: '客户端监听了很多 znode，或没有移除监听。',
        advice: '用 wchs 命令统计监听。',
      },
    },
  },
  {
    code: 'zookeeper.open-files',
    severity: 'info',
    limit: { value: 300, unit: 'count' },
    ...PUBLISHED,
    translations: {
      en: {
        title: 'Many open files',
        message: '{name} has {value} open files; this rule warns above {limit}.',
        cause: 'Each connection of a client is an open file.',
        advice: 'Compare the number with zk_max_file_descriptor_count.',
      },
      'zh-CN': {
        title: '打开的文件过多',
        message: '{name} 打开了 {value} 个文件；此规则的阈值为 {limit}。',
        cause: '每个客户端连接都是一个打开的文件。',
        advice: '将该数值与 zk_max_file_descriptor_count 比较。',
      },
    },
  },
  {
    code: 'zookeeper.backlog',
    severity: 'warning',
    limit: { value: 10, unit: 'count' },
    pendingForMs: 60_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Requests wait',
        message: '{value} requests wait at {name}; the limit is {limit}.',
        cause: 'The server gets more requests than it can process.',
        advice: 'Check its disk and the clients that send most.',
      },
      'zh-CN': {
        title: '请求积压',
        message: '{name} 有 {value} 个请求在等待；上限为 {limit}。',
        cause: '服务器收到的请求超出了它的处理能力。',
        advice: '查看它的磁盘，以及发送请求最多的客户端。',
      },
    },
  },
  {
    code: 'zookeeper.digest-mismatch',
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Data differs from the leader',
        message: 'The data of {name} has not matched the digest of its leader.',
        cause: 'A disk or a defect has changed its data.',
        advice:
          'First check that the other followers match the leader, and have a quorum without it. Then keep a copy of its data directory, and let it fetch a snapshot from the leader.',
      },
      'zh-CN': {
        title: '数据与领导者不一致',
        message: '{name} 的数据曾与领导者的摘要不符。',
        cause: '磁盘故障或程序缺陷改变了它的数据。',
        advice:
          '先确认其他跟随者与领导者一致，且没有它也能构成法定人数。然后备份它的数据目录，再让它从领导者获取快照。',
      },
    },
  },
  {
    code: 'zookeeper.words-refused',
    severity: 'info',
    limit: null,
    pendingForMs: 60_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Four-letter words are not allowed',
        message:
          '{name} does not allow {detail}. For more metrics, set 4lw.commands.whitelist=srvr,mntr,conf in zoo.cfg.',
        cause: 'ZooKeeper allows only srvr by default.',
        advice:
          'Allow the commands, and restart the servers one at a time while the ensemble can lose one, or disable this rule.',
      },
      'zh-CN': {
        title: '四字命令未被允许',
        message: '{name} 不允许 {detail}。如需更多指标，请在 zoo.cfg 中设置 4lw.commands.whitelist=srvr,mntr,conf。',
        cause: 'ZooKeeper 默认只允许 srvr。',
        advice: '允许这些命令，并在集群能容忍一台故障时逐台重启服务器，或关闭此规则。',
      },
    },
  },
  {
    code: 'zookeeper.members-unknown',
    severity: 'info',
    limit: null,
    pendingForMs: 60_000,
    source: 'Quorate',
    isEffect: true,
    translations: {
      en: {
        title: 'Members are unknown',
        message: '{name} serves no requests, and does not list the other servers. They may have a quorum without it.',
        cause: 'A server without a quorum does not report its configuration.',
        advice: 'Specify the addresses of all servers.',
      },
      'zh-CN': {
        title: '成员未知',
        message: '{name} 不处理请求，也不给出其他服务器。其他服务器可能仍有法定人数。',
        cause: '没有法定人数的服务器不会给出它的配置。',
        advice: '请给出所有服务器的地址。',
      },
    },
  },
  {
    code: 'zookeeper.stalled',
    severity: 'critical',
    pendingForMs: 2_000,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Leader makes no progress',
        message: 'Requests wait at {name}, which has committed none for seconds.',
        cause: 'The disk of its transaction log hangs, or no quorum acknowledges its proposals.',
        advice: 'Check the disk of dataLogDir, then the followers. Take a thread dump before you restart the server.',
      },
      'zh-CN': {
        title: '领导者没有进展',
        message: '请求在 {name} 上等待，它已有数秒未响应任何请求。',
        cause: '其事务日志所在的磁盘卡住，或没有法定人数确认它的提案。',
        advice: '先查看 dataLogDir 所在的磁盘，再查看跟随者。重启服务器之前请先保存线程转储。',
      },
    },
  },
  {
    code: 'zookeeper.log-stalled',
    severity: 'warning',
    pendingForMs: 2_000,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Transaction log hangs',
        message: '{name} writes nothing to its transaction log, so it adds nothing to the quorum.',
        cause: 'Transactions queue for its log, and no flush completes. It still applies what the others store.',
        advice: 'Check the disk of its dataLogDir. Stop no other server until it writes again.',
      },
      'zh-CN': {
        title: '事务日志卡住',
        message: '{name} 不再写入事务日志，因此对法定人数没有贡献。',
        cause: '事务在排队等待写入日志，但没有一次刷盘完成。它仍在应用其他服务器已存储的事务。',
        advice: '查看其 dataLogDir 所在的磁盘。在它恢复写入之前，不要停止其他服务器。',
      },
    },
  },
  {
    code: 'zookeeper.slow-commits',
    severity: 'warning',
    pendingForMs: 20_000,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Commits take seconds',
        message: 'Commits at {name} take {detail} s, so clients may time out.',
        cause: 'A quorum needs that long to store and acknowledge a proposal.',
        advice:
          'Compare the flush times of the servers. If they are short, check the links and the pauses of garbage collection.',
      },
      'zh-CN': {
        title: '提交耗时数秒',
        message: '{name} 的提交耗时 {detail} 秒，客户端可能超时。',
        cause: '法定人数的服务器需要这么久才能存储并确认一个提案。',
        advice: '比较各服务器的刷盘耗时。如果都很短，请检查链路和垃圾回收停顿。',
      },
    },
  },
  {
    code: 'zookeeper.quota-exceeded',
    severity: 'warning',
    stopsSomeWrites: true,
    pendingForMs: 0,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Quota rejects writes',
        message: 'A hard quota under {subject} rejects writes there.',
        cause: 'The znodes or bytes under that path have reached their limit, and enforceQuota is set.',
        advice: 'Show the quota with listquota. Delete znodes there, or raise it with setquota.',
      },
      'zh-CN': {
        title: '配额拒绝写入',
        message: '{subject} 下的硬配额正在拒绝该路径下的写入。',
        cause: '该路径下的 znode 数或字节数已达上限，且启用了 enforceQuota。',
        advice: '用 listquota 查看配额。删除该路径下的 znode，或用 setquota 调高配额。',
      },
    },
  },
  {
    code: 'zookeeper.quota-reached',
    severity: 'warning',
    pendingForMs: 1_000,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Quota reached',
        message: 'A quota under {subject} is used up. If it is a hard one, writes there are rejected.',
        cause:
          'With enforceQuota, ZooKeeper rejects a write that would exceed a hard quota of znodes or bytes. Other paths accept writes.',
        advice: 'Show the quota with listquota. Delete znodes there, or raise it with setquota.',
      },
      'zh-CN': {
        title: '配额已用尽',
        message: '{subject} 下的配额已用尽。如果是硬配额，该路径下的写入会被拒绝。',
        cause: '启用 enforceQuota 后，ZooKeeper 会拒绝超出 znode 数或字节数硬配额的写入。其他路径仍可写入。',
        advice: '用 listquota 查看配额。删除该路径下的 znode，或用 setquota 调高配额。',
      },
    },
  },
  {
    code: 'zookeeper.throttled',
    severity: 'warning',
    pendingForMs: 1_000,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Requests are throttled',
        message: '{name} has just refused requests that had waited too long.',
        cause: 'It is overloaded, and refuses what waits longer than zookeeper.throttled_op_wait_time.',
        advice: 'Check its disk and the clients that send most.',
      },
      'zh-CN': {
        title: '请求被限流',
        message: '{name} 刚刚拒绝了等待过久的请求。',
        cause: '它已过载，会拒绝等待时间超过 zookeeper.throttled_op_wait_time 的请求。',
        advice: '查看它的磁盘，以及发送请求最多的客户端。',
      },
    },
  },
  {
    code: 'zookeeper.read-only',
    severity: 'info',
    pendingForMs: 5_000,
    isEffect: true,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Read-only mode',
        message: '{name} is in read-only mode: it rejects writes, and its reads may be stale.',
        cause: 'It has lost the quorum, and readonlymode.enabled is set.',
        advice: 'Bring the other servers back, or repair its links to them.',
      },
      'zh-CN': {
        title: '只读模式',
        message: '{name} 处于只读模式：它拒绝写入，读到的数据可能已过时。',
        cause: '它已失去法定人数，且设置了 readonlymode.enabled。',
        advice: '恢复其他服务器，或修复它到这些服务器的链路。',
      },
    },
  },
  {
    code: 'zookeeper.weighted',
    ...LAYOUT,
    translations: {
      en: {
        title: 'Quorums by groups and weights',
        message: 'The ensemble decides by groups and weights.',
        cause: 'The configuration has group and weight lines.',
        advice: 'The fault tolerance holds for the worst choice of servers. More of the light ones may fail.',
      },
      'zh-CN': {
        title: '按分组和权重决定法定人数',
        message: '该集群按分组和权重决策。',
        cause: '配置中含有 group 和 weight 行。',
        advice: '容错余量按最坏的服务器组合计算；权重较小的服务器可以多失去几台。',
      },
    },
  },
  {
    code: 'zookeeper.no-weight',
    ...LAYOUT,
    translations: {
      en: {
        title: 'Server without weight',
        message: '{name} has weight 0, so it neither votes nor leads.',
        cause: 'The configuration gives it weight 0.',
        advice: 'To make it count, assign it a weight.',
      },
      'zh-CN': {
        title: '权重为 0 的服务器',
        message: '{name} 的权重为 0，因此既不投票也不会成为领导者。',
        cause: '配置中它的权重为 0。',
        advice: '如需让它计入法定人数，请为它设置权重。',
      },
    },
  },
  {
    code: 'zookeeper.observer',
    ...LAYOUT,
    translations: {
      en: {
        title: 'Observer',
        message: '{name} is an observer, and does not vote.',
        cause: 'The configuration lists it as an observer.',
        advice: 'To make it a voter, reconfigure it as a participant.',
      },
      'zh-CN': {
        title: '观察者',
        message: '{name} 是观察者，不参与投票。',
        cause: '配置把它列为 observer。',
        advice: '如需让它投票，请把它重新配置为 participant。',
      },
    },
  },
  {
    code: 'zookeeper.standalone',
    ...LAYOUT,
    translations: {
      en: {
        title: 'Standalone mode',
        message: 'The server runs in standalone mode.',
        cause: 'Its configuration lists no other server.',
        advice: 'To survive a failure, run an ensemble of three.',
      },
      'zh-CN': {
        title: '单机模式',
        message: '该服务器以单机模式运行。',
        cause: '它的配置中没有其他服务器。',
        advice: '如需容忍故障，请运行三台服务器的集群。',
      },
    },
  },
  positionRegressionRule('zookeeper'),
]
