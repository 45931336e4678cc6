/** The readiness checks of MariaDB and Galera. MySQL shares those whose variables it has. */
import {
  HARMS,
  isSet,
  linesOf,
  named,
  NEEDS,
  note,
  type Check,
  type Fix,
  type Member,
  type ReadinessRules,
  type Words,
} from '#console/engines/readiness'
import { assign, atStart, canPersist, COPYABLE, isDeliberate, RAISABLE, saveAll } from './assign'

const REPLICATION = '../replication-and-binary-log-system-variables/'
const SEMI_SYNC = '../semisynchronous-replication/'
const GALERA = '../galera-cluster-system-variables/'
/** The default of both engines. */
const SEMI_SYNC_TIMEOUT_MS = 10_000
const TABLE = /`(?:[^`]|``)+`\.`(?:[^`]|``)+`(?=, |$)/g
const SAME_DATA: Words = [
  'First compare its data with the primary: where they differ, replication then stops.',
  '请先将其数据与主库比对：此后一旦遇到不一致，复制就会停止。',
]

const isGalera = (member: Member): boolean => member.get('wsrep_on') === 'ON'
/** It replicates by the binary log alone. */
const isClassic = (it: Member): boolean =>
  !isGalera(it) && !it.get('group_replication_group_name') && it.group.length > 1
const semiSync = (it: Member | undefined, ...sides: readonly string[]): string | undefined =>
  sides.map((side) => `rpl_semi_sync_${side}_enabled`).find((name) => it?.get(name) !== undefined)
const waits = (it: Member | undefined): boolean => it?.get(semiSync(it, 'source', 'master') ?? '') === 'ON'

function enableSemiSync(it: Member, side: string, former: string): Fix {
  const name = semiSync(it, side, former)
  if (name === undefined)
    return note(
      `First load the plug-in semisync_${side} on it, then enable it.`,
      `请先在其上加载插件 semisync_${side}，再启用它。`,
    )
  if (side === 'replica')
    return linesOf(
      assign(name, 'ON', it),
      note('It takes effect when its replication next connects.', '它会在复制下次连接时生效。'),
    )
  const prefix = name.replace(/enabled$/, '')
  const waitsAlone = !['slave', 'replica'].some((term) => it.get(`${prefix}wait_no_${term}`) === 'OFF')
  return waitsAlone && it.number(`${prefix}timeout`) > SEMI_SYNC_TIMEOUT_MS
    ? note(
        `Enable ${name} when you promote it. Until then, it would stall its replication for ${prefix}timeout.`,
        `请在提升它时再启用 ${name}。在此之前启用，会使其复制停顿 ${prefix}timeout 之久。`,
      )
    : assign(name, 'ON', it)
}

function followByGtid(it: Member): Fix {
  if (it.get('has GTIDs') !== 'true' || (canPersist(it) && it.leader?.get('gtid_mode') !== 'ON'))
    return note(
      'It first needs GTIDs: gtid_mode = ON on all members of MySQL, or a gtid_slave_pos on MariaDB.',
      '它需要先有 GTID：MySQL 须在所有成员上设置 gtid_mode = ON，MariaDB 须有 gtid_slave_pos。',
    )
  if (it.get('named channels') === 'true')
    return note('Switch each of its named channels to GTIDs separately.', '请将它的各个命名通道分别切换为 GTID。')
  const change = canPersist(it)
    ? 'REPLICATION SOURCE TO SOURCE_AUTO_POSITION = 1'
    : 'MASTER TO MASTER_USE_GTID = slave_pos'
  return [
    note(
      'Its GTID position must cover all the data that it has, or it applies old transactions again.',
      '其 GTID 位置必须涵盖它已有的全部数据，否则它会重复应用旧事务。',
    ),
    'STOP REPLICA;',
    `CHANGE ${change};`,
    'START REPLICA;',
  ]
}

const CHECKS: readonly Check[] = [
  {
    code: 'redo-not-flushed',
    area: 'durability',
    of: ['innodb_flush_log_at_trx_commit'],
    when: (it, value) => ['0', '2'].includes(value) && !isGalera(it),
    harm: HARMS.crash,
    fix: '1',
    source: '../innodb-system-variables/',
    onPromotion: 'differs',
  },
  {
    code: 'binlog-not-flushed',
    area: 'durability',
    of: ['sync_binlog'],
    when: (it, value) => value !== '1' && it.get('log_bin') === 'ON' && !isGalera(it),
    harm: [
      'A crash of the host loses transactions from its binary log that replicas may have',
      '主机崩溃会使其二进制日志丢失副本可能已有的事务',
    ],
    fix: '1',
    source: REPLICATION,
    onPromotion: 'differs',
  },
  {
    code: 'no-doublewrite',
    area: 'durability',
    of: ['innodb_doublewrite'],
    when: 'OFF',
    harm: HARMS.corruption,
    fix: 'ON',
    source: '../innodb-system-variables/',
    onPromotion: 'differs',
  },
  {
    code: 'no-binlog',
    area: 'failover',
    of: ['log_bin'],
    when: (it, value) => value === 'OFF' && isClassic(it),
    harm: ['No replica could follow it', '没有副本能够跟随它'],
    needs: [
      'Its volume must have room for the binary log. Remove skip_log_bin, if it has that.',
      '其存储卷必须有空间容纳二进制日志。如有 skip_log_bin，请将其删除。',
    ],
    fix: 'ON',
    source: REPLICATION,
    onPromotion: 'fails',
  },
  ...['slave', 'replica'].flatMap((term): Check[] => [
    {
      code: `no-${term}-updates`,
      area: 'failover',
      of: [`log_${term}_updates`],
      when: (it, value) => value === 'OFF' && isClassic(it),
      harm: [
        'After its promotion, a replica that lags cannot get what it missed',
        '它被提升后，落后的副本无法获取缺失的事务',
      ],
      needs: NEEDS.disk,
      fix: 'ON',
      source: REPLICATION,
      onPromotion: 'differs',
    },
    {
      code: `${term}-skips-errors`,
      area: 'durability',
      of: [`${term}_skip_errors`],
      when: (_, value) => !['OFF', ''].includes(value),
      harm: ['Its data can diverge without any error', '其数据可能在没有任何报错的情况下出现分歧'],
      needs: SAME_DATA,
      fix: 'OFF',
      source: REPLICATION,
      onPromotion: 'differs',
    },
    {
      code: `${term}-idempotent`,
      area: 'durability',
      of: [`${term}_exec_mode`],
      when: 'IDEMPOTENT',
      harm: ['Its data can diverge without any error', '其数据可能在没有任何报错的情况下出现分歧'],
      needs: SAME_DATA,
      fix: 'STRICT',
      source: REPLICATION,
      onPromotion: 'differs',
    },
    {
      code: `${term}-stays-stopped`,
      severity: 'info',
      area: 'restart',
      of: [`skip_${term}_start`],
      when: (it, value) => value === 'ON' && isClassic(it) && !it.isLeader,
      harm: ['It does not replicate after a restart', '重启后它不会开始复制'],
      needs: [
        'Keep it if a manager or a script starts its replication.',
        '如果其复制由管理器或脚本启动，请保留该设置。',
      ],
      fix: 'OFF',
      source: REPLICATION,
    },
  ]),
  ...['do', 'ignore'].map((kind): Check => ({
    code: `binlog-${kind}-db`,
    area: 'durability',
    of: [`binlog_${kind}_db`],
    when: isSet,
    harm: ['While it is the primary, some databases are not replicated', '它作为主库时，部分数据库不会被复制'],
    fix: note(
      `The replicas first need a copy of the databases that it leaves out. Then remove binlog_${kind}_db from its options, and restart it.`,
      `副本需要先拥有被它略过的数据库的拷贝。然后从其选项中删除 binlog_${kind}_db 并重启。`,
    ),
    source: REPLICATION,
    onPromotion: 'differs',
  })),
  {
    code: 'statement-format',
    area: 'durability',
    of: ['binlog_format'],
    when: 'STATEMENT',
    harm: ['Statements that are not deterministic make its replicas diverge', '非确定性语句会使其副本的数据出现分歧'],
    needs: [
      'Change the replicas before the primary: one with STATEMENT may reject row events.',
      '请先改副本，再改主库：仍为 STATEMENT 的副本可能拒绝行事件。',
    ],
    fix: 'ROW',
    source: REPLICATION,
    onPromotion: 'differs',
  },
  {
    code: 'same-server-id',
    severity: 'critical',
    area: 'failover',
    of: ['server_id'],
    when: (it, value) => !isGalera(it) && it.group.some((each) => each !== it && each.get('server_id') === value),
    harm: ['These members cannot replicate from each other', '这些成员之间无法相互复制'],
    fix: note(
      'Give all but one of them a server_id that no server has had. Leave that of the primary.',
      '除其中一个外，请为其余成员各设置一个从未用过的 server_id。不要改动主库的值。',
    ),
    source: REPLICATION,
    onPromotion: 'fails',
  },
  {
    code: 'writable-replica',
    area: 'durability',
    of: ['read_only'],
    when: (it, value) => value === 'OFF' && isClassic(it) && it.leader !== undefined,
    harm: ['It accepts writes that the primary may never get', '它会接受主库可能永远收不到的写入'],
    needs: ['First move any client that writes there to the primary.', '请先将在其上写入的客户端迁移到主库。'],
    fix: 'ON',
    source: '',
  },
  {
    code: 'restarts-writable',
    area: 'restart',
    of: ['saved read_only'],
    when: (it, value) => value === 'OFF' && isClassic(it) && it.leader !== undefined,
    harm: ['It accepts writes after a restart, beside the primary', '重启后它会与主库同时接受写入'],
    fix: (it) => atStart('read_only', 'ON', it),
    source: '',
  },
  {
    code: 'returns-writable',
    severity: 'info',
    area: 'restart',
    of: ['saved read_only'],
    when: (it, value) => value === 'OFF' && isClassic(it) && it.isLeader,
    harm: ['After a failover it comes back as a second primary', '故障转移后它会作为第二个主库重新上线'],
    needs: [
      'After each restart, writes then stop until you or a manager turn read_only off.',
      '此后每次重启，写入都会停止，直到你或管理器关闭 read_only。',
    ],
    fix: (it) => atStart('read_only', 'ON', it),
    source: '',
  },
  {
    code: 'filtered-replica',
    severity: 'critical',
    area: 'durability',
    of: ['replication filters'],
    when: (it, value) => value !== '' && !it.isLeader,
    title: ['Replication is filtered on {members}: {value}', '{members} 的复制带有过滤规则：{value}'],
    harm: ['Its promotion loses the data that it leaves out', '提升它会丢失被过滤掉的数据'],
    fix: note(
      'Remove the filters from its options, and rebuild it. Removing them alone hides that data is missing, and can stop its replication.',
      '请从其选项中删除过滤规则并重建它。只删除规则会掩盖数据缺失，还可能使其复制停止。',
    ),
    source: REPLICATION,
    onPromotion: 'destroys',
  },
  {
    code: 'errant-transactions',
    area: 'failover',
    of: ['errant transactions'],
    when: isSet,
    title: ['Errant transactions exist on {members}', '{members} 上存在游离事务'],
    harm: [
      'After its promotion, the others apply them or stop replicating',
      '它被提升后，其他成员会应用这些事务或停止复制',
    ],
    fix: note(
      'Save what you need of these transactions, and rebuild it from the primary.',
      '请先保存这些事务中需要的内容，再从主库重建它。',
    ),
    source: REPLICATION,
    onPromotion: 'differs',
  },
  {
    code: 'no-gtid-position',
    area: 'failover',
    of: ['by position'],
    when: 'true',
    title: ['Replication goes by file position, not by GTID, on {members}', '{members} 按文件位置而非 GTID 复制'],
    harm: ['It cannot find its place in the log of a new primary', '它无法在新主库的日志中找到自己的位置'],
    fix: followByGtid,
    source: REPLICATION,
  },
  {
    code: 'gtid-not-strict',
    severity: 'info',
    area: 'failover',
    of: ['gtid_strict_mode'],
    when: (it, value) => value === 'OFF' && isClassic(it),
    harm: ['Replication goes on after the binary logs have diverged', '二进制日志出现分歧后复制仍会继续'],
    needs: [
      'First check that only the primary writes: a GTID out of order then stops replication.',
      '请先确认只有主库在写入：此后乱序的 GTID 会使复制停止。',
    ],
    fix: 'ON',
    source: '../gtid/',
  },
  {
    code: 'short-binlog-retention',
    area: 'restart',
    of: ['binlog_expire_logs_seconds'],
    when: (it, value) => Number(value) > 0 && Number(value) < 3_600 && !isGalera(it),
    harm: ['A replica that is away for longer needs a full copy', '离线更久的副本需要完整复制'],
    needs: ['Its volume must have room for a week of binary logs.', '其存储卷必须能容纳一周的二进制日志。'],
    fix: '604800',
    source: REPLICATION,
  },
  {
    code: 'asynchronous',
    severity: 'info',
    area: 'durability',
    of: ['log_bin'],
    when: (it) => it.isLeader && isClassic(it) && !waits(it),
    title: ['Replication is asynchronous', '复制是异步的'],
    harm: HARMS.asynchronous,
    fix: note(
      'Enable semi-synchronous replication on every member, the replicas first.',
      '请在每个成员上启用半同步复制，先从副本开始。',
    ),
    source: SEMI_SYNC,
  },
  ...[
    ['source', 'master'],
    ['replica', 'slave'],
  ].map(([side = '', former = '']): Check => ({
    code: `no-semi-sync-${side}`,
    area: 'durability',
    of: ['version', `rpl_semi_sync_${side}_enabled`, `rpl_semi_sync_${former}_enabled`],
    when: (it) => waits(it.leader) && !it.isExcluded && it.get(semiSync(it, side, former) ?? '') !== 'ON',
    title: [
      `Semi-synchronous replication is not enabled for the ${side} role on {members}`,
      `{members} 未以 ${side} 角色启用半同步复制`,
    ],
    harm: [
      'After a failover, commits may no longer be confirmed by a replica',
      '故障转移后，提交可能不再得到副本的确认',
    ],
    fix: (it) => enableSemiSync(it, side, former),
    source: SEMI_SYNC,
    onPromotion: 'differs',
  })),
  ...['master', 'source'].map((term): Check => ({
    code: `${term}-waits-after-commit`,
    area: 'durability',
    of: [`rpl_semi_sync_${term}_wait_point`],
    when: (it, value) => value === 'AFTER_COMMIT' && waits(it),
    harm: ['Clients can read a commit that a failover then loses', '客户端可能读到随后在故障转移中丢失的提交'],
    fix: 'AFTER_SYNC',
    source: SEMI_SYNC,
  })),
  {
    code: 'unsafe-tables',
    area: 'durability',
    of: ['unsafe tables'],
    when: isSet,
    title: ['Tables use MyISAM or MEMORY: {value}', '以下表使用 MyISAM 或 MEMORY：{value}'],
    harm: ['They can lose rows in a crash, a restart or a copy', '它们在崩溃、重启或复制时可能丢失数据'],
    needs: [
      'Run each once, on a member that takes writes. It copies the table, and blocks writes to it meanwhile.',
      '每条语句只需在可写成员上运行一次。它会复制整张表，期间阻塞对该表的写入。',
    ],
    fix: (_, value) => (value.match(TABLE) ?? []).map((table) => `ALTER TABLE ${table} ENGINE = InnoDB;`),
    source: '../innodb-system-variables/',
  },
  {
    code: 'possibly-unsaved',
    severity: 'info',
    area: 'restart',
    of: ['set at run time'],
    when: isSet,
    title: ['Set at run time on {members}: {value}', '{members} 上在运行时设置了：{value}'],
    harm: ['A restart undoes it, unless the file was edited too', '除非同时修改了配置文件，否则重启会撤销该变更'],
    fix: saveAll,
    source: '',
  },
  {
    code: 'bootstraps-again',
    severity: 'critical',
    area: 'restart',
    of: ['wsrep_cluster_address'],
    when: 'gcomm://',
    harm: [
      'After a restart it does not rejoin, and may found a second cluster',
      '重启后它不会重新加入，并可能另建一个集群',
    ],
    fix: note(
      'In its options, list all nodes in wsrep_cluster_address. Do not change the running value.',
      '请在其选项的 wsrep_cluster_address 中列出所有节点。不要修改运行值。',
    ),
    source: GALERA,
  },
  ...['ignore_sb', 'ignore_quorum'].map((name): Check => ({
    code: name.replace('_', '-'),
    severity: 'critical',
    area: 'failover',
    of: [`galera.pc.${name}`],
    when: 'true',
    harm: ['Both sides of a partition can accept writes', '网络分区的两侧都可能接受写入'],
    fix: 'false',
    source: GALERA,
  })),
]

export const RULES: ReadinessRules = {
  checks: CHECKS,
  docs: 'https://mariadb.com/kb/en/server-system-variables/',
  comment: '--',
  expected:
    named(`server_(id|uid|uuid) hostname report_* (|admin_|extra_|mysqlx_)port *socket *_address *dir *_directory *_path
    (pid|general_log|slow_query_log|log_slow_query|relay_log_info)_file *_basename (log_bin|relay_log)_index relay_log log_error
    (|admin_|mysqlx_)ssl_(ca|cert|key) read_only super_read_only version* innodb_version build_id gtid_domain_id
    auto_increment_offset rpl_semi_sync_*_enabled replicate_*_(db|table) skip_*_start wsrep_(node_name|sst_donor|provider)
    group_replication_(member_weight|group_seeds|bootstrap_group) galera.(base_*|*addr|*.dir|gcache.name|*.segment|pc.weight)
    galera.(ist.recv_bind|socket.ssl_(ca|cert|key))`),
  harmless:
    named(`general_log slow_* log_(slow|error|queries|throttle)_* log_(output|warnings|timestamps) long_query_time
    performance_schema* relay_log_* sync_(relay|master|source)_* (slave|replica)_(parallel|net|pending|checkpoint)_* back_log
    host_cache_size thread_(cache|pool)_size open_files_limit table_*_cache innodb_(open_files|print_*|monitor_*|*_threads)
    innodb_(page_cleaners|buffer_pool_(chunk_size|instances|dump_*|load_*)) clone_* temptable_max_ram`),
  limits: named(
    'max_connections max_allowed_packet innodb_buffer_pool_size binlog_expire_logs_seconds expire_logs_days',
  ),
  harms: [
    [
      named('user.* require_secure_transport skip_name_resolve tls_version have_ssl init_connect'),
      'logins',
      HARMS.logins,
    ],
    [
      named('sql_* *time_zone character_set_* collation_* lower_case_* *_isolation autocommit group_concat_*'),
      'drift',
      HARMS.results,
    ],
    [named('max_(connections|user_connections|allowed_packet|prepared_stmt_count)'), 'capacity', HARMS.capacity],
    [named('*wait_timeout interactive_timeout max_(execution|statement)_time'), 'drift', HARMS.timeouts],
    [
      named('event_scheduler'),
      'drift',
      ['A promotion changes whether scheduled events run', '提升会改变定时事件是否运行'],
    ],
  ],
  copyable: COPYABLE,
  raisable: RAISABLE,
  needs: [
    [named('*ssl* tls_* require_secure_transport'), NEEDS.certificate],
    [named('plugins'), NEEDS.library],
    [named('*_buffer_size innodb_buffer_pool_size *_table_size max_connections'), NEEDS.memory],
    [
      named('sql_mode time_zone'),
      [
        'Save it only if the server accepts the statement, or it does not start again.',
        '只有在服务器接受该语句后才可保存，否则它将无法再次启动。',
      ],
    ],
    [
      named('lower_case_table_names innodb_page_size'),
      [
        'The data directory depends on it, so a change needs a new copy of the data.',
        '数据目录依赖于该值，修改它需要重新复制数据。',
      ],
    ],
    [named('system_time_zone'), ['It is the time zone of its host.', '这是其主机的时区。']],
    [
      named('user.*'),
      [
        'SHOW CREATE USER and SHOW GRANTS print an account. Run their output with sql_log_bin = 0 where it should exist.',
        'SHOW CREATE USER 和 SHOW GRANTS 可输出账号定义。请在应有该账号的成员上以 sql_log_bin = 0 运行其输出。',
      ],
    ],
  ],
  assign,
  isDeliberate,
}
