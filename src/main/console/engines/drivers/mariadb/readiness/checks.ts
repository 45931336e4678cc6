/** The readiness checks of MariaDB and Galera. MySQL shares those whose variables it has. */
import { HARMS, isSet, listOf, named, type Check, type Member, type ReadinessRules } from '../../../readiness'
import { quote } from '../operations/control'

const REPLICATION = '../replication-and-binary-log-system-variables/'
const SEMI_SYNC = '../semisynchronous-replication/'
const GALERA = '../galera-cluster-system-variables/'
/** MySQL does not tell which variables need a restart. */
const STATIC = named(`log_bin log_*_updates lower_case_table_names skip_* *_skip_errors innodb_(page_size|doublewrite)
  innodb_(force_recovery|autoinc_lock_mode|flush_method|ft_m*_token_size) ft_m* performance_schema* relay_log_recovery
  secure_file_priv disabled_storage_engines`)

const canPersist = (member: Member): boolean => member.get('persisted_globals_load') !== undefined
const isGalera = (member: Member): boolean => member.get('wsrep_on') === 'ON'
/** It replicates by the binary log alone. */
const isClassic = (it: Member): boolean =>
  !isGalera(it) && !it.get('group_replication_group_name') && it.group.length > 1
const semiSync = (it: Member | undefined, ...sides: readonly string[]): string | undefined =>
  sides.map((side) => `rpl_semi_sync_${side}_enabled`).find((name) => it?.get(name) !== undefined)
const waits = (it: Member | undefined): boolean => it?.get(semiSync(it, 'source', 'master') ?? '') === 'ON'

function assign(name: string, value: string, member: Member): string {
  const [, user, host = ''] = /^user\.(.*)@(.*)/.exec(name) ?? []
  if (user !== undefined) {
    const account = `${quote(user)}@${quote(host)}`
    return value === ''
      ? `-- create ${account} on the primary too, or drop it here, with sql_log_bin = 0`
      : `-- run their output from the primary here, with sql_log_bin = 0\nSHOW CREATE USER ${account}; SHOW GRANTS FOR ${account};`
  }
  if (name === 'plugins') return `-- with INSTALL PLUGIN and UNINSTALL PLUGIN, have exactly these: ${value}`
  if (name === 'system_time_zone') return `-- set the time zone of its host to ${value}, then restart it`
  if (name.startsWith('galera.')) return `-- in wsrep_provider_options, then restart it: ${name.slice(7)}=${value}`
  const literal = /^(-?[\d.]+|ON|OFF)$/.test(value) ? value : quote(value)
  const option = name === 'log_bin' ? name : `${name === 'time_zone' ? 'default_time_zone' : name} = ${literal}`
  if (member.sheet.setting(name)?.isStatic || STATIC.test(name))
    return `-- in the option file, then restart it: ${option}`
  return canPersist(member)
    ? `SET PERSIST ${name} = ${literal};`
    : `SET GLOBAL ${name} = ${literal};\n-- in the option file: ${option}`
}

export const saveAll = (it: Member, names: string): string =>
  listOf(names)
    .map((name) => assign(name, it.sheet.setting(name)?.digest ? '<VALUE>' : (it.get(name) ?? ''), it))
    .join('\n')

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
    fix: () => `-- remove binlog_${kind}_db from the option file, then restart it`,
    source: REPLICATION,
    onPromotion: 'differs',
  })),
  {
    code: 'statement-format',
    area: 'durability',
    of: ['binlog_format'],
    when: 'STATEMENT',
    harm: ['Statements that are not deterministic make its replicas diverge', '非确定性语句会使其副本的数据出现分歧'],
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
    fix: '<UNIQUE ID>',
    source: REPLICATION,
    onPromotion: 'fails',
  },
  {
    code: 'writable-replica',
    area: 'durability',
    of: ['read_only'],
    when: (it, value) => value === 'OFF' && isClassic(it) && it.leader !== undefined,
    harm: ['It accepts writes that the primary may never get', '它会接受主库可能永远收不到的写入'],
    fix: 'ON',
    source: '',
  },
  {
    code: 'restarts-writable',
    area: 'restart',
    of: ['saved read_only'],
    when: (it, value) => value === 'OFF' && isClassic(it) && it.leader !== undefined,
    harm: ['It accepts writes after a restart, beside the primary', '重启后它会与主库同时接受写入'],
    fix: (it) => assign('read_only', 'ON', it),
    source: '',
  },
  {
    code: 'returns-writable',
    severity: 'info',
    area: 'restart',
    of: ['saved read_only'],
    when: (it, value) => value === 'OFF' && isClassic(it) && it.isLeader,
    harm: ['After a failover it comes back as a second primary', '故障转移后它会作为第二个主库重新上线'],
    fix: () => '-- in the option file: read_only = ON',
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
    fix: (it, value) => {
      const clear = (name: string): string =>
        canPersist(it) ? `CHANGE REPLICATION FILTER ${name} = ();` : `SET GLOBAL ${name} = '';`
      const lines = listOf(value, '; ').map((each) => clear(each.replace(/=.*/, '')))
      return [
        'STOP REPLICA;',
        ...lines,
        'START REPLICA;',
        '-- remove it from the option file, and copy the data again',
      ].join('\n')
    },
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
    fix: () => '-- copy its data from the primary again',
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
    fix: (it) =>
      `STOP REPLICA;\nCHANGE ${canPersist(it) ? 'REPLICATION SOURCE TO SOURCE_AUTO_POSITION = 1' : 'MASTER TO MASTER_USE_GTID = slave_pos'};\nSTART REPLICA;`,
    source: REPLICATION,
  },
  {
    code: 'gtid-not-strict',
    severity: 'info',
    area: 'failover',
    of: ['gtid_strict_mode'],
    when: (it, value) => value === 'OFF' && isClassic(it),
    harm: ['Replication goes on after the binary logs have diverged', '二进制日志出现分歧后复制仍会继续'],
    fix: 'ON',
    source: '../gtid/',
  },
  {
    code: 'short-binlog-retention',
    area: 'restart',
    of: ['binlog_expire_logs_seconds'],
    when: (it, value) => Number(value) > 0 && Number(value) < 3_600 && !isGalera(it),
    harm: ['A replica that is away for longer needs a full copy', '离线更久的副本需要完整复制'],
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
    fix: () => '-- enable semi-synchronous replication on every member',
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
    fix: (it) =>
      (semiSync(it, side, former) ? '' : `INSTALL PLUGIN rpl_semi_sync_${side} SONAME 'semisync_${side}.so';\n`) +
      assign(semiSync(it, side, former) ?? `rpl_semi_sync_${side}_enabled`, 'ON', it),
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
    fix: (_, value) =>
      listOf(value)
        .map((table) => `ALTER TABLE ${table} ENGINE = InnoDB;`)
        .join('\n'),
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
    fix: () => '-- in the option file: wsrep_cluster_address = gcomm://<ALL NODES>',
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
  assign,
}
