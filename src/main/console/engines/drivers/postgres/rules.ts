/** PostgreSQL itself publishes no alerts. Those of its Prometheus exporter are used where they exist. */
import type { EngineRule } from '#contract/engines'

const MIXIN = 'postgres_exporter, postgres_mixin'
const QUORATE_SOURCE = 'Quorate'
const MINUTE_MS = 60_000

export const RULES: readonly EngineRule[] = [
  {
    code: 'postgres.read-only',
    severity: 'critical',
    limit: null,
    pendingForMs: 1_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'The primary is read-only',
        message: '{name} makes transactions read-only: default_transaction_read_only is on ({detail}).',
        cause:
          'Somebody set it for maintenance or a migration, or a hosting platform did because the disk is nearly full.',
        advice:
          'Find out why first. Then reset it with ALTER SYSTEM and pg_reload_conf(), or with ALTER DATABASE or ALTER ROLE and new connections.',
      },
      'zh-CN': {
        title: '主库处于只读状态',
        message: '{name} 上的事务均为只读：default_transaction_read_only 已开启（{detail}）。',
        cause: '有人为维护或迁移设置了它，或托管平台因磁盘将满而设置了它。',
        advice:
          '先查明原因。然后用 ALTER SYSTEM 加 pg_reload_conf() 重置，或用 ALTER DATABASE、ALTER ROLE 重置并重新连接。',
      },
    },
  },
  {
    code: 'postgres.read-only-in-part',
    severity: 'warning',
    limit: null,
    pendingForMs: 1_000,
    stopsSomeWrites: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Some sessions are read-only',
        message: 'On {name}, default_transaction_read_only is on for {detail}.',
        cause: 'ALTER DATABASE or ALTER ROLE set it for a database, or for a role that has write privileges.',
        advice: 'Reset it there, and reconnect the clients. Disable this rule if it is intended.',
      },
      'zh-CN': {
        title: '部分会话为只读',
        message: '在 {name} 上，{detail} 的 default_transaction_read_only 已开启。',
        cause: 'ALTER DATABASE 或 ALTER ROLE 为某个数据库或某个有写权限的角色设置了它。',
        advice: '在相应位置重置它，并让客户端重新连接。若是有意为之，请关闭此规则。',
      },
    },
  },
  {
    code: 'postgres.read-only-roles',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Read-only roles',
        message: 'Sessions of {detail} are read-only.',
        cause: 'ALTER ROLE set default_transaction_read_only for a role that was not seen to have write privileges.',
        advice: 'No action is needed, unless that role is meant to write.',
      },
      'zh-CN': {
        title: '只读角色',
        message: '{detail} 的会话为只读。',
        cause: 'ALTER ROLE 为某个未发现有写权限的角色设置了 default_transaction_read_only。',
        advice: '无需处理，除非该角色本应写入。',
      },
    },
  },
  {
    code: 'postgres.read-only-hidden',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A read-only server would go unnoticed',
        message: 'The monitoring role’s own default_transaction_read_only hides that of {name}.',
        cause: 'A session sees only the value that applies to itself.',
        advice:
          'Run ALTER ROLE … RESET default_transaction_read_only for the monitoring role. Quorate’s queries are read-only anyway.',
      },
      'zh-CN': {
        title: '无法发现服务器变为只读',
        message: '监控角色自身的 default_transaction_read_only 遮蔽了 {name} 的设置。',
        cause: '会话只能看到对自己生效的值。',
        advice: '对监控角色执行 ALTER ROLE … RESET default_transaction_read_only。Quorate 的查询本来就是只读的。',
      },
    },
  },
  {
    code: 'postgres.xids-exhausted',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'No transaction IDs are left',
        message: '{name} assigns no more transaction IDs, to prevent wraparound.',
        cause: 'An old transaction, a prepared one or a replication slot has kept vacuum from freezing rows.',
        advice:
          'End what holds vacuum back, then run VACUUM in the oldest database. A failover does not help: standbys have the same IDs.',
      },
      'zh-CN': {
        title: '事务 ID 已耗尽',
        message: '为防止回卷，{name} 不再分配事务 ID。',
        cause: '旧事务、预备事务或复制槽使 vacuum 一直无法冻结数据行。',
        advice: '结束阻碍 vacuum 的对象，然后在最旧的数据库中运行 VACUUM。故障转移无济于事：备库的事务 ID 与主库相同。',
      },
    },
  },
  {
    code: 'postgres.multixacts-exhausted',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    stopsSomeWrites: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'No multixact IDs are left',
        message: '{name} assigns no more multixact IDs, so writes that share a row lock fail.',
        cause:
          'An old or prepared transaction has kept vacuum from freezing multixacts. Checks of foreign keys need them.',
        advice: 'End the oldest transactions, then run VACUUM in the database with the highest mxid_age(datminmxid).',
      },
      'zh-CN': {
        title: '多事务 ID 已耗尽',
        message: '{name} 不再分配多事务 ID，需要共享行锁的写入会失败。',
        cause: '旧事务或预备事务使 vacuum 一直无法冻结多事务。外键检查需要多事务 ID。',
        advice: '结束最旧的事务，然后在 mxid_age(datminmxid) 最大的数据库中运行 VACUUM。',
      },
    },
  },
  {
    code: 'postgres.connections-exhausted',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    stopsSomeWrites: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'No connection is left',
        message: '{name} refuses new clients: all connections are in use ({detail}).',
        cause:
          'Clients leave connections open, or queries pile up behind a lock. Sessions that are connected can still write.',
        advice:
          'Check the client that holds the most. If its sessions are idle outside a transaction, a superuser can end them with pg_terminate_backend(). Use a pooler, or raise max_connections, on the standbys first.',
      },
      'zh-CN': {
        title: '连接已耗尽',
        message: '{name} 拒绝新的客户端：连接已全部占用（{detail}）。',
        cause: '客户端未关闭连接，或查询因锁而堆积。已连接的会话仍可写入。',
        advice:
          '检查占用最多的客户端。若其会话空闲且不在事务中，超级用户可用 pg_terminate_backend() 结束它们。使用连接池，或调高 max_connections（先调备库）。',
      },
    },
  },
  {
    code: 'postgres.commits-blocked',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Commits are blocked',
        message: 'Commits on {name} wait for a synchronous standby that is connected and does not confirm them.',
        cause:
          'Its disk or its network is too slow, or synchronous_commit is remote_apply and its replay is delayed or held up by a query.',
        advice:
          'Check that standby. Removing it from synchronous_standby_names releases the commits, which a failover may then lose. A commit whose wait is cancelled stays committed on the primary.',
      },
      'zh-CN': {
        title: '提交被阻塞',
        message: '{name} 上的提交在等待一个已连接却不作确认的同步备库。',
        cause: '其磁盘或网络太慢，或 synchronous_commit 为 remote_apply 而其重放被延迟或被查询阻碍。',
        advice:
          '检查该备库。将它移出 synchronous_standby_names 可放行提交，但故障转移时这些提交可能丢失。等待被取消的提交在主库上仍然有效。',
      },
    },
  },
  {
    code: 'postgres.standby-overdue',
    severity: 'warning',
    limit: null,
    pendingForMs: 15_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A synchronous standby may hang',
        message: 'Commits on {name} need {detail}, whose reply is overdue.',
        cause:
          'It hangs or is isolated, or its clock is behind, or its wal_receiver_status_interval is longer than the primary’s.',
        advice: 'Check that standby. Add its address to the cluster if it is not listed.',
      },
      'zh-CN': {
        title: '同步备库可能已挂起',
        message: '{name} 上的提交需要 {detail} 确认，而其回复已逾期。',
        cause: '它已挂起或网络中断，或其时钟偏慢，或其 wal_receiver_status_interval 比主库的长。',
        advice: '检查该备库。若它不在成员列表中，请添加其地址。',
      },
    },
  },
  {
    code: 'postgres.sync-lost',
    severity: 'warning',
    limit: null,
    pendingForMs: 3_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Replication became asynchronous',
        message: 'Commits of {name} wait for no standby, although synchronous standbys were set (on {detail}).',
        cause: 'synchronous_standby_names is empty on the primary. A promotion does not carry it over.',
        advice:
          'Check that the standbys stream, or commits would block. Then set synchronous_standby_names on the primary. If it is intended, clear it on all members; the issue ends a day later.',
      },
      'zh-CN': {
        title: '复制已变为异步',
        message: '{name} 的提交不再等待任何备库，而集群原本配置为同步复制（{detail}）。',
        cause: '主库的 synchronous_standby_names 为空。提升备库时不会带上该设置。',
        advice:
          '先确认备库在流复制，否则提交会被阻塞。然后在主库上设置 synchronous_standby_names。若是有意为之，请在所有成员上清除它；该问题将在一天后结束。',
      },
    },
  },
  {
    code: 'postgres.sync-unused',
    severity: 'warning',
    limit: null,
    pendingForMs: 3_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Synchronous standbys are not waited for',
        message: '{name} names synchronous standbys, but its commits do not wait: synchronous_commit is {detail}.',
        cause: 'synchronous_commit was lowered for the whole server, or for every database.',
        advice:
          'Check that the named standbys stream, or commits would block. Then set synchronous_commit to on. Disable this rule if sessions raise it themselves.',
      },
      'zh-CN': {
        title: '未等待同步备库',
        message: '{name} 指定了同步备库，但提交并不等待：synchronous_commit 为 {detail}。',
        cause: '整个服务器或所有数据库的 synchronous_commit 被调低了。',
        advice:
          '先确认所列备库在流复制，否则提交会被阻塞。然后将 synchronous_commit 设为 on。若会话会自行调高它，请关闭此规则。',
      },
    },
  },
  {
    code: 'postgres.commits-wait',
    severity: 'warning',
    limit: { value: 5_000, unit: 'ms' },
    pendingForMs: 5_000,
    stopsSomeWrites: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Commits wait for a standby',
        message: 'A statement on {name} began {valueMs} ago, and its commit still waits for a standby.',
        cause: 'A synchronous standby is slow, hangs, or has paused its replay.',
        advice:
          'Check the standbys that commits wait for. A commit whose wait is cancelled stays committed on the primary.',
      },
      'zh-CN': {
        title: '提交在等待备库',
        message: '{name} 上的一条语句开始于 {valueMs} 前，其提交仍在等待备库。',
        cause: '某个同步备库缓慢、挂起或暂停了重放。',
        advice: '查看提交所等待的备库。等待被取消的提交在主库上仍然有效。',
      },
    },
  },
  {
    code: 'postgres.upstream-unknown',
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'The source of a standby is unknown',
        message: '{name} receives its WAL from {subject}, which Quorate cannot poll.',
        cause:
          'That address is valid only inside the network of the cluster, or pg_hba.conf there does not admit Quorate.',
        advice: 'Attach the cluster with the address of that server too, or through a host of its network.',
      },
      'zh-CN': {
        title: '备库的上游未知',
        message: '{name} 从 {subject} 获取 WAL，而 Quorate 无法轮询该地址。',
        cause: '该地址仅在集群内部网络有效，或那里的 pg_hba.conf 不允许 Quorate 连接。',
        advice: '接入集群时一并给出该服务器的地址，或通过其网络中的主机接入。',
      },
    },
  },
  {
    code: 'postgres.upstream-away',
    advisesPromotion: true,
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    isEffect: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A standby waits for an unknown server',
        message:
          '{name} waits for WAL from {subject}, which is not a known member. If another server was promoted, specify its address too.',
        cause: 'That server is down or was replaced, or primary_conninfo is wrong.',
        advice: 'Look for a primary elsewhere before you promote this standby, and read the log of the standby.',
      },
      'zh-CN': {
        title: '备库在等待未知的服务器',
        message: '{name} 在等待来自 {subject} 的 WAL，而该地址不是已知成员。若已提升了另一台服务器，请一并给出其地址。',
        cause: '该服务器已停止或已被替换，或 primary_conninfo 有误。',
        advice: '提升此备库之前，先确认别处没有主节点，并查看该备库的日志。',
      },
    },
  },
  {
    code: 'postgres.cannot-follow',
    severity: 'warning',
    limit: { value: 30_000, unit: 'ms' },
    pendingForMs: 0,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A standby cannot follow',
        message: '{subject} has been connected to {name} for {valueMs} and receives no WAL.',
        cause: 'It may hold WAL of an abandoned timeline, as an old primary does that was not rewound.',
        advice:
          'Read its log. If its timeline has forked, save the writes that only it has. Then run CHECKPOINT on the primary and pg_rewind on the standby, which discards them.',
      },
      'zh-CN': {
        title: '备库无法跟随',
        message: '{subject} 已连接 {name} {valueMs}，却未接收任何 WAL。',
        cause: '它可能持有已废弃时间线的 WAL，例如未经回退的旧主库。',
        advice:
          '查看其日志。若时间线已分叉，先保存仅它持有的写入。然后在主库上执行 CHECKPOINT，再在该备库上运行 pg_rewind，这会丢弃那些写入。',
      },
    },
  },
  {
    code: 'postgres.replay-paused',
    severity: 'warning',
    limit: null,
    pendingForMs: MINUTE_MS,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Replay is paused',
        message: '{name} has paused its replay of WAL.',
        cause:
          'Somebody called pg_wal_replay_pause(), a recovery target was reached, or a setting such as max_connections is lower than on the primary.',
        advice:
          'Read its log first. After “insufficient parameter settings”, raise them and restart it: resuming would shut it down. At a recovery target, resuming promotes it. Resume only a pause that somebody requested and no longer needs.',
      },
      'zh-CN': {
        title: '重放已暂停',
        message: '{name} 已暂停 WAL 重放。',
        cause: '有人调用了 pg_wal_replay_pause()，已到达恢复目标，或 max_connections 等设置低于主库。',
        advice:
          '先查看其日志。若有“insufficient parameter settings”，请调高设置并重启：恢复重放会使其关闭。若已到达恢复目标，恢复重放会提升它。仅当暂停是人为发起且不再需要时才恢复。',
      },
    },
  },
  {
    code: 'postgres.setting-too-low',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A standby needs higher settings',
        message: '{name} has paused its replay, and has lower settings than its primary: {detail}.',
        cause: 'A standby pauses when it replays the start of a primary with higher limits than its own.',
        advice:
          'Raise these settings on the standby, and restart it. Continuing its replay instead would shut it down.',
      },
      'zh-CN': {
        title: '备库需要更高的设置',
        message: '{name} 已暂停重放，且其设置低于主库：{detail}。',
        cause: '主库以高于备库的上限启动后，备库重放到该处便会暂停。',
        advice: '在备库上调高这些设置并重启。若直接恢复重放，备库会关闭。',
      },
    },
  },
  {
    code: 'postgres.replay-conflict',
    verb: 'terminate',
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A query holds up replay',
        message: '{name} replays nothing: it waits for a query ({detail}).',
        cause:
          'A transaction on the standby uses a table or rows that the WAL changes, and max_standby_streaming_delay lets replay wait.',
        advice:
          'Find out whose transaction it is; it may be a backup. Replay continues when it ends. A lower max_standby_streaming_delay cancels such queries.',
      },
      'zh-CN': {
        title: '查询阻碍了重放',
        message: '{name} 的重放已停滞：它在等待一个查询（{detail}）。',
        cause: '备库上的事务正在使用 WAL 要修改的表或数据行，而 max_standby_streaming_delay 允许重放等待。',
        advice:
          '先查明该事务属于谁，它可能是备份。事务结束后重放即会继续。调低 max_standby_streaming_delay 会取消此类查询。',
      },
    },
  },
  {
    code: 'postgres.rollbacks',
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Rollbacks have replaced commits',
        message: 'Since its last commit, transactions on {name} keep rolling back.',
        cause: 'xact_rollback began to rise when commits ended. PostgreSQL does not count the errors.',
        advice:
          'Read the error in its log, or in a client’s. A failover does not help if it lies in the schema or the data, as with an exhausted sequence.',
      },
      'zh-CN': {
        title: '回滚取代了提交',
        message: '自最后一次提交以来，{name} 上的事务不断回滚。',
        cause: '提交停止时 xact_rollback 开始增长。PostgreSQL 不统计具体错误。',
        advice: '请在其日志或客户端日志中查看错误。如果问题出在表结构或数据上（如序列耗尽），故障转移无济于事。',
      },
    },
  },
  {
    code: 'postgres.subscription-stuck',
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A subscription makes no progress',
        message: 'The subscription {subject} on {name} has no {detail} worker.',
        cause: 'The worker keeps failing, or no worker slot is free.',
        advice:
          'Read the subscriber’s log. It names the conflict, the connection error, or the setting that limits workers.',
      },
      'zh-CN': {
        title: '订阅没有进展',
        message: '{name} 上的订阅 {subject} 没有 {detail} 工作进程。',
        cause: '工作进程不断失败，或没有空闲的工作进程槽位。',
        advice: '请查看订阅端的日志，其中会指出冲突、连接错误或限制工作进程数量的参数。',
      },
    },
  },
  {
    code: 'postgres.disk-full',
    concernsSpace: true,
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    stopsSomeWrites: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'The data disk is full',
        message: 'The data disk of {name} is full: writes that need space fail.',
        cause:
          'Transactions aborted, and the server then failed to write a small temporary file with the error disk_full.',
        advice:
          'Enlarge the volume, or delete files that are not PostgreSQL’s. Never delete from pg_wal. Check whether a slot or the archiver retains WAL.',
      },
      'zh-CN': {
        title: '数据盘已满',
        message: '{name} 的数据盘已满：需要空间的写入会失败。',
        cause: '事务接连中止，随后服务器写入一个小的临时文件时报错 disk_full。',
        advice:
          '扩容该卷，或删除不属于 PostgreSQL 的文件。切勿删除 pg_wal 中的文件。检查是否有复制槽或归档进程保留着 WAL。',
      },
    },
  },
  {
    code: 'postgres.unread',
    isMissingGrant: true,
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A part of the status cannot be read',
        message: 'Some values of {name} are unknown: {detail}.',
        cause: 'The server rejects a part of the status query, or does not finish it in time.',
        advice: 'If a privilege on that function or view was revoked, grant it to the monitoring role.',
      },
      'zh-CN': {
        title: '部分状态无法读取',
        message: '{name} 的部分数值未知：{detail}。',
        cause: '服务器拒绝了状态查询的一部分，或未能及时完成。',
        advice: '若该函数或视图的权限已被收回，请将其授予监控角色。',
      },
    },
  },
  {
    code: 'postgres.lag-bytes',
    severity: 'warning',
    limit: { value: 1e9, unit: 'bytes' },
    pendingForMs: 5 * MINUTE_MS,
    source: MIXIN,
    translations: {
      en: {
        title: 'A standby is far behind',
        message: '{subject} is {value} of WAL behind; the limit is {limit}.',
        cause: 'The network or the disk of the standby is too slow, or a query there holds up the replay.',
        advice: 'See on the Replication page at which stage it falls behind.',
      },
      'zh-CN': {
        title: '备库落后过多',
        message: '{subject} 落后 {value} 的 WAL；上限为 {limit}。',
        cause: '网络或备库的磁盘太慢，或备库上的查询阻碍了重放。',
        advice: '在“复制”页面查看它在哪个阶段落后。',
      },
    },
  },
  {
    code: 'postgres.lag-time',
    severity: 'warning',
    limit: { value: 60 * MINUTE_MS, unit: 'ms' },
    pendingForMs: 5 * MINUTE_MS,
    source: MIXIN,
    translations: {
      en: {
        title: 'A standby replays late',
        message: '{subject} replays writes {valueMs} after they were made; the limit is {limitMs}.',
        cause: 'A query on the standby holds up the replay, or recovery_min_apply_delay is set.',
        advice: 'Look for long queries on the standby, and check max_standby_streaming_delay.',
      },
      'zh-CN': {
        title: '备库重放延迟',
        message: '{subject} 在写入 {valueMs} 之后才重放；上限为 {limitMs}。',
        cause: '备库上的查询阻碍了重放，或设置了 recovery_min_apply_delay。',
        advice: '查找备库上的长查询，并查看 max_standby_streaming_delay。',
      },
    },
  },
  {
    code: 'postgres.slot-inactive',
    namesConsumer: true,
    verb: 'drop-slot',
    severity: 'warning',
    limit: null,
    pendingForMs: 30 * MINUTE_MS,
    source: MIXIN,
    translations: {
      en: {
        title: 'A slot is inactive',
        message: 'The slot {subject} is inactive and retains {detail} of WAL on {name}.',
        cause: 'Its standby or subscriber is offline, or was removed without its slot.',
        advice:
          'Start its consumer again before the disk is full. Only if it is gone for good, drop the slot with pg_drop_replication_slot(): it cannot continue afterwards.',
      },
      'zh-CN': {
        title: '复制槽不活跃',
        message: '复制槽 {subject} 不活跃，在 {name} 上保留着 {detail} 的 WAL。',
        cause: '其备库或订阅者已离线，或被移除时未删除复制槽。',
        advice:
          '在磁盘写满前重新启动其消费者。仅当它已永久移除时，才用 pg_drop_replication_slot() 删除该槽：此后它无法继续。',
      },
    },
  },
  {
    code: 'postgres.slot-size',
    severity: 'warning',
    limit: { value: 10 * 2 ** 30, unit: 'bytes' },
    pendingForMs: MINUTE_MS,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A slot retains too much WAL',
        message: 'The slot {subject} retains {value} of WAL on {name}; the limit is {limit}.',
        cause: 'Its consumer is offline or too slow, or a long transaction holds a logical slot.',
        advice: 'Check its consumer and the free disk space. max_slot_wal_keep_size limits what slots retain.',
      },
      'zh-CN': {
        title: '复制槽保留了大量 WAL',
        message: '复制槽 {subject} 在 {name} 上保留着 {value} 的 WAL；上限为 {limit}。',
        cause: '其消费者离线或太慢，或长事务拖住了逻辑复制槽。',
        advice: '查看其消费者和磁盘剩余空间。max_slot_wal_keep_size 可限制复制槽的保留量。',
      },
    },
  },
  {
    code: 'postgres.slot-at-risk',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A slot is about to lose WAL',
        message: 'The slot {subject} retains {detail} of WAL, and {name} will soon remove it.',
        cause: 'The slot is close to max_slot_wal_keep_size, or beyond it.',
        advice: 'Bring its consumer back now, or raise max_slot_wal_keep_size if the disk has room.',
      },
      'zh-CN': {
        title: '复制槽即将丢失 WAL',
        message: '复制槽 {subject} 保留着 {detail} 的 WAL，{name} 即将放弃这些 WAL。',
        cause: '该槽已接近或超过 max_slot_wal_keep_size。',
        advice: '立即恢复其消费者，或在磁盘空间充足时调高 max_slot_wal_keep_size。',
      },
    },
  },
  {
    code: 'postgres.slot-lost',
    verb: 'drop-slot',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A slot has lost its WAL',
        message: '{name} has deleted WAL that the consumer of the slot {subject} still needs.',
        cause: 'The slot retained more than max_slot_wal_keep_size.',
        advice: 'Drop the slot. Restore its consumer from the archive, or rebuild it.',
      },
      'zh-CN': {
        title: '复制槽已丢失 WAL',
        message: '{name} 已删除复制槽 {subject} 的消费者仍需要的 WAL。',
        cause: '该槽的保留量超过了 max_slot_wal_keep_size。',
        advice: '删除该槽。从归档补齐其消费者，或重建。',
      },
    },
  },
  {
    code: 'postgres.slot-timed-out',
    verb: 'drop-slot',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'An idle slot was invalidated',
        message: '{name} has invalidated the slot {subject} ({detail}).',
        cause: 'The slot was inactive for longer than idle_replication_slot_timeout.',
        advice:
          'Drop the slot. If its consumer is still needed, restore it from the archive or rebuild it, and raise the timeout.',
      },
      'zh-CN': {
        title: '空闲的复制槽已失效',
        message: '{name} 已使复制槽 {subject} 失效（{detail}）。',
        cause: '该槽不活跃的时间超过了 idle_replication_slot_timeout。',
        advice: '删除该槽。若仍需要其消费者，请从归档补齐或重建，并调高该超时。',
      },
    },
  },
  {
    code: 'postgres.slot-conflict',
    verb: 'drop-slot',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A logical slot was invalidated',
        message: '{name} has invalidated the slot {subject} ({detail}).',
        cause:
          'Its primary removed rows that the slot needs (rows_removed), or lowered wal_level (wal_level_insufficient).',
        advice:
          'Drop the slot and resynchronize its subscriber. Use hot_standby_feedback with a physical slot, and wal_level = logical.',
      },
      'zh-CN': {
        title: '逻辑复制槽已失效',
        message: '{name} 已使复制槽 {subject} 失效（{detail}）。',
        cause: '其主库清除了该槽所需的数据行（rows_removed），或调低了 wal_level（wal_level_insufficient）。',
        advice: '删除该槽并重新同步其订阅者。启用 hot_standby_feedback 并配合物理复制槽，且保持 wal_level = logical。',
      },
    },
  },
  {
    code: 'postgres.connections',
    verb: 'terminate',
    severity: 'warning',
    limit: { value: 0.8, unit: 'share' },
    pendingForMs: 10 * MINUTE_MS,
    source: MIXIN,
    translations: {
      en: {
        title: 'Connections are running out',
        message: '{value} of the connections of {name} are in use; the limit is {limit}.',
        cause: 'Clients leave connections open, or queries pile up behind a lock.',
        advice: 'Check pg_stat_activity. Use a pooler, or raise max_connections, on the standbys first.',
      },
      'zh-CN': {
        title: '连接即将耗尽',
        message: '{name} 的连接已使用 {value}；上限为 {limit}。',
        cause: '客户端未关闭连接，或查询因锁而堆积。',
        advice: '查看 pg_stat_activity。使用连接池，或调高 max_connections（先调备库）。',
      },
    },
  },
  {
    code: 'postgres.archiver',
    severity: 'warning',
    limit: null,
    pendingForMs: MINUTE_MS,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'WAL is not archived',
        message: '{name} fails to archive {detail}.',
        cause: 'archive_command fails: the archive may be full or unreachable.',
        advice: 'Read the log of the server. WAL piles up until the command works again.',
      },
      'zh-CN': {
        title: 'WAL 未能归档',
        message: '{name} 无法归档 {detail}。',
        cause: 'archive_command 执行失败：归档存储可能已满或无法访问。',
        advice: '查看服务器日志。在命令恢复之前，WAL 会不断堆积。',
      },
    },
  },
  {
    code: 'postgres.wraparound',
    severity: 'warning',
    limit: { value: 1e9, unit: 'count' },
    pendingForMs: MINUTE_MS,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Transaction IDs are running out',
        message: 'The oldest unfrozen id of {name} is {value} transactions old; writes stop at about 2.1 billion.',
        cause: 'An old transaction, a prepared one or a slot keeps vacuum from freezing rows.',
        advice: 'End what holds vacuum back, then run VACUUM in the oldest database.',
      },
      'zh-CN': {
        title: '事务 ID 即将耗尽',
        message: '{name} 最旧的未冻结 ID 已有 {value} 个事务之久；约 21 亿时写入将停止。',
        cause: '旧事务、预备事务或复制槽使 vacuum 无法冻结数据行。',
        advice: '结束阻碍 vacuum 的对象，然后在最旧的数据库中运行 VACUUM。',
      },
    },
  },
  {
    code: 'postgres.unlisted',
    severity: 'info',
    limit: null,
    pendingForMs: 30_000,
    source: QUORATE_SOURCE,
    opens: 'cluster-settings',
    translations: {
      en: {
        title: 'Possible members were not contacted',
        message: 'Further members may listen at {detail}. Quorate logs in there only if you add the address.',
        cause:
          'PostgreSQL does not report at which port a standby listens, and a password is not sent to a guessed address.',
        advice:
          'Choose “Add a member’s address” in the cluster’s menu, or run quorate cluster add-address. quorate observe takes several: postgres://HOST:PORT,HOST:PORT.',
      },
      'zh-CN': {
        title: '未联系可能的成员',
        message: '{detail} 上可能还有其他成员。只有在你添加该地址后，Quorate 才会登录。',
        cause: 'PostgreSQL 不报告备库监听的端口，而密码不会发往猜测的地址。',
        advice:
          '在集群菜单中选择“添加成员地址”，或运行 quorate cluster add-address。quorate observe 可接受多个地址：postgres://HOST:PORT,HOST:PORT。',
      },
    },
  },
  {
    code: 'postgres.pooler',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A pooler is in front',
        message: '{name} is reached through a connection pooler.',
        cause: 'The process ID that was announced at login is not that of the server.',
        advice: 'No action is needed. The pooler’s own limits are not observed.',
      },
      'zh-CN': {
        title: '前端有连接池',
        message: '{name} 经由连接池访问。',
        cause: '登录时通告的进程 ID 不是服务器的进程 ID。',
        advice: '无需处理。连接池自身的限制不在观测范围内。',
      },
    },
  },
  {
    code: 'postgres.table-copy',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A subscriber copies tables',
        message: 'A logical subscriber is copying tables from {name}.',
        cause: 'A subscription was created or refreshed.',
        advice: 'No action is needed. Each copy has a slot of its own, which is dropped when it ends.',
      },
      'zh-CN': {
        title: '订阅者正在复制表',
        message: '一个逻辑订阅者正在从 {name} 复制表。',
        cause: '有订阅刚被创建或刷新。',
        advice: '无需处理。每个表的复制都有自己的复制槽，完成后会自动删除。',
      },
    },
  },
]
