/** Reads grants and tables. Privileges are checked first, because a denied query counts as an error on the server. */
import * as v from 'valibot'
import { t, TextError } from '#core/base'
import type { Sheet } from '#console/engines/readiness'
import { ACCESS, CATALOG_LIMITS, listingOf, SCHEMA, type CatalogObject } from '#console/engines/readiness/catalog'
import { ERRNO, quote, type SqlControl } from '../operations/control'
import { accountOf, rowsSchema, SEES_ALL_TABLES, USER_SCHEMAS } from './read'

type Row = v.InferOutput<typeof rowsSchema>[number]
type Read = (sql: string) => Promise<Row[]>

/** MariaDB opens each table that it describes, which must not evict the application's from the table cache. */
const TABLES_MAX = 200
/** The warnings with which a server skips a table that DDL has locked. */
const SKIPPED_TABLE = [ERRNO.lockTimeout, 1684]
const STATEMENTS =
  `grant revoke revoke_all revoke_role revoke_roles alter_user drop_user rename_user set_password drop_role
  alter_db drop_db alter_table rename_table drop_table create_index drop_index create_trigger drop_trigger drop_view
  drop_procedure drop_function`.split(/\s+/)
const COUNTERS = `SHOW GLOBAL STATUS WHERE Variable_name IN (${STATEMENTS.map((each) => `'Com_${each}'`).join()})`
const READABLE = `SELECT TABLE_NAME AS name FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = 'mysql'
  AND TABLE_NAME IN ('db', 'tables_priv', 'role_edges', 'roles_mapping') AND ORDINAL_POSITION = 1 AND PRIVILEGES LIKE '%select%'`
const TABLES = `SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.TABLES
  WHERE TABLE_SCHEMA ${USER_SCHEMAS} ORDER BY 1, 2 LIMIT ${TABLES_MAX + 1}`
const ATTRIBUTES = {
  COLUMNS: "CONCAT('column ', COLUMN_NAME, ' ', COLUMN_TYPE, IF(IS_NULLABLE = 'NO', ' NOT NULL', ''))",
  STATISTICS: "CONCAT(IF(NON_UNIQUE, '', 'unique '), 'index ', INDEX_NAME)",
}

/** None of these tables holds a password hash. */
const GRANT_TABLES = {
  db: (row: Row): CatalogObject => [
    `grant on ${row['Db']}.* to ${row['User']}@${row['Host']}`,
    Object.keys(row).flatMap((key) => (row[key] === 'Y' ? key.replace('_priv', '').toUpperCase() : [])),
  ],
  tables_priv: (row: Row): CatalogObject => [
    `grant on ${row['Db']}.${row['Table_name']} to ${row['User']}@${row['Host']}`,
    `${row['Table_priv']}`.toUpperCase().split(','),
  ],
  role_edges: (row: Row): CatalogObject => [`grant ${row['FROM_USER']} to ${row['TO_USER']}@${row['TO_HOST']}`, []],
  roles_mapping: (row: Row): CatalogObject => [`grant ${row['Role']} to ${row['User']}@${row['Host']}`, []],
}

async function readGrants(read: Read, sheet: Sheet, account: string, isMariadb: boolean): Promise<void> {
  const tables = ['db', 'tables_priv', isMariadb ? 'roles_mapping' : 'role_edges'] as const
  const readable = (await read(READABLE)).map(({ name }) => name)
  const hidden = tables.filter((table) => !readable.includes(table)).map((table) => `mysql.${table}`)
  const grant = hidden.map((table) => `GRANT SELECT ON ${table} TO ${account};`).join('\n') || null
  await sheet.attempt({ ...ACCESS, grant }, async () => {
    for (const table of tables.filter((each) => readable.includes(each))) {
      const rows = await read(`SELECT * FROM mysql.${table} ORDER BY 1, 2, 3, 4 LIMIT ${CATALOG_LIMITS.objects + 1}`)
      sheet.catalog.set(table, listingOf('access', rows.map(GRANT_TABLES[table])))
    }
    if (hidden.length > 0) throw new TextError(t`The login is not allowed to read ${hidden.join(', ')}.`)
  })
}

async function readTables(read: Read, sheet: Sheet): Promise<void> {
  const found = await read(TABLES)
  const tables = found.slice(0, TABLES_MAX)
  const nameOf = ({ db, name }: Row): string => `table ${db}.${name}`
  const objects = new Map(tables.map((row): [string, string[]] => [nameOf(row), []]))
  const condition = [...Map.groupBy(tables, ({ db = '' }) => db)]
    .map(
      ([db, rows]) =>
        `(TABLE_SCHEMA = ${quote(db)} AND TABLE_NAME IN (${rows.map(({ name = '' }) => quote(name)).join()}))`,
    )
    .join(' OR ')
  for (const [view, attribute] of tables.length > 0 ? Object.entries(ATTRIBUTES) : []) {
    const rows = await read(`SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name,
      GROUP_CONCAT(DISTINCT ${attribute} ORDER BY 1 SEPARATOR '\\n') AS attributes
      FROM information_schema.${view} WHERE ${condition} GROUP BY 1, 2`)
    if ((await read('SHOW WARNINGS')).some((row) => SKIPPED_TABLE.includes(Number(row['Code']))))
      throw new TextError(t`A table is locked.`)
    for (const row of rows) objects.get(nameOf(row))?.push(...(row['attributes']?.split('\n') ?? []))
  }
  sheet.catalog.set('tables', listingOf('schema', [...objects], found.length > TABLES_MAX))
}

export async function readCatalog(control: SqlControl, sheet: Sheet, isLeader: boolean): Promise<void> {
  const read: Read = async (sql) => v.parse(rowsSchema, await control.read(sql))
  for (const { Variable_name: name = '', Value: value } of await read(COUNTERS)) {
    sheet.commands.set(name.slice('Com_'.length).replaceAll('_', ' ').toUpperCase(), Number(value))
  }
  if (!isLeader) return
  await control.read('SET SESSION lock_wait_timeout = 1, group_concat_max_len = 32768')
  const [{ user = '', version = '' } = {}] = await read('SELECT CURRENT_USER() AS user, VERSION() AS version')
  await readGrants(read, sheet, accountOf(user), version.includes('MariaDB'))
  const seesAll = (await read('SHOW GRANTS')).some((row) => SEES_ALL_TABLES.test(Object.values(row).join()))
  await sheet.attempt({ ...SCHEMA, grant: seesAll ? null : `GRANT REFERENCES ON *.* TO ${accountOf(user)};` }, () =>
    seesAll ? readTables(read, sheet) : Promise.reject(new TextError(t`The login cannot see all tables.`)),
  )
}
