/** Work and data that an operation would discard. Each reader resolves to the warnings of the plan. */
import * as v from 'valibot'
import { listed, t, type Translations } from '#core/base'
import { formatDuration } from '#core/observe'
import { askOrNull } from '#console/operations/members'
import { FIELDS, rows, variableRowsSchema } from '../responses'
import { holdsAny, IS_WRITING } from './accounts'
import { READ_TIMEOUT_MS, type SqlContext, type SqlControl } from './control'
import { queryColumn, type Member } from './state'

export const LONG_WRITE_SECONDS = 2
const SHOWN_MAX = 20

/** `trx_started` is in the system's time zone. DDL, and writes to other storage engines, show only as statements. */
const TRANSACTIONS = `SELECT * FROM (
    SELECT ID AS id, USER AS user, GREATEST(IFNULL(TIME, 0),
      IFNULL(TIMESTAMPDIFF(SECOND, trx_started, CONVERT_TZ(NOW(), @@time_zone, 'SYSTEM')), 0)) AS seconds
    FROM information_schema.PROCESSLIST LEFT JOIN information_schema.INNODB_TRX ON trx_mysql_thread_id = ID
    WHERE USER <> 'system user' AND (trx_rows_modified > 0 OR ${IS_WRITING})
  ) writers WHERE seconds >= ${LONG_WRITE_SECONDS} ORDER BY seconds DESC LIMIT ${SHOWN_MAX + 1}`
const transactionsSchema = rows(v.object({ id: FIELDS.digits, user: FIELDS.name, seconds: FIELDS.count }))

const MEMORY_TABLES = `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES
  WHERE TABLE_SCHEMA NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys') AND ENGINE = 'MEMORY'
  LIMIT ${SHOWN_MAX + 1}`
const TEMPORARY_TABLES =
  "SHOW GLOBAL STATUS WHERE Variable_name IN ('Slave_open_temp_tables', 'Replica_open_temp_tables')"

export const firstFew = <Item>(items: readonly Item[]): readonly (Item | string)[] =>
  items.length > SHOWN_MAX ? [...items.slice(0, SHOWN_MAX), '…'] : items
export const shortList = (items: readonly string[]): string => firstFew(items).join(', ')

/** Resolves to null if the member is slow, or denies it. */
export const readOrNull = <Value>(
  context: SqlContext,
  member: Member,
  read: (control: SqlControl) => Promise<Value>,
): Promise<Value | null> => askOrNull(context, member, read, READ_TIMEOUT_MS).catch(() => null)

/** Statements may hold secrets, so only their sessions are named. */
export async function transactionWarnings(context: SqlContext, member: Member): Promise<Translations[]> {
  const { name } = member
  const found = await readOrNull(context, member, async (control) =>
    v.parse(transactionsSchema, await control.query(TRANSACTIONS).catch(() => control.read(TRANSACTIONS))),
  )
  if (found === null)
    return [
      t`Open write transactions on ${name} could not be listed; any that exist will be aborted. Either the check timed out, or the login needs GRANT PROCESS ON *.*.`,
    ]
  if (found.length === 0) return []
  const sessions = found.map(({ id, user, seconds }) => t`session ${id} (${user}, ${formatDuration(seconds * 1_000)})`)
  return [
    t`Long-running write transactions on ${name} will be aborted unless they end first: ${listed(firstFew(sessions))}.`,
  ]
}

/** What the server has only in memory. */
export async function volatileTableWarnings(context: SqlContext, member: Member): Promise<Translations[]> {
  const { name } = member
  const [tables, counters] = await Promise.all([
    readOrNull(context, member, async (control) => {
      const visible = await queryColumn(control, MEMORY_TABLES)
      // A table is listed only to those who have some privilege on it.
      return visible.length > 0 || (await holdsAny(control, ['SHOW VIEW', 'SELECT'])) ? visible : null
    }),
    readOrNull(context, member, async (control) => v.parse(variableRowsSchema, await control.read(TEMPORARY_TABLES))),
  ])
  const [list, temporary] = [shortList(tables ?? []), Number(counters?.[0]?.Value)]
  const warnings = [
    tables === null &&
      t`The restart will empty any MEMORY tables. They could not be listed: either the check timed out, or the login needs GRANT SHOW VIEW ON *.*.`,
    list !== '' && t`The restart will empty these MEMORY tables on ${name}, which can break its replication: ${list}.`,
    temporary > 0 &&
      t`Replication on ${name} has open temporary tables (${temporary}). After the restart, replication will stop at any statement that uses one.`,
  ]
  return warnings.filter((each) => each !== false)
}
