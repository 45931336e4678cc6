/** The part of the status that groups a server's sessions by client. Only what is slow or blocks gives statements. */
import * as v from 'valibot'
import { redactStatement } from '#core/base'
import { ACTIVITY_LIMITS, WAITS } from '#core/observation'
import { json, name, number, rowAsJson, rows, rowsAsJson, text } from './columns'
import { statementWithheld } from './withheld'

/** pg_blocking_pids() briefly takes all partitions of the lock table, so few queues are followed, and not far. */
const MAX = { details: 8, inserts: 4, queueDepth: 4, readers: 8, writes: 64 } as const

/** Comments, and the statements that open a transaction in the same request. */
const PREAMBLE = String.raw`^(\s|/\*([^*]|\*+[^*/])*\*+/|--[^\n]*\n|(begin|start|set|savepoint)\M[^;]*;)*`
const WRITE = String.raw`((insert|update|delete|merge)\M|copy\s+[^\s(]+\s*(\([^)]*\)\s*)?from\M|with\M.*[()]\s*(insert\s+into|update|delete\s+from|merge\s+into)\s)`

/** Many frameworks put one comment before each statement. */
const FIRST_LETTERS = String.raw`lower(left(case when query like '/*%' or query like ' %' or query like E'\n%'
  then ltrim(substr(query, case when query like '/*%' then strpos(query collate "C", '*/') + 2 else 1 end, 16), E' \t\r\n')
  else query end, 6) collate "C")`
const MAY_WRITE = `lower(query collate "C") like any (array['%insert%into%', '%update%set%', '%delete%from%', '%merge%into%', '%copy%from%'])`

/** What a session's latest statement was. Regular expressions are slow, so the usual beginnings come first. */
const VERB = `case ${FIRST_LETTERS} when 'select' then null
  when 'insert' then 'write' when 'update' then 'write' when 'delete' then 'write'
  when 'commit' then 'commit' when 'end' then 'commit' when 'end;' then 'commit' when 'rollba' then 'rollback'
  else case when ${MAY_WRITE} and left(query, 1024) collate "C" ~* $$${PREAMBLE}${WRITE}$$ then 'write'
    when lower(right(query, 12) collate "C") like '%rollback%' then 'rollback' end end`

const WAIT = `case when state like 'idle in%' then 'client' when state in ('idle', 'disabled') then null
  when wait_event is null then 'cpu' when wait_event = 'SyncRep' then 'standby'
  when wait_event_type = 'IO' or wait_event = 'extend' or upper(wait_event collate "C") like 'WAL%' then 'disk'
  when wait_event_type = 'Lock' then 'lock' when wait_event_type = 'Client' then 'client' else 'other' end`

/** A procedure or a function, which writes if it has a transaction ID. */
const IS_CALL = String.raw`left(query, 256) collate "C" ~* $$${PREAMBLE}((call|do|execute)\M|select\s+(\*\s+from\s+)?(?!pg_)[\w."]+\s*\([^()]*(\)[\s;]*)?$)$$`

/** Whatever its statement, only a session that is about to write waits for a row, or for a table in these modes. */
const AWAITS_WRITE_LOCK = `wait_event in ('tuple', 'transactionid') or wait_event = 'relation' and verb is null
  and pid in (select pid from pg_locks where not granted and mode in ('RowExclusiveLock', 'RowShareLock'))`

/**
 * A transaction ID alone proves no write: SELECT FOR UPDATE has one, and so has a report with a temporary table. A
 * write that waits for a table has none yet.
 */
const IS_WRITING = `case when wait is null then false when wait = 'standby' then true
  when wait = 'lock' and (${AWAITS_WRITE_LOCK}) then true
  when backend_xid is null then verb = 'write' and state = 'active'
  else verb in ('write', 'commit') or wait_event = 'relation' or state = 'active' and ${IS_CALL} end`

const SESSIONS = `select pid, application_name, usesysid, client_addr, wait_event, xact_start, query_start, wait, verb,
    ${IS_WRITING} as writing
  from (select pid, application_name collate "C", usesysid, client_addr, state, wait_event, backend_xid, xact_start, query_start, query,
      ${WAIT} as wait,
      case when state in ('active', 'idle in transaction') or state_change > (select now() - interval '3 s') then ${VERB} end as verb
    from pg_stat_activity where backend_type = 'client backend' and state is not null
      and application_name <> 'quorate' and application_name not like 'Patroni%' offset 0) classified`

/** Each aggregate takes time for each row, so equal sessions become one row first. */
const ALIKE = `select application_name, usesysid, client_addr, wait, verb, (writing or verb = 'write') is true as writes,
    count(*)::int as sessions, max(query_start) as latest, array_agg(pid) as pids
  from sessions group by 1, 2, 3, 4, 5, 6`

const countOf = (condition: string): string => `coalesce(sum(sessions) filter (where ${condition}), 0)`
const PIDS = `[1:${ACTIVITY_LIMITS.sessionIds}]`

/** The first row is the sum of all. */
const CLIENTS = `select application_name as application, pg_get_userbyid(usesysid) as user, connections, writers, commits, rollbacks, active,
    array[host(writer), host(lowest), host(highest)] as addresses, (string_to_array(pids, ',')::int[])${PIDS} as pids,
    date_part('epoch', wrote) * 1000 as "wroteAtMs"
  from (select application_name, usesysid, ${countOf('true')} as connections, ${countOf('writes')} as writers,
      ${countOf(`verb = 'commit' and not writes`)} as commits, ${countOf(`verb = 'rollback'`)} as rollbacks,
      array[${WAITS.map((wait) => countOf(`wait = '${wait}'`)).join(', ')}] as active,
      min(client_addr) filter (where writes) as writer, min(client_addr) as lowest, max(client_addr) as highest,
      string_agg(array_to_string(pids${PIDS}, ','), ',') filter (where writes) as pids, max(latest) filter (where verb = 'write') as wrote
    from (${ALIKE}) alike group by rollup ((application_name, usesysid))
    order by usesysid is null desc, writers desc, ${countOf('wait is not null')} desc, count(verb) desc, connections desc, 1, 2
    limit ${ACTIVITY_LIMITS.clients + 1}) busiest`

const STATEMENT = statementWithheld(1_024)
const HOLDER = `pid, coalesce(nullif(application_name, ''), nullif(backend_type, 'client backend'), '') as application,
  coalesce(pg_get_userbyid(usesysid), '') as user, ${STATEMENT} as statement, wait_event = 'SyncRep' as "awaitsStandby"`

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
    wait_event = 'relation' as "isTableLock", case when detailed then (select ${STATEMENT} from pg_stat_get_activity(waiter.pid)) end as statement,
    case when detailed and wait = 'lock' then ${rowAsJson(HEAD)} end as blocker
  from (select *, place = 1 and age >= ${ACTIVITY_LIMITS.slowWriteMs} and row_number() over (order by place, wait <> 'lock', age desc) <= ${MAX.details} as detailed
    from (select *, 1000 * date_part('epoch', now() - since) as age
      from (select *, row_number() over (partition by usesysid, application_name, wait collate "C" order by since) as place
        from (select pid, application_name, usesysid, wait, wait_event,
          case when wait in ('lock', 'standby') then query_start else coalesce(xact_start, query_start) end as since
          from sessions where writing) dated) placed
      where place <= ${ACTIVITY_LIMITS.writes}) oldest
    order by place limit ${MAX.writes}) waiter`

/** While replay waits for queries: the transactions that may hold it, oldest snapshot first. */
const READERS = `select * from (select ${HOLDER} from pg_stat_activity
  where pg_is_in_recovery() and backend_type = 'client backend' and xact_start is not null and pid <> pg_backend_pid()
    and exists(select from pg_stat_activity where backend_type = 'startup'
      and (wait_event_type = 'Lock' or wait_event = 'RecoveryConflictSnapshot'))
  order by age(backend_xmin) desc nulls last, xact_start limit ${MAX.readers}) oldest`

/** When the latest INSERTs began that are over, if each must add a row. A text that was cut may end in ON CONFLICT. */
const INSERTS = String.raw`select date_part('epoch', query_start) * 1000 as "atMs"
  from (select query, query_start from pg_stat_activity
    where state in ('idle', 'idle in transaction (aborted)') and state_change between now() - interval '3 s' and now()
      and ${FIRST_LETTERS} = 'insert' order by query_start desc limit ${MAX.inserts}) latest
  where octet_length(query) < 1000 and query collate "C" ~* $$\mvalues\M$$ and query collate "C" !~* $$\m(conflict|select)\M$$`

export const ACTIVITY = `with sessions as materialized (${SESSIONS})
  select current_setting('track_activities')::bool as "isTracked", ${rowsAsJson(CLIENTS)} as clients,
    ${rowsAsJson(WRITES)} as writes, ${rowsAsJson(READERS)} as readers, ${rowsAsJson(INSERTS)} as inserts`

/** Each client's oldest long read. Unlike the status, it is sent only while some transaction is that old. */
export const LONG_READS_QUERY = json(
  `select ${rowsAsJson(`select distinct on (application_name, usesysid)
    application_name as application, pg_get_userbyid(usesysid) as user,
    1000 * date_part('epoch', now() - query_start) as "ageMs", ${STATEMENT} as statement
  from pg_stat_activity where backend_type = 'client backend' and state = 'active' and backend_xid is null
    and query_start < now() - interval '${ACTIVITY_LIMITS.longReadMs} ms' and ${VERB} is null
  order by application_name, usesysid, query_start`)} as reads`,
)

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

export const longReadsSchema = v.object({
  reads: rows(v.object({ application: name, user: name, ageMs: number, statement })),
})
export type LongReads = v.InferOutput<typeof longReadsSchema>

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
  inserts: rows(v.object({ atMs: number })),
})
export type Activity = v.InferOutput<typeof activitySchema>
