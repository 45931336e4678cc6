/**
 * The queries sent to a server, and the schemas of their results. Each query returns one JSON text, in which 64-bit
 * numbers are strings.
 */
import * as v from 'valibot'
import { MANAGER, MANAGER_NAMES } from './managers'

/** Limit on the WAL senders, and on the slots, read from one server. */
const ROWS_MAX = 256
const TEXT_CHARACTERS_MAX = 1_024

const text = v.pipe(
  v.string(),
  v.transform((raw) => raw.slice(0, TEXT_CHARACTERS_MAX)),
)
/** Names have at most 63 bytes, unless the server was built otherwise. */
const name = v.pipe(
  v.string(),
  v.transform((raw) => raw.slice(0, 63)),
)
const number = v.pipe(v.number(), v.finite())
const int64 = v.pipe(
  v.string(),
  v.regex(/^-?\d{1,20}$/),
  v.transform((raw) => BigInt(raw)),
)
export const lsn = v.pipe(
  v.string(),
  v.regex(/^[0-9A-F]{1,8}\/[0-9A-F]{1,8}$/),
  v.transform((raw) =>
    BigInt(
      `0x${raw
        .split('/')
        .map((half) => half.padStart(8, '0'))
        .join('')}`,
    ),
  ),
)
const port = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(65_535))
const rows = <Row extends v.GenericSchema>(row: Row) => v.nullish(v.pipe(v.array(row), v.maxLength(ROWS_MAX)), [])

const ms = (time: string): string => `round(extract(epoch from ${time}) * 1000)`
const settingMs = (setting: string): string => ms(`current_setting('${setting}')::interval`)
export const json = (select: string): string => `select to_json(answer)::text from (${select}) answer`
const rowAsJson = (select: string): string => `(select to_json(one) from (${select}) one)`
export const rowsAsJson = (select: string): string => `(select json_agg(each) from (${select} limit ${ROWS_MAX}) each)`

/** Works for every user, in every version that has JSON. */
export const SERVER_INFO_QUERY =
  json(`select split_part(current_setting('server_version'), ' ', 1) as version, current_setting('server_version_num')::int as "versionNumber",
  exists(select 1 from pg_roles where rolname = 'pg_monitor' and pg_has_role(oid, 'USAGE')) as "isMonitor", pg_backend_pid() as pid`)
export const serverInfoSchema = v.object({ version: name, versionNumber: number, isMonitor: v.boolean(), pid: number })

/** The cheapest query: its duration is the RTT. */
export const CLOCK_QUERY = `select ${ms('clock_timestamp()')}::text`
export const clockSchema = number

/** Visits every file of every database. */
export const SIZE_QUERY = 'select to_json(sum(pg_database_size(oid))::text)::text from pg_database'
export const sizeSchema = int64

/** primary_conninfo without its passwords, in either format, so that they never leave the server. */
const CONNINFO = String.raw`regexp_replace(regexp_replace(current_setting('primary_conninfo'),
  $$password\s*=\s*('(\\.|[^'\\])*'|(\\.|[^\s\\])*)$$, '', 'g'), '://.*@', '://')`

/** Settings that affect writes, and that a database or a role may override. */
const OVERRIDABLE = ['default_transaction_read_only', 'synchronous_commit'] as const
const OVERRIDABLE_LIST = `('${OVERRIDABLE.join(`', '`)}')`
/** How many catalog rows are searched for evidence that a role is meant to write. */
const SAMPLE_ROWS = 1_000
/** 16384 is FirstNormalObjectId. */
const USER_TABLES = `select oid from pg_class where oid >= 16384 and relkind in ('r', 'p') limit ${SAMPLE_ROWS}`

/**
 * The database `postgres` counts as a maintenance database unless it is seen to hold tables. A limit of -2 marks a
 * half-dropped database.
 */
const DATABASES = `select datname as name from pg_database where datallowconn and not datistemplate and datconnlimit <> -2
  and (datname <> 'postgres' or (current_database() = 'postgres' and exists(${USER_TABLES}))) order by oid`

/** What ALTER DATABASE and ALTER ROLE have set, except for the monitoring role. */
const OVERRIDES = `select datname as database, rolname as role, split_part(entry, '=', 1) as name,
  lower(split_part(entry, '=', 2)) as value, coalesce(rolsuper, false) as "isSuperuser",
  rolname is not null and (exists(select from (${USER_TABLES}) tables where has_table_privilege(setrole, tables.oid, 'INSERT, UPDATE, DELETE'))
    or exists(select from (select deptype from pg_shdepend where refclassid = 'pg_authid'::regclass and refobjid = setrole
      limit ${SAMPLE_ROWS}) objects where deptype = 'o')) as "isWriter"
  from pg_db_role_setting left join pg_database on pg_database.oid = setdatabase left join pg_roles on pg_roles.oid = setrole,
    unnest(setconfig) entry
  where split_part(entry, '=', 1) in ${OVERRIDABLE_LIST} and (setrole = 0 or (rolcanlogin and rolname <> session_user))
  order by setrole, setdatabase`

/**
 * A WAL sender that is connected to a database is logical, even while it copies a table and holds no slot. Base backups
 * are excluded.
 */
const SENDERS = `select application_name as application, host(client_addr) as address, ${ms('backend_start')} as "sinceMs", state,
  sync_state as sync, slot_name as slot, (select datid is not null from pg_stat_get_activity(sender.pid)) is true as "isLogical",
  sent_lsn as sent, write_lsn as written, flush_lsn as flushed, replay_lsn as replayed, ${ms('reply_time')} as "repliedAtMs",
  extract(epoch from replay_lag) as "lagSeconds", extract(epoch from flush_lag) as "flushLagSeconds"
  from pg_stat_replication sender left join pg_replication_slots on active_pid = pid
  where state <> 'backup' and application_name <> 'pg_basebackup' and not (coalesce(temporary, false) and slot_name ~ '^pg_basebackup_')
  order by backend_start`

/** Version 16 has only `conflicting` in place of `invalidation_reason`. */
const SLOTS = `select slot_name as name, slot_type as kind, database, active as "isActive", restart_lsn as restart,
  columns ->> 'wal_status' as status, columns ->> 'safe_wal_size' as "safeBytes",
  coalesce(columns ->> 'invalidation_reason', case when columns ->> 'conflicting' = 'true' then 'conflicting' end) as invalidation
  from pg_replication_slots slot, to_jsonb(slot) columns where not temporary
  order by columns ->> 'wal_status' = 'lost' desc, restart_lsn, slot_name`

const SESSIONS = `select count(*) filter (where backend_type = 'client backend') as open,
  current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    - coalesce(current_setting('reserved_connections', true)::int, 0) as allowed,
  count(*) filter (where wait_event_type = 'Lock') as "lockWaits", count(*) filter (where wait_event = 'SyncRep') as "commitWaits",
  ${ms(`min(coalesce(query_start, xact_start)) filter (where wait_event = 'SyncRep')`)} as "waitsSinceMs",
  ${ms(`min(xact_start) filter (where backend_type = 'client backend' and pid <> pg_backend_pid())`)} as "transactionSinceMs"
  from pg_stat_activity`

/**
 * The last checkpoint has an old timeline until the next one completes, so it is used only for a standby that has no
 * later WAL segment. Slot columns added in version 13 are read through `to_jsonb`.
 */
export const STATUS_QUERY = json(`select
  (select system_identifier::text from pg_control_system()) as "systemId", (extract(epoch from pg_postmaster_start_time()) * 1000000)::bigint::text as "startedAt",
  current_setting('cluster_name') as "clusterName", current_setting('port')::int as port, host(inet_server_addr()) as address,
  current_setting('unix_socket_directories') as "socketFolders", ${CONNINFO} as conninfo, ${ms('clock_timestamp()')} as "nowMs",
  current_setting('synchronous_standby_names') as "syncNames", current_setting('server_version_num')::int as "versionNumber",
  ${settingMs('wal_receiver_status_interval')} as "statusIntervalMs", ${MANAGER} as manager,
  (select setting from pg_settings where name = 'data_directory') as "dataDirectory",
  ${rowsAsJson(`select name, setting as value, source from pg_settings where name in ${OVERRIDABLE_LIST}`)} as settings,
  ${rowsAsJson(OVERRIDES)} as overrides, ${rowsAsJson(DATABASES)} as databases,
  ${rowAsJson(`select substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) as timeline, pg_current_wal_lsn() as written, pg_current_wal_flush_lsn() as flushed,
    case when pg_last_wal_receive_lsn() is not null then pg_last_wal_replay_lsn() end as "promotedAt", ages.*
    from (select max(age(datfrozenxid)) as "xidAge", max(mxid_age(datminmxid)) as "multixactAge" from pg_database where datconnlimit <> -2) ages
    where not pg_is_in_recovery()`)} as primary,
  ${rowAsJson(`select pg_last_wal_receive_lsn() as received, pg_last_wal_replay_lsn() as replayed, pg_is_wal_replay_paused() as "isPaused",
    ${settingMs('recovery_min_apply_delay')} as "delayMs", current_setting('restore_command') <> '' as "hasRestoreCommand",
    coalesce((select lpad(upper(to_hex(received_tli)), 8, '0') from pg_stat_wal_receiver where status = 'streaming' and received_tli > 0), greatest(
      (select max(substr(name, 1, 8) collate "C") from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'),
      (select lpad(upper(to_hex(greatest(timeline_id, min_recovery_end_timeline))), 8, '0') from pg_control_checkpoint(), pg_control_recovery()))) as timeline
    where pg_is_in_recovery()`)} as standby,
  ${rowAsJson(`select sender_host as host, sender_port as port, slot_name as slot, (select ${ms('backend_start')} from pg_stat_get_activity(receiver.pid)) as "sinceMs",
    ${ms('clock_timestamp() - last_msg_receipt_time')} as "silentMs", ${settingMs('wal_receiver_timeout')} as "timeoutMs",
    status = 'streaming' as "isStreaming" from pg_stat_wal_receiver receiver`)} as receiver,
  ${rowsAsJson(SENDERS)} as senders, ${rowsAsJson(SLOTS)} as slots, ${rowAsJson(SESSIONS)} as sessions,
  ${rowAsJson(`select sum(xact_commit + xact_rollback)::float8 as transactions, sum(blks_read)::float8 as "blockReads" from pg_stat_database`)} as counters,
  (select last_failed_wal from pg_stat_archiver where last_failed_time > coalesce(last_archived_time, '-infinity')
    and (current_setting('archive_mode') = 'always' or (current_setting('archive_mode') = 'on' and not pg_is_in_recovery()))) as "notArchived"`)

const timeline = v.pipe(
  v.string(),
  v.regex(/^[0-9A-F]{8}$/),
  v.transform((hex) => BigInt(`0x${hex}`)),
)

const sender = v.object({
  application: name,
  address: v.nullable(name),
  sinceMs: number,
  state: name,
  sync: v.picklist(['sync', 'quorum', 'potential', 'async']),
  slot: v.nullable(name),
  isLogical: v.boolean(),
  sent: v.nullable(lsn),
  written: v.nullable(lsn),
  flushed: v.nullable(lsn),
  replayed: v.nullable(lsn),
  lagSeconds: v.nullable(number),
  flushLagSeconds: v.nullable(number),
  /** By the standby's clock. */
  repliedAtMs: v.nullable(number),
})

export const statusSchema = v.pipe(
  v.object({
    /** The server prints the unsigned identifier as a signed number. */
    systemId: v.pipe(
      int64,
      v.transform((id) => BigInt.asUintN(64, id).toString()),
    ),
    startedAt: int64,
    clusterName: name,
    port,
    address: v.nullable(name),
    socketFolders: text,
    conninfo: text,
    nowMs: number,
    syncNames: text,
    versionNumber: number,
    statusIntervalMs: number,
    dataDirectory: v.nullish(text),
    manager: v.fallback(v.nullish(v.picklist(MANAGER_NAMES), null), null),
    /** The values in effect in the monitoring session. */
    settings: rows(v.object({ name: v.picklist(OVERRIDABLE), value: name, source: name })),
    /** A null database or role means all of them. `isWriter`: the role owns an object, or may modify a table. */
    overrides: rows(
      v.object({
        database: v.nullable(name),
        role: v.nullable(name),
        name: v.picklist(OVERRIDABLE),
        value: name,
        isSuperuser: v.boolean(),
        isWriter: v.boolean(),
      }),
    ),
    databases: rows(v.object({ name })),
    /** `promotedAt`: where replay ended, if the server has been a streaming standby since its start. */
    primary: v.nullable(
      v.object({
        timeline,
        written: lsn,
        flushed: lsn,
        promotedAt: v.nullable(lsn),
        xidAge: number,
        multixactAge: number,
      }),
    ),
    standby: v.nullable(
      v.object({
        timeline,
        received: v.nullable(lsn),
        replayed: v.nullable(lsn),
        isPaused: v.boolean(),
        delayMs: number,
        hasRestoreCommand: v.boolean(),
      }),
    ),
    /** Null unless a WAL receiver is connected. */
    receiver: v.nullable(
      v.object({
        host: v.nullable(text),
        port: v.nullable(port),
        slot: v.nullable(name),
        sinceMs: v.nullable(number),
        isStreaming: v.boolean(),
        silentMs: v.nullable(number),
        timeoutMs: number,
      }),
    ),
    senders: rows(sender),
    slots: rows(
      v.object({
        name,
        kind: v.picklist(['physical', 'logical']),
        database: v.nullable(name),
        isActive: v.boolean(),
        restart: v.nullable(lsn),
        status: v.nullable(name),
        safeBytes: v.nullable(int64),
        invalidation: v.nullable(name),
      }),
    ),
    /** `waitsSinceMs`: the start of the oldest statement whose commit waits for a standby. */
    sessions: v.object({
      open: number,
      allowed: number,
      lockWaits: number,
      commitWaits: number,
      waitsSinceMs: v.nullable(number),
      transactionSinceMs: v.nullable(number),
    }),
    counters: v.object({ transactions: number, blockReads: number }),
    notArchived: v.nullable(name),
  }),
  v.check(({ primary, standby }) => (primary === null) !== (standby === null), 'its role changed while it responded'),
)

export type Status = v.InferOutput<typeof statusSchema>
export type WalSender = Status['senders'][number]

/** True for a client such as pg_receivewal, which acknowledges WAL and replays none. */
export const isArchiver = ({ isLogical, written, flushed, replayed }: WalSender): boolean =>
  !isLogical && replayed === null && (written ?? flushed) !== null
export const servesStandby = (sender: WalSender): boolean => !sender.isLogical && !isArchiver(sender)
/** True for the initial table synchronization of a subscription. Its connection is named after its slot. */
export const isTableCopy = ({ isLogical, application }: WalSender): boolean =>
  isLogical && /_\d+_sync_\d+(_\d+)?$/.test(application)
