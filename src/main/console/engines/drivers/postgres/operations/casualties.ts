/** What does not survive a change of the primary: the rows of unlogged tables, and open transactions. */
import * as v from 'valibot'
import { t, type Translations } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { json, rowsAsJson } from '../columns'
import type { PostgresControl } from './control'

/** Databases that have not been read by then count as unchecked. */
const SEARCH_MS = 4_000
const CONNECTIONS_MAX = 4
const LISTED_MAX = 20
const LONG_SECONDS = 1

const name = v.pipe(
  v.string(),
  v.transform((raw) => raw.slice(0, 200).replace(/\p{C}/gu, ' ')),
)
/** A limit of -2 marks a half-dropped database. */
const DATABASES = `select to_json(array(select datname from pg_database where datname <> 'template0' and datconnlimit <> -2 order by oid))::text`
const UNLOGGED = json(`select count(*) as count,
  (array_agg(format('%I.%s', current_database(), oid::regclass) order by relpages desc, relname))[1:${LISTED_MAX}] as names
  from pg_class where relpersistence = 'u' and relkind = 'r'`)
const unloggedSchema = v.object({ count: v.number(), names: v.nullish(v.array(name), []) })
/** Only a transaction that has written has an id. Its statement may hold secrets, and is not read. */
const TRANSACTIONS = json(`select pg_has_role('pg_read_all_stats', 'USAGE') as "seesAll",
  ${rowsAsJson(`select pid, concat(usename, '@', datname) as login, floor(extract(epoch from now() - xact_start)) as seconds
    from pg_stat_activity where backend_xid is not null and backend_type <> 'autovacuum worker'
    and xact_start <= now() - interval '${LONG_SECONDS} s' order by xact_start`)} as rows`)
const transactionsSchema = v.object({
  seesAll: v.literal(true),
  rows: v.nullish(v.array(v.object({ pid: v.number(), login: name, seconds: v.number() })), []),
})

/** Stored with the plan. Null: it could not be read. */
export interface Casualties {
  readonly unlogged: {
    readonly count: number
    readonly names: readonly string[]
    readonly unchecked: readonly string[]
  } | null
  readonly transactions: v.InferOutput<typeof transactionsSchema>['rows'] | null
}

async function readUnlogged(control: PostgresControl): Promise<Casualties['unlogged']> {
  const queue = await control.read(DATABASES, v.array(name))
  const unchecked = new Set(queue)
  const found: v.InferOutput<typeof unloggedSchema>[] = []
  async function work(): Promise<void> {
    for (let database = queue.shift(); database !== undefined; database = queue.shift()) {
      const tables = await control.readIn(database, UNLOGGED, unloggedSchema).catch(() => null)
      if (tables === null) continue
      found.push(tables)
      unchecked.delete(database)
    }
  }
  await withTimeoutOr(Promise.all(Array.from({ length: CONNECTIONS_MAX }, work)), SEARCH_MS, [])
  queue.length = 0
  return {
    count: found.reduce((sum, { count }) => sum + count, 0),
    names: found
      .flatMap(({ names }) => names)
      .sort()
      .slice(0, LISTED_MAX),
    unchecked: [...unchecked],
  }
}

/** Never throws. A standby knows the unlogged tables too, and has no write transactions. */
export async function readCasualties(control: PostgresControl): Promise<Casualties> {
  const [unlogged, transactions] = await Promise.all([
    readUnlogged(control).catch(() => null),
    control.read(TRANSACTIONS, transactionsSchema).then(
      ({ rows }) => rows,
      () => null,
    ),
  ])
  return { unlogged, transactions }
}

const listed = (items: readonly string[], count = items.length): string =>
  items.slice(0, LISTED_MAX).join(', ') + (count > LISTED_MAX ? ` +${count - LISTED_MAX}` : '')

function unloggedWarnings(unlogged: Casualties['unlogged'], successor: string): Translations[] {
  const [tables, databases] = [listed(unlogged?.names ?? [], unlogged?.count), listed(unlogged?.unchecked ?? [])]
  return [
    unlogged === null && t`No database could be checked for unlogged tables, which will be empty on ${successor}.`,
    tables !== '' &&
      t`These unlogged tables will be empty on ${successor}, and switching back will not restore them: ${tables}. To keep their rows, run ALTER TABLE … SET LOGGED on the primary.`,
    databases !== '' &&
      t`Unlogged tables will be empty on ${successor}. These databases could not be checked for unlogged tables: ${databases}. To check them, the monitoring role must be able to connect to them.`,
  ].filter((warning) => warning !== false)
}

function transactionWarnings(transactions: Casualties['transactions']): Translations[] {
  if (transactions === null) return [t`Open write transactions could not be checked. Any that exist will be aborted.`]
  const all = listed(transactions.map(({ pid, login, seconds }) => `pid ${pid} (${login}, ${seconds} s)`))
  return all === '' ? [] : [t`These long-running write transactions will be aborted unless they end first: ${all}.`]
}

export const casualtyWarnings = ({ unlogged, transactions }: Casualties, successorName: string): Translations[] => [
  ...unloggedWarnings(unlogged, successorName),
  ...transactionWarnings(transactions),
]
