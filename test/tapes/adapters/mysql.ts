import type { MemberConnection } from '#console/engines/connection/member-connection'
import { ACCESS_QUERIES } from '#console/engines/drivers/mysql-family/clients/access'
import type { Client, MysqlError } from '#console/engines/drivers/mysql-family/connection'
import { ACCOUNT_COLUMNS, VARIABLE_QUERIES } from '#console/engines/drivers/mysql-family/readiness/read'
import { QUERIES } from '#console/engines/drivers/mysql-family/responses'
import { statementWithheld } from '#console/engines/drivers/mysql-family/withheld'
import type { Deck, Playback } from '../deck'
import { Session } from './session'

type Wire = Pick<Client, 'pid' | 'isOpen' | 'logIn' | 'query' | 'close'>

/** In seconds. A tape gets the whole `error_log`. */
const LOG_RANGE = /(?<=\(LOGGED\) BETWEEN )([-\d.]+) AND ([\d.]+)/
const OF_ONE_SESSION = /quorate-[-\da-f]{36}|ID = \d+ AND COMMAND/g
const NOT_SUPPORTED = { errno: 1235, sqlState: '42000' }

/**
 * Today's wording of a statement, and the one under which tapes have it. The replies have the same form. Those of older
 * tapes have the whole values, which the driver redacts all the same.
 */
const REWORDINGS: readonly (readonly [string | RegExp, string])[] = [
  [VARIABLE_QUERIES.plain, 'SHOW GLOBAL VARIABLES'],
  [VARIABLE_QUERIES.persisted, 'SELECT * FROM performance_schema.persisted_variables'],
  [/^SELECT .* AS authentication_string(?= FROM mysql\.user)/g, 'SELECT *'],
  ...['INFO', 'PROCESSLIST_INFO'].map((column) => [statementWithheld(column, 1_000), `LEFT(${column}, 1000)`] as const),
]
const asRecorded = (sql: string): string => REWORDINGS.reduce((rest, [now, then]) => rest.replaceAll(now, then), sql)

/** Without the grants, the driver asks for no activity. What the others return, older tapes have in the reworded ones. */
const NEWER = [
  ACCESS_QUERIES.grants,
  ACCOUNT_COLUMNS,
  ...['information_schema', 'performance_schema'].map(VARIABLE_QUERIES.secret),
]

const isRejection = (error: unknown): boolean => (error as MysqlError).sqlState !== undefined

function decodeRows(sql: string, text: string, { retime }: Playback): unknown {
  const rows = JSON.parse(text)
  if (sql === QUERIES.clock) return [{ seconds: String(retime(rows[0].seconds * 1_000) / 1_000) }]
  const [, from, to] = LOG_RANGE.exec(sql)?.map(Number) ?? []
  if (from === undefined || to === undefined) return rows
  return rows.filter(
    ({ seconds }: { seconds: number }) => seconds >= from && seconds <= Math.min(to, Date.now() / 1_000),
  )
}

export function mysql(deck: Deck, transport: MemberConnection, open: () => Wire): Wire {
  const session = new Session<Wire>(deck, 'mysql', transport, isRejection)
  return {
    get pid() {
      return session.wire?.pid ?? 0
    },
    get isOpen() {
      return session.wire?.isOpen ?? session.isOpen
    },
    logIn: () =>
      session.connect(async () => {
        const wire = open()
        await wire.logIn()
        return wire
      }),
    query: (sql) => {
      const unbounded = sql.replace(LOG_RANGE, `0 AND ${Number.MAX_SAFE_INTEGER}`)
      return session.request((wire) => wire.query(unbounded), {
        request: asRecorded(unbounded).replace(OF_ONE_SESSION, '?'),
        isLog: unbounded !== sql,
        decode: (text, playback) => decodeRows(sql, text, playback),
        ifNeverSent: NEWER.includes(sql) ? [] : undefined,
        unavailable: () => {
          throw Object.assign(new Error('not recorded'), NOT_SUPPORTED)
        },
      })
    },
    close: () => {
      session.close()
      session.wire?.close()
    },
  }
}
