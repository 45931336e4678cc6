/** The queries sent to a server, and the schemas of their results. Every value arrives as text. */
import * as v from 'valibot'
import { endpointSchema } from '#contract/engines'
import { joinHostPort, mapText, redactMessage, t, truncate, type Text } from '#core/base'

const TEXT_CHARACTERS_MAX = 4_096
const ERROR_CHARACTERS_MAX = 300
const ROWS_MAX = 256

const text = v.pipe(v.string(), v.maxLength(TEXT_CHARACTERS_MAX))
const name = v.pipe(v.string(), v.maxLength(255))
const digits = v.pipe(v.string(), v.regex(/^\d{1,20}$/))
const count = v.pipe(digits, v.toNumber())
const int64 = v.pipe(v.string(), v.regex(/^-?\d{1,20}$/), v.toBigint())
/** Since MariaDB 12, `read_only` has several values that mean "on". */
const flag = v.pipe(
  name,
  v.transform((value) => value !== 'OFF'),
)
/**
 * Shortens the last error of a replication thread. It omits the statement and the row, which may contain secrets.
 */
function briefError(full: string): Text {
  const message = truncate(full, TEXT_CHARACTERS_MAX)
    .replace(/^Worker \d+ failed executing transaction [^;]*; /, '')
    .replace(/\.? Default database: .*/s, '')
    .replace(/entry '.*' for key/s, "entry '…' for key")
  const [, table, cause = '', code = ''] = /event on table ([^;]+); (.*?), Error_code: (\d+)/s.exec(message) ?? []
  const brief =
    table === undefined
      ? redactMessage(message, 'backslash')
      : t`error ${code} on table ${table} (${redactMessage(cause, 'backslash')})`
  return mapText(brief, (each) =>
    each.length > ERROR_CHARACTERS_MAX
      ? `${each.slice(0, ERROR_CHARACTERS_MAX - 1).replace(/\s+\S*$/, '')}…`
      : each.replace(/[.\s]+$/, ''),
  )
}
const error = v.pipe(v.string(), v.transform(briefError))
export const FIELDS = { text, name, digits, count, flag, error }
export const rows = <Row extends v.GenericSchema>(row: Row) => v.pipe(v.array(row), v.maxLength(ROWS_MAX))

export const WRITE_STATEMENTS = ['com_insert', 'com_update', 'com_delete', 'com_replace'] as const

/** The system and status variables that MySQL has too, with names in lower case. */
export const COMMON = {
  version: name,
  hostname: name,
  port: count,
  max_connections: count,
  threads_connected: count,
  threads_running: count,
  read_only: flag,
  // From 11.1, `transaction_read_only` replaces `tx_read_only`. A server may run without InnoDB.
  tx_read_only: v.optional(flag),
  transaction_read_only: v.optional(flag),
  innodb_read_only: v.optional(flag),
  innodb_force_recovery: v.optional(count),
  questions: count,
  slow_queries: count,
  uptime: v.optional(count),
  innodb_row_lock_current_waits: v.optional(count),
  innodb_row_lock_waits: v.optional(count),
  innodb_row_lock_time: v.optional(count),
  innodb_buffer_pool_write_requests: v.optional(count),
  connection_errors_max_connections: v.optional(count),
  connection_errors_internal: v.optional(count),
  connection_errors_accept: v.optional(count),
  aborted_connects: v.optional(count),
  // Only MariaDB has it.
  aborted_connects_preauth: v.optional(count),
  prepared_stmt_count: v.optional(count),
  max_prepared_stmt_count: v.optional(count),
  // MariaDB has -1 for "administrators only".
  max_user_connections: v.fallback(v.optional(count), undefined),
  event_scheduler: v.optional(name, ''),
  handler_rollback: v.optional(count),
  com_rollback: v.optional(count),
  handler_prepare: v.optional(count),
  handler_commit: v.optional(count),
  handler_external_lock: v.optional(count),
  key_read_requests: v.optional(count),
  aborted_clients: v.optional(count),
  // Only MariaDB has the first two, and only MySQL the third.
  access_denied_errors: v.optional(count),
  max_statement_time_exceeded: v.optional(count),
  max_execution_time_exceeded: v.optional(count),
  ...v.entriesFromList(WRITE_STATEMENTS, v.optional(count)),
}
export type CommonStatus = v.InferOutput<v.ObjectSchema<typeof COMMON, undefined>>

const SERVER = {
  ...COMMON,
  slaves_connected: count,
  gtid_slave_pos: text,
  binlog_bytes_written: count,
  handler_write: count,
  handler_update: count,
  handler_delete: count,
  rows_read: v.optional(count, '0'),
  binlog_commits: v.optional(count),
  slave_parallel_threads: v.optional(count, '0'),
}
export const serverSchema = v.object(SERVER)
export type ServerStatus = v.InferOutput<typeof serverSchema>

export const replicationSchema = v.object({
  ...SERVER,
  server_id: digits,
  gtid_binlog_pos: text,
  gtid_binlog_state: v.string(),
  gtid_current_pos: text,
  log_bin: flag,
  log_slave_updates: flag,
  auto_increment_increment: count,
  rpl_semi_sync_master_enabled: flag,
  rpl_semi_sync_master_timeout: count,
  rpl_semi_sync_master_status: flag,
  rpl_semi_sync_master_clients: count,
  rpl_semi_sync_master_wait_no_slave: flag,
  rpl_semi_sync_master_wait_sessions: count,
  rpl_semi_sync_master_yes_tx: count,
  rpl_semi_sync_slave_enabled: v.optional(flag),
})

export const galeraSchema = v.object({
  ...SERVER,
  wsrep_node_name: name,
  wsrep_node_incoming_address: v.nullish(text),
  wsrep_cluster_address: text,
  wsrep_desync: flag,
  wsrep_provider_version: name,
  wsrep_ready: flag,
  wsrep_cluster_status: name,
  wsrep_cluster_state_uuid: name,
  wsrep_cluster_conf_id: int64,
  wsrep_cluster_size: count,
  wsrep_local_index: int64,
  wsrep_incoming_addresses: text,
  wsrep_cluster_weight: v.optional(count),
  wsrep_local_state_comment: name,
  wsrep_last_committed: int64,
  wsrep_local_commits: v.optional(count),
  wsrep_local_recv_queue: int64,
  wsrep_local_send_queue: count,
  wsrep_flow_control_paused_ns: int64,
  wsrep_flow_control_requested: v.optional(name),
  wsrep_flow_control_active: v.optional(name),
  wsrep_cluster_name: name,
  wsrep_reject_queries: name,
  wsrep_desync_count: v.optional(count),
  wsrep_evs_state: v.optional(name),
  wsrep_local_cert_failures: count,
  wsrep_local_bf_aborts: count,
})
export type GaleraStatus = v.InferOutput<typeof galeraSchema>

/** The columns of replication filters. Only whether they are set is retained. */
export const REPLICATION_FILTERS = [
  'Replicate_Do_DB',
  'Replicate_Ignore_DB',
  'Replicate_Do_Table',
  'Replicate_Ignore_Table',
  'Replicate_Wild_Do_Table',
  'Replicate_Wild_Ignore_Table',
  'Replicate_Rewrite_DB',
  'Replicate_Do_Domain_Ids',
  'Replicate_Ignore_Domain_Ids',
  'Replicate_Ignore_Server_Ids',
] as const

export const sourceSchema = v.object({
  Connection_name: name,
  Master_Host: name,
  Master_Port: count,
  Master_Server_Id: digits,
  Using_Gtid: name,
  Gtid_IO_Pos: v.string(),
  Slave_IO_Running: name,
  Slave_SQL_Running: name,
  Last_IO_Error: error,
  Last_SQL_Error: error,
  Seconds_Behind_Master: v.nullable(count),
  SQL_Delay: count,
  Last_IO_Errno: count,
  Read_Master_Log_Pos: digits,
  Exec_Master_Log_Pos: v.optional(digits),
  Slave_IO_State: v.nullish(text, ''),
  Slave_SQL_Running_State: v.nullish(text, ''),
  Slave_received_heartbeats: digits,
  Slave_heartbeat_period: v.pipe(name, v.toNumber()),
  ...v.entriesFromList(
    REPLICATION_FILTERS,
    v.pipe(
      v.optional(v.string(), ''),
      v.transform((list) => list !== ''),
    ),
  ),
})
export const sourcesSchema = rows(sourceSchema)
export type ReplicationSource = v.InferOutput<typeof sourcesSchema>[number]
/** The part of a channel that MySQL has too. */
export type CommonSource = Omit<ReplicationSource, 'Using_Gtid' | 'Gtid_IO_Pos'>
export const optionsSchema = v.strictTuple([v.object({ options: v.nullable(v.string()) })])
export const replicasSchema = rows(v.object({ Server_id: digits, Host: name, Port: count }))
export const variableRowsSchema = rows(v.object({ Variable_name: name, Value: v.nullable(v.string()) }))
export const clockSchema = v.strictTuple([v.object({ seconds: v.pipe(name, v.toNumber()) })])

export interface ReplicationStatus {
  readonly server: v.InferOutput<typeof replicationSchema>
  /** One entry per configured replication source. */
  readonly sources: readonly ReplicationSource[]
  /** Null if the user lacks the privilege to list them. */
  readonly replicas: v.InferOutput<typeof replicasSchema> | null
  /** Null unless the server is also a Galera node. */
  readonly galera: GaleraStatus | null
}

const NAMES = Object.keys({ ...replicationSchema.entries, ...galeraSchema.entries })
  .map((each) => `'${each}'`)
  .join(', ')

/** None of these reads a table, so a Galera node responds even outside the primary component. */
export const QUERIES = {
  clock: 'SELECT @@timestamp AS seconds',
  variables: `SHOW GLOBAL VARIABLES WHERE Variable_name IN (${NAMES})`,
  counters: `SHOW GLOBAL STATUS WHERE Variable_name IN (${NAMES})`,
  sources: 'SHOW ALL SLAVES STATUS',
  replicas: 'SHOW SLAVE HOSTS',
  options: 'SELECT @@wsrep_provider_options AS options',
} as const

/**
 * Fails with a lock timeout while a global read lock or a backup stage blocks commits: XA ROLLBACK takes the same lock
 * as a commit. The transaction is empty and never prepared, so it needs no privilege and leaves nothing in the data or
 * the logs.
 */
export const commitLockTestSql = (xid: string): string => `BEGIN NOT ATOMIC
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN XA COMMIT '${xid}' ONE PHASE; RESIGNAL; END;
  XA START '${xid}'; XA END '${xid}'; SET STATEMENT lock_wait_timeout = 0 FOR XA ROLLBACK '${xid}';
END`

const DEFAULT_PORT = 3306

/** Includes a non-default port, which distinguishes servers that share a host. */
export const serverDisplayName = (host: string, port: number): string =>
  port === DEFAULT_PORT ? host : joinHostPort(host, port)

/**
 * Returns the endpoint of a member as reported by the server at `reporterHost`, whose loopback means its own host. Null
 * if the address is invalid.
 */
export function resolveReportedEndpoint(host: string, port: number, reporterHost: string): string | null {
  const isOnReporterHost =
    ['localhost', '127.0.0.1', '::1'].includes(host) &&
    (reporterHost === '127.0.0.1' || !reporterHost.startsWith('127.'))
  const endpoint = joinHostPort(isOnReporterHost ? reporterHost : host, port)
  return port > 0 && port < 2 ** 16 && v.is(endpointSchema, endpoint) ? endpoint : null
}
