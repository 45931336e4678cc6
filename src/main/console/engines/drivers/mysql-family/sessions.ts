/** The sessions of a MariaDB or MySQL server. Each grant beyond PROCESS makes their blockers more certain. */
import * as v from 'valibot'
import type { Session } from '#contract/sessions'
import { redactStatement, t, TextError } from '#core/base'
import {
  SESSIONS_MAX,
  STATEMENT_CHARACTERS_MAX,
  type EngineSessions,
  type RawSession,
  type RawSessions,
} from '../../sessions/driver'
import { ignoreErrnos, ignoreServerError } from './connection'
import { whyDenied } from './operations/accounts'
import { ERRNO, quote, type SqlControl } from './operations/control'
import { STATES } from './process-list'
import { indexBy, ROW_WAITERS_MAX, withBlockers, type Row } from './session-locks'
import { statementWithheld } from './withheld'

export interface SessionDialect {
  readonly statusTable: string
  /** An expression over the process list, and its precision. */
  readonly statementId: string
  readonly statementIdSlack: number
  readonly rowWaits: string
  readonly privilege: string
}

const secondsSince = (time: string): string =>
  `TIMESTAMPDIFF(SECOND, ${time}, CONVERT_TZ(NOW(), @@time_zone, 'SYSTEM'))`
const OBJECT =
  "COALESCE(NULLIF(CONCAT_WS('.', OBJECT_SCHEMA, IF(OBJECT_TYPE = 'USER LEVEL LOCK', CRC32(OBJECT_NAME), OBJECT_NAME)), ''), OBJECT_TYPE)"
const QUERIES = {
  transactions: `SELECT IF(trx_mysql_thread_id = 0, CONCAT('prepared-', trx_id), trx_mysql_thread_id) AS id, trx_id AS trx,
    trx_state AS state, trx_started AS started, trx_rows_locked + trx_rows_modified AS locks,
    ${secondsSince('trx_started')} AS seconds, ${secondsSince('trx_wait_started')} AS waited FROM information_schema.INNODB_TRX`,
  threads: 'SELECT PROCESSLIST_ID AS id, NAME AS name FROM performance_schema.threads WHERE PROCESSLIST_ID IS NOT NULL',
  programs: `SELECT PROCESSLIST_ID AS id, LEFT(ATTR_VALUE, 200) AS name FROM performance_schema.session_connect_attrs
    WHERE ATTR_NAME = 'program_name'`,
  statements: `SELECT PROCESSLIST_ID AS id, LEFT(DIGEST_TEXT, 500) AS statement
    FROM performance_schema.events_statements_current JOIN performance_schema.threads USING (THREAD_ID)`,
  // The name of a user's lock is a literal.
  metadataLocks: `SELECT PROCESSLIST_ID AS id, ${OBJECT} AS object, LOCK_TYPE AS mode, LOCK_STATUS AS status
    FROM performance_schema.metadata_locks JOIN performance_schema.threads ON THREAD_ID = OWNER_THREAD_ID`,
} as const

const rowsSchema = v.nullable(v.array(v.record(v.string(), v.nullable(v.string()))))
const msOf = (seconds: string | null | undefined): number | null => (seconds ? 1_000 * Number(seconds) : null)
const threadIdOf = (id: string): string => (/^\d{1,20}$/.test(id) ? id : '0')

/** An applier can run under a user's name, which only the name of its thread reveals. */
function kindOf({ user, host, command, state }: Row, thread: string): Session['kind'] {
  if (/^(Binlog Dump|Slave_IO|Register|Group Replication|clone)/i.test(command ?? '')) return 'replication'
  if (command === 'Daemon' || user === 'mysql.session') return 'internal'
  if (user === 'system user' || /^Slave_/.test(command ?? '') || /replica|slave|group_rpl/.test(thread))
    return /to send event/.test(state ?? '') ? 'replication' : 'replay'
  return /:\d+$|^localhost$/.test(host ?? '') || /connection|event_worker/.test(thread) ? 'client' : 'internal'
}

function sessionOf(process: Row, transaction: Row, thread: string, startedAt: string): RawSession {
  const { id, user, host, db, command, seconds, statement, statementId } = process
  const [kind, state] = [kindOf(process, thread), process['state'] ?? '']
  const [isRowWait, isCommitting] = [transaction['state'] === 'LOCK WAIT', STATES.commit.test(state)]
  const isWaiting =
    isRowWait ||
    /^(Waiting for .*(lock|table flush)|User lock)$/.test(state) ||
    (isCommitting && kind === 'client' && Number(seconds) > 1)
  const isIdle = command === 'Sleep'
  return {
    id: threadIdOf(id ?? ''),
    identity: `${startedAt} ${host}`,
    transactionId: transaction['started'] ?? null,
    statementId: Number(statementId),
    kind,
    state: isWaiting ? 'waiting' : !isIdle ? 'active' : transaction['started'] ? 'idle-in-transaction' : 'idle',
    user,
    client: host?.replace(/:\d+$/, ''),
    database: db,
    statement,
    // An applier reports the age of its event.
    stateMs: msOf(transaction['waited'] ?? (kind === 'client' ? seconds : null)),
    transactionMs: msOf(transaction['seconds']),
    waitsFor: isRowWait ? 'InnoDB row lock' : isWaiting ? state : null,
    // Only the first of a group commit shows that it waits for a replica.
    awaitsReplica: isCommitting,
    isEnding: command === 'Killed',
  }
}

const detachedOf = ({ id, started = null, seconds }: Row): RawSession => ({
  id: id ?? '',
  identity: '',
  kind: 'prepared',
  state: 'idle-in-transaction',
  transactionId: started,
  transactionMs: msOf(seconds),
  refusal: t`This transaction has no session. If XA RECOVER lists it, end it with XA COMMIT or XA ROLLBACK.`,
})

async function read(dialect: SessionDialect, control: SqlControl, only?: string): Promise<RawSessions> {
  const query = async (sql: string, tolerate = (reply: Promise<unknown>) => reply): Promise<Row[] | null> =>
    v.parse(rowsSchema, await tolerate(control.read(`${sql} LIMIT ${SESSIONS_MAX}`)))
  const optional = async (sql: string, isNeeded = true): Promise<Row[]> =>
    (isNeeded && (await query(sql, ignoreServerError))) || []
  const account = quote(control.monitoringUser)
  // Without PROCESS this fails, whereas the process list silently omits other users.
  const transactions = await query(QUERIES.transactions, (reply) => ignoreErrnos([ERRNO.denied], reply))
  if (transactions === null)
    throw new TextError(t`To let the monitoring login see other sessions, run GRANT PROCESS ON *.* TO ${account}.`)
  // Both values refer to the start of the statement, so their difference is exact.
  const [server = {}] =
    (await query(`SELECT @@max_connections AS allowed, UNIX_TIMESTAMP() - VARIABLE_VALUE AS started
      FROM ${dialect.statusTable} WHERE VARIABLE_NAME = 'Uptime'`)) ?? []
  const threadOf = indexBy(await optional(QUERIES.threads), 'id')
  const programOf = indexBy(await optional(QUERIES.programs), 'id')
  const lastOf = indexBy(await optional(QUERIES.statements, !only && transactions.length > 0), 'id')
  const transactionOf = indexBy(transactions, 'id')
  const processes =
    await query(`SELECT ID AS id, USER AS user, HOST AS host, DB AS db, COMMAND AS command, TIME AS seconds,
      STATE AS state, ${statementWithheld('INFO', STATEMENT_CHARACTERS_MAX)} AS statement, ${dialect.statementId} AS statementId
    FROM information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID() AND ID = ${only ? threadIdOf(only) : 'ID'}`)
  const found = [
    ...(processes ?? []).map((process) => {
      const { id, statement } = process
      return {
        ...sessionOf(process, transactionOf(id)[0] ?? {}, threadOf(id)[0]?.['name'] ?? '', server['started'] ?? ''),
        application: programOf(id)[0]?.['name'],
        statement: statement ?? lastOf(id)[0]?.['statement'],
      }
    }),
    ...transactions.filter(({ id }) => /^prepared-\d+$/.test(id ?? '') && id === (only ?? id)).map(detachedOf),
  ]
  const rowWaiters = transactions.filter(({ state }) => state === 'LOCK WAIT').length
  const isBlocked = !only && found.some(({ state }) => state === 'waiting')
  const rowWaits = await optional(dialect.rowWaits, isBlocked && rowWaiters > 0 && rowWaiters <= ROW_WAITERS_MAX)
  const metadataLocks = await optional(QUERIES.metadataLocks, isBlocked)
  const sessions = withBlockers(found, { transactions, rowWaits, metadataLocks })
  const isUncertain = sessions.some(
    ({ state, awaitsReplica, isInferred, blockedBy }) =>
      state === 'waiting' && !awaitsReplica && (isInferred ?? !blockedBy),
  )
  const grant = `GRANT SELECT ON performance_schema.* TO ${account}`
  const note = t`The server does not report every blocking session. Full reporting requires performance_schema with the wait/lock/metadata/sql/mdl instrument, and ${grant}.`
  return {
    sessions,
    connectionsMax: Number(server['allowed']) || null,
    source: `PROCESSLIST, INNODB_TRX${metadataLocks.length > 0 ? ', metadata_locks' : ''}`,
    notes: isUncertain && metadataLocks.length === 0 ? [note] : [],
  }
}

const command: EngineSessions['command'] = (verb, { id }) =>
  `KILL ${verb === 'cancel' ? 'QUERY' : 'CONNECTION'} ${threadIdOf(id)}`

export const sessionsIn = (dialect: SessionDialect): EngineSessions<SqlControl> => ({
  read: ({ control }, id) => read(dialect, control, id),
  redact: (statement) => redactStatement(statement, 'backslash'),
  statementIdSlack: dialect.statementIdSlack,
  command,
  whyDenied: ({ control }, _verb, { user }) =>
    whyDenied(control, { name: control.endpoint }, user === control.user ? [] : [dialect.privilege]),
  end: ({ control }, verb, session, context) => control.change(context, command(verb, session)),
})

export const SESSIONS = sessionsIn({
  statusTable: 'information_schema.GLOBAL_STATUS',
  statementId: 'QUERY_ID',
  statementIdSlack: 0,
  rowWaits:
    'SELECT DISTINCT requesting_trx_id AS waiter, blocking_trx_id AS holder FROM information_schema.INNODB_LOCK_WAITS',
  privilege: 'CONNECTION ADMIN',
})
