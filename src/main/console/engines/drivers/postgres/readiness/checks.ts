/** The readiness checks of PostgreSQL. */
import { t } from '#core/base'
import {
  CANNOT_TERMINATE,
  HARMS,
  identityOf,
  isSet,
  lacking,
  linesOf,
  listOf,
  named,
  NEEDS,
  onEach,
  type Check,
  type Fix,
  type Member,
  type ReadinessRules,
} from '#console/engines/readiness'
import { listedCount, requiredCount } from '../operations/sync-names'
import { assign } from './assign'
import { foresee } from './commits'
import { referenceOf } from '../cloudnativepg/fixes'

const WAL = 'runtime-config-wal.html'
const REPLICATION = 'runtime-config-replication.html'
const SYNC = 'synchronous_standby_names'
/** A standby needs at least its primary's value. */
export const STANDBY_LIMITS =
  'max_connections max_prepared_transactions max_locks_per_transaction max_wal_senders max_worker_processes'
const TABLES_MAX = 20
/** A name as `regclass` prints it. */
const TABLE = /^((\w+|"([^"?]|"")+")(\.|$)){1,2}$/
const ARCHIVING = t`Set an archive_command on this member that writes to the same archive. First set up the command’s program, paths and credentials on this host, and test it there.`
const HBA_RULES = t`Edit pg_hba.conf by hand, because the order of its rules matters and their options are not shown here. Then reload the configuration.`

const standbyName = (member: Member): string => member.get('standby name') || member.get('cluster_name') || ''
const othersOf = (member: Member): Member[] => member.group.filter((each) => each !== member)
const isArchiving = (member: Member | undefined): boolean =>
  ['archive_command', 'archive_library'].some((name) => !['', '(disabled)'].includes(member?.get(name) ?? '')) &&
  member?.get('archive_mode') !== 'off'

const isSameAsLeader = ({ sheet, leader }: Member, name: string): boolean =>
  new Set([sheet.setting(name), leader?.sheet.setting(name)].map((each) => each && identityOf(each))).size === 1

const quoted = (names: readonly string[]): string => names.map((each) => `"${each.replaceAll('"', '""')}"`).join(', ')

/** For a standby, on which the setting has no effect until it is promoted. */
function waitForOthers(member: Member): Fix {
  const names = othersOf(member).map(standbyName)
  const count = requiredCount(member.leader?.get(SYNC) || '*')
  if (count > names.length) return t`In ${SYNC}, list the standbys that would follow this member if it were promoted.`
  return linesOf(
    t`If this member is promoted, commits will wait until it is streaming to ${count} of these standbys.`,
    assign(SYNC, `ANY ${count} (${names.includes('') ? '*' : quoted(names)})`, member),
  )
}

/** On a primary the setting acts at once, so it lists only standbys that stream from it, with one to spare. */
function becomeSynchronous(primary: Member): Fix {
  const candidates = othersOf(primary).flatMap((each) => (each.isExcluded ? [] : standbyName(each)))
  const names = [...new Set(candidates)].filter((each) => listOf(primary.get('senders')).includes(each))
  return names.length > 1
    ? assign(SYNC, `ANY 1 (${quoted(names)})`, primary)
    : t`First make sure that two standbys are streaming from this member, each with its own application_name. Otherwise, losing one standby will stop writes.`
}

function setLogged(tables: string): Fix {
  const statements = listOf(tables, '; ').flatMap((each) => {
    const [database = '', list] = each.split(': ')
    const names = listOf(list).filter((name) => TABLE.test(name))
    return [t`in the database ${database}`, ...names.map((name) => `ALTER TABLE ${name} SET LOGGED;`)]
  })
  // A longer list may have been cut within a name.
  return statements.slice(0, TABLES_MAX)
}

/** These hold under a manager too, which has its own way to `set` a value. */
export const serverChecks = (set: ReadinessRules['assign']): readonly Check[] => [
  {
    ...CANNOT_TERMINATE,
    fix: (primary) =>
      primary.get('operator')
        ? onEach([primary], () => `GRANT pg_signal_backend TO ${primary.get('operator')};`)
        : CANNOT_TERMINATE.fix,
    source: 'predefined-roles.html',
  },
  ...['fsync', 'full_page_writes'].map((name): Check => ({
    code: `${name.replaceAll('_', '-')}-off`,
    severity: 'critical',
    area: 'durability',
    of: [name],
    when: 'off',
    harm: HARMS.corruption,
    fix: (it) => linesOf(set(name, 'on', it), name === 'fsync' ? t`then run sync on its host` : []),
    source: WAL,
    onPromotion: 'differs',
  })),
  {
    code: 'synchronous-commit-off',
    area: 'durability',
    of: ['synchronous_commit'],
    when: ({ sheet }, value) => value === 'off' && !sheet.setting('synchronous_commit')?.origin?.endsWith('user'),
    harm: t`A crash would lose the most recently acknowledged commits`,
    fix: (it) => {
      const names = it.get(SYNC) ?? ''
      const wouldHang = it.isLeader && listedCount(names, listOf(it.get('senders'))) < requiredCount(names)
      return set('synchronous_commit', wouldHang ? 'local' : 'on', it)
    },
    source: 'wal-async-commit.html',
    onPromotion: 'differs',
  },
  {
    code: 'commits-await-delay',
    area: 'failover',
    of: ['recovery_min_apply_delay', 'synchronous_commit'],
    when: (it, value) =>
      value !== '0' &&
      it.leader?.get('synchronous_commit') === 'remote_apply' &&
      listedCount(it.leader.get(SYNC) ?? '', [standbyName(it)]) > 0,
    title: t`recovery_min_apply_delay is {value} on the synchronous standby {members}`,
    harm: t`With synchronous_commit = remote_apply, a commit that waits for this standby takes that long`,
    fix: t`Take the delayed standby out of ${SYNC}.`,
    source: REPLICATION,
  },
  ...['zero_damaged_pages', 'ignore_checksum_failure', 'ignore_invalid_pages'].map((name): Check => ({
    code: name.replaceAll('_', '-'),
    area: 'durability',
    of: [name],
    when: 'on',
    harm: t`Corrupt data is ignored, and the corruption can spread`,
    needs: t`First repair any corruption that this setting was working around: after the change, reading a damaged page will fail.`,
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
    title: t`The running or saved ${name} on {members} is below the primary's`,
    harm: t`With the lower value, the standby will be unable to replay WAL or to start`,
    needs: NEEDS.memory,
    fix: (it) => set(name, String(Math.max(it.number(name), it.leader?.number(name) ?? 0)), it),
    source: 'hot-standby.html#HOT-STANDBY-ADMIN',
  })),
  {
    code: 'read-only-successor',
    severity: 'critical',
    area: 'failover',
    of: ['default_transaction_read_only'],
    when: ({ leader }, value) => value === 'on' && leader?.get('default_transaction_read_only') === 'off',
    harm: HARMS.readOnly,
    fix: 'off',
    source: 'runtime-config-client.html',
    onPromotion: 'fails',
  },
  {
    code: 'archiving-stops',
    area: 'backups',
    of: ['archive_mode', 'archive_command'],
    when: (it) => isArchiving(it.leader) && !isArchiving(it),
    title: t`archive_mode or archive_command is off on {members}`,
    harm: t`WAL archiving will stop if this member is promoted`,
    fix: ARCHIVING,
    source: 'continuous-archiving.html',
    onPromotion: 'differs',
  },
  {
    code: 'archive-without-command',
    area: 'capacity',
    of: ['archive_mode', 'archive_command'],
    when: (it, value) => value !== 'off' && !isArchiving(it) && !isArchiving(it.leader),
    title: t`archive_mode is on without an archive_command on {members}`,
    harm: t`Whenever this member is the primary, WAL will accumulate until its disk fills up`,
    fix: t`Set an archive_command that you have tested on the member’s host, or turn archive_mode off and restart the member.`,
    source: WAL,
    onPromotion: 'differs',
  },
  {
    code: 'archives-differ',
    area: 'backups',
    of: ['archive_command'],
    when: (it) => isArchiving(it) && isArchiving(it.leader) && !isSameAsLeader(it, 'archive_command'),
    harm: t`If this member is promoted, WAL may no longer reach the archive`,
    fix: ARCHIVING,
    source: 'continuous-archiving.html',
    onPromotion: 'differs',
  },
  {
    code: 'no-rewind',
    area: 'failover',
    of: ['wal_log_hints', 'data_checksums'],
    when: (it, value) => value === 'off' && it.get('data_checksums') === 'off' && it.group.length > 1,
    harm: t`After a failover, pg_rewind would be unable to rejoin this member, so it would need a full copy`,
    fix: 'on',
    source: 'app-pgrewind.html',
  },
  {
    code: 'replay-blockable',
    area: 'failover',
    of: ['max_standby_streaming_delay'],
    when: (it, value) => value === '-1' && !it.isExcluded,
    harm: t`One open transaction can block this standby’s replay and promotion`,
    needs: t`Queries that block replay for longer than this delay will be cancelled.`,
    fix: '30s',
    source: 'hot-standby.html#HOT-STANDBY-CONFLICT',
    onPromotion: 'differs',
  },
  {
    code: 'fixed-timeline',
    area: 'failover',
    of: ['recovery_target_timeline'],
    when: (it, value) => !it.isLeader && value !== 'latest',
    harm: t`This standby would not follow a new primary`,
    fix: 'latest',
    source: 'warm-standby.html',
  },
  {
    code: 'delayed-standby',
    severity: 'info',
    area: 'failover',
    of: ['recovery_min_apply_delay'],
    when: (it, value) => !it.isLeader && value !== '0',
    harm: t`This standby must replay its delayed WAL before it can be promoted`,
    fix: t`A delay is usually deliberate. Removing it replays all the delayed WAL immediately.`,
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
    harm: t`Some standbys and subscribers would be unable to replicate from this member`,
    fix: (it) => set(name, it.leader?.get(name) ?? '', it),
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
    title: t`pg_hba.conf allows no standby connections on {members}`,
    harm: t`No standby would be able to replicate from this member`,
    fix: HBA_RULES,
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
    needs: t`First make sure that the member’s pg_hba.conf and firewall are ready for connections from other hosts.`,
    fix: (it) =>
      it.leader?.get('listen_addresses') === '*'
        ? set('listen_addresses', '*', it)
        : t`Add one of the host’s own addresses to listen_addresses, and restart the member.`,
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
    title: t`${view} has errors on {members}`,
    harm: t`The server would fail to restart`,
    fix: () => `SELECT * FROM ${view} WHERE error IS NOT NULL; -- correct these lines`,
    source: `view-${view.replaceAll('_', '-')}.html`,
  })),
  {
    code: 'missing-extension',
    area: 'versions',
    of: ['extensions'],
    when: (it) => lacking(it, 'extensions').length > 0,
    title: t`An extension in use is not installed on {members}`,
    harm: t`If this member is promoted, queries that use the extension’s functions or types will fail`,
    fix: (it) => {
      const names = lacking(it, 'extensions').join(', ')
      return t`Install the packages for ${names}.`
    },
    source: 'warm-standby.html',
    onPromotion: 'differs',
  },
  {
    code: 'unlogged-tables',
    area: 'durability',
    of: ['unlogged tables'],
    when: isSet,
    title: t`Unlogged tables exist in {value}`,
    harm: t`Unlogged tables will be empty after a failover or a crash`,
    needs: t`Each statement will lock and rewrite its table, and write the whole table to the WAL.`,
    fix: (_, value) => setLogged(value),
    source: 'sql-createtable.html#SQL-CREATETABLE-UNLOGGED',
    onPromotion: 'any',
  },
]

export const MISSING_SLOT: Check = {
  code: 'missing-logical-slot',
  area: 'failover',
  of: ['logical_slots'],
  when: (it) => !it.isExcluded && lacking(it, 'logical_slots').length > 0,
  title: t`The logical slot {missing} is missing on {members}`,
  harm: t`After a failover, the slot’s subscriber will stop replicating and may miss changes`,
  fix: (it) => {
    if (it.get('sync_replication_slots') === undefined)
      return t`Slot failover needs PostgreSQL 17 or later, or the pg_failover_slots extension.`
    const needs = t`Before you enable sync_replication_slots, set wal_level = logical, a primary_slot_name, a dbname in primary_conninfo, and failover = true on the subscription.`
    return it.get('wal_level') === 'logical' && it.get('primary_slot_name')
      ? linesOf(needs, assign('hot_standby_feedback', 'on', it), assign('sync_replication_slots', 'on', it))
      : needs
  },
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
    title: t`Replication is asynchronous`,
    harm: HARMS.asynchronous,
    fix: becomeSynchronous,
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
    harm: t`If this member is promoted, commits will wait for fewer standbys, or for none at all`,
    fix: waitForOthers,
    source: REPLICATION,
    onPromotion: 'differs',
  },
  {
    code: 'commits-would-wait',
    area: 'failover',
    of: [SYNC],
    when: (it, value) => {
      if (it.leader === undefined || value === '' || it.isExcluded || referenceOf(it)) return false
      const names = othersOf(it).map((each) => standbyName(each) || 'walreceiver')
      const unpolled = listOf(it.leader.get('senders')).filter((each) => ![...names, standbyName(it)].includes(each))
      // A list of all members has the name that the primary will take as a standby, which is not known yet.
      const listsAll = listedCount(value, [standbyName(it)]) > 0 && value.split(',').length >= it.group.length
      const isUnnamed = listsAll && listedCount(value, [standbyName(it.leader)]) === 0
      return listedCount(value, [...names, ...unpolled]) + Number(isUnnamed) < requiredCount(value)
    },
    harm: t`If this member is promoted, commits will wait for standbys that do not exist`,
    fix: (it) => (it.leader?.get(SYNC) ? waitForOthers(it) : assign(SYNC, '', it)),
    source: REPLICATION,
    onPromotion: 'fails',
  },
  {
    code: 'no-wal-retention',
    area: 'restart',
    of: ['primary_slot_name', 'wal_keep_size'],
    when: (it, value) => value === '' && it.get('restore_command') === '' && it.leader?.get('wal_keep_size') === '0',
    harm: t`The primary retains no WAL for this standby, so it may need a full copy after a restart`,
    needs: NEEDS.disk,
    isFixAddressed: true,
    fix: ({ group }) =>
      onEach(
        group.filter((each) => each.get('wal_keep_size') === '0'),
        (each) => assign('wal_keep_size', '1GB', each),
      ),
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
    title: t`The slot {value} has no consumer on {members}`,
    harm: t`The slot will retain WAL until the disk is full`,
    fix: t`Start the slot’s consumer, or drop the slot if the consumer is gone for good. max_slot_wal_keep_size limits retained WAL, but invalidates every slot that exceeds it.`,
    source: REPLICATION,
  },
]

export const EXPECTED = `port listen_addresses cluster_name data_directory* config_file hba_file ident_file external_pid_file
  unix_socket_* ssl_(cert|key)_file primary_conninfo primary_slot_name in_hot_standby promote_trigger_file restore_command
  recovery_(target_timeline|min_apply_delay|end_command) archive_(mode|command|cleanup_command) log_directory log_filename
  ${SYNC} synchronized_standby_slots sync_replication_slots server_version* shared_memory_size* num_os_semaphores
  huge_pages_status stats_temp_directory application_name pg_hba.replication`
export const ROLE_BOUND = `primary_conninfo primary_slot_name in_hot_standby ${SYNC} synchronized_standby_slots`
/** The server derives them from other settings. */
export const DERIVED = named('shared_memory_size* num_os_semaphores')

export const RULES: ReadinessRules = {
  checks: [...serverChecks(assign), ...REPLICATION_CHECKS],
  docs: 'https://www.postgresql.org/docs/current/runtime-config.html',
  comment: (commands) => (commands.some((each) => each.startsWith('kubectl ')) ? '#' : '--'),
  expected: named(EXPECTED),
  configFiles: ['postgresql.conf', 'postgresql.auto.conf', 'pg_hba.conf'],
  roleBound: named(ROLE_BOUND),
  isAutomatic: (name) => DERIVED.test(name),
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
      t`Query plans and performance can change after a promotion`,
    ],
    [named('synchronous_commit wal_sync_method'), 'durability', HARMS.durability],
    [named('wal_level'), 'failover', t`Logical replication works only while the primary has wal_level = logical`],
    [named('collation_versions'), 'versions', t`Text indexes on this member can return wrong results`],
  ],
  copyable: named(`(statement|lock|transaction|deadlock|idle_*)_timeout TimeZone DateStyle IntervalStyle search_path
    bytea_output extra_float_digits array_nulls transform_null_equals xml(binary|option) default_statistics_target enable_*
    cpu_*_cost *_page_cost *_collapse_limit temp_file_limit checkpoint_(timeout|completion_target) track_*io_timing
    autovacuum_*_(threshold|scale_factor) log_(line_prefix|lock_waits|checkpoints|temp_files|*min_duration*)`),
  needs: [
    [named('ssl ssl_*'), NEEDS.certificate],
    [named('*_libraries *_library jit_provider'), NEEDS.library],
    [named('*_mem *_buffers effective_cache_size huge_page* max_connections'), NEEDS.memory],
    [named('temp_file_limit *_wal_size wal_keep_size'), NEEDS.disk],
    [
      named(STANDBY_LIMITS),
      t`A standby’s value must not be lower than its primary’s. Raise it on the standbys first, and lower it on the primary first.`,
    ],
    [
      named('TimeZone'),
      t`Make sure that this time zone is listed in pg_timezone_names on the member, or the member will fail to restart.`,
    ],
    [named('lc_* collation_versions'), t`First install matching locales, C library and ICU on the member’s host.`],
    [named('data_checksums'), t`Change this with pg_checksums while the server is stopped.`],
    [named('pg_hba.conf'), HBA_RULES],
  ],
  assign,
  foresee,
}
