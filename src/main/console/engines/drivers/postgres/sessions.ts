/** The backends and prepared transactions of a server, with their blockers. */
import * as v from 'valibot'
import type { Session } from '#contract/sessions'
import { redactStatement, t, TextError } from '#core/base'
import {
  oldestTransactionFirst,
  SESSIONS_MAX,
  STATEMENT_CHARACTERS_MAX,
  type EngineSessions,
  type RawSession,
} from '../../sessions/driver'
import { quoted } from './connection'
import type { PostgresControl } from './operations/control'
import { json, ms, number } from './columns'
import { relationNamesQuery, relationNamesSchema } from './relation-names'
import { statementWithheld } from './withheld'

/** pg_blocking_pids() briefly takes all partitions of the lock table, so it is called once for each queue. */
const MAX = { queues: 256, blockers: 64, statements: 1_000, databases: 3 } as const

const micros = (time: string): string => `(extract(epoch from ${time}) * 1000000)::bigint`
const ageMs = (time: string): string => ms(`clock_timestamp() - ${time}`)
const all = (select: string): string => `(select json_agg(each) from (${select} limit ${SESSIONS_MAX}) each)`

/** A queue is all who request one lock in one mode. `waitstart` exists since version 14. */
const sessionsQuery = (pid: number | null, statement: string): string =>
  json(`with locks as materialized (select *, row(locktype, database, relation, page, tuple, virtualxid, transactionid, classid, objid, objsubid)::text as tag
      from pg_locks where ${pid === null} and exists (select from pg_stat_activity where wait_event_type = 'Lock')),
    waiters as (select *, (to_jsonb(locks) ->> 'waitstart')::timestamptz as since from locks where not granted),
    queues as materialized (select *, pg_blocking_pids(pids[1]) as blockers from (
      select tag, locktype, mode, database, relation, array_agg(pid order by since) as pids from waiters
      group by 1, 2, 3, 4, 5 order by min(since) limit ${MAX.queues}) oldest),
    backends as (select *, row_number() over (order by pid in (select unnest(blockers) from queues) desc, xact_start) as place
      from pg_stat_activity where pid <> pg_backend_pid() and pid = ${pid ?? 'pid'})
  select current_setting('max_connections')::int as "connectionsMax", current_setting('max_standby_streaming_delay') as delay,
    ${all(`select pid, backend_type as type, usename as user, application_name as application, datname as database, state,
      case when client_port = -1 then 'localhost' else host(client_addr) end as client, wait_event_type || ':' || wait_event as event,
      ${micros('backend_start')}::text as started, ${micros('xact_start')}::text as "transactionId", ${micros('query_start')}::text as "statementId",
      ${ageMs('coalesce(since, state_change)')} as "stateMs", ${ageMs('xact_start')} as "transactionMs", age(backend_xmin) as "xminAge",
      case when place <= ${MAX.statements} then ${statement} end as statement
      from backends left join waiters using (pid) order by place`)} as backends,
    ${all(`select tag, locktype, mode, pids, blockers[1:${MAX.blockers}], relation::bigint as oid, datname as database,
      case when datname is null or datname = current_database() then relation::regclass::text end as relation
      from queues left join pg_database on pg_database.oid = queues.database`)} as queues,
    ${all(`select tag, mode, pid, virtualtransaction as owner from locks where granted and tag in (select tag from queues)`)} as held,
    ${all(`select transaction::text as xid, xacts.owner as user, xacts.database, ${ageMs('prepared')} as "ageMs", virtualtransaction as owner
      from pg_prepared_xacts xacts left join locks on transactionid = transaction and pid is null`)} as prepared`)

const word = v.nullable(v.string())
const figure = v.nullable(number)
const digits = v.nullable(v.pipe(v.string(), v.regex(/^\d{1,20}$/)))
const list = <Entries extends v.ObjectEntries>(entries: Entries) => v.nullish(v.array(v.object(entries)), [])
const replySchema = v.object({
  connectionsMax: number,
  delay: v.string(),
  backends: list({
    pid: number,
    type: word,
    user: word,
    application: word,
    database: word,
    state: word,
    client: word,
    event: word,
    started: digits,
    transactionId: digits,
    statementId: digits,
    stateMs: figure,
    transactionMs: figure,
    xminAge: figure,
    statement: word,
  }),
  queues: list({
    tag: word,
    locktype: v.string(),
    mode: v.string(),
    pids: v.array(number),
    blockers: v.array(number),
    oid: figure,
    database: word,
    relation: word,
  }),
  held: list({ tag: word, mode: word, pid: figure, owner: word }),
  prepared: list({ xid: digits, user: word, database: word, ageMs: number, owner: word }),
})
type Reply = v.InferOutput<typeof replySchema>

const KINDS: readonly (readonly [RegExp, Session['kind']])[] = [
  [/^client backend$/, 'client'],
  [/^autovacuum worker$/, 'maintenance'],
  [/^startup$|^logical replication .*worker|^pglogical apply/, 'replay'],
  [/^wal(sender|receiver)$|^slotsync/, 'replication'],
]
const WAITS = /^(Lock|BufferPin):|RecoveryConflict|:SyncRep$/

function backendOf({
  pid,
  type,
  state,
  event,
  started,
  statementId,
  xminAge: _,
  ...rest
}: Reply['backends'][number]): RawSession {
  const kind = KINDS.find(([pattern]) => pattern.test(type ?? ''))?.[1] ?? 'internal'
  const isRunning = state === 'active' || state === 'fastpath function call'
  const isWaiting = WAITS.test(event ?? '')
  return {
    ...rest,
    id: String(pid),
    identity: started ?? '0',
    statementId: Number(statementId),
    kind,
    application: kind === 'client' ? rest.application : [type, rest.application].join(' '),
    state: isWaiting ? 'waiting' : isRunning ? 'active' : state?.startsWith('idle in') ? 'idle-in-transaction' : 'idle',
    waitsFor: isWaiting || isRunning ? event : null,
    awaitsReplica: event === 'IPC:SyncRep',
  }
}

/** Its name is a literal of the client's, so it goes by its transaction ID. */
const preparedOf = ({ xid, user, database, ageMs: stateMs }: Reply['prepared'][number]): RawSession => ({
  id: `prepared-${xid}`,
  identity: '0',
  kind: 'prepared',
  state: 'idle-in-transaction',
  user,
  database,
  stateMs,
  transactionMs: stateMs,
  refusal: t`A prepared transaction has no session. Find transaction ${String(xid)} in pg_prepared_xacts, and end it with COMMIT PREPARED or ROLLBACK PREPARED.`,
})

function sessionsOf({ backends, queues, held, prepared, delay }: Reply): RawSession[] {
  const sessions = new Map([...backends.map(backendOf), ...prepared.map(preparedOf)].map((each) => [each.id, each]))
  const amend = (id: string, change: Pick<RawSession, 'holds' | 'waitsFor' | 'blockedBy' | 'isInferred'>): void => {
    const session = sessions.get(id)
    if (session) sessions.set(id, { ...session, ...change })
  }
  const startup = backends.find(({ type }) => type === 'startup')
  for (const { tag, locktype, mode, pids, blockers, oid, relation } of queues) {
    const object = [locktype !== 'relation' && locktype, relation ?? (oid && `relation ${oid}`)]
      .filter(Boolean)
      .join(' ')
    const blockedBy = new Set(blockers.map(String))
    // pg_blocking_pids() knows nothing of the startup process, and calls every prepared transaction 0.
    const isReplay = pids[0] === startup?.pid
    for (const lock of held.filter((each) => each.tag === tag && (isReplay || blockers.includes(each.pid ?? 0)))) {
      const id = String(lock.pid ?? `prepared-${prepared.find(({ owner }) => owner === lock.owner)?.xid}`)
      blockedBy.add(id)
      amend(id, { holds: `${lock.mode} (${object})` })
    }
    const wait = { waitsFor: `${mode} (${object})`, blockedBy: [...blockedBy] }
    for (const pid of pids) amend(String(pid), wait)
  }
  const replay = sessions.get(String(startup?.pid))
  if (replay?.state === 'waiting') {
    const readers = backends.filter(({ type, application }) => type === 'client backend' && application !== 'quorate')
    const oldestAge = Math.max(...readers.map(({ xminAge }) => xminAge ?? -1))
    const suspects = readers
      .filter(({ xminAge }) => xminAge === oldestAge)
      .map(backendOf)
      .sort(oldestTransactionFirst)
    amend(replay.id, {
      waitsFor: `${replay.waitsFor}; max_standby_streaming_delay = ${delay}`,
      ...(!startup?.event?.startsWith('Lock:') && {
        blockedBy: suspects.slice(0, 1).map(({ id }) => id),
        isInferred: true,
      }),
    })
  }
  return [...sessions.values()]
}

/** Only its own database knows the name of a relation. Where the login is not admitted, the number stays. */
async function nameRelations(control: PostgresControl, queues: Reply['queues']): Promise<void> {
  const unnamed = queues.filter(({ oid, relation }) => oid !== null && relation === null)
  const databases = [...new Set(unnamed.flatMap(({ database }) => database ?? []))].slice(0, MAX.databases)
  await Promise.allSettled(
    databases.map(async (database) => {
      const own = unnamed.filter((each) => each.database === database)
      const names = await control.readIn(database, relationNamesQuery(own.map(({ oid }) => oid)), relationNamesSchema)
      for (const [i, queue] of own.entries()) queue.relation = names[i] ?? null
    }),
  )
}

const rightsQuery = (pid: number): string =>
  json(`select current_user as role, own.rolsuper as "isSuperuser", pid is not null and coalesce(its.rolsuper, true) as "needsSuperuser",
      pg_has_role('pg_signal_backend', 'USAGE') or coalesce(pg_has_role(usesysid, 'USAGE'), false) as "maySignal"
    from pg_roles own left join pg_stat_activity on pid = ${pid} left join pg_roles its on its.oid = usesysid where own.rolname = current_user`)
const rightsSchema = v.object({
  role: v.string(),
  isSuperuser: v.boolean(),
  needsSuperuser: v.boolean(),
  maySignal: v.boolean(),
})

const pidOf = (id: string): number => (/^\d{1,10}$/.test(id) ? Number(id) : 0)

export const SESSIONS: EngineSessions<PostgresControl> = {
  async read({ control }, id) {
    const read = (statement: string) =>
      control.read(sessionsQuery(id === undefined ? null : pidOf(id), statement), replySchema)
    // A statement is stored in the encoding of its own database, and may be invalid in this one.
    const reply = await read(statementWithheld(STATEMENT_CHARACTERS_MAX)).catch((error: Error) =>
      /0x[\da-f]{2}\b/.test(error.message) ? read('null') : Promise.reject(error),
    )
    if (reply.backends.some(({ type }) => type === null))
      throw new TextError(t`The monitoring login needs the pg_monitor role to see other sessions.`)
    await nameRelations(control, reply.queues)
    return {
      sessions: sessionsOf(reply).filter((each) => each.id === (id ?? each.id)),
      connectionsMax: reply.connectionsMax,
      source: 'pg_stat_activity, pg_locks',
    }
  },
  redact: (statement) => redactStatement(statement),
  // Without pg_read_all_stats these columns are null, and only the check just before it holds.
  command: (verb, { id, identity }) =>
    `SELECT pg_${verb}_backend(pid) FROM pg_stat_activity WHERE pid = ${pidOf(id)} AND ` +
    `(${micros('backend_start')} <> ${identity} OR wait_event = 'SyncRep') IS NOT TRUE`,
  async whyDenied({ control }, _verb, { id }) {
    const rights = await control.readAsOperator(rightsQuery(pidOf(id)), rightsSchema)
    if (rights.isSuperuser || (rights.maySignal && !rights.needsSuperuser)) return null
    const role = quoted(rights.role)
    const grant = `GRANT pg_signal_backend TO ${role};`
    return rights.needsSuperuser
      ? {
          message: t`Only a superuser can terminate this session, and ${role} is not a superuser.`,
          advice: t`Run the plan’s command as a superuser.`,
        }
      : { message: t`The role ${role} lacks pg_signal_backend.`, advice: t`Run on the primary: ${grant}` }
  },
  end: ({ control }, verb, session) => control.execute([SESSIONS.command(verb, session)]),
}
