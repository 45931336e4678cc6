/** The variables of MariaDB and MySQL that `set` changes. Each server tells whether it has one, and its range. Pure. */
import { t } from '#core/base'
import { named } from '#console/engines/readiness'
import { only, timeoutFrom, WEAKER } from '#console/operations/set/bounds'
import type { Catalogue, Refused } from '#console/operations/set/catalogue'

export const ON = /^(1|on|true)$/i
export const OFF = /^(0|off|false)$/i

/** Each session may take this much, and some several times. */
export const SESSION_MEMORY = named('(sort|join|read|read_rnd)_buffer_size tmp_table_size max_heap_table_size')
export const SHARED_MEMORY = named('innodb_buffer_pool_size key_buffer_size innodb_log_buffer_size temptable_max_ram')
/** Applications and replicas fail if these fall below what they use. */
export const ONLY_RAISED = named('max_(allowed_packet|prepared_stmt_count|connect_errors)')

/** The names under which a server shows or reads the same value. */
const ALIASES = [
  ['long_query_time', 'log_slow_query_time'],
  ['slow_query_log', 'log_slow_query'],
  ['min_examined_row_limit', 'log_slow_min_examined_row_limit'],
  ['binlog_expire_logs_seconds', 'expire_logs_days'],
  ['tmp_table_size', 'tmp_memory_table_size'],
  ['replica_exec_mode', 'slave_exec_mode'],
]

export const namesOf = (name: string): string[] => ALIASES.find((names) => names.includes(name)) ?? [name]

const DIVERGES: Refused = { kind: 'irreversible', detail: t`Replicas could come to differ from their primary.` }
const NEW_SESSIONS = t`Open sessions keep the old value until they reconnect.`

export const CATALOGUE: Catalogue = [
  { names: named('disconnect_on_expired_password'), refused: 'login' },
  { names: named('*_password *_pwd wsrep_sst_auth'), refused: 'secret' },
  { names: named('ssl_* *_ssl_* tls_* require_secure_transport'), refused: 'tls' },
  { names: named('init_(connect|slave|replica|file) wsrep_notify_cmd'), refused: 'command' },
  { names: named('*_address port report_* socket group_replication_group_seeds'), refused: 'address' },
  { names: named('*dir *_file *_path log_error secure_file_priv'), refused: 'path' },
  { names: named('plugin_* wsrep_provider'), refused: 'library' },
  { names: named('*password* skip_name_resolve secure_auth authentication_* offline_mode'), refused: 'login' },
  {
    names: named('read_only super_read_only'),
    refused: { kind: 'unlisted', detail: t`It follows the member’s role, so it cannot have one value on all members.` },
  },
  {
    names: named(`sql_mode *time_zone (tx|transaction)_isolation character_set_* collation_* event_scheduler
      auto_increment_* foreign_key_checks unique_checks explicit_defaults_for_timestamp div_precision_increment
      default_week_format lc_time_names old_mode`),
    refused: { kind: 'irreversible', detail: t`It changes what applications write, which a revert would not undo.` },
  },
  {
    names: named('expire_logs_days'),
    refused: { kind: 'irreversible', detail: t`Set binlog_expire_logs_seconds instead.` },
  },
  {
    names: named(`log_bin log_*_updates performance_schema innodb_(page_size|flush_method|buffer_pool_instances)
      lower_case_table_names open_files_limit back_log skip_(slave|replica)_start`),
    refused: 'restart',
  },
  {
    names: named('innodb_flush_log_at_trx_commit sync_binlog'),
    refused: only(/^1$/, WEAKER),
    warningIfOn: t`Each commit waits for the disk, so writes may slow down.`,
  },
  { names: named('rpl_semi_sync_(master|source)_wait_point'), refused: only(/^after_sync$/i, WEAKER) },
  { names: named('rpl_semi_sync_* innodb_doublewrite'), refused: 'durability' },
  {
    names: named('(slave|replica)_exec_mode'),
    refused: only(/^strict$/i, DIVERGES),
    warning: t`A replica whose data differs will stop at the first conflict.`,
  },
  {
    names: named('gtid_strict_mode'),
    refused: only(ON, DIVERGES),
    warning: t`A replica whose data differs will stop at the first conflict.`,
  },
  { names: named('binlog_format'), refused: only(/^row$/i, DIVERGES), warning: NEW_SESSIONS },
  { names: named('group_replication_bootstrap_group'), refused: only(OFF, DIVERGES) },
  {
    names: named('group_replication_consistency'),
    refused: only(/^before_on_primary_failover$/i, { kind: 'durability' }),
  },
  {
    names: named('(wait|interactive)_timeout'),
    refused: timeoutFrom(30),
    warning: t`Clients that are idle for longer than the timeout are disconnected, including those in pools.`,
  },
  { names: named('net_(read|write)_timeout'), refused: timeoutFrom(10), warning: NEW_SESSIONS },
  { names: named('connect_timeout (innodb_)?lock_wait_timeout'), refused: timeoutFrom(5), warning: NEW_SESSIONS },
  ...Object.entries({ max_statement_time: 10, max_execution_time: 10_000 }).map(([name, least]) => ({
    names: named(name),
    refused: timeoutFrom(least, { mayBeOff: true }),
    warningIfOn: t`Statements that take longer are aborted, which may include those of backups.`,
  })),
  { names: named('innodb_buffer_pool_size'), warning: t`While a server resizes its buffer pool, queries may wait.` },
  {
    names: named('binlog_expire_logs_seconds slow_query_log log_slow_query log_queries_not_using_indexes'),
    warning: t`The logs may take more disk space.`,
  },
  { names: SESSION_MEMORY, warning: NEW_SESSIONS },
  { names: named('long_query_time log_slow_query_time min_examined_row_limit'), warning: NEW_SESSIONS },
  { names: SHARED_MEMORY },
  { names: ONLY_RAISED },
  {
    names: named(`max_(user_)?connections thread_cache_size table_(open|definition)_cache host_cache_size
      max_binlog_size binlog_(stmt_)?cache_size log_slow_admin_statements wsrep_slave_threads
      innodb_(io_capacity|io_capacity_max|lru_scan_depth|flush_neighbors|adaptive_hash_index|adaptive_flushing)
      innodb_(max_dirty_pages_pct|max_dirty_pages_pct_lwm|old_blocks_(pct|time)|print_all_deadlocks|stats_on_metadata)
      innodb_(stats_persistent_sample_pages|buffer_pool_dump_(pct|at_shutdown)|read_ahead_threshold)
      group_replication_(autorejoin_tries|start_on_boot)`),
  },
]
