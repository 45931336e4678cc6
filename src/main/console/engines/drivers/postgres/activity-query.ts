/** The part of the status that groups a server's sessions by client. Only slow writes and blockers give statements. */
import * as v from 'valibot'
import { redactStatement } from '#core/base'
import { ACTIVITY_LIMITS, WAITS } from '#core/observation'
import { name, number, rowAsJson, rows, rowsAsJson, text } from './columns'

/** pg_blocking_pids() briefly takes all partitions of the lock table, so few queues are followed, and not far. */
const MAX = { details: 8, queueDepth: 4, readers: 8, writes: 64 } as const

/** Comments, and the statements that open a transaction in the same request. */
const PREAMBLE = String.raw`^(\s|/\*([^*]|\*+[^*/])*\*+/|--[^\n]*\n|(begin|start|set|savepoint)\M[^;]*;)*`
const WRITE = String.raw`((insert|update|delete|merge)\M|copy\s+[^\s(]+\s*(\([^)]*\)\s*)?from\M|with\M.*[()]\s*(insert\s+into|update|delete\s+from|merge\s+into)\s)`

/** What a session's latest statement was. Regular expressions are slow, so the usual beginnings come first. */
const VERB = `case lower(left(query, 6) collate "C") when 'select' then null
  when 'insert' then 'write' when 'update' then 'write' when 'delete' then 'write'
  when 'commit' then 'commit' when 'end' then 'commit' when 'end;' then 'commit' when 'rollba' then 'rollback'
  else case when left(query, 1024) collate "C" ~* $$${PREAMBLE}${WRITE}$$ then 'write' end end`

const WAIT = `case when state like 'idle in%' then 'client' when state in ('idle', 'disabled') then null
  when wait_event is null then 'cpu' when wait_event = 'SyncRep' then 'standby'
  when wait_event_type = 'IO' or wait_event = 'extend' or upper(wait_event collate "C") like 'WAL%' then 'disk'
  when wait_event_type = 'Lock' then 'lock' when wait_event_type = 'Client' then 'client' else 'other' end`

/** A procedure or a function, which writes if it has a transaction ID. */
const IS_CALL = String.raw`left(query, 256) collate "C" ~* $$${PREAMBLE}((call|do|execute)\M|select\s+(\*\s+from\s+)?(?!pg_)[\w."]+\s*\([^()]*(\)[\s;]*)?$)$$`

/**
 * A transaction ID alone proves no write: SELECT FOR UPDATE has one, and so has a report with a temporary table. A
 * write that waits for a table has none yet.
 */
const IS_WRITING = `case when wait is null then false when wait = 'standby' then true
  when backend_xid is null then verb = 'write' and state = 'active'
  else verb in ('write', 'commit') or wait_event = 'relation' or state = 'active' and ${IS_CALL} end`

const SESSIONS = `select *, ${IS_WRITING} as writing from (
  select pid, application_name, usesysid, client_addr, state, wait_event, backend_xid, xact_start, query_start, query, ${WAIT} as wait,
    case when state in ('active', 'idle in transaction') or state_change > now() - interval '3 s' then ${VERB} end as verb
  from pg_stat_get_activity(null) where backend_type = 'client backend' and state is not null
    and application_name <> 'quorate' and application_name not like 'Patroni%' offset 0) classified`

const WRITES_OR_TRIES = `filter (where writing or verb = 'write')`

/** The first row is the sum of all. */
const CLIENTS = `select application_name as application, pg_get_userbyid(usesysid) as user, connections, writers, commits, rollbacks, active,
    array[host(writer), host(lowest), host(highest)] as addresses, pids[1:${ACTIVITY_LIMITS.sessionIds}], date_part('epoch', wrote) * 1000 as "wroteAtMs"
  from (select application_name, usesysid, count(*) as connections, count(*) ${WRITES_OR_TRIES} as writers,
      count(*) filter (where verb = 'commit' and writing is not true) as commits, count(*) filter (where verb = 'rollback') as rollbacks,
      array[${WAITS.map((wait) => `count(*) filter (where wait = '${wait}')`).join(', ')}] as active,
      min(client_addr) ${WRITES_OR_TRIES} as writer, min(client_addr) as lowest, max(client_addr) as highest,
      array_agg(pid) ${WRITES_OR_TRIES} as pids, max(query_start) filter (where verb = 'write') as wrote
    from sessions group by rollup ((application_name, usesysid))
    order by usesysid is null desc, writers desc, count(wait) desc, count(verb) desc, connections desc, 1, 2
    limit ${ACTIVITY_LIMITS.clients + 1}) busiest`

const HOLDER = `pid, coalesce(nullif(application_name, ''), nullif(backend_type, 'client backend'), '') as application,
  coalesce(pg_get_userbyid(usesysid), '') as user, left(query, 1024) as statement, wait_event = 'SyncRep' as "awaitsStandby"`

/** Follows the blockers of `waiter` to one that waits for no lock itself. A prepared transaction has no session. */
const HEAD = `with recursive chain(pid, depth) as (select waiter.pid, 0
    union all select (select blocker from unnest(pg_blocking_pids(chain.pid)) blocker left join sessions on sessions.pid = blocker
      order by wait is not distinct from 'lock', xact_start limit 1), depth + 1
    from chain where pid > 0 and depth < ${MAX.queueDepth})
  select ${HOLDER} from pg_stat_get_activity(coalesce((select pid from chain where depth > 0 and pid is not null order by depth desc limit 1), 0))`

/**
 * A wait for a lock or a standby counts from its statement, so that it is not blamed for a long transaction. The oldest
 * write of each client and wait stands for the others.
 */
const WRITES = `select application_name as application, pg_get_userbyid(usesysid) as user, wait, age as "ageMs",
    wait_event = 'relation' as "isTableLock", case when detailed then left(query, 1024) end as statement,
    case when detailed and wait = 'lock' then ${rowAsJson(HEAD)} end as blocker
  from (select *, place = 1 and age >= ${ACTIVITY_LIMITS.slowWriteMs} and row_number() over (order by place, wait <> 'lock', age desc) <= ${MAX.details} as detailed
    from (select *, row_number() over (partition by application_name, usesysid, wait order by age desc) as place
      from (select pid, application_name, usesysid, wait, wait_event, query, 1000 * date_part('epoch', now()
        - case when wait in ('lock', 'standby') then query_start else coalesce(xact_start, query_start) end) as age
        from sessions where writing) aged) placed
    where place <= ${ACTIVITY_LIMITS.writes} order by place limit ${MAX.writes}) waiter`

/** While replay waits for queries: the transactions that may hold it, oldest snapshot first. */
const READERS = `select * from (select ${HOLDER} from pg_stat_get_activity(null)
  where pg_is_in_recovery() and backend_type = 'client backend' and xact_start is not null and pid <> pg_backend_pid()
    and exists(select from pg_stat_get_activity(null) where backend_type = 'startup'
      and (wait_event_type = 'Lock' or wait_event = 'RecoveryConflictSnapshot'))
  order by age(backend_xmin) desc nulls last, xact_start limit ${MAX.readers}) oldest`

export const ACTIVITY = `with sessions as materialized (${SESSIONS})
  select current_setting('track_activities')::bool as "isTracked", ${rowsAsJson(CLIENTS)} as clients,
    ${rowsAsJson(WRITES)} as writes, ${rowsAsJson(READERS)} as readers`

/** The server may have cut it within a literal, which then counts as one up to the end. */
const statement = v.nullable(
  v.pipe(
    text,
    v.transform((raw) => redactStatement(raw)),
  ),
)
const holder = v.object({
  pid: number,
  application: name,
  user: name,
  statement,
  awaitsStandby: v.nullable(v.boolean()),
})

export const activitySchema = v.object({
  isTracked: v.boolean(),
  /** `commits` and `rollbacks`: the sessions that have just ended a transaction so. `active` follows `WAITS`. */
  clients: rows(
    v.object({
      application: v.nullable(name),
      user: v.nullable(name),
      connections: number,
      writers: number,
      commits: number,
      rollbacks: number,
      active: rows(number),
      addresses: rows(v.nullable(name)),
      pids: rows(number),
      wroteAtMs: v.nullable(number),
    }),
  ),
  writes: rows(
    v.object({
      application: name,
      user: name,
      wait: v.picklist(WAITS),
      ageMs: v.nullable(number),
      isTableLock: v.nullable(v.boolean()),
      statement,
      blocker: v.nullable(holder),
    }),
  ),
  readers: rows(holder),
})
export type Activity = v.InferOutput<typeof activitySchema>
