/** The readiness checks of PostgreSQL. */
import { HARMS, isSet, lacking, listOf, named, type Check, type Member, type ReadinessRules } from '../../../readiness'
import { listedCount, requiredCount } from '../operations/sync-names'

const WAL = 'runtime-config-wal.html'
const REPLICATION = 'runtime-config-replication.html'
const SYNC = 'synchronous_standby_names'
/** A standby needs at least its primary's value. */
export const STANDBY_LIMITS =
  'max_connections max_prepared_transactions max_locks_per_transaction max_wal_senders max_worker_processes'
/** ALTER SYSTEM takes their elements one by one. */
const LISTS = named('search_path *_preload_libraries temp_tablespaces unix_socket_directories')

const literal = (value: string): string => `'${value.replaceAll("'", "''")}'`

function assign(name: string, value: string, member: Member): string {
  if (name.startsWith('pg_hba.'))
    return ['-- in pg_hba.conf, with their options:', ...listOf(value, '; ').map((rule) => `--   ${rule}`)]
      .concat('SELECT pg_reload_conf();')
      .join('\n')
  if (name === 'collation_versions') return `-- install the C library and ICU of the primary: ${value}`
  if (name === 'data_checksums') return `-- stop it, and run pg_checksums --${value === 'on' ? 'enable' : 'disable'}`
  const { isStatic, origin, value: running } = member.sheet.setting(name) ?? {}
  const parts = LISTS.test(name) ? value.split(',').map((each) => each.trim().replace(/^"(.*)"$/, '$1')) : [value]
  return [
    // An empty element would name a library, and keep the server from starting.
    LISTS.test(name) && value === ''
      ? `ALTER SYSTEM RESET ${name}; -- and remove it from postgresql.conf`
      : `ALTER SYSTEM SET ${name} = ${parts.map(literal).join(', ')};`,
    'SELECT pg_reload_conf();',
    ...(origin === 'command line' ? ['-- remove it from the command line of the server'] : []),
    ...((isStatic || origin === 'command line') && running !== value ? ['-- then restart it'] : []),
  ].join('\n')
}

const standbyName = (member: Member): string => member.get('standby name') || member.get('cluster_name') || ''
const othersOf = (member: Member): Member[] => member.group.filter((each) => each !== member)
const isArchiving = (member: Member | undefined): boolean =>
  ['archive_command', 'archive_library'].some((name) => !['', '(disabled)'].includes(member?.get(name) ?? '')) &&
  member?.get('archive_mode') !== 'off'

function waitForOthers(member: Member): string {
  const names = othersOf(member).map(standbyName)
  const listed = names.includes('') ? '*' : names.map((each) => `"${each}"`).join(', ')
  return assign(SYNC, `ANY ${requiredCount(member.leader?.get(SYNC) || '*')} (${listed})`, member)
}

/** These hold under a manager too. */
export const SERVER_CHECKS: readonly Check[] = [
  ...['fsync', 'full_page_writes'].map((name): Check => ({
    code: `${name.replaceAll('_', '-')}-off`,
    severity: 'critical',
    area: 'durability',
    of: [name],
    when: 'off',
    harm: HARMS.corruption,
    fix: 'on',
    source: WAL,
    onPromotion: 'differs',
  })),
  {
    code: 'synchronous-commit-off',
    area: 'durability',
    of: ['synchronous_commit'],
    when: ({ sheet }, value) => value === 'off' && !sheet.setting('synchronous_commit')?.origin?.endsWith('user'),
    harm: ['A crash loses the last acknowledged commits', '崩溃会丢失最近已确认的提交'],
    fix: 'on',
    source: 'wal-async-commit.html',
    onPromotion: 'differs',
  },
  ...['zero_damaged_pages', 'ignore_checksum_failure', 'ignore_invalid_pages'].map((name): Check => ({
    code: name.replaceAll('_', '-'),
    area: 'durability',
    of: [name],
    when: 'on',
    harm: ['Damaged data is passed over, and can spread', '损坏的数据会被忽略，并可能扩散'],
    fix: 'off',
    source: 'runtime-config-developer.html',
    onPromotion: 'differs',
  })),
  ...STANDBY_LIMITS.split(' ').map((name): Check => ({
    code: `too-low.${name}`,
    severity: 'critical',
    area: 'restart',
    of: [name],
    when: ({ sheet, leader }, value) =>
      Math.min(Number(value), parseInt(sheet.setting(name)?.saved ?? '') || Infinity) < (leader?.number(name) ?? 0),
    title: [
      `The running or saved ${name} of {members} is below the primary's`,
      `{members} 上 ${name} 的运行值或保存值低于主库`,
    ],
    harm: ['With that value it replays nothing, and does not start', '使用该值时它无法回放，也无法启动'],
    source: 'hot-standby.html#HOT-STANDBY-ADMIN',
  })),
  {
    code: 'read-only-successor',
    severity: 'critical',
    area: 'failover',
    of: ['default_transaction_read_only'],
    when: ({ leader }, value) => value === 'on' && leader?.get('default_transaction_read_only') === 'off',
    harm: HARMS.readOnly,
    source: 'runtime-config-client.html',
    onPromotion: 'fails',
  },
  {
    code: 'archiving-stops',
    area: 'backups',
    of: ['archive_mode', 'archive_command'],
    when: (it) => isArchiving(it.leader) && !isArchiving(it),
    title: [
      'archive_mode or archive_command is off on {members}',
      '{members} 上未启用 archive_mode 或 archive_command',
    ],
    harm: ['WAL archiving ends with its promotion', '它被提升后 WAL 归档即告中断'],
    fix: (it) => {
      const name = it.leader?.get('archive_library') ? 'archive_library' : 'archive_command'
      const { value = '', digest } = it.leader?.sheet.setting(name) ?? {}
      return `${assign(name, digest ? '<VALUE>' : value, it)}\n${assign('archive_mode', 'on', it)}`
    },
    source: 'continuous-archiving.html',
    onPromotion: 'differs',
  },
  {
    code: 'archive-without-command',
    area: 'capacity',
    of: ['archive_mode', 'archive_command'],
    when: (it, value) => value !== 'off' && !isArchiving(it) && !isArchiving(it.leader),
    title: [
      'archive_mode is on without an archive_command on {members}',
      '{members} 启用了 archive_mode，但没有 archive_command',
    ],
    harm: ['As the primary it keeps all WAL, until its disk is full', '作为主库时它会保留全部 WAL，直至磁盘写满'],
    fix: (it) => assign('archive_command', '<COMMAND>', it),
    source: WAL,
    onPromotion: 'differs',
  },
  {
    code: 'archives-differ',
    area: 'backups',
    of: ['archive_command'],
    when: (it, value) => isArchiving(it) && isArchiving(it.leader) && value !== it.leader?.get('archive_command'),
    harm: ['After its promotion, WAL may no longer reach the archive', '它被提升后，WAL 可能不再进入原归档'],
    source: 'continuous-archiving.html',
    onPromotion: 'differs',
  },
  {
    code: 'no-rewind',
    area: 'failover',
    of: ['wal_log_hints', 'data_checksums'],
    when: (it, value) => value === 'off' && it.get('data_checksums') === 'off' && it.group.length > 1,
    harm: [
      'pg_rewind cannot rejoin it after a failover, so it needs a full copy',
      '故障转移后无法用 pg_rewind 重新加入，需要完整复制',
    ],
    fix: 'on',
    source: 'app-pgrewind.html',
  },
  {
    code: 'replay-blockable',
    area: 'failover',
    of: ['max_standby_streaming_delay'],
    when: (it, value) => value === '-1' && !it.isExcluded,
    harm: ['One open transaction can block its replay and its promotion', '一个未结束的事务就能阻塞其回放和提升'],
    fix: '30s',
    source: 'hot-standby.html#HOT-STANDBY-CONFLICT',
    onPromotion: 'differs',
  },
  {
    code: 'fixed-timeline',
    area: 'failover',
    of: ['recovery_target_timeline'],
    when: (it, value) => !it.isLeader && value !== 'latest',
    harm: ['It would not follow a new primary', '它不会跟随新的主库'],
    fix: 'latest',
    source: 'warm-standby.html',
  },
  {
    code: 'delayed-standby',
    severity: 'info',
    area: 'failover',
    of: ['recovery_min_apply_delay'],
    when: (it, value) => !it.isLeader && value !== '0',
    harm: ['Its promotion must first replay what it has held back', '它被提升前必须先回放所有延迟的日志'],
    fix: '0',
    source: REPLICATION,
  },
  ...['max_wal_senders', 'max_replication_slots'].map((name): Check => ({
    code: `too-few.${name}`,
    area: 'capacity',
    of: [name],
    when: ({ leader }, value) =>
      Number(value) <
      (name === 'max_wal_senders' ? ['senders'] : ['physical_slots', 'logical_slots']).flatMap((each) =>
        listOf(leader?.get(each)),
      ).length,
    harm: ['Not all standbys and subscribers could follow it', '并非所有备库和订阅者都能跟随它'],
    source: REPLICATION,
    onPromotion: 'differs',
  })),
  {
    code: 'no-replication-rule',
    area: 'failover',
    of: ['pg_hba.replication'],
    when: ({ leader }, value) => {
      const reach = (rules = ''): number =>
        Math.max(
          0,
          ...listOf(rules, '; ').map((it) => (it.endsWith('reject') ? 0 : / (127\.0\.0\.1|::1) /.test(it) ? 1 : 2)),
        )
      return reach(value) < reach(leader?.get('pg_hba.replication'))
    },
    title: ['pg_hba.conf admits no standby on {members}', '{members} 的 pg_hba.conf 不允许备库连接'],
    harm: ['No standby could follow it', '没有备库能够跟随它'],
    source: 'auth-pg-hba-conf.html',
    onPromotion: 'differs',
  },
  {
    code: 'local-only',
    area: 'logins',
    of: ['listen_addresses'],
    when: ({ leader }, value) => {
      const local = /^((localhost|127\.[\d.]+|::1)[, ]*)*$/
      return local.test(value) && !local.test(leader?.get('listen_addresses') ?? '')
    },
    harm: HARMS.logins,
    fix: '*',
    source: 'runtime-config-connection.html',
    onPromotion: 'differs',
  },
  ...[
    ['invalid-configuration', 'configuration errors', 'pg_file_settings'],
    ['invalid-hba', 'pg_hba.conf errors', 'pg_hba_file_rules'],
  ].map(([code = '', name = '', view = '']): Check => ({
    code,
    severity: 'critical',
    area: 'restart',
    of: [name],
    when: isSet,
    title: [`${view} has errors on {members}`, `{members} 的 ${view} 中有错误`],
    harm: ['It would not start again', '它将无法再次启动'],
    fix: () => `SELECT * FROM ${view} WHERE error IS NOT NULL; -- correct these lines`,
    source: `view-${view.replaceAll('_', '-')}.html`,
  })),
  {
    code: 'missing-extension',
    area: 'versions',
    of: ['extensions'],
    when: (it) => lacking(it, 'extensions').length > 0,
    title: ['An extension in use is not installed on {members}', '{members} 上未安装正在使用的扩展'],
    harm: ['Its functions and types fail after a promotion', '提升后其函数和类型将无法使用'],
    fix: (it) => `-- install the packages of ${lacking(it, 'extensions').join(', ')}`,
    source: 'warm-standby.html',
    onPromotion: 'differs',
  },
  {
    code: 'unlogged-tables',
    area: 'durability',
    of: ['unlogged tables'],
    when: isSet,
    title: ['Unlogged tables exist in {value}', '存在无日志表：{value}'],
    harm: ['They are empty after a failover or a crash', '故障转移或崩溃后这些表将为空'],
    fix: (_, value) =>
      listOf(value, '; ')
        .map((each) => each.split(': '))
        .flatMap(([database, tables]) => listOf(tables).map((it) => `ALTER TABLE ${it} SET LOGGED; -- in ${database}`))
        .join('\n'),
    source: 'sql-createtable.html#SQL-CREATETABLE-UNLOGGED',
    onPromotion: 'any',
  },
]

export const MISSING_SLOT: Check = {
  code: 'missing-logical-slot',
  area: 'failover',
  of: ['logical_slots'],
  when: (it) => !it.isExcluded && lacking(it, 'logical_slots').length > 0,
  title: ['The logical slot {missing} is missing on {members}', '{members} 上缺少逻辑复制槽 {missing}'],
  harm: ['Its subscriber stops after a failover, and can miss changes', '故障转移后其订阅者会停止，并可能漏掉变更'],
  fix: (it) =>
    it.get('sync_replication_slots') === undefined
      ? '-- slots fail over from PostgreSQL 17 on, or with the extension pg_failover_slots'
      : [
          '-- on the subscriber: ALTER SUBSCRIPTION … SET (failover = true); primary_conninfo needs a dbname',
          assign('hot_standby_feedback', 'on', it),
          assign('sync_replication_slots', 'on', it),
        ].join('\n'),
  source: 'logical-replication-failover.html',
  onPromotion: 'differs',
}

/** A manager takes care of these. */
const REPLICATION_CHECKS: readonly Check[] = [
  MISSING_SLOT,
  {
    code: 'asynchronous',
    severity: 'info',
    area: 'durability',
    of: [SYNC],
    when: (it, value) => it.isLeader && value === '' && it.group.length > 1,
    title: ['Replication is asynchronous', '复制是异步的'],
    harm: HARMS.asynchronous,
    fix: (it) =>
      (it.group.length > 2 ? '' : '-- add a second standby first, or the loss of this one stops writes\n') +
      waitForOthers(it),
    source: 'warm-standby.html#SYNCHRONOUS-REPLICATION',
  },
  {
    code: 'synchronous-ends',
    area: 'durability',
    of: [SYNC],
    when: (it, value) => {
      const now = it.leader?.get(SYNC)
      return !!now && !it.isExcluded && (value === '' || requiredCount(value) < requiredCount(now))
    },
    harm: [
      'After its promotion, commits wait for fewer standbys, or none',
      '它被提升后，提交等待的备库会减少，甚至不再等待',
    ],
    fix: waitForOthers,
    source: REPLICATION,
    onPromotion: 'differs',
  },
  {
    code: 'commits-would-wait',
    area: 'failover',
    of: [SYNC],
    when: (it, value) => {
      if (it.leader === undefined || value === '' || it.isExcluded) return false
      const names = othersOf(it).map((each) => standbyName(each) || 'walreceiver')
      const unpolled = listOf(it.leader.get('senders')).filter((each) => ![...names, standbyName(it)].includes(each))
      // A list of all members has the name that the primary will take as a standby, which is not known yet.
      const listsAll = listedCount(value, [standbyName(it)]) > 0 && value.split(',').length >= it.group.length
      const isUnnamed = listsAll && listedCount(value, [standbyName(it.leader)]) === 0
      return listedCount(value, [...names, ...unpolled]) + Number(isUnnamed) < requiredCount(value)
    },
    harm: [
      'After its promotion, commits would wait for standbys that do not exist',
      '它被提升后，提交会等待并不存在的备库',
    ],
    fix: (it) => (it.leader?.get(SYNC) ? waitForOthers(it) : assign(SYNC, '', it)),
    source: REPLICATION,
    onPromotion: 'fails',
  },
  {
    code: 'no-wal-retention',
    area: 'restart',
    of: ['primary_slot_name', 'wal_keep_size'],
    when: (it, value) => value === '' && it.get('restore_command') === '' && it.leader?.get('wal_keep_size') === '0',
    harm: [
      'The primary keeps no WAL for it, so it may need a full copy after a restart',
      '主库不为它保留 WAL，重启后可能需要完整复制',
    ],
    fix: (it) => `-- on every member\n${assign('wal_keep_size', '1GB', it)}`,
    source: 'warm-standby.html#STREAMING-REPLICATION-SLOTS',
  },
  {
    code: 'unused-slot',
    area: 'capacity',
    of: ['unused_slots', 'max_slot_wal_keep_size'],
    when: (it, value) =>
      value !== '' &&
      it.get('max_slot_wal_keep_size') === '-1' &&
      it.group.every(({ sheet }) => sheet.settings.size > 0),
    title: ['The slot {value} has no consumer on {members}', '{members} 上的复制槽 {value} 没有消费者'],
    harm: ['It keeps WAL until the disk is full', '它会一直保留 WAL，直至磁盘写满'],
    fix: (it) => assign('max_slot_wal_keep_size', '10GB', it),
    source: REPLICATION,
  },
]

export const EXPECTED = `port listen_addresses cluster_name data_directory* config_file hba_file ident_file external_pid_file
  unix_socket_* ssl_(cert|key)_file primary_conninfo primary_slot_name in_hot_standby promote_trigger_file restore_command
  recovery_(target_timeline|min_apply_delay|end_command) archive_(mode|command|cleanup_command) log_directory log_filename
  ${SYNC} synchronized_standby_slots sync_replication_slots server_version* shared_memory_size* num_os_semaphores
  huge_pages_status stats_temp_directory application_name pg_hba.replication`

export const RULES: ReadinessRules = {
  checks: [...SERVER_CHECKS, ...REPLICATION_CHECKS],
  docs: 'https://www.postgresql.org/docs/current/runtime-config.html',
  comment: '--',
  expected: named(EXPECTED),
  harmless: named(`log_* logging_collector syslog_* event_source debug_p* update_process_title track_(io|wal_io)_timing
    hot_standby* max_standby_* wal_receiver_* wal_retrieve_* recovery_prefetch bgwriter_* checkpoint_* huge_page* wal_buffers
    (commit_timestamp|subtransaction|transaction)_buffers auto_explain.* pg_stat_statements.* ssl_(ca|crl)_file`),
  limits: named(`${STANDBY_LIMITS} max_replication_slots`),
  harms: [
    [named('pg_hba.conf ssl ssl_*_version password_encryption'), 'logins', HARMS.logins],
    [named('(statement|lock|transaction|idle_*)_timeout'), 'drift', HARMS.timeouts],
    [
      named('TimeZone DateStyle IntervalStyle search_path bytea_output lc_* default_* standard_*'),
      'drift',
      HARMS.results,
    ],
    [named('max_connections *reserved_connections temp_file_limit'), 'capacity', HARMS.capacity],
    [
      named('*work_mem shared_buffers effective_* *_cost enable_* jit*'),
      'capacity',
      ['Queries can get other plans and speeds after a promotion', '提升后查询的计划和速度可能改变'],
    ],
    [named('synchronous_commit wal_sync_method'), 'durability', HARMS.durability],
    [
      named('wal_level'),
      'failover',
      [
        'Logical replication works only while the primary has wal_level = logical',
        '只有主库的 wal_level 为 logical 时，逻辑复制才能工作',
      ],
    ],
    [
      named('collation_versions'),
      'versions',
      ['Its text indexes can give wrong results', '其文本索引可能返回错误结果'],
    ],
  ],
  assign,
}
