/** The queries of every poll, and the schemas of their results. */
import * as v from 'valibot'
import { ACTIVITY, activitySchema } from './activity-query'
import {
  clientName,
  hex,
  int64,
  json,
  lsn,
  ms,
  name,
  number,
  port,
  rowAsJson,
  rows,
  rowsAsJson,
  settingMs,
  text,
} from './columns'
import { MANAGER, MANAGER_NAMES } from './managers'

/** Works for every user, in every version that has JSON. */
export const SERVER_INFO_QUERY =
  json(`select split_part(current_setting('server_version'), ' ', 1) as version, current_setting('server_version_num')::int as "versionNumber",
  exists(select 1 from pg_roles where rolname = 'pg_monitor' and pg_has_role(oid, 'USAGE')) as "isMonitor", pg_backend_pid() as pid,
  exists(select 1 from pg_proc where proname = 'aurora_version') as "isAurora"`)
export const serverInfoSchema = v.object({
  version: name,
  versionNumber: number,
  isMonitor: v.boolean(),
  pid: number,
  isAurora: v.optional(v.boolean(), false),
})

/** The cheapest query: its duration is the RTT. */
export const CLOCK_QUERY = `select ${ms('clock_timestamp()')}::text`
export const clockSchema = number

/** Visits every file of every database. */
export const SIZE_QUERY = 'select to_json(sum(pg_database_size(oid))::text)::text from pg_database'
export const sizeSchema = int64

/** primary_conninfo without its passwords and keys, in either format, so that they never leave the server. */
export const CONNINFO = String.raw`regexp_replace(regexp_replace(current_setting('primary_conninfo'),
  $$(password|secret|_key)\s*=\s*('(\\.|[^'\\])*'|(\\.|[^\s\\])*)$$, '', 'g'), '://.*@', '://')`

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

/** Columns of version 13 and later are read through `to_jsonb`. 16 has `conflicting` for `invalidation_reason`. */
const SLOTS = `select slot_name as name, slot_type as kind, database, active as "isActive", restart_lsn as restart, confirmed_flush_lsn as confirmed,
  columns ->> 'wal_status' as status, columns ->> 'safe_wal_size' as "safeBytes",
  coalesce(columns ->> 'invalidation_reason', case when columns ->> 'conflicting' = 'true' then 'conflicting' end) as invalidation
  from pg_replication_slots slot, to_jsonb(slot) columns where not temporary
  order by columns ->> 'wal_status' = 'lost' desc, restart_lsn, slot_name`

/** A standby needs each of these to be at least as high as on its primary. */
export const CAPACITY_SETTINGS = [
  'max_connections',
  'max_worker_processes',
  'max_wal_senders',
  'max_prepared_transactions',
  'max_locks_per_transaction',
] as const

const IS_APPLICATION = `(backend_type = 'client backend' or backend_type like 'logical replication%worker')
  and application_name <> 'quorate' and application_name not like 'Patroni%'`
/** Waits for the disk, or for a process that uses it. Their spelling differs between versions. */
const WAITS_FOR_DISK = `backend_type = 'client backend' and backend_xid is not null and (wait_event_type = 'LWLock'
  or wait_event_type <> 'Client' and wait_event ~* '^(wal|extend|datafile(extend|write))')`

/** The last statement was plainly a write, whatever its outcome. It stands in while the activity cannot be read. */
const HAS_JUST_WRITTEN = `query_start > now() - interval '3 s' and lower(left(query, 6) collate "C") in ('insert', 'update', 'delete')`

const SESSIONS = `select count(*) filter (where backend_type = 'client backend') as open,
  current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    - coalesce(current_setting('reserved_connections', true)::int, 0) as allowed,
  count(*) filter (where wait_event_type = 'Lock' and wait_event <> 'advisory') > 0 as "hasLockQueue",
  count(*) filter (where wait_event_type = 'Lock') as "lockWaits", count(*) filter (where wait_event = 'SyncRep') as "commitWaits",
  ${ms(`min(coalesce(query_start, xact_start)) filter (where wait_event = 'SyncRep')`)} as "waitsSinceMs",
  count(*) filter (where ${WAITS_FOR_DISK}) as "diskWaits", ${ms(`min(query_start) filter (where ${WAITS_FOR_DISK})`)} as "diskWaitsSinceMs",
  count(*) filter (where backend_xid is not null and state = 'active' and wait_event is null) as "workingWrites",
  string_agg(distinct wait_event_type || ':' || wait_event, ', ') filter (where ${WAITS_FOR_DISK}) as "diskEvents",
  min(wait_event_type || ':' || wait_event) filter (where backend_type = 'startup') as "replayEvent",
  min(wait_event_type || ':' || wait_event) filter (where backend_type = 'walreceiver') as "receiverEvent",
  concat(count(*) filter (where ${IS_APPLICATION}), ' ', max(case when state in ('active', 'disabled')
    and wait_event_type is distinct from 'Lock' then now() else state_change end) filter (where ${IS_APPLICATION})) as activity,
  count(*) filter (where ${IS_APPLICATION} and ${HAS_JUST_WRITTEN}) as writers,
  ${ms(`min(xact_start) filter (where backend_type = 'client backend' and pid <> pg_backend_pid())`)} as "transactionSinceMs"
  from pg_stat_activity`

/**
 * Only a transaction that writes has an ID. It becomes visible when its commit returns, after any wait for a standby.
 * xact_commit counts reads and polls too, and WAL also grows by aborts, vacuum and checkpoints.
 */
const TRANSACTIONS = `select max(id) filter (where outcome = 'committed')::text as committed,
  max(id) filter (where outcome = 'aborted')::text as aborted, string_agg(left(outcome, 1), '' order by id desc) as outcomes
  from (select id, txid_status(id) as outcome from txid_current_snapshot() snapshot, generate_series(1, 64) back,
    lateral (select txid_snapshot_xmax(snapshot) - back as id) ids
    where not pg_is_in_recovery() and id > 2 and txid_visible_in_snapshot(id, snapshot) offset 0) latest`

/**
 * Enabled, but without an apply worker, or with tables that no worker copies. Only this database's tables show.
 * A worker that fails is started again every 5 s, so a new one proves nothing.
 */
const STUCK_SUBSCRIPTIONS = `select subname as name, case when applies then 'tablesync' else 'apply' end as worker
  from (select subid, subname, count(relid) as copying, bool_or(relid is null and pid is not null
      and pid in (select pid from pg_stat_activity where (backend_start > now() - interval '3 s') is not true)) as applies
    from pg_stat_subscription group by 1, 2) workers
  where not pg_is_in_recovery() and not exists(select from pg_subscription own where own.subname = workers.subname and not subenabled)
    and (not applies or (copying = 0 and exists(select from pg_subscription_rel where srsubid = subid and srsubstate in ('i', 'd', 'f'))))
  order by 1`

/**
 * A pool keeps using its sessions after it has opened the last, unlike a client that leaks them or has died. An idle
 * pool's keepalive comes within 150 s.
 */
const ARE_REUSED = `coalesce(max(query_start) > greatest(max(backend_start) + interval '2 s', now() - interval '150 s'), false)`
/** A pool without keepalives looks like one whose client has died. */
const ARE_RESTING = `coalesce(bool_and(state = 'idle')
  and max(query_start) between max(backend_start) + interval '2 s' and now() - interval '150 s', false)`

/** The fullest first. A role's limit does not bind a superuser, and that of the monitoring role no application. */
const LIMITS = `select * from (
  select 'ROLE ' || rolname as scope, count(*) as used, rolconnlimit as max,
    ${ARE_REUSED} as "mayBePool", ${ARE_RESTING} as "isIdlePool"
    from pg_roles join pg_stat_activity on usesysid = oid
    where rolconnlimit > 0 and not rolsuper and rolname <> session_user and backend_type = 'client backend' group by 1, 3
  union all select 'DATABASE ' || pg_database.datname, count(*), datconnlimit, ${ARE_REUSED}, ${ARE_RESTING}
    from pg_database join pg_stat_activity on datid = oid
    where datconnlimit > 0 and backend_type = 'client backend' group by 1, 3) limits order by used::float8 / max desc, scope`

/** Without these, a server has no identity, role or position. */
const ESSENTIALS = `(select system_identifier::text from pg_control_system()) as "systemId",
  (extract(epoch from pg_postmaster_start_time()) * 1000000)::bigint::text as "startedAt", ${ms('pg_conf_load_time()')} as "reloadedAtMs",
  current_setting('cluster_name') as "clusterName", current_setting('port')::int as port, host(inet_server_addr()) as address,
  current_setting('unix_socket_directories') as "socketFolders", ${CONNINFO} as conninfo, ${ms('clock_timestamp()')} as "nowMs",
  current_setting('synchronous_standby_names') as "syncNames", current_setting('server_version_num')::int as "versionNumber",
  ${settingMs('wal_receiver_status_interval')} as "statusIntervalMs",
  array[${CAPACITY_SETTINGS.map((each) => `current_setting('${each}')::int`).join(', ')}] as capacities,
  ${rowAsJson(`select substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) as timeline, pg_current_wal_lsn() as written, pg_current_wal_flush_lsn() as flushed,
    case when pg_last_wal_receive_lsn() is not null then pg_last_wal_replay_lsn() end as "promotedAt", ages.*
    from (select max(age(datfrozenxid)) as "xidAge", max(mxid_age(datminmxid)) as "multixactAge" from pg_database where datconnlimit <> -2) ages
    where not pg_is_in_recovery()`)} as primary,
  ${rowAsJson(`select pg_last_wal_receive_lsn() as received, pg_last_wal_replay_lsn() as replayed, pg_is_wal_replay_paused() as "isPaused",
    ${ms('pg_last_xact_replay_timestamp()')} as "replayedCommitAtMs",
    ${settingMs('recovery_min_apply_delay')} as "delayMs", current_setting('restore_command') <> '' as "hasRestoreCommand",
    (select ${hex('greatest(timeline_id, min_recovery_end_timeline)')} from pg_control_checkpoint(), pg_control_recovery()) as timeline
    where pg_is_in_recovery()`)} as standby`

/** A standby that streams has its timeline from the WAL receiver. */
const UNLESS_STREAMING = `pg_is_in_recovery() and not exists(select from pg_stat_wal_receiver where status = 'streaming' and received_tli > 0)`

/** The columns that may fail on their own, by their source. */
export const PARTS = {
  pg_settings: `(select setting from pg_settings where name = 'data_directory') as "dataDirectory",
    ${rowsAsJson(`select name, setting as value, source from pg_settings where name in ${OVERRIDABLE_LIST}`)} as settings`,
  pg_db_role_setting: `${rowsAsJson(OVERRIDES)} as overrides, ${rowsAsJson(DATABASES)} as databases`,
  pg_roles: `${rowsAsJson(LIMITS)} as limits`,
  pg_prepared_xacts: '(select count(*) from pg_prepared_xacts) as "preparedCount"',
  manager: `${MANAGER} as manager`,
  pg_ls_waldir: `(select max(substr(name, 1, 8) collate "C") from pg_ls_waldir()
    where name ~ '^[0-9A-F]{24}$' and ${UNLESS_STREAMING}) as "segmentTimeline"`,
  pg_stat_wal_receiver: `${rowAsJson(`select sender_host as host, sender_port as port, slot_name as slot,
    (select ${ms('backend_start')} from pg_stat_get_activity(receiver.pid)) as "sinceMs",
    ${ms('clock_timestamp() - last_msg_receipt_time')} as "silentMs", ${settingMs('wal_receiver_timeout')} as "timeoutMs",
    case when status = 'streaming' and received_tli > 0 then ${hex('received_tli')} end as timeline,
    status = 'streaming' as "isStreaming" from pg_stat_wal_receiver receiver`)} as receiver`,
  pg_stat_replication: `${rowsAsJson(SENDERS)} as senders`,
  pg_replication_slots: `${rowsAsJson(SLOTS)} as slots`,
  pg_stat_activity: `${rowAsJson(SESSIONS)} as sessions`,
  // Before version 14 the view does not count sessions, and those names refer to the outer nulls.
  pg_stat_database: `(select ${rowAsJson(`select sum(xact_commit + xact_rollback)::float8 as transactions, sum(blks_read)::float8 as "blockReads",
    sum(xact_rollback)::float8 as rollbacks, sum(sessions + 0 * xact_commit)::float8 as logins, sum(deadlocks)::float8 as deadlocks,
    sum(sessions_fatal + 0 * xact_commit)::float8 as fatal, sum(sessions_killed + 0 * xact_commit)::float8 as killed from pg_stat_database`)}
    from (select null::bigint as sessions, null::bigint as sessions_fatal, null::bigint as sessions_killed) fallback) as counters`,
  pg_stat_archiver: `(select last_failed_wal from pg_stat_archiver where last_failed_time > coalesce(last_archived_time, '-infinity')
    and (current_setting('archive_mode') = 'always' or (current_setting('archive_mode') = 'on' and not pg_is_in_recovery()))) as "notArchived"`,
  pg_stat_subscription: `${rowsAsJson(STUCK_SUBSCRIPTIONS)} as "stuckSubscriptions"`,
  txid_status: `${rowAsJson(TRANSACTIONS)} as transactions`,
  pg_stat_get_activity: `${rowAsJson(ACTIVITY)} as activity`,
  pg_stat_replication_slots: `${rowsAsJson('select slot_name as name, total_txns as transactions from pg_stat_replication_slots')} as decoded`,
} as const

export type StatusPart = keyof typeof PARTS
export const STATUS_PARTS = Object.keys(PARTS) as StatusPart[]
export const partsOfVersion = (versionNumber: number): StatusPart[] =>
  STATUS_PARTS.filter((part) => part !== 'pg_stat_replication_slots' || versionNumber >= 140_000)
export const partQuery = (part: StatusPart): string => json(`select ${PARTS[part]}`)
/** Listing the sessions takes most of the time, so the parts share one copy, which hides the view. */
export const SHARED_SESSIONS = `with pg_stat_activity as materialized (select pid, datid, usesysid, application_name, client_addr,
  backend_type, backend_start, xact_start, query_start, state_change, state, wait_event_type, wait_event, backend_xid, backend_xmin, query
  from pg_catalog.pg_stat_activity) `

export function statusQuery(parts: readonly StatusPart[]): string {
  const columns = [ESSENTIALS, ...parts.map((part) => PARTS[part])]
  return json(`${parts.includes('pg_stat_get_activity') ? SHARED_SESSIONS : ''}select ${columns.join(',\n')}`)
}
export const STATUS_QUERY = statusQuery(STATUS_PARTS)

const timeline = v.pipe(
  v.string(),
  v.regex(/^[0-9A-F]{8}$/),
  v.transform((digits) => BigInt(`0x${digits}`)),
)

const sender = v.object({
  application: clientName,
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
    reloadedAtMs: v.nullish(number),
    syncNames: text,
    versionNumber: number,
    statusIntervalMs: number,
    /** In the order of `CAPACITY_SETTINGS`. */
    capacities: rows(number),
    /** The parts that failed. Their values are null or empty, and mean nothing. */
    unread: rows(v.object({ part: v.picklist(STATUS_PARTS), error: text })),
    segmentTimeline: v.nullish(timeline),
    /** The highest IDs among the latest transactions that wrote, and the initial of each outcome, newest first. */
    transactions: v.nullish(
      v.object({ committed: v.nullable(int64), aborted: v.nullable(int64), outcomes: v.nullish(text) }),
    ),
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
    /** Each CONNECTION LIMIT that is in use. */
    limits: rows(
      v.object({
        scope: text,
        used: number,
        max: number,
        mayBePool: v.optional(v.boolean()),
        isIdlePool: v.optional(v.boolean()),
      }),
    ),
    preparedCount: v.optional(number),
    /** `promotedAt`: where replay ended, if the server has been a streaming standby since its start. */
    primary: v.nullable(
      v.object({
        timeline,
        written: lsn,
        flushed: lsn,
        promotedAt: v.nullable(lsn),
        xidAge: v.optional(number),
        multixactAge: v.optional(number),
      }),
    ),
    standby: v.nullable(
      v.object({
        timeline,
        received: v.nullable(lsn),
        replayed: v.nullable(lsn),
        isPaused: v.boolean(),
        replayedCommitAtMs: v.nullish(number),
        delayMs: number,
        hasRestoreCommand: v.boolean(),
      }),
    ),
    /** Null unless a WAL receiver is connected. */
    receiver: v.nullish(
      v.object({
        host: v.nullable(text),
        port: v.nullable(port),
        slot: v.nullable(name),
        sinceMs: v.nullable(number),
        isStreaming: v.boolean(),
        silentMs: v.nullable(number),
        timeoutMs: number,
        timeline: v.nullish(timeline),
      }),
      null,
    ),
    senders: rows(sender),
    slots: rows(
      v.object({
        name,
        kind: v.picklist(['physical', 'logical']),
        database: v.nullable(name),
        isActive: v.boolean(),
        restart: v.nullable(lsn),
        confirmed: v.nullish(lsn),
        status: v.nullable(name),
        safeBytes: v.nullable(int64),
        invalidation: v.nullable(name),
      }),
    ),
    /** What each logical slot has sent. A transaction that is sent again counts again. */
    decoded: rows(v.object({ name, transactions: v.nullable(number) })),
    /** `waitsSinceMs`: the start of the oldest statement whose commit waits for a standby. */
    sessions: v.optional(
      v.object({
        open: number,
        allowed: number,
        lockWaits: number,
        commitWaits: number,
        waitsSinceMs: v.nullable(number),
        transactionSinceMs: v.nullable(number),
        hasLockQueue: v.optional(v.boolean(), false),
        writers: v.optional(number),
        workingWrites: v.optional(number, 0),
        diskWaits: v.optional(number, 0),
        diskWaitsSinceMs: v.nullish(number),
        diskEvents: v.nullish(text),
        replayEvent: v.nullish(name),
        receiverEvent: v.nullish(name),
        /** Changes while any session of an application does something. */
        activity: v.optional(name),
      }),
    ),
    counters: v.optional(
      v.object({
        transactions: number,
        blockReads: number,
        rollbacks: v.optional(number),
        logins: v.nullish(number),
        deadlocks: v.nullish(number),
        fatal: v.nullish(number),
        killed: v.nullish(number),
      }),
    ),
    activity: v.optional(activitySchema),
    stuckSubscriptions: rows(v.object({ name, worker: name })),
    notArchived: v.nullish(name, null),
  }),
  v.check(({ primary, standby }) => (primary === null) !== (standby === null), 'its role changed while it responded'),
  // The last checkpoint has an old timeline until the next one completes.
  v.transform(({ segmentTimeline, ...status }) => {
    const { standby, receiver } = status
    if (standby === null) return status
    const stored = (segmentTimeline ?? 0n) > standby.timeline ? segmentTimeline : null
    return { ...status, standby: { ...standby, timeline: receiver?.timeline ?? stored ?? standby.timeline } }
  }),
)

export type Status = v.InferOutput<typeof statusSchema>
export type WalSender = Status['senders'][number]

export const isUnread = ({ unread }: Status, part: StatusPart): boolean => unread.some((each) => each.part === part)

/** True for a client such as pg_receivewal, which acknowledges WAL and replays none. */
export const isArchiver = ({ isLogical, written, flushed, replayed }: WalSender): boolean =>
  !isLogical && replayed === null && (written ?? flushed) !== null
export const servesStandby = (sender: WalSender): boolean => !sender.isLogical && !isArchiver(sender)
/** True for the initial table synchronization of a subscription. Its connection is named after its slot. */
export const isTableCopy = ({ isLogical, application }: WalSender): boolean =>
  isLogical && /_\d+_sync_\d+(_\d+)?$/.test(application)
