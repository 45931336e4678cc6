/** What a server is asked, and the shape of its answers. Each question gives one JSON text; 64-bit numbers in it are strings. */
import * as v from 'valibot'

/** Senders, and slots, of one server that are read. */
const ROWS_MAX = 256
const TEXT_CHARACTERS_MAX = 1_024

const text = v.pipe(v.string(), v.transform((told) => told.slice(0, TEXT_CHARACTERS_MAX)))
/** Names have at most 63 bytes, unless the server was built otherwise. */
const name = v.pipe(v.string(), v.transform((told) => told.slice(0, 63)))
const number = v.pipe(v.number(), v.finite())
const whole = v.pipe(v.string(), v.regex(/^-?\d{1,20}$/), v.transform((told) => BigInt(told)))
const lsn = v.pipe(v.string(), v.regex(/^[0-9A-F]{1,8}\/[0-9A-F]{1,8}$/), v.transform((told) => BigInt(`0x${told.split('/').map((half) => half.padStart(8, '0')).join('')}`)))
const port = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(65_535))
const rows = <Row extends v.GenericSchema>(row: Row) => v.nullish(v.pipe(v.array(row), v.maxLength(ROWS_MAX)), [])

const ms = (time: string): string => `round(extract(epoch from ${time}) * 1000)`
const json = (select: string): string => `select to_json(answer)::text from (${select}) answer`
const one = (select: string): string => `(select to_json(one) from (${select}) one)`
const all = (select: string): string => `(select json_agg(each) from (${select} limit ${ROWS_MAX}) each)`

/** Every user may ask this, of every version that has JSON. */
export const HELLO = json(`select split_part(current_setting('server_version'), ' ', 1) as version, current_setting('server_version_num')::int as "versionNumber",
  exists(select 1 from pg_roles where rolname = 'pg_monitor' and pg_has_role(oid, 'USAGE')) as "isMonitor"`)
export const helloSchema = v.object({ version: name, versionNumber: number, isMonitor: v.boolean() })

/** The cheapest question: its time is the round trip. */
export const CLOCK = `select ${ms('clock_timestamp()')}::text`
export const clockSchema = number

/** Visits every file of every database. */
export const SIZE = 'select to_json(sum(pg_database_size(oid))::text)::text from pg_database'
export const sizeSchema = whole

/** Without its passwords, in either notation: they never leave the server. */
const CONNINFO = String.raw`regexp_replace(regexp_replace(current_setting('primary_conninfo'),
  $$password\s*=\s*('(\\.|[^'\\])*'|(\\.|[^\s\\])*)$$, '', 'g'), '://.*@', '://')`

/**
 * The last checkpoint names an old timeline until the next one is done, so it counts only for a standby that has no later WAL file. Columns of slots
 * that came with version 13 are read through `to_jsonb`.
 */
export const STATUS = json(`select
  (select system_identifier::text from pg_control_system()) as "systemId", (extract(epoch from pg_postmaster_start_time()) * 1000000)::bigint::text as "startedAt",
  current_setting('cluster_name') as "clusterName", current_setting('port')::int as port, host(inet_server_addr()) as address,
  current_setting('unix_socket_directories') as "socketFolders", ${CONNINFO} as conninfo, ${ms('clock_timestamp()')} as "nowMs",
  current_setting('synchronous_standby_names') as "syncNames", current_setting('synchronous_commit') as "syncCommit",
  ${one(`select substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) as timeline, pg_current_wal_lsn() as written, pg_current_wal_flush_lsn() as flushed,
    (select max(greatest(age(datfrozenxid), mxid_age(datminmxid))) from pg_database) as "oldestAge" where not pg_is_in_recovery()`)} as primary,
  ${one(`select pg_last_wal_receive_lsn() as received, pg_last_wal_replay_lsn() as replayed, pg_is_wal_replay_paused() as "isPaused",
    coalesce((select lpad(upper(to_hex(received_tli)), 8, '0') from pg_stat_wal_receiver where status = 'streaming' and received_tli > 0), greatest(
      (select max(substr(name, 1, 8) collate "C") from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'),
      (select lpad(upper(to_hex(greatest(timeline_id, min_recovery_end_timeline))), 8, '0') from pg_control_checkpoint(), pg_control_recovery()))) as timeline
    where pg_is_in_recovery()`)} as standby,
  ${one(`select sender_host as host, sender_port as port, slot_name as slot, (select ${ms('backend_start')} from pg_stat_get_activity(receiver.pid)) as "sinceMs",
    status = 'streaming' as "isStreaming" from pg_stat_wal_receiver receiver`)} as receiver,
  ${all(`select application_name as application, host(client_addr) as address, ${ms('backend_start')} as "sinceMs", state, sync_state as sync, slot_name as slot,
    coalesce(slot_type = 'logical', false) as "isLogical", sent_lsn as sent, write_lsn as written, flush_lsn as flushed, replay_lsn as replayed,
    extract(epoch from replay_lag) as "lagSeconds", ${ms('reply_time')} as "repliedAtMs"
    from pg_stat_replication left join pg_replication_slots on active_pid = pid where state <> 'backup' and application_name <> 'pg_basebackup' order by backend_start`)} as senders,
  ${all(`select slot_name as name, slot_type as kind, database, active as "isActive", restart_lsn as restart, to_jsonb(slot) ->> 'wal_status' as status,
    to_jsonb(slot) ->> 'safe_wal_size' as "safeBytes" from pg_replication_slots slot where not temporary order by to_jsonb(slot) ->> 'wal_status' = 'lost' desc, restart_lsn, slot_name`)} as slots,
  ${one(`select count(*) filter (where backend_type = 'client backend') as open,
    current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int as allowed,
    ${ms(`clock_timestamp() - min(query_start) filter (where wait_event = 'SyncRep')`)} as "waitingMs" from pg_stat_activity`)} as sessions,
  (select last_failed_wal from pg_stat_archiver where last_failed_time > coalesce(last_archived_time, '-infinity')
    and (current_setting('archive_mode') = 'always' or (current_setting('archive_mode') = 'on' and not pg_is_in_recovery()))) as "notArchived"`)

const timeline = v.pipe(v.string(), v.regex(/^[0-9A-F]{8}$/), v.transform((hex) => BigInt(`0x${hex}`)))

const sender = v.object({
  application: name, address: v.nullable(name), sinceMs: number, state: name, sync: v.picklist(['sync', 'quorum', 'potential', 'async']), slot: v.nullable(name), isLogical: v.boolean(),
  sent: v.nullable(lsn), written: v.nullable(lsn), flushed: v.nullable(lsn), replayed: v.nullable(lsn), lagSeconds: v.nullable(number),
  /** By the standby's clock. */
  repliedAtMs: v.nullable(number),
})

export const statusSchema = v.pipe(v.object({
  /** The server prints the unsigned identifier as a signed number. */
  systemId: v.pipe(whole, v.transform((id) => BigInt.asUintN(64, id).toString())),
  startedAt: whole, clusterName: name, port, address: v.nullable(name), socketFolders: text, conninfo: text, nowMs: number, syncNames: text, syncCommit: name,
  primary: v.nullable(v.object({ timeline, written: lsn, flushed: lsn, oldestAge: number })),
  standby: v.nullable(v.object({ timeline, received: v.nullable(lsn), replayed: v.nullable(lsn), isPaused: v.boolean() })),
  /** Null unless it is connected to a source of WAL. */
  receiver: v.nullable(v.object({ host: v.nullable(text), port: v.nullable(port), slot: v.nullable(name), sinceMs: v.nullable(number), isStreaming: v.boolean() })),
  senders: rows(sender),
  slots: rows(v.object({
    name, kind: v.picklist(['physical', 'logical']), database: v.nullable(name), isActive: v.boolean(), restart: v.nullable(lsn), status: v.nullable(name), safeBytes: v.nullable(whole),
  })),
  /** `waitingMs`: how old the oldest statement is whose commit waits for a standby. */
  sessions: v.object({ open: number, allowed: number, waitingMs: v.nullable(number) }),
  notArchived: v.nullable(name),
}), v.check(({ primary, standby }) => (primary === null) !== (standby === null), 'its role changed while it answered'))

export type Status = v.InferOutput<typeof statusSchema>
export type Sender = Status['senders'][number]
