/** The queries sent to a server, and the schemas of their results. Every value arrives as text. */
import * as v from 'valibot'
import { COMMON, FIELDS, rows, sourceSchema, variableRowsSchema } from '../mysql-family/responses'
import { parseGtidSet, UUID, type GtidSet } from './gtid'

const { count, digits, flag, name, text } = FIELDS
const uuid = v.pipe(v.string(), v.regex(UUID))
const gtidSet = v.pipe(v.string(), v.transform(parseGtidSet))
const off = v.optional(flag, 'OFF')

/** Those of a plugin are missing unless it is loaded. */
export const serverSchema = v.object({
  ...COMMON,
  server_uuid: uuid,
  report_host: v.nullish(name, ''),
  report_port: count,
  super_read_only: flag,
  offline_mode: flag,
  gtid_mode: name,
  performance_schema: v.optional(flag, 'ON'),
  wsrep_provider: v.nullish(text, 'none'),
  aurora_version: v.optional(name),
  created_tmp_disk_tables: v.optional(count),
  binlog_cache_use: v.optional(count),
  innodb_rows_read: v.optional(count),
  log_bin: flag,
  log_replica_updates: flag,
  sync_binlog: count,
  innodb_flush_log_at_trx_commit: count,
  // Handler_write would also count the temporary tables of each poll.
  innodb_rows_inserted: v.optional(count),
  innodb_rows_updated: v.optional(count),
  innodb_rows_deleted: v.optional(count),
  rpl_semi_sync_replica_enabled: v.optional(flag),
  rpl_semi_sync_source_enabled: v.optional(flag),
  rpl_semi_sync_source_status: off,
  rpl_semi_sync_source_timeout: v.optional(count, '0'),
  rpl_semi_sync_source_wait_for_replica_count: v.optional(count, '1'),
  rpl_semi_sync_source_wait_no_replica: off,
  rpl_semi_sync_source_wait_point: v.optional(v.picklist(['AFTER_SYNC', 'AFTER_COMMIT']), 'AFTER_SYNC'),
  rpl_semi_sync_source_clients: v.optional(count, '0'),
  rpl_semi_sync_source_wait_sessions: v.optional(count, '0'),
  rpl_semi_sync_source_yes_tx: v.optional(count, '0'),
  group_replication_group_name: v.nullish(name, ''),
  group_replication_single_primary_mode: off,
  group_replication_start_on_boot: off,
  group_replication_group_seeds: v.nullish(text, ''),
  group_replication_member_weight: v.optional(count, '50'),
  group_replication_flow_control_mode: v.optional(name),
  group_replication_flow_control_applier_threshold: v.optional(count),
  'group_replication_elect_prefers_most_updated.enabled': off,
})
export type ServerStatus = v.InferOutput<typeof serverSchema>

/** Those that SHOW VARIABLES returns. */
export const settingsSchema = v.omit(serverSchema, [
  'threads_connected',
  'threads_running',
  'questions',
  'slow_queries',
])

/** The older semi-synchronous plugins have the same variables under these names. */
export const legacyName = (variable: string): string =>
  variable.replace(/^rpl_semi.*/, (each) => each.replaceAll('source', 'master').replaceAll('replica', 'slave'))

/** Returns the values of SHOW VARIABLES and SHOW STATUS by their current names, in lower case. */
export const valuesOf = (...results: readonly unknown[]): Record<string, string | null> =>
  Object.fromEntries(
    results
      .flatMap((result) => v.parse(variableRowsSchema, result))
      .map(({ Variable_name, Value }) => [
        Variable_name.toLowerCase().replaceAll('master', 'source').replaceAll('slave', 'replica'),
        Value,
      ]),
  )

/** A row of SHOW REPLICA STATUS under MariaDB's column names, so that both engines share what reads it. */
const channelSchema = v.pipe(
  v.record(v.string(), v.nullable(v.string())),
  v.transform((row) => ({
    ...Object.fromEntries(
      Object.entries(row).map(([column, value]) => [
        column.replace('Source', 'Master').replace('Replica_', 'Slave_'),
        value,
      ]),
    ),
    Connection_name: row['Channel_Name'],
    Master_Server_Id: row['Source_UUID'],
  })),
  v.object({
    ...v.omit(sourceSchema, ['Using_Gtid', 'Gtid_IO_Pos']).entries,
    /** The source's UUID; empty until it has been reached. */
    Master_Server_Id: v.union([uuid, v.literal('')]),
    Slave_received_heartbeats: v.optional(digits, '0'),
    Slave_heartbeat_period: v.optional(v.pipe(name, v.toNumber()), '0'),
    Retrieved_Gtid_Set: v.string(),
    Auto_Position: digits,
    Last_SQL_Errno: v.optional(digits, '0'),
    Master_User: name,
    Master_Log_File: text,
    Master_Retry_Count: digits,
    Connect_Retry: count,
    Master_SSL_Allowed: name,
    Master_SSL_Verify_Server_Cert: name,
    Master_SSL_CA_File: text,
    Master_SSL_CA_Path: text,
    Master_SSL_Cert: text,
    Master_SSL_Key: text,
    Master_public_key_path: text,
    Get_Master_public_key: digits,
  }),
)
export const channelsSchema = rows(channelSchema)
export type Channel = v.InferOutput<typeof channelSchema>

export const clockSchema = v.strictTuple([v.object({ seconds: v.pipe(name, v.toNumber()) })])
export const executedSchema = v.strictTuple([v.object({ executed: gtidSet })])
export const heartbeatsSchema = rows(v.object({ channel: name, count: digits, seconds: v.pipe(name, v.toNumber()) }))
export const replicasSchema = rows(v.object({ Replica_UUID: name, Host: name, Port: count }))
export const groupSchema = rows(
  v.object({
    /** Empty, like the rest, until the plugin has started once. */
    MEMBER_ID: name,
    MEMBER_HOST: name,
    MEMBER_PORT: v.nullable(count),
    MEMBER_STATE: name,
    MEMBER_ROLE: name,
    VIEW_ID: v.nullable(name),
    queued: v.nullable(count),
    conflicts: v.nullable(count),
  }),
)
export type GroupRow = v.InferOutput<typeof groupSchema>[number]

/** What every server reports, whatever its layout. */
export interface Status {
  readonly server: ServerStatus
  readonly executed: GtidSet
  /** Read after `executed`. */
  readonly channels: readonly Channel[]
}

const NAMES = [...new Set(Object.keys(serverSchema.entries).flatMap((each) => [each, legacyName(each)]))].join("', '")

export const QUERIES = {
  clock: 'SELECT @@timestamp AS seconds',
  // SHOW VARIABLES would truncate it.
  executed: 'SELECT @@global.gtid_executed AS executed',
  variables: `SHOW GLOBAL VARIABLES WHERE Variable_name IN ('${NAMES}')`,
  counters: `SHOW GLOBAL STATUS WHERE Variable_name IN ('${NAMES}')`,
  channels: 'SHOW REPLICA STATUS',
  replicas: 'SHOW REPLICAS',
  heartbeats: `SELECT CHANNEL_NAME AS channel, COUNT_RECEIVED_HEARTBEATS AS count, HEARTBEAT_INTERVAL AS seconds
    FROM performance_schema.replication_connection_status
    JOIN performance_schema.replication_connection_configuration USING (CHANNEL_NAME)`,
  group: `SELECT MEMBER_ID, MEMBER_HOST, MEMBER_PORT, MEMBER_STATE, MEMBER_ROLE, VIEW_ID,
      COUNT_TRANSACTIONS_REMOTE_IN_APPLIER_QUEUE AS queued, COUNT_CONFLICTS_DETECTED AS conflicts
    FROM performance_schema.replication_group_members
    LEFT JOIN performance_schema.replication_group_member_stats USING (MEMBER_ID) ORDER BY MEMBER_ID`,
} as const
