/** The queries of a server's sessions. None has a derived table, which a group's member may hold while it lags. */
import * as v from 'valibot'
import { ACTIVITY_LIMITS } from '#core/observation'
import { FIELDS, rows } from '../responses'
import { statementWithheld } from '../withheld'
import type { Access } from './access'

/** A table of sessions, with expressions over it. */
export interface SessionList {
  readonly table: string
  readonly id: string
  readonly application: string
  readonly user: string
  readonly address: string
  readonly command: string
  readonly state: string
  readonly statement: string
  /** Of the statement. */
  readonly ageMs: string
  readonly isClient: string
  readonly isApplier: string
  /** Ages come from whole seconds, so short waits are missed. */
  readonly isCoarse: boolean
}

/**
 * Seconds are a difference of two truncated times, which proves a least age. The real one is up to a second more, and
 * likely about twice as much while it is short.
 */
function coarseAgeMs(seconds: string): string {
  const leastMs = `GREATEST(0, 1000 * (${seconds} - 1) + MICROSECOND(SYSDATE(3)) DIV 1000)`
  return `(${leastMs} + LEAST(500, ${leastMs}))`
}

const processList = (table: string): Omit<SessionList, 'ageMs' | 'isCoarse'> => ({
  table,
  id: 'ID',
  application: "''",
  user: 'USER',
  // A regular expression would double the cost of the query.
  address: "IF(LOCATE(':', HOST), LEFT(HOST, CHAR_LENGTH(HOST) - LOCATE(':', REVERSE(HOST))), HOST)",
  command: 'COMMAND',
  state: 'STATE',
  statement: 'INFO',
  isClient: "HOST <> '' AND USER NOT IN ('system user', 'unauthenticated user')",
  isApplier: "USER = 'system user'",
})

const PROGRAM = `IFNULL((SELECT LEFT(MAX(ATTR_VALUE), 100) FROM performance_schema.session_connect_attrs a
  WHERE a.PROCESSLIST_ID = t.PROCESSLIST_ID AND ATTR_NAME = 'program_name'), '')`
const STATEMENT_MS = `(SELECT MAX(TIMER_WAIT) DIV 1000000000 FROM performance_schema.events_statements_current s
  WHERE s.THREAD_ID = t.THREAD_ID AND END_EVENT_ID IS NULL)`

/** Returns null if the login sees no sessions of others. */
export function sessionListOf({ engineId, hasProcess, hasPerformanceSchema, tables }: Access): SessionList | null {
  if (engineId === 'mariadb')
    return hasProcess
      ? { ...processList('information_schema.PROCESSLIST'), ageMs: 'GREATEST(0, FLOOR(TIME_MS))', isCoarse: false }
      : null
  if (!tables.has('threads'))
    return hasProcess && hasPerformanceSchema
      ? { ...processList('performance_schema.processlist'), ageMs: coarseAgeMs('TIME'), isCoarse: true }
      : null
  const coarseMs = coarseAgeMs('PROCESSLIST_TIME')
  return {
    table: 'performance_schema.threads t',
    id: 'PROCESSLIST_ID',
    application: tables.has('programs') ? PROGRAM : "''",
    user: 'PROCESSLIST_USER',
    address: 'PROCESSLIST_HOST',
    command: 'PROCESSLIST_COMMAND',
    state: 'PROCESSLIST_STATE',
    statement: 'PROCESSLIST_INFO',
    ageMs: tables.has('statements') ? `IFNULL(${STATEMENT_MS}, ${coarseMs})` : coarseMs,
    isClient: 'CONNECTION_TYPE IS NOT NULL AND PROCESSLIST_USER IS NOT NULL',
    isApplier: "NAME RLIKE '/(replica|slave)_(sql|worker)$'",
    isCoarse: !tables.has('statements'),
  }
}

const { count, digits, name, text } = FIELDS
const orEmpty = v.nullish(text, '')
const CLIENT = { application: name, user: name }

const STATEMENT_CHARACTERS_MAX = 1_000
const excerptOf = ({ statement }: SessionList): string => `LEFT(${statement}, ${STATEMENT_CHARACTERS_MAX})`
const sentOf = ({ statement }: SessionList): string => statementWithheld(statement, STATEMENT_CHARACTERS_MAX)
const nameOf = ({ application, user }: SessionList): string => `${application} AS application, ${user} AS user`

export const censusSchema = rows(v.object({ ...CLIENT, address: orEmpty, sessions: count }))
export type CensusRow = v.InferOutput<typeof censusSchema>[number]

/** All sessions of clients, also the idle ones. */
export const censusSql = (list: SessionList): string =>
  `SELECT ${nameOf(list)}, ${list.address} AS address, COUNT(*) AS sessions FROM ${list.table}
  WHERE ${list.isClient} AND ${list.command} IN ('Sleep', 'Query', 'Execute', 'Bulk_execute', 'Prepare', 'Fetch')
    AND ${list.id} <> CONNECTION_ID() GROUP BY 1, 2, 3 ORDER BY 4 DESC LIMIT 200`

const WRITE_VERB = '^([[:space:](]|/[*][^*]*[*]+/|(--|#)[^\\n]*\\n)*+(insert|update|delete|replace|load)[[:space:]/]'

export const activeSchema = rows(
  v.object({
    ...CLIENT,
    state: orEmpty,
    /** A commit may end a transaction that has only read. */
    kind: v.picklist(['write', 'commit', 'other']),
    sessions: count,
    ageMs: count,
    id: digits,
    address: orEmpty,
    statement: orEmpty,
  }),
)
/** Sessions of one client in the same state, and of about the same age. The details are those of any of them. */
export type ActiveRow = v.InferOutput<typeof activeSchema>[number]

export function activeSql(list: SessionList): string {
  const { ageMs, state, statement } = list
  const isWrite = `(LOWER(${excerptOf(list)}) RLIKE '${WRITE_VERB}' OR LOWER(RIGHT(${statement}, 20)) LIKE '%for update%'
    OR LOWER(${state}) RLIKE '^(updat|deleting|searching rows for update|waiting for semi-sync)')`
  return `SELECT ${nameOf(list)}, ${state} AS state,
    IF(${isWrite}, 'write', IF(LOWER(LEFT(${statement}, 6)) = 'commit', 'commit', 'other')) AS kind,
    COUNT(*) AS sessions, MAX(${ageMs}) AS ageMs, MAX(${list.id}) AS id, MAX(${list.address}) AS address,
    MAX(IF(${isWrite} AND ${ageMs} >= ${ACTIVITY_LIMITS.slowWriteMs}, ${sentOf(list)}, NULL)) AS statement
  FROM ${list.table} WHERE ${list.command} IN ('Query', 'Execute', 'Bulk_execute') AND ${list.isClient}
    AND ${list.id} <> CONNECTION_ID() GROUP BY 1, 2, 3, 4, FLOOR(2 * LOG2(1 + ${ageMs})) ORDER BY 4 DESC, 6 DESC LIMIT 100`
}

export const namesSchema = rows(v.object({ ...CLIENT, id: digits, statement: orEmpty }))

export const namesSql = (list: SessionList, ids: readonly string[]): string =>
  `SELECT ${nameOf(list)}, ${list.id} AS id, ${sentOf(list)} AS statement FROM ${list.table}
  WHERE ${list.id} IN (${ids.join(', ')}) AND ${list.user} IS NOT NULL`

export const appliersSchema = rows(v.object({ id: digits, state: orEmpty, statement: orEmpty, object: orEmpty }))
export type ApplierRow = v.InferOutput<typeof appliersSchema>[number]

const WRITTEN_TABLE = `(SELECT MIN(CONCAT(OBJECT_SCHEMA, '.', OBJECT_NAME)) FROM performance_schema.metadata_locks
  WHERE OWNER_THREAD_ID = t.THREAD_ID AND OBJECT_TYPE = 'TABLE' AND OBJECT_SCHEMA <> 'mysql')`

/** Those that work on a transaction, the one that is furthest behind first. */
export function appliersSql(list: SessionList, { engineId, tables }: Access): string {
  const hasTables = engineId === 'mysql' && tables.has('threads') && tables.has('tableLocks')
  return `SELECT ${list.id} AS id, ${list.state} AS state, ${sentOf(list)} AS statement,
    ${hasTables ? WRITTEN_TABLE : 'NULL'} AS object
  FROM ${list.table} WHERE ${list.isApplier} AND ${list.id} IS NOT NULL
    AND (${list.state} LIKE '%row%' OR ${list.state} LIKE 'Waiting for %lock'
      OR (${list.statement} <> 'BEGIN' AND LOWER(${list.state}) NOT RLIKE 'waiting|idle|committed'))
  ORDER BY ${list.ageMs} DESC LIMIT 1`
}

export const locksSchema = rows(v.object({ waiter: digits, holder: v.nullable(digits), object: orEmpty }))
/** `holder` is null if it is not known, or waits itself. */
export type LockRow = v.InferOutput<typeof locksSchema>[number]

const sessionOf = (thread: string): string =>
  `(SELECT PROCESSLIST_ID FROM performance_schema.threads WHERE THREAD_ID = ${thread})`

export const ROW_LOCK_QUERIES = {
  // All transactions that have not written share the ID 0.
  mariadb: `SELECT w.trx_mysql_thread_id AS waiter, MAX(NULLIF(h.trx_mysql_thread_id, 0)) AS holder
    FROM information_schema.INNODB_TRX w LEFT JOIN information_schema.INNODB_LOCK_WAITS ON requesting_trx_id = w.trx_id
      LEFT JOIN information_schema.INNODB_TRX h ON h.trx_id = blocking_trx_id AND h.trx_id <> 0
        AND h.trx_state <> 'LOCK WAIT'
    WHERE w.trx_state = 'LOCK WAIT' GROUP BY 1 LIMIT 200`,
  mysql: `SELECT ${sessionOf('REQUESTING_THREAD_ID')} AS waiter, ${sessionOf('BLOCKING_THREAD_ID')} AS holder
    FROM performance_schema.data_lock_waits
    WHERE BLOCKING_THREAD_ID NOT IN (SELECT REQUESTING_THREAD_ID FROM performance_schema.data_lock_waits)
    HAVING waiter IS NOT NULL LIMIT 200`,
} as const

/** Without a holder of a stronger lock, the queue is behind a schema change, which waits for the oldest holder. */
export const tableLocksSql = (ids: readonly string[]): string =>
  `SELECT t.PROCESSLIST_ID AS waiter, CONCAT_WS('.', w.OBJECT_SCHEMA, w.OBJECT_NAME) AS object,
    (SELECT h.PROCESSLIST_ID FROM performance_schema.metadata_locks g
      JOIN performance_schema.threads h ON h.THREAD_ID = g.OWNER_THREAD_ID
      WHERE g.OBJECT_TYPE = w.OBJECT_TYPE AND g.OBJECT_SCHEMA <=> w.OBJECT_SCHEMA AND g.OBJECT_NAME <=> w.OBJECT_NAME
        AND g.LOCK_STATUS = 'GRANTED' AND (h.PROCESSLIST_STATE LIKE 'Waiting for%lock') IS NOT TRUE
      ORDER BY g.LOCK_TYPE IN ('SHARED_READ', 'SHARED_WRITE', 'INTENTION_EXCLUSIVE'), h.PROCESSLIST_TIME DESC
      LIMIT 1) AS holder
  FROM performance_schema.metadata_locks w JOIN performance_schema.threads t ON t.THREAD_ID = w.OWNER_THREAD_ID
  WHERE w.LOCK_STATUS = 'PENDING' AND t.PROCESSLIST_ID IN (${ids.join(', ')}) LIMIT 200`
