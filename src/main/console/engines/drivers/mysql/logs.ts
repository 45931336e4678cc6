import * as v from 'valibot'
import { prefixed, type EngineLogs } from '../../log-format'
import { LOGS as MARIADB, withUser } from '../mysql-family/logs'
import type { SqlControl } from '../mysql-family/operations/control'

const ROWS_MAX = 2_000
const rowsSchema = v.array(v.object({ seconds: v.string(), line: v.string() }))

export const LOGS: EngineLogs<SqlControl> = {
  ...MARIADB,
  parsers: [
    withUser(prefixed(/^(?:[\d-]{10}[T ]\S+ \d+ )?\[(?<level>\w+)\] \[(?<code>MY-\d+)?\] \[(?<subsystem>[\w-]*)\] /)),
    // Up to 5.7.
    withUser(prefixed(/^[\d-]{10}T\d\S+ (?:\d+ )?\[(?<level>\w+)\] /)),
    ...MARIADB.parsers,
  ],
  // Entries with a code have their line breaks replaced.
  isUnfinished: (text) => !/^.{0,60}\[MY-\d+\]/.test(text) && MARIADB.isUnfinished?.(text) === true,
  async serve(control, { sinceMs, untilMs }) {
    const rows = v.parse(
      rowsSchema,
      await control.read(
        `SELECT CONCAT(UNIX_TIMESTAMP(LOGGED)) AS seconds, CONCAT('[', PRIO, '] [', IFNULL(ERROR_CODE, ''), '] [',
           IFNULL(SUBSYSTEM, ''), '] ', LEFT(DATA, 1500)) AS line FROM performance_schema.error_log
         WHERE UNIX_TIMESTAMP(LOGGED) BETWEEN ${sinceMs / 1_000} AND ${untilMs / 1_000}
         ORDER BY LOGGED DESC LIMIT ${ROWS_MAX}`,
      ),
    )
    const lines = rows.map(({ seconds, line }) => ({ atMs: Math.floor(Number(seconds) * 1_000), text: line }))
    return { lines: lines.reverse(), isTruncated: rows.length === ROWS_MAX }
  },
}
