/** What the server counts for each user, which includes the connections that are too brief for a poll. Pure. */
import * as v from 'valibot'
import type { TimedWrites } from '#core/observation'
import { FIELDS, rows } from '../responses'

const amount = v.pipe(v.optional(FIELDS.name, '0'), v.toNumber())
const TOTALS = {
  /** Statements, whatever their outcome, and their time. */
  writes: amount,
  writesMs: amount,
  /** Only the Performance Schema has these. It counts prepared statements and calls as one kind, reads included. */
  failedWrites: amount,
  failedPrepared: amount,
  preparedRows: amount,
  /** Only `userstat` has these. Its time includes that of reads, and its writes omit those that a replica rejects. */
  reads: amount,
  bytesSent: amount,
  bytesReceived: amount,
}
export const usersSchema = rows(v.object({ user: FIELDS.name, ...TOTALS }))
export type UserTotals = v.InferOutput<typeof usersSchema>[number]

const events = (...names: readonly string[]): string => names.map((name) => `'statement/${name}'`).join(', ')
const WRITES = events(
  ...'insert insert_select update update_multi delete delete_multi replace replace_select load'
    .split(' ')
    .map((verb) => `sql/${verb}`),
)
const [PREPARED, COMMIT] = [events('com/Execute', 'sql/execute_sql', 'sql/call_procedure'), events('sql/commit')]
const sum = (column: string, ...names: readonly string[]): string =>
  `SUM(IF(EVENT_NAME IN (${names.join(', ')}), ${column}, 0))`

const USERS_MAX = 250

/** In hexadecimal, so that a name needs no escaping, whatever the SQL mode. */
export const USER_NAMES_SQL = `SELECT HEX(USER) AS name FROM performance_schema.users WHERE USER <> ''
  ORDER BY CURRENT_CONNECTIONS > 0 DESC, TOTAL_CONNECTIONS DESC LIMIT ${USERS_MAX}`
export const userNamesSchema = rows(v.object({ name: v.pipe(v.string(), v.hexadecimal()) }))

/**
 * Each row is added up from all threads. Only if both parts of the key are constants does MySQL compute just the rows
 * that are needed: a join with `users` takes twenty times as long.
 */
export const summariesSql = (hexNames: readonly string[]): string =>
  `SELECT USER AS user, ${sum('COUNT_STAR', WRITES)} AS writes,
    ${sum('SUM_TIMER_WAIT', WRITES, COMMIT)} / 1000000000 AS writesMs, ${sum('SUM_ERRORS', WRITES)} AS failedWrites,
    ${sum('SUM_ERRORS', PREPARED)} AS failedPrepared, ${sum('SUM_ROWS_AFFECTED', PREPARED)} AS preparedRows
  FROM performance_schema.events_statements_summary_by_user_by_event_name
  WHERE USER IN (${hexNames.map((name) => `_utf8mb4 x'${name}'`).join(', ')})
    AND EVENT_NAME IN (${WRITES}, ${PREPARED}, ${COMMIT}) GROUP BY 1`

export const USERSTAT_SQL = `SELECT USER AS user, UPDATE_COMMANDS AS writes, 1000 * BUSY_TIME AS writesMs,
    SELECT_COMMANDS AS \`reads\`, BYTES_SENT AS bytesSent, BYTES_RECEIVED AS bytesReceived
  FROM information_schema.USER_STATISTICS WHERE USER NOT LIKE '#%' ORDER BY 2 DESC LIMIT ${USERS_MAX}`

/** A user's totals since the previous read. `hasWritten`: ever, on this server. */
export type UserRise = UserTotals & { readonly hasWritten: boolean }

/** A user whose totals have fallen was reset, and is left out. */
export function risesBetween(before: readonly UserTotals[], now: readonly UserTotals[]): UserRise[] {
  const earlier = new Map(before.map((each) => [each.user, each]))
  const names = Object.keys(TOTALS) as (keyof typeof TOTALS)[]
  return now.flatMap((totals) => {
    const rise = { ...totals, hasWritten: totals.writes > 0 }
    for (const name of names) rise[name] -= earlier.get(totals.user)?.[name] ?? 0
    return names.every((name) => rise[name] >= 0) ? [rise] : []
  })
}

/** A user that has written, or has tried to. */
export interface UserWork {
  readonly user: string
  readonly timed?: TimedWrites
}

export const writersAmong = (rises: readonly UserRise[]): UserWork[] =>
  rises
    .filter(({ writes, preparedRows }) => writes + preparedRows > 0)
    .map(({ user, writes, writesMs, reads }) => ({
      user,
      // The time of a user that mostly reads says nothing of its writes.
      ...(writes > 0 && reads <= writes && { timed: { count: writes, totalMs: writesMs } }),
    }))

/** In bytes. The reply to a statement with a syntax error is longer than any rejection. */
const PACKETS = { ping: 5, pong: 11, rejectionMin: 100, rejectionMax: 150 } as const

/** `userstat` counts nothing of a rejected write but its bytes. `failures` is the number of such statements of all. */
function suspectsAmong(rises: readonly UserRise[], failures: number): UserRise[] {
  const answered = rises.filter(
    ({ bytesSent, bytesReceived }) =>
      bytesSent >= PACKETS.rejectionMin && bytesSent * PACKETS.ping !== bytesReceived * PACKETS.pong,
  )
  const fruitless = answered.filter(({ reads, writes }) => reads + writes === 0)
  if (fruitless.length === 0) return answered.length === 1 ? answered.filter(({ hasWritten }) => hasWritten) : []
  return fruitless.filter(({ hasWritten, bytesSent }) => hasWritten || bytesSent < PACKETS.rejectionMax * failures)
}

/** The users whose writes a replica has rejected. `failures` counts all statements that failed before they began. */
export function rejectedAmong(rises: readonly UserRise[], failures: number): UserWork[] {
  if (failures === 0) return []
  const failed = (count: 'failedWrites' | 'failedPrepared'): UserRise[] => rises.filter((each) => each[count] > 0)
  // A prepared statement may be a read.
  const unnamed = failures - rises.reduce((total, { failedWrites }) => total + failedWrites, 0)
  const prepared =
    2 * unnamed > failures ? failed('failedPrepared').filter(({ preparedRows }) => preparedRows === 0) : []
  const users = [...failed('failedWrites'), ...prepared, ...suspectsAmong(rises, failures)].map(({ user }) => user)
  return [...new Set(users)].map((user) => ({ user }))
}
