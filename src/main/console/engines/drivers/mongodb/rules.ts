/** What the shared rules do not cover: write concern, rollbacks and the oplog. */
import type { EngineRule } from '#contract/engines'

const COMMUNITY = 'Awesome Prometheus alerts, MongoDB'
const LAYOUT = { severity: 'info', limit: null, pendingForMs: 60_000, isLayout: true, source: 'Quorate' } as const

export const RULES: readonly EngineRule[] = [
  {
    code: 'mongodb.cut-off',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    isEffect: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Primary is cut off',
        message: '{name} still calls itself primary, but reaches no majority of the voters.',
        cause: 'The network separates it from the others, or they are down.',
        advice: 'Restore its connections. Writes that it acknowledges with w: 1 may be rolled back.',
      },
      'zh-CN': {
        title: '主节点被隔离',
        message: '{name} 仍自称主节点，但无法连通多数投票成员。',
        cause: '网络将它与其他成员隔开，或其他成员已宕机。',
        advice: '请恢复其连接。它以 w: 1 确认的写入可能被回滚。',
      },
    },
  },
  {
    code: 'mongodb.writes-wait',
    severity: 'critical',
    limit: null,
    pendingForMs: 5_000,
    stopsWrites: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Writes wait for a majority',
        message: 'Too few members can acknowledge the writes of {name}, and the default write concern is majority.',
        cause:
          'Arbiters, delayed members and members that are still syncing vote, but do not acknowledge writes in time.',
        advice:
          'Find the data-bearing voter that is down or behind in rs.status(), and bring it back. Only if it cannot return soon, take its vote with rs.reconfig(): a majority then means fewer copies.',
      },
      'zh-CN': {
        title: '写入在等待多数确认',
        message: '能确认 {name} 写入的成员太少，而默认写关注为 majority。',
        cause: '仲裁节点、延迟成员和仍在同步的成员参与投票，但不能及时确认写入。',
        advice:
          '请在 rs.status() 中找出宕机或落后的承载数据的投票成员并恢复它。仅当它无法很快恢复时，才用 rs.reconfig() 取消其投票权：此后多数确认对应的副本会更少。',
      },
    },
  },
  {
    code: 'mongodb.majority-writes',
    severity: 'critical',
    limit: null,
    pendingForMs: 5_000,
    stopsSomeWrites: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Majority writes are blocked',
        message: 'Writes to {name} with w: majority wait, because too few members can acknowledge them.',
        cause:
          'Arbiters, and members that are delayed, stalled or syncing, vote, but do not acknowledge writes in time.',
        advice:
          'Find the data-bearing voter that is down or behind in rs.status(), and bring it back. Only if it cannot return soon, take its vote with rs.reconfig(): a majority then means fewer copies.',
      },
      'zh-CN': {
        title: '多数写入被阻塞',
        message: '能确认写入的成员太少，发往 {name} 的 w: majority 写入在等待。',
        cause: '仲裁节点以及延迟、停滞或仍在同步的成员参与投票，但不能及时确认写入。',
        advice:
          '请在 rs.status() 中找出宕机或落后的承载数据的投票成员并恢复它。仅当它无法很快恢复时，才用 rs.reconfig() 取消其投票权：此后多数确认对应的副本会更少。',
      },
    },
  },
  {
    code: 'mongodb.write-block',
    severity: 'critical',
    limit: null,
    pendingForMs: 5_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'User writes are blocked',
        message: '{name} rejects the writes of users: userWriteBlockMode is on.',
        cause: 'An administrator, a migration or a guard against a full disk has run setUserWriteBlockMode.',
        advice:
          'Find out who set it, and check the free disk space. Lift it only once its reason is gone: during a migration, writes here may be lost.',
      },
      'zh-CN': {
        title: '用户写入被阻止',
        message: '{name} 拒绝用户写入：userWriteBlockMode 已开启。',
        cause: '管理员、迁移工具或磁盘写满保护执行了 setUserWriteBlockMode。',
        advice: '请查明是谁设置的，并检查磁盘剩余空间。原因消除后再解除：迁移期间写到这里的数据可能丢失。',
      },
    },
  },
  {
    code: 'mongodb.max-connections',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    stopsSomeWrites: true,
    appendsDetail: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'The primary accepts no new connections',
        message: '{name} has no connection left: only clients that are connected can write.',
        cause: 'Clients hold as many connections as maxIncomingConnections or the limit of open files allows.',
        advice: 'Lower maxPoolSize of the client that holds most. With the action inprog, Quorate names it.',
      },
      'zh-CN': {
        title: '主节点不再接受新连接',
        message: '{name} 的连接已用尽：只有已连接的客户端可以写入。',
        cause: '客户端持有的连接已达到 maxIncomingConnections 或打开文件数的上限。',
        advice: '请调低持有连接最多的客户端的 maxPoolSize。授予 inprog 操作权限后，Quorate 会指出该客户端。',
      },
    },
  },
  {
    code: 'mongodb.rollback',
    appendsDetail: true,
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Oplog entries were rolled back',
        message: '{name} has rolled back oplog entries within the last hour.',
        cause: 'They had not reached a majority when another primary was elected. They may be only no-op entries.',
        advice:
          'Any lost documents are in the folder rollback in its dbPath, for bsondump. Writes acknowledged with w: majority are never lost.',
      },
      'zh-CN': {
        title: 'oplog 条目被回滚',
        message: '{name} 在过去一小时内回滚了 oplog 条目。',
        cause: '选出另一个主节点时，这些条目尚未复制到多数成员。它们可能只是空操作条目。',
        advice:
          '如有文档丢失，它们位于其 dbPath 下的 rollback 目录，可用 bsondump 查看。以 w: majority 确认的写入不会丢失。',
      },
    },
  },
  {
    code: 'mongodb.lag',
    severity: 'warning',
    limit: { value: 10_000, unit: 'ms' },
    pendingForMs: 60_000,
    source: COMMUNITY,
    translations: {
      en: {
        title: 'Replication lag',
        message: '{name} is {valueMs} behind the primary, beyond any configured delay; the limit is {limitMs}.',
        cause: 'It fetches or applies the oplog more slowly than the primary writes it.',
        advice: 'Check its disk, its load and the link to its sync source.',
      },
      'zh-CN': {
        title: '复制延迟',
        message: '除去配置的延迟，{name} 落后主节点 {valueMs}；上限为 {limitMs}。',
        cause: '它获取或应用 oplog 的速度慢于主节点的写入速度。',
        advice: '请检查其磁盘、负载以及与同步源之间的链路。',
      },
    },
  },
  {
    code: 'mongodb.oplog-window',
    severity: 'warning',
    limit: { value: 86_400_000, unit: 'ms', isLower: true },
    pendingForMs: 300_000,
    source: "MongoDB, operations checklist; the limit is Quorate's",
    translations: {
      en: {
        title: 'Short oplog window',
        message: 'The oplog of {name} covers only {valueMs}; the minimum is {limitMs}.',
        cause: 'The oplog is small for the rate of writes. A member that is down for longer needs an initial sync.',
        advice: 'If its disk has room, enlarge it with replSetResizeOplog, or set its minRetentionHours.',
      },
      'zh-CN': {
        title: 'oplog 窗口过短',
        message: '{name} 的 oplog 仅覆盖 {valueMs}；下限为 {limitMs}。',
        cause: '相对于写入速率，oplog 过小。宕机超过该时长的成员需要重新初始同步。',
        advice: '如果磁盘空间充足，请用 replSetResizeOplog 扩大它，或设置其 minRetentionHours。',
      },
    },
  },
  {
    code: 'mongodb.oplog-headroom',
    severity: 'critical',
    limit: { value: 0.75, unit: 'share' },
    pendingForMs: 30_000,
    source: `${COMMUNITY}, which fires at 100 %`,
    translations: {
      en: {
        title: 'A member is falling off the oplog',
        message: "{subject} is behind by {value} of the primary's oplog window; the limit is {limit}.",
        cause: 'It is down, slow or delayed, and the primary removes its oldest oplog entries.',
        advice: 'Bring it back now, or enlarge the oplog if the disk has room. Beyond 100 % it needs an initial sync.',
      },
      'zh-CN': {
        title: '成员即将脱离 oplog',
        message: '{subject} 的落后量已达主节点 oplog 窗口的 {value}；上限为 {limit}。',
        cause: '它已宕机、过慢或被设为延迟，而主节点在删除最旧的 oplog 记录。',
        advice: '请立即恢复它，或在磁盘空间充足时扩大 oplog。超过 100 % 后它需要重新初始同步。',
      },
    },
  },
  {
    code: 'mongodb.connections',
    verb: 'terminate',
    severity: 'warning',
    limit: { value: 0.8, unit: 'share' },
    pendingForMs: 120_000,
    source: COMMUNITY,
    translations: {
      en: {
        title: 'Many connections',
        message: '{name} uses {value} of its connections; the limit is {limit}.',
        cause: 'Clients open too many connections, or do not close them.',
        advice: 'Lower maxPoolSize of the clients, or raise maxIncomingConnections and the limit of open files.',
      },
      'zh-CN': {
        title: '连接过多',
        message: '{name} 已使用 {value} 的连接；上限为 {limit}。',
        cause: '客户端打开了过多连接，或没有关闭连接。',
        advice: '请调低客户端的 maxPoolSize，或提高 maxIncomingConnections 和打开文件数上限。',
      },
    },
  },
  {
    code: 'mongodb.no-spare-copy',
    ...LAYOUT,
    translations: {
      en: {
        title: 'No spare member for majority writes',
        message: 'Losing one data-bearing voter blocks writes with w: majority.',
        cause: 'Arbiters and delayed members vote, but do not acknowledge writes in time.',
        advice: 'Replace them with ordinary secondaries if clients write with w: majority.',
      },
      'zh-CN': {
        title: '多数写入没有冗余成员',
        message: '再失去一个承载数据的投票成员，w: majority 写入就会被阻塞。',
        cause: '仲裁节点和延迟成员参与投票，但不能及时确认写入。',
        advice: '如果客户端以 w: majority 写入，请将它们换成普通从节点。',
      },
    },
  },
  {
    code: 'mongodb.no-server-status',
    isMissingGrant: true,
    ...LAYOUT,
    translations: {
      en: {
        title: 'serverStatus is not allowed',
        message:
          'The user lacks the action serverStatus, so commits, lock queues, the oplog window and rollbacks are unknown.',
        cause: 'Its roles allow only the replica set commands.',
        advice: 'Grant the action serverStatus on the cluster resource.',
      },
      'zh-CN': {
        title: '无权执行 serverStatus',
        message: '用户缺少 serverStatus 操作权限，因此提交、锁队列、oplog 窗口和回滚情况未知。',
        cause: '其角色只允许副本集命令。',
        advice: '请授予 cluster 资源上的 serverStatus 操作权限。',
      },
    },
  },
]
