/** The readiness checks of MariaDB and Galera. MySQL shares those whose variables it has. */
import { t, type Translations } from '#core/base'
import {
  CANNOT_TERMINATE,
  HARMS,
  isSet,
  linesOf,
  named,
  NEEDS,
  type Check,
  type Fix,
  type Member,
  type ReadinessRules,
} from '#console/engines/readiness'
import { assign, atStart, canPersist, COPYABLE, isDeliberate, RAISABLE, saveAll } from './assign'

const REPLICATION = '../replication-and-binary-log-system-variables/'
const SEMI_SYNC = '../semisynchronous-replication/'
const GALERA = '../galera-cluster-system-variables/'
/** The default of both engines. */
const SEMI_SYNC_TIMEOUT_MS = 10_000
const TABLE = /`(?:[^`]|``)+`\.`(?:[^`]|``)+`(?=, |$)/g
const SAME_DATA: Translations = t`First compare the replica’s data with the primary’s: after this change, replication will stop when it reaches a row that differs.`

const isGalera = (member: Member): boolean => member.get('wsrep_on') === 'ON'
/** It replicates by the binary log alone. */
const isClassic = (it: Member): boolean =>
  !isGalera(it) && !it.get('group_replication_group_name') && it.group.length > 1
const semiSync = (it: Member | undefined, ...sides: readonly string[]): string | undefined =>
  sides.map((side) => `rpl_semi_sync_${side}_enabled`).find((name) => it?.get(name) !== undefined)
const waits = (it: Member | undefined): boolean => it?.get(semiSync(it, 'source', 'master') ?? '') === 'ON'

const confirms = (it: Member): boolean =>
  it.get(semiSync(it, 'replica', 'slave') ?? '') === 'ON' && it.get('receives') !== 'false'
/** MariaDB always waits for one. */
const awaitedReplicas = (it: Member): number =>
  it.number('rpl_semi_sync_source_wait_for_replica_count') ||
  it.number('rpl_semi_sync_master_wait_for_slave_count') ||
  1

function enableSemiSync(it: Member, side: string, former: string): Fix {
  const name = semiSync(it, side, former)
  if (name === undefined) return t`First load the semisync_${side} plug-in on the member, then enable it.`
  if (side === 'replica')
    return linesOf(assign(name, 'ON', it), t`The change takes effect when replication next connects.`)
  const prefix = name.replace(/enabled$/, '')
  const waitsAlone = !['slave', 'replica'].some((term) => it.get(`${prefix}wait_no_${term}`) === 'OFF')
  return waitsAlone && it.number(`${prefix}timeout`) > SEMI_SYNC_TIMEOUT_MS
    ? t`Enable ${name} when you promote this replica. Enabling it earlier would stall its replication until ${prefix}timeout expires.`
    : assign(name, 'ON', it)
}

function followByGtid(it: Member): Fix {
  if (it.get('has GTIDs') !== 'true' || (canPersist(it) && it.leader?.get('gtid_mode') !== 'ON'))
    return t`Enable GTIDs first: on MySQL, set gtid_mode = ON on all members; on MariaDB, set gtid_slave_pos.`
  if (it.get('named channels') === 'true') return t`Switch each named replication channel to GTIDs separately.`
  const change = canPersist(it)
    ? 'REPLICATION SOURCE TO SOURCE_AUTO_POSITION = 1'
    : 'MASTER TO MASTER_USE_GTID = slave_pos'
  return [
    t`The replica’s GTID position must cover all of its data, or it will reapply old transactions.`,
    'STOP REPLICA;',
    `CHANGE ${change};`,
    'START REPLICA;',
  ]
}

const CHECKS: readonly Check[] = [
  { ...CANNOT_TERMINATE, source: '' },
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
    harm: t`If the host crashes, the binary log will lose transactions that replicas may already have`,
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
    harm: t`No replica would be able to replicate from this member`,
    needs: t`The member’s volume must have room for the binary log. Remove skip_log_bin if it is set.`,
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
      harm: t`If this member is promoted, a lagging replica will be unable to fetch the transactions that it missed`,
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
      harm: t`The member’s data can diverge without any error`,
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
      harm: t`The member’s data can diverge without any error`,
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
      harm: t`The member will not resume replication after a restart`,
      needs: t`Keep this setting if a cluster manager or a script starts replication.`,
      fix: 'OFF',
      source: REPLICATION,
    },
  ]),
  ...['do', 'ignore'].map((kind): Check => ({
    code: `binlog-${kind}-db`,
    area: 'durability',
    of: [`binlog_${kind}_db`],
    when: isSet,
    harm: t`Whenever this member is the primary, some databases will not be replicated`,
    fix: t`First copy the excluded databases to the replicas. Then remove binlog_${kind}_db from this member’s options, and restart it.`,
    source: REPLICATION,
    onPromotion: 'differs',
  })),
  {
    code: 'statement-format',
    area: 'durability',
    of: ['binlog_format'],
    when: 'STATEMENT',
    harm: t`Non-deterministic statements will make this member’s replicas diverge`,
    needs: t`Change the replicas before the primary: a replica that uses STATEMENT may reject row events.`,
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
    harm: t`These members cannot replicate from each other`,
    fix: t`Assign a previously unused server_id to all but one of these members. Leave the primary’s unchanged.`,
    source: REPLICATION,
    onPromotion: 'fails',
  },
  {
    code: 'writable-replica',
    area: 'durability',
    of: ['read_only'],
    when: (it, value) => value === 'OFF' && isClassic(it) && it.leader !== undefined,
    harm: t`The replica accepts writes that may never reach the primary`,
    needs: t`If any clients write to this replica, redirect them to the primary first.`,
    fix: 'ON',
    source: '',
  },
  {
    code: 'restarts-writable',
    area: 'restart',
    of: ['saved read_only'],
    when: (it, value) => value === 'OFF' && isClassic(it) && it.leader !== undefined,
    harm: t`After a restart, this member will accept writes alongside the primary`,
    fix: (it) => atStart('read_only', 'ON', it),
    source: '',
  },
  {
    code: 'returns-writable',
    severity: 'info',
    area: 'restart',
    of: ['saved read_only'],
    when: (it, value) => value === 'OFF' && isClassic(it) && it.isLeader,
    harm: t`After a failover, this member will come back as a second primary`,
    needs: t`After this change, every restart will stop writes until you or a cluster manager turn read_only off.`,
    fix: (it) => atStart('read_only', 'ON', it),
    source: '',
  },
  {
    code: 'filtered-replica',
    severity: 'critical',
    area: 'durability',
    of: ['replication filters'],
    when: (it, value) => value !== '' && !it.isLeader,
    title: t`Replication is filtered on {members}: {value}`,
    harm: t`If this replica is promoted, the data that it filters out will be lost`,
    fix: t`Remove the filters from the replica’s options, and rebuild it. Removing them without a rebuild conceals the missing data, and can stop replication.`,
    source: REPLICATION,
    onPromotion: 'destroys',
  },
  {
    code: 'errant-transactions',
    area: 'failover',
    of: ['errant transactions'],
    when: isSet,
    title: t`Errant transactions exist on {members}`,
    harm: t`If this member is promoted, the other members will either apply its errant transactions or stop replicating`,
    fix: t`Save what you need from these transactions, and rebuild the member from the primary.`,
    source: REPLICATION,
    onPromotion: 'differs',
  },
  {
    code: 'no-gtid-position',
    area: 'failover',
    of: ['by position'],
    when: 'true',
    title: t`Replication uses file positions instead of GTIDs on {members}`,
    harm: t`After a failover, the replica will be unable to find its position in the new primary’s binary log`,
    fix: followByGtid,
    source: REPLICATION,
  },
  {
    code: 'gtid-not-strict',
    severity: 'info',
    area: 'failover',
    of: ['gtid_strict_mode'],
    when: (it, value) => value === 'OFF' && isClassic(it),
    harm: t`Replication will continue even if the binary logs have diverged`,
    needs: t`First check that only the primary receives writes: after this change, an out-of-order GTID will stop replication.`,
    fix: 'ON',
    source: '../gtid/',
  },
  {
    code: 'short-binlog-retention',
    area: 'restart',
    of: ['binlog_expire_logs_seconds'],
    when: (it, value) => Number(value) > 0 && Number(value) < 3_600 && !isGalera(it),
    harm: t`If a replica is offline for longer than the retention period, it will need a full copy of the data`,
    needs: t`The member’s volume must have room for a week of binary logs.`,
    fix: '604800',
    source: REPLICATION,
  },
  {
    code: 'asynchronous',
    severity: 'info',
    area: 'durability',
    of: ['log_bin'],
    when: (it) => it.isLeader && isClassic(it) && !waits(it),
    title: t`Replication is asynchronous`,
    harm: HARMS.asynchronous,
    fix: t`Enable semi-synchronous replication on every member, starting with the replicas.`,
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
    title: t`Semi-synchronous replication is not enabled for the ${side} role on {members}`,
    harm: t`After a failover, commits may no longer be confirmed by a replica`,
    fix: (it) => enableSemiSync(it, side, former),
    source: SEMI_SYNC,
    onPromotion: 'differs',
  })),
  {
    code: 'semi-sync-unconfirmed',
    area: 'durability',
    of: ['version', 'rpl_semi_sync_replica_enabled', 'rpl_semi_sync_slave_enabled'],
    when: (it) =>
      it.isLeader && waits(it) && it.group.filter((each) => each !== it && confirms(each)).length < awaitedReplicas(it),
    title: t`Too few replicas are known to confirm the commits of {members}`,
    harm: t`Commits stall until the timeout, and from then on wait for no replica`,
    fix: t`Enable semi-synchronous replication on another replica, and restart its replication.`,
    source: SEMI_SYNC,
  },
  ...['master', 'source'].map((term): Check => ({
    code: `${term}-waits-after-commit`,
    area: 'durability',
    of: [`rpl_semi_sync_${term}_wait_point`],
    when: (it, value) => value === 'AFTER_COMMIT' && waits(it),
    harm: t`Clients can read a commit that is later lost in a failover`,
    fix: 'AFTER_SYNC',
    source: SEMI_SYNC,
  })),
  {
    code: 'unsafe-tables',
    area: 'durability',
    of: ['unsafe tables'],
    when: isSet,
    title: t`Tables use MyISAM or MEMORY: {value}`,
    harm: t`These tables can lose rows when the server crashes, restarts or is cloned`,
    needs: t`Run each statement once, on a member that accepts writes. Each one copies its table, and blocks writes to the table while it runs.`,
    fix: (_, value) => (value.match(TABLE) ?? []).map((table) => `ALTER TABLE ${table} ENGINE = InnoDB;`),
    source: '../innodb-system-variables/',
  },
  {
    code: 'possibly-unsaved',
    severity: 'info',
    area: 'restart',
    of: ['set at run time'],
    when: isSet,
    title: t`Settings changed at run time on {members}: {value}`,
    harm: t`A restart will undo the change, unless the configuration file was edited too`,
    fix: saveAll,
    source: '',
  },
  {
    code: 'bootstraps-again',
    severity: 'critical',
    area: 'restart',
    of: ['wsrep_cluster_address'],
    when: 'gcomm://',
    harm: t`After a restart, the node will not rejoin, and may bootstrap a second cluster`,
    fix: t`In the node’s startup options, list all nodes in wsrep_cluster_address. Do not change the running value.`,
    source: GALERA,
  },
  ...['ignore_sb', 'ignore_quorum'].map((name): Check => ({
    code: name.replace('_', '-'),
    severity: 'critical',
    area: 'failover',
    of: [`galera.pc.${name}`],
    when: 'true',
    harm: t`During a network partition, both sides can accept writes`,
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
  roleBound: named('read_only super_read_only event_scheduler rpl_semi_sync_(master_*|source_*|*_enabled)'),
  // Accounts are replicated data. A cluster with several writers spaces their keys by its membership.
  isAutomatic: (name, get) =>
    name.startsWith('user.') ||
    (name.startsWith('auto_increment_') &&
      (get('wsrep_on') === 'ON' || get('group_replication_single_primary_mode') === 'OFF')),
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
    [named('event_scheduler'), 'drift', t`Whether scheduled events run will depend on which member is the primary`],
  ],
  copyable: COPYABLE,
  raisable: RAISABLE,
  needs: [
    [named('*ssl* tls_* require_secure_transport'), NEEDS.certificate],
    [named('plugins'), NEEDS.library],
    [named('*_buffer_size innodb_buffer_pool_size *_table_size max_connections'), NEEDS.memory],
    [
      named('sql_mode time_zone'),
      t`Save the setting only if the server accepts the statement; otherwise the server will fail to start.`,
    ],
    [
      named('lower_case_table_names innodb_page_size'),
      t`The data directory depends on this setting, so changing it requires a new copy of the data.`,
    ],
    [named('system_time_zone'), t`This value comes from the host’s time zone.`],
    [
      named('user.*'),
      t`SHOW CREATE USER and SHOW GRANTS print an account’s definition. Run their output with sql_log_bin = 0 on the members that should have the account.`,
    ],
  ],
  assign,
  isDeliberate,
}
