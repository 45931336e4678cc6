/** Rules for the reasons why a primary rejects or blocks writes. */
import type { EngineRule } from '../../../../../contract/engines'

const QUORATE_SOURCE = 'Quorate'

export const WRITE_RULES: readonly EngineRule[] = [
  {
    code: 'postgres.read-only',
    severity: 'critical',
    limit: null,
    pendingForMs: 1_000,
    source: QUORATE_SOURCE,
    words: {
      en: {
        title: 'The primary is read-only',
        says: '{name} makes transactions read-only: default_transaction_read_only is on ({detail}).',
        cause:
          'Somebody set it for maintenance or a migration, or a hosting platform did because the disk is nearly full.',
        advice:
          'Find out why first. Then reset it with ALTER SYSTEM and pg_reload_conf(), or with ALTER DATABASE or ALTER ROLE and new connections.',
      },
      'zh-CN': {
        title: '主库处于只读状态',
        says: '{name} 上的事务均为只读：default_transaction_read_only 已开启（{detail}）。',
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
    words: {
      en: {
        title: 'Some sessions are read-only',
        says: 'On {name}, default_transaction_read_only is on for {detail}.',
        cause: 'ALTER DATABASE or ALTER ROLE set it for a database, or for a role that has the right to write.',
        advice: 'Reset it there, and reconnect the clients. Switch this rule off if it is intended.',
      },
      'zh-CN': {
        title: '部分会话为只读',
        says: '在 {name} 上，{detail} 的 default_transaction_read_only 已开启。',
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
    words: {
      en: {
        title: 'Read-only roles',
        says: 'Sessions of {detail} are read-only.',
        cause: 'ALTER ROLE set default_transaction_read_only for a role that was not seen to have the right to write.',
        advice: 'Nothing needs doing, unless that role is meant to write.',
      },
      'zh-CN': {
        title: '只读角色',
        says: '{detail} 的会话为只读。',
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
    words: {
      en: {
        title: 'A read-only server would go unnoticed',
        says: 'The monitoring role’s own default_transaction_read_only hides that of {name}.',
        cause: 'A session sees only the value that holds for itself.',
        advice:
          'Run ALTER ROLE … RESET default_transaction_read_only for the monitoring role. Quorate’s queries are read-only anyway.',
      },
      'zh-CN': {
        title: '无法发现服务器变为只读',
        says: '监控角色自身的 default_transaction_read_only 遮蔽了 {name} 的设置。',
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
    words: {
      en: {
        title: 'No transaction IDs are left',
        says: '{name} assigns no more transaction IDs, to prevent wraparound.',
        cause: 'An old transaction, a prepared one or a replication slot has kept vacuum from freezing rows.',
        advice:
          'End what holds vacuum back, then run VACUUM in the oldest database. A failover does not help: standbys have the same IDs.',
      },
      'zh-CN': {
        title: '事务 ID 已耗尽',
        says: '为防止回卷，{name} 不再分配事务 ID。',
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
    words: {
      en: {
        title: 'No multixact IDs are left',
        says: '{name} assigns no more multixact IDs, so writes that share a row lock fail.',
        cause:
          'An old or prepared transaction has kept vacuum from freezing multixacts. Checks of foreign keys need them.',
        advice: 'End the oldest transactions, then run VACUUM in the database with the highest mxid_age(datminmxid).',
      },
      'zh-CN': {
        title: '多事务 ID 已耗尽',
        says: '{name} 不再分配多事务 ID，需要共享行锁的写入会失败。',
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
    words: {
      en: {
        title: 'No connection is left',
        says: '{name} refuses new clients: all {detail} connections are in use.',
        cause:
          'Clients leave connections open, or queries pile up behind a lock. Sessions that are connected can still write.',
        advice:
          'Log in as a superuser and end idle sessions with pg_terminate_backend(). Use a pooler, or raise max_connections.',
      },
      'zh-CN': {
        title: '连接已耗尽',
        says: '{name} 拒绝新的客户端：{detail} 个连接已全部占用。',
        cause: '客户端未关闭连接，或查询因锁而堆积。已连接的会话仍可写入。',
        advice: '以超级用户登录，用 pg_terminate_backend() 结束空闲会话。使用连接池，或调高 max_connections。',
      },
    },
  },
  {
    code: 'postgres.commits-blocked',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: QUORATE_SOURCE,
    words: {
      en: {
        title: 'Commits are blocked',
        says: 'Commits on {name} wait for a synchronous standby that is connected and does not confirm them.',
        cause:
          'Its disk or its network is too slow, or synchronous_commit is remote_apply and its replay is delayed or held up by a query.',
        advice:
          'Look at that standby, or take it out of synchronous_standby_names. A commit whose wait is cancelled stays committed on the primary.',
      },
      'zh-CN': {
        title: '提交被阻塞',
        says: '{name} 上的提交在等待一个已连接却不作确认的同步备库。',
        cause: '其磁盘或网络太慢，或 synchronous_commit 为 remote_apply 而其重放被延迟或被查询阻碍。',
        advice: '检查该备库，或将它移出 synchronous_standby_names。等待被取消的提交在主库上仍然有效。',
      },
    },
  },
  {
    code: 'postgres.standby-overdue',
    severity: 'warning',
    limit: null,
    pendingForMs: 15_000,
    source: QUORATE_SOURCE,
    words: {
      en: {
        title: 'A synchronous standby may hang',
        says: 'Commits on {name} need {detail}, whose reply is overdue.',
        cause:
          'It hangs or is cut off, or its clock is behind, or its wal_receiver_status_interval is longer than the primary’s.',
        advice: 'Look at that standby. Add its address to the cluster if it is not listed.',
      },
      'zh-CN': {
        title: '同步备库可能已挂起',
        says: '{name} 上的提交需要 {detail} 确认，而其回复已逾期。',
        cause: '它已挂起或网络中断，或其时钟偏慢，或其 wal_receiver_status_interval 比主库的长。',
        advice: '检查该备库。若它不在成员列表中，请添加其地址。',
      },
    },
  },
]
