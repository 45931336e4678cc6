/** Which writes wait for locks, and the session at the head of each queue. Pure. */
import * as v from 'valibot'
import { listed, t, type Text } from '#core/base'
import type { Blocker, WaitingWrites } from '#core/observation'
import { clientName, json, ms, name, number, rows, rowsAsJson, text } from './columns'

/** pg_blocking_pids() briefly takes all partitions of the lock table, so it is called for this many waiters only. */
const QUEUES_MAX = 32

/**
 * Waiters are grouped by the lock that they request. Those without a transaction ID write only if they request the
 * table lock of INSERT, UPDATE, DELETE or SELECT FOR UPDATE. `waitstart` exists since version 14. A prepared
 * transaction has no process, and blocks as 0. pg_blocking_pids() knows nothing of the process that replays.
 */
export const LOCKS_QUERY = json(`with locks as materialized (select * from pg_locks where not granted or pid is null),
  requests as (select locktype, database, relation, transactionid::text as xid, array_agg(pid order by since) as pids,
      count(*) filter (where writes) as writers, coalesce(min(started), min(since)) as since, bool_or(started is not null) as timed,
      bool_or(backend_type = 'startup') as replays
    from locks join pg_stat_activity using (pid), lateral (select (to_jsonb(locks) ->> 'waitstart')::timestamptz as started) exact,
      lateral (select coalesce(started, query_start) as since, backend_type not in ('startup', 'autovacuum worker') and (locktype in ('tuple', 'transactionid')
        or (locktype = 'relation' and (mode in ('RowExclusiveLock', 'RowShareLock') or (mode = 'AccessShareLock' and backend_xid is not null)))) as writes) waiter
    where not granted and locktype <> 'advisory' group by locktype, database, relation, page, tuple, transactionid::text, virtualxid, mode),
  queues as materialized (select *, case when replays then array(select pid from pg_locks held
      where granted and pid <> pids[1] and (held.database, held.relation) = (oldest.database, oldest.relation))
    else pg_blocking_pids(pids[1]) end as blockers from (select * from requests order by since limit ${QUEUES_MAX}) oldest)
  select ${ms('clock_timestamp()')} as "nowMs", ${rowsAsJson(`select locktype = 'relation' as "isTable", pids[1:256], blockers[1:256], writers,
      case when timed then ${ms('since')} end as "sinceMs", replays as "isReplay",
      relation::bigint as oid, (select datname from pg_database where oid = database) as database,
      case when database in (0, (select oid from pg_database where datname = current_database())) then relation::regclass::text end as relation,
      (select min(gid) from pg_prepared_xacts join locks own on own.transactionid = transaction and own.pid is null
        join locks held using (virtualtransaction) where 0 = any(blockers)
        and (held.transactionid::text = xid or (held.database, held.relation) = (queues.database, queues.relation))) as prepared
    from queues`)} as queues,
    ${rowsAsJson(`select pid, coalesce(nullif(application_name, ''), nullif(backend_type, 'client backend')) as application, usename as user, state,
      ${ms('xact_start')} as "sinceMs" from pg_stat_activity where pid in (select unnest(blockers) from queues) order by xact_start`)} as holders`)

const holder = v.object({
  pid: number,
  application: v.nullable(clientName),
  user: v.nullable(name),
  state: v.nullable(name),
  sinceMs: v.nullable(number),
})

export const locksSchema = v.object({
  nowMs: number,
  queues: rows(
    v.object({
      isTable: v.boolean(),
      isReplay: v.boolean(),
      pids: rows(number),
      blockers: rows(number),
      writers: number,
      sinceMs: v.nullable(number),
      oid: v.nullish(v.pipe(number, v.integer())),
      database: v.nullish(name),
      /** Null in another database, until `RelationNames` has looked it up. */
      relation: v.nullable(text),
      prepared: v.nullable(v.pipe(v.string(), v.maxLength(200))),
    }),
  ),
  /** Oldest transaction first. */
  holders: rows(holder),
})
export type Locks = v.InferOutput<typeof locksSchema>
type Queue = Locks['queues'][number]
type Holder = v.InferOutput<typeof holder>

/** The session with the oldest snapshot, which replay waits for before it removes rows. */
export const OLDEST_SNAPSHOT_QUERY = `select coalesce((${json(`select pid, application_name as application, usename as user, state, ${ms('xact_start')} as "sinceMs"
  from pg_stat_activity where backend_type = 'client backend' and backend_xmin is not null and pid <> pg_backend_pid()
  order by age(backend_xmin) desc, xact_start limit 1`)}), 'null')`
export const oldestSnapshotSchema = v.nullable(holder)

const STATES = new Map([
  ['active', t.context('session')`active`],
  ['idle in transaction', t`idle in transaction`],
])

export function describeSession({ pid, application, user, state, sinceMs }: Holder, nowMs: number): Text {
  const age = sinceMs !== null && t`transaction ${Math.max(0, Math.round((nowMs - sinceMs) / 1_000))} s old`
  const facts = [application, user && t`user ${user}`, STATES.get(state ?? '') ?? state, age].flatMap(
    (each) => each || [],
  )
  return t`pid ${pid} (${listed(facts, 'phrases')})`
}

/** Follows the blockers to one that waits for no lock itself. Null in a deadlock, or if it has ended. */
export function headOf(
  { queues, holders, nowMs }: Locks,
  queue: Queue,
): { id: string; detail: Text; blocker?: Blocker } | null {
  const queueOf = (pid: number): Queue | undefined => queues.find(({ pids }) => pids.includes(pid))
  const chain = new Set([queue])
  for (const each of chain) {
    const blockedBy = (head: Text): Text =>
      each === queue || !each.isTable
        ? t`blocked by ${head}`
        : t`blocked by pid ${each.pids[0] ?? ''}, which is waiting for ${head}`
    if (each.prepared !== null)
      return { id: each.prepared, detail: blockedBy(t`the prepared transaction '${each.prepared}'`) }
    const head = holders.find(({ pid }) => each.blockers.includes(pid) && queueOf(pid) === undefined)
    if (head !== undefined)
      return {
        id: `${head.pid}@${head.sinceMs ?? ''}`,
        detail: blockedBy(describeSession(head, nowMs)),
        blocker: { sessionId: String(head.pid), ...(head.application && { application: head.application }) },
      }
    for (const pid of each.blockers) chain.add(queueOf(pid) ?? each)
  }
  return null
}

/** One entry for each kind of lock and each head, the longest queue first. */
export function lockWaitsOf(locks: Locks): WaitingWrites[] {
  const writing = locks.queues.flatMap((queue) => (queue.writers > 0 ? [{ ...queue, head: headOf(locks, queue) }] : []))
  const keyOf = ({ isTable, head, pids }: (typeof writing)[number]): string => `${isTable} ${head?.id ?? pids.join()}`
  return [...new Set(writing.map(keyOf))]
    .map((key) => {
      const queues = writing.filter((each) => keyOf(each) === key)
      const [head, subject] = [queues[0]?.head, queues.find(({ relation }) => relation !== null)?.relation]
      const ages = queues.flatMap(({ sinceMs }) => (sinceMs === null ? [] : [locks.nowMs - sinceMs]))
      return {
        on: queues[0]?.isTable ? ('table-lock' as const) : ('row-lock' as const),
        count: queues.reduce((sum, { writers }) => sum + writers, 0),
        ...(ages.length > 0 && { oldestMs: Math.max(0, ...ages) }),
        ...(head && { blockerId: head.id }),
        reason: {
          ...(subject && { subject }),
          ...(head && { detail: head.detail }),
          ...(head?.blocker && { blocker: head.blocker }),
        },
      }
    })
    .sort((one, other) => other.count - one.count)
}
