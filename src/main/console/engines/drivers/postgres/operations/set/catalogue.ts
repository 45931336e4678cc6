/** The settings of PostgreSQL that `set` changes. Pure. */
import { t } from '#core/base'
import type { Catalogue, Refused } from '#console/operations/set/catalogue'
import { named } from '#console/engines/readiness'
import { booleanOf, unquoted } from './values'

const words = (text: string): string[] => text.trim().split(/\s+/)

/** Each operation of each session may take this much. */
export const SESSION_MEMORY = words(
  'work_mem maintenance_work_mem autovacuum_work_mem logical_decoding_work_mem temp_buffers',
)
const DISK = words('max_wal_size min_wal_size wal_keep_size max_slot_wal_keep_size')
const LIMITING = words(
  'statement_timeout lock_timeout idle_in_transaction_session_timeout idle_session_timeout temp_file_limit',
)
const TUNING = words(`shared_buffers wal_buffers huge_pages effective_cache_size hash_mem_multiplier max_connections
  max_locks_per_transaction max_pred_locks_per_transaction max_prepared_transactions max_wal_senders max_replication_slots
  max_worker_processes max_parallel_workers max_parallel_workers_per_gather max_parallel_maintenance_workers
  random_page_cost seq_page_cost cpu_tuple_cost effective_io_concurrency maintenance_io_concurrency
  default_statistics_target jit checkpoint_timeout checkpoint_completion_target wal_compression bgwriter_delay
  bgwriter_lru_maxpages autovacuum_max_workers autovacuum_naptime autovacuum_vacuum_cost_delay
  autovacuum_vacuum_cost_limit autovacuum_vacuum_scale_factor autovacuum_vacuum_threshold autovacuum_analyze_scale_factor
  autovacuum_analyze_threshold hot_standby_feedback max_standby_streaming_delay max_standby_archive_delay
  wal_sender_timeout wal_receiver_timeout deadlock_timeout tcp_keepalives_idle tcp_keepalives_interval
  tcp_keepalives_count log_min_duration_statement log_autovacuum_min_duration log_checkpoints log_connections
  log_disconnections log_lock_waits log_temp_files log_statement log_line_prefix track_io_timing track_functions
  track_activity_query_size synchronous_commit`)
/** Rarer ones, and those that not every version has. The setup does not grant them. */
const FURTHER = `enable_* cpu_*_cost parallel_*_cost *_collapse_limit jit_*_cost plan_cache_mode bgwriter_lru_multiplier
  autovacuum_vacuum_insert_* autovacuum_worker_slots vacuum_cost_* track_wal_io_timing log_timezone transaction_timeout
  auto_explain.log_min_duration pg_stat_statements.(track|max)`
const PROTECTIONS = words('fsync full_page_writes wal_log_hints')

/** The setup grants ALTER SYSTEM on these. PostgreSQL 15 and later have them all. */
export const GRANTED_SETTINGS = [...SESSION_MEMORY, ...DISK, ...LIMITING, ...TUNING, ...PROTECTIONS, 'autovacuum']

/** Accepts one value. */
const only =
  (safe: string, refused: Refused) =>
  (value: string): Refused | null =>
    (booleanOf(value) ?? unquoted(value).toLowerCase()) === safe ? null : refused

export const CATALOGUE: Catalogue = [
  { names: named([...SESSION_MEMORY, ...TUNING, FURTHER].join(' ')) },
  { names: named(DISK.join(' ')), warning: t`Quorate has not checked that the volumes have room for this much WAL.` },
  {
    names: named(LIMITING.join(' ')),
    warningIfOn: t`The limit applies to every session without its own value, including those of backups and migrations.`,
  },
  {
    names: named('fsync'),
    refused: only('on', { kind: 'durability' }),
    warningIfOn: t`Earlier writes are not durable until you run sync on each host.`,
  },
  { names: named(PROTECTIONS.join(' ')), refused: only('on', { kind: 'durability' }) },
  {
    names: named('zero_damaged_pages ignore_checksum_failure ignore_invalid_pages'),
    refused: only('off', { kind: 'irreversible' }),
  },
  {
    names: named('autovacuum track_counts'),
    refused: only('on', {
      kind: 'irreversible',
      detail: t`Without autovacuum, tables bloat, and turning it on again does not shrink them.`,
    }),
  },
  { names: named('default_transaction_read_only'), refused: only('off', { kind: 'cuts-off' }) },
  {
    names: named('wal_level'),
    refused: only('logical', {
      kind: 'irreversible',
      detail: t`A lower level breaks logical slots or standbys, and raising it again does not repair them.`,
    }),
  },
  {
    names: named(`timezone timezone_abbreviations datestyle intervalstyle lc_monetary client_encoding array_nulls
      standard_conforming_strings default_text_search_config default_transaction_isolation session_replication_role`),
    refused: { kind: 'irreversible', detail: t`It changes what applications write, which a revert would not undo.` },
  },
  { names: named('password_encryption'), refused: 'login' },
  { names: named('primary_conninfo *password* *passphrase* *secret* *token* *.*key*'), refused: 'secret' },
  { names: named('ssl ssl_*'), refused: 'tls' },
  { names: named('*_command'), refused: 'command' },
  { names: named('*_libraries *_library jit_provider'), refused: 'library' },
  { names: named('listen_addresses port unix_socket_* bonjour*'), refused: 'address' },
  { names: named('hba_file ident_file authentication_timeout *reserved_connections krb_* gss_*'), refused: 'login' },
  { names: named('*_file *_directory log_filename dynamic_library_path *tablespace*'), refused: 'path' },
  {
    names: named('synchronous_standby_names synchronized_standby_slots wal_sync_method archive_mode'),
    refused: 'durability',
  },
  { names: named('hot_standby search_path'), refused: 'cuts-off' },
  { names: named('recovery_target* idle_replication_slot_timeout'), refused: 'irreversible' },
]
