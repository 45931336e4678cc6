/**
 * Patroni publishes no alert rules. Its one limit, the lag beyond which it promotes no standby, is read from the
 * cluster.
 */
import type { EngineRule } from '#contract/engines'

export const RULES: readonly EngineRule[] = [
  {
    code: 'patroni.store-unseen',
    severity: 'warning',
    limit: { value: 5_000, unit: 'ms' },
    pendingForMs: 3_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Store unreachable',
        message: '{name} has not reached the store for {valueMs}.',
        cause: 'The store is down, has no quorum, or is isolated from this member.',
        advice:
          'Check the store immediately. A primary that cannot renew its lock stops accepting writes, unless failsafe_mode is on.',
      },
      'zh-CN': {
        title: '无法连接配置存储',
        message: '{name} 已有 {valueMs} 无法连接配置存储。',
        cause: '配置存储已停止、失去法定人数，或与该成员隔离。',
        advice: '立即查看配置存储。除非开启 failsafe_mode，无法续锁的主节点会停止写入。',
      },
    },
  },
  {
    code: 'patroni.unguarded-primary',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Old primary runs without Patroni',
        message: '{subject} has lost the lock, and its PostgreSQL runs on without Patroni. It may still accept writes.',
        cause: 'Patroni was killed or hangs, so nothing has demoted its PostgreSQL.',
        advice:
          'Start its Patroni again. If another member has been promoted, stop that PostgreSQL immediately. A watchdog prevents this.',
      },
      'zh-CN': {
        title: '旧主节点脱离 Patroni 运行',
        message: '{subject} 已失去锁，但它的 PostgreSQL 仍在脱离 Patroni 运行，可能还在接受写入。',
        cause: 'Patroni 被杀死或已挂起，因此它的 PostgreSQL 没有被降级。',
        advice: '重新启动它的 Patroni。如果已有其他成员被提升，请立即停止该 PostgreSQL。看门狗可以防止这种情况。',
      },
    },
  },
  {
    code: 'patroni.api-silent',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Patroni is not responding',
        message: 'Patroni on {name} is not responding, but its PostgreSQL runs.',
        cause: 'Patroni was stopped, hangs, or its REST API cannot be reached from here.',
        advice:
          'Start Patroni there, or check the route to its REST API. Leave PostgreSQL running, and resume a paused cluster only when Patroni is back.',
      },
      'zh-CN': {
        title: 'Patroni 没有响应',
        message: '{name} 上的 Patroni 没有响应，但它的 PostgreSQL 仍在运行。',
        cause: 'Patroni 已停止、已挂起，或从本机无法访问其 REST API。',
        advice:
          '启动该成员的 Patroni，或检查到其 REST API 的网络。请让 PostgreSQL 继续运行；若集群已暂停，等 Patroni 恢复后再执行 resume。',
      },
    },
  },
  {
    code: 'patroni.read-only',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Primary is configured read-only',
        message: 'The dynamic configuration makes transactions on {name} read-only.',
        cause: 'postgresql.parameters has default_transaction_read_only on.',
        advice: 'Find out why it was set, then remove it with patronictl edit-config.',
      },
      'zh-CN': {
        title: '主节点被配置为只读',
        message: '动态配置使 {name} 上的事务成为只读。',
        cause: 'postgresql.parameters 中开启了 default_transaction_read_only。',
        advice: '先查明设置的原因，再用 patronictl edit-config 将其移除。',
      },
    },
  },
  {
    code: 'patroni.confirmation-unknown',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    isEffect: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Commits may be blocked',
        message: 'Commits of {name} wait for a standby, and Patroni does not report whether one confirms them.',
        cause: 'Patroni is not responding on the primary or on its synchronous standby.',
        advice:
          'Look for the wait event SyncRep in pg_stat_activity. With a database login, Quorate reads that itself.',
      },
      'zh-CN': {
        title: '提交可能被阻塞',
        message: '{name} 的提交要等待备库，而 Patroni 未报告是否有备库在确认。',
        cause: '主节点或其同步备库上的 Patroni 没有响应。',
        advice: '在 pg_stat_activity 中查看等待事件 SyncRep。提供数据库登录后，Quorate 会自行读取。',
      },
    },
  },
  {
    code: 'patroni.db-login',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'PostgreSQL cannot be queried',
        message: 'Only Patroni is read on {reporters}, not PostgreSQL: {detail}',
        cause: 'The database login is refused, or postgresql.connect_address cannot be reached from here.',
        advice:
          'Check the user, its role pg_monitor, pg_hba.conf and sslmode. Until then slots and the write refusals of PostgreSQL are not seen.',
      },
      'zh-CN': {
        title: '无法查询 PostgreSQL',
        message: '在 {reporters} 上只读取了 Patroni，未能读取 PostgreSQL：{detail}',
        cause: '数据库登录被拒绝，或从本机无法访问 postgresql.connect_address。',
        advice:
          '检查用户、其 pg_monitor 角色、pg_hba.conf 和 sslmode。在此之前看不到复制槽，也看不到 PostgreSQL 拒绝写入。',
      },
    },
  },
  {
    code: 'patroni.db-password',
    opens: 'credentials',
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Database password is missing',
        message: 'The database password is missing, so only Patroni is read, not PostgreSQL.',
        cause: 'None was given, or this machine has no secret store and the console has restarted.',
        advice: 'Enter it again under the credentials of the cluster, or give it with --db-password-file.',
      },
      'zh-CN': {
        title: '缺少数据库密码',
        message: '缺少数据库密码，因此只读取了 Patroni，未读取 PostgreSQL。',
        cause: '未提供密码，或本机没有密钥存储且控制台已重启。',
        advice: '在集群的凭据中重新输入，或通过 --db-password-file 提供。',
      },
    },
  },
  {
    code: 'patroni.unlocked',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Primary without the lock',
        message: '{name} is primary, but no member holds the lock.',
        cause: 'The lock has expired or was removed, and Patroni has not acquired it again.',
        advice: 'Read the log of Patroni on this member. Another member may be promoted beside it.',
      },
      'zh-CN': {
        title: '主节点未持有锁',
        message: '{name} 是主节点，但没有成员持有锁。',
        cause: '锁已过期或被删除，而 Patroni 还没有重新取得。',
        advice: '查看该成员上 Patroni 的日志。其他成员可能同时被提升。',
      },
    },
  },
  {
    code: 'patroni.asynchronous',
    severity: 'warning',
    limit: null,
    pendingForMs: 15_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Replication became asynchronous',
        message: 'Synchronous mode is on, but no standby confirms the commits of {name}.',
        cause: 'No standby is able to confirm, and Patroni then lets commits proceed without one.',
        advice:
          'Bring a standby back: until then Patroni promotes none. With synchronous_mode_strict, commits wait instead.',
      },
      'zh-CN': {
        title: '复制已变为异步',
        message: '同步模式已开启，但没有备库确认 {name} 的提交。',
        cause: '没有可以确认的备库，此时 Patroni 会让提交不经确认继续进行。',
        advice: '恢复一个备库：在此之前 Patroni 不会提升任何备库。若开启 synchronous_mode_strict，提交会改为等待。',
      },
    },
  },
  {
    code: 'patroni.not-running',
    severity: 'warning',
    limit: null,
    pendingForMs: 15_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'PostgreSQL is not running',
        message: 'PostgreSQL is not responding on {name}. Patroni reports: {detail}.',
        cause: 'PostgreSQL has crashed, cannot start, or is being copied from the primary.',
        advice: 'Read the logs of Patroni and of PostgreSQL on this member.',
      },
      'zh-CN': {
        title: 'PostgreSQL 未运行',
        message: '{name} 上的 PostgreSQL 没有响应。Patroni 报告：{detail}。',
        cause: 'PostgreSQL 已崩溃、无法启动，或正在从主节点复制。',
        advice: '查看该成员上 Patroni 和 PostgreSQL 的日志。',
      },
    },
  },
  {
    code: 'patroni.too-far-behind',
    verb: 'reinitialize',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    source: 'Patroni, maximum_lag_on_failover',
    translations: {
      en: {
        title: 'Too far behind to take over',
        message: '{name} is too far behind for Patroni to promote it {detail}.',
        cause: 'The standby is slow, or receives no WAL.',
        advice:
          'Check its link, its disk and its WAL receiver. Patroni promotes it again once it is within maximum_lag_on_failover. If the WAL that it needs is gone, reinitialize it.',
      },
      'zh-CN': {
        title: '落后太多，无法接管',
        message: '{name} 落后太多，Patroni 不会提升它{detail}。',
        cause: '备库较慢，或收不到 WAL。',
        advice:
          '查看它的链路、磁盘和 WAL 接收进程。落后量回到 maximum_lag_on_failover 以内后，Patroni 才会再提升它。如果它需要的 WAL 已不存在，请将其重新初始化。',
      },
    },
  },
  {
    code: 'patroni.diverged-candidate',
    severity: 'critical',
    limit: null,
    pendingForMs: 10_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'A diverged standby may be promoted',
        message:
          '{name} has diverged from the primary, and Patroni may promote it: all writes since the end of timeline {detail} would be lost.',
        cause:
          'It has replayed WAL beyond the fork, and was not rewound. Without check_timeline, Patroni compares only positions.',
        advice:
          'Stop this member, or give it the tag nofailover. Save the writes that only it has before you reinitialize it.',
      },
      'zh-CN': {
        title: '已分叉的备库可能被提升',
        message: '{name} 已与主节点分叉，而 Patroni 可能提升它：时间线 {detail} 结束以来的所有写入都将丢失。',
        cause: '它重放了分叉点之后的 WAL，且未被回退。未开启 check_timeline 时，Patroni 只比较位置。',
        advice: '停止该成员，或为它加上 nofailover 标签。重新初始化之前，先保存仅它持有的写入。',
      },
    },
  },
  {
    code: 'patroni.source-lost',
    severity: 'warning',
    limit: null,
    pendingForMs: 15_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'A standby cluster receives no WAL',
        message: '{name} leads a standby cluster, and receives no WAL from {subject}.',
        cause: 'The source is down, cannot be reached, rejects the replication login, or has removed the WAL.',
        advice:
          'Read the log of PostgreSQL on this member. Unless an archive feeds it, promoting this cluster loses what the source has written since.',
      },
      'zh-CN': {
        title: '备用集群收不到 WAL',
        message: '{name} 领导着备用集群，但未从 {subject} 收到 WAL。',
        cause: '源端已停止、无法访问、拒绝复制登录，或已删除所需的 WAL。',
        advice: '查看该成员上 PostgreSQL 的日志。除非有归档供给，提升此集群会丢失源端此后的写入。',
      },
    },
  },
  {
    code: 'patroni.source-writable',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'A promoted cluster and its source both accept writes',
        message: '{name} accepts writes, and so does {subject}, which has the same system identifier.',
        cause: 'This was a standby cluster. It was promoted, and its source was not demoted.',
        advice:
          'Find out which one applications use, and keep them from the other: the data cannot be merged. Disable this rule if the copy is intended.',
      },
      'zh-CN': {
        title: '已提升的集群与其源端都在接受写入',
        message: '{name} 接受写入，系统标识符相同的 {subject} 也在接受写入。',
        cause: '它原是备用集群，已被提升，而其源端未被降级。',
        advice: '查明应用使用的是哪一个，并阻止它们访问另一个：两边的数据无法合并。若是有意创建的副本，请关闭此规则。',
      },
    },
  },
  {
    code: 'patroni.slot-unused',
    severity: 'warning',
    limit: null,
    pendingForMs: 1_800_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'A permanent slot is inactive',
        message: 'The permanent slot {subject} is inactive and retains {detail} of WAL on {name}.',
        cause: 'The dynamic configuration lists it under slots, and its consumer is offline.',
        advice:
          'Start its consumer. If it is gone for good, remove the slot from slots with patronictl edit-config. Patroni recreates a slot that is only dropped.',
      },
      'zh-CN': {
        title: '永久复制槽不活跃',
        message: '永久复制槽 {subject} 不活跃，在 {name} 上保留着 {detail} 的 WAL。',
        cause: '动态配置的 slots 中列有该槽，而其消费者已离线。',
        advice:
          '启动其消费者。若它已永久移除，用 patronictl edit-config 将该槽移出 slots。仅删除该槽的话，Patroni 会重新创建。',
      },
    },
  },
  {
    code: 'patroni.watchdog',
    severity: 'warning',
    limit: null,
    pendingForMs: 15_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Watchdog fails',
        message: 'The watchdog of {name} cannot be used, so it cannot become primary.',
        cause: 'The watchdog is required, and its device is missing or not writable.',
        advice: 'Check the device of the watchdog, and who may write to it.',
      },
      'zh-CN': {
        title: '看门狗失效',
        message: '{name} 的看门狗不可用，因此它不能成为主节点。',
        cause: '配置要求使用看门狗，但其设备不存在或不可写。',
        advice: '检查看门狗设备及其写权限。',
      },
    },
  },
  {
    code: 'patroni.paused',
    verb: 'resume',
    severity: 'info',
    limit: null,
    pendingForMs: 3_600_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Patroni is paused',
        message: 'Patroni is paused: it promotes no standby and restarts nothing.',
        cause: 'Somebody has paused it, with Quorate or patronictl.',
        advice: 'Resume Patroni when the maintenance is over: quorate plan CLUSTER resume.',
      },
      'zh-CN': {
        title: 'Patroni 已暂停',
        message: 'Patroni 已暂停：不会提升备库，也不会重启任何进程。',
        cause: '有人通过 Quorate 或 patronictl 暂停了它。',
        advice: '维护结束后恢复 Patroni：quorate plan CLUSTER resume。',
      },
    },
  },
  {
    code: 'patroni.switchover',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Switchover is scheduled',
        message: 'A switchover is scheduled: {detail}.',
        cause: 'Somebody has scheduled it with patronictl switchover.',
        advice:
          'Clients lose their connections then, and writes are lost if the candidate has stopped streaming. To cancel it, run patronictl flush with the name of the cluster and switchover.',
      },
      'zh-CN': {
        title: '已计划主备切换',
        message: '已计划主备切换：{detail}。',
        cause: '有人用 patronictl switchover 做了计划。',
        advice:
          '届时客户端连接会断开；如果候选成员已停止流复制，还会丢失写入。如需取消，执行 patronictl flush，并给出集群名称和 switchover。',
      },
    },
  },
  {
    code: 'patroni.pending-restart',
    appendsDetail: true,
    verb: 'restart',
    severity: 'info',
    limit: null,
    pendingForMs: 60_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Restart is pending',
        message: '{name} needs a restart for changed settings.',
        cause: 'A setting was changed that PostgreSQL reads only when it starts.',
        advice:
          'Restart the members: quorate plan CLUSTER restart --all. The plan names the settings, and the order that they need.',
      },
      'zh-CN': {
        title: '等待重启',
        message: '{name} 需要重启才能应用更改的设置。',
        cause: '更改了 PostgreSQL 只在启动时读取的设置。',
        advice: '请重启各成员：quorate plan CLUSTER restart --all。计划会列出这些设置及其所需的重启顺序。',
      },
    },
  },
  {
    code: 'patroni.standby-cluster',
    severity: 'info',
    limit: null,
    pendingForMs: 3_600_000,
    isLayout: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Standby cluster',
        message: '{name} leads a standby cluster: it replays another cluster, and accepts no client writes.',
        cause: 'The configuration has a standby_cluster section.',
        advice: 'Attach the other cluster too, to see its primary.',
      },
      'zh-CN': {
        title: '备用集群',
        message: '{name} 领导的是备用集群：它回放另一个集群，不接受客户端写入。',
        cause: '配置中含有 standby_cluster 部分。',
        advice: '同时接入另一个集群，以查看其主节点。',
      },
    },
  },
]
