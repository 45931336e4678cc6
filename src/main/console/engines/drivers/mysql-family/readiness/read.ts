/** Reads the variables of a MariaDB or MySQL server, where they come from, and its accounts. */
import * as v from 'valibot'
import { t, TextError } from '#core/base'
import type { ControlConfig } from '#console/engines/engine'
import { MISSING_TO_TERMINATE, named, SAVED_FILES, type MemberSource, type Sheet } from '#console/engines/readiness'
import { SECRET_NAME, withholdingOnHost } from '#console/engines/readiness/withheld'
import { missingPrivileges } from '../operations/accounts'
import { quote, type SqlControl } from '../operations/control'
import { preambleFor, readOptions, type Option } from '../operations/start-options'
import { isSecret, withheldValue } from '../withheld'
import { optionOf } from './assign'
import { RULES } from './checks'

/** These change by themselves. */
const STATE = named('gtid_(executed|purged|owned|*_pos|binlog_state) wsrep_start_position innodb_buffer_pool_*_now')
/** The server rounds or sizes many others, so their running value need not be the written one. */
const EXACT = named('binlog_format max_allowed_packet max_connections *_timeout')
/** MySQL reports a variable as set at run time even if only a session has set it. No session can set these. */
const ONLY_GLOBAL =
  named(`sync_* max_(connect*|binlog_*|prepared_stmt_count|allowed_packet) binlog_(expire|group)_* rpl_*
  innodb_(flush*|buffer_pool_size|io_*|redo_*|doublewrite) replica_* *gtid_(mode|consistency) event_scheduler init_connect
  require_secure_transport local_infile log_bin_* group_replication_(member_*|start_on_boot|autorejoin_tries|exit_*)`)
export const SEES_ALL_TABLES = /(ALL PRIVILEGES|SELECT|REFERENCES)[^\n]* ON \*\.\*/
export const USER_SCHEMAS = "NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')"
export const rowsSchema = v.array(v.record(v.string(), v.nullish(v.string(), '')))

const IS_SECRET = isSecret('VARIABLE_NAME', 'VARIABLE_VALUE')
const WITHHELD = withheldValue('VARIABLE_VALUE')
export const VARIABLE_QUERIES = {
  /** SHOW has the same form in all versions, but cannot replace a value. */
  plain: `SHOW GLOBAL VARIABLES WHERE NOT ${isSecret('Variable_name', 'Value')}`,
  secret: (schema: string) => `SELECT VARIABLE_NAME, ${WITHHELD} FROM ${schema}.global_variables WHERE ${IS_SECRET}`,
  persisted: `SELECT VARIABLE_NAME, IF(${IS_SECRET}, ${WITHHELD}, VARIABLE_VALUE) FROM performance_schema.persisted_variables`,
} as const
/** In a file or on the command line. */
export const SECRET_OPTION = String.raw`([^\t]*\t|--)[a-z0-9_.-]*${SECRET_NAME}[ \t]*=[ \t]*`

export const ACCOUNT_COLUMNS = 'SHOW COLUMNS FROM mysql.user'
/** The other plugins salt their hashes, so those of one password can differ. */
const PASSWORD = `IF(plugin = 'mysql_native_password', ${withheldValue('authentication_string')}, '') AS authentication_string`
/** Those that hold no password's hash. The privileges differ between versions. */
const ACCOUNT_COLUMN =
  /^(User|Host|plugin|ssl_type|password_(expired|require_current)|account_locked|is_role|\w+_priv)$/i

/** Quotes the result of CURRENT_USER(). */
export const accountOf = (user: string): string =>
  user
    .split(/@(?!.*@)/)
    .map(quote)
    .join('@')

/** MySQL has most variables under both terms. */
const modern = (name: string): string => name.replace('slave', 'replica').replace('master', 'source')

function normalized(value: string): string {
  const [, amount, unit = ''] = /^([\d.]+)([KMG]?)$/i.exec(value) ?? []
  if (amount !== undefined) return String(Number(amount) * 1_024 ** (unit ? 'KMG'.indexOf(unit.toUpperCase()) + 1 : 0))
  return value
    .toUpperCase()
    .replace(/^(ON|TRUE)$/, '1')
    .replace(/^(OFF|FALSE)$/, '0')
    .split(',')
    .sort()
    .join()
}

export async function readServer(source: MemberSource<SqlControl, ControlConfig>, sheet: Sheet): Promise<void> {
  const { control, start, onHost } = source
  const read = async (sql: string): Promise<string[][]> =>
    v.parse(rowsSchema, await control.read(sql)).map((row) => Object.values(row))
  const byName = async (sql: string): Promise<Map<string, string[]>> =>
    new Map((await read(sql)).map(([name = '', ...rest]) => [name.toLowerCase(), rest]))
  const list = async (sql: string): Promise<string> => (await read(`${sql} ORDER BY 1 LIMIT 100`)).join(', ')
  const plain = await byName(VARIABLE_QUERIES.plain)
  const canPersist = plain.has('persisted_globals_load')
  const secret = await byName(VARIABLE_QUERIES.secret(canPersist ? 'performance_schema' : 'information_schema'))
  const running = new Map([...plain, ...secret])
  const valueOf = (name: string): string => running.get(name)?.[0] ?? ''
  const account = accountOf((await read('SELECT CURRENT_USER()')).join())
  const grant = (what: string): string => `GRANT ${what} TO ${account};`
  const origins = await byName(
    canPersist
      ? 'SELECT VARIABLE_NAME, VARIABLE_SOURCE FROM performance_schema.variables_info'
      : 'SELECT VARIABLE_NAME, GLOBAL_VALUE_ORIGIN, DEFAULT_VALUE, READ_ONLY FROM information_schema.SYSTEM_VARIABLES',
  ).catch(() => undefined)
  for (const [name, [value = '']] of running) {
    if (STATE.test(name) || (modern(name) !== name && running.has(modern(name)))) continue
    const [reported, , isReadOnly] = origins?.get(name) ?? []
    const origin = reported === 'DYNAMIC' && !ONLY_GLOBAL.test(name) ? undefined : reported
    if (reported === 'DYNAMIC' || reported === 'SQL') sheet.note(`changed.${name}`, true)
    if (name !== 'wsrep_provider_options')
      sheet.set(name, value, { ...(origin && { origin: origin.toLowerCase() }), isStatic: isReadOnly === 'YES' })
    else for (const [, key, each = ''] of value.matchAll(/([\w.]+) = ([^;]*)/g)) sheet.set(`galera.${key}`, each)
  }
  const plugins = "SELECT PLUGIN_NAME FROM information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE'"
  sheet.set('plugins', await list(`${plugins} AND PLUGIN_LIBRARY > '' AND PLUGIN_NAME NOT RLIKE '^(rpl_semi|clone)'`))

  if (valueOf('wsrep_on') !== 'ON' && !valueOf('group_replication_group_name'))
    await sheet.attempt({ code: 'channels', title: t`Replication channels`, grant: null }, async () => {
      const channels = v.parse(
        rowsSchema,
        await control.read(canPersist ? 'SHOW REPLICA STATUS' : 'SHOW ALL SLAVES STATUS'),
      )
      const filters = channels
        .flatMap((each) => Object.entries(each))
        .filter(([key, value]) => /^Replicate_\w*(DB|Table)$/.test(key) && value)
      sheet.note('replication filters', filters.map(([key, value]) => `${key.toLowerCase()}=${value}`).join('; '))
      sheet.note(
        'named channels',
        channels.some((each) => each['Connection_name'] || each['Channel_Name']),
      )
      sheet.note(
        'receives',
        channels.some((each) => (each['Slave_IO_Running'] ?? each['Replica_IO_Running']) === 'Yes'),
      )
      sheet.note('has GTIDs', valueOf('gtid_mode') === 'ON' || valueOf('gtid_slave_pos') !== '')
      sheet.note(
        'by position',
        channels.some((each) => each['Using_Gtid'] === 'No' || each['Auto_Position'] === '0'),
      )
    })
  const logging = {
    code: 'binlog-filters',
    title: t`Binary log filters`,
    grant: grant('REPLICATION CLIENT ON *.*'),
  } as const
  await sheet.attempt(logging, async () => {
    const isRenamed = canPersist && !/^8\.[01]\./.test(valueOf('version'))
    const [[, , only = '', ignored = ''] = []] = await read(`SHOW ${isRenamed ? 'BINARY LOG' : 'MASTER'} STATUS`)
    sheet.set('binlog_do_db', only, { isStatic: true })
    sheet.set('binlog_ignore_db', ignored, { isStatic: true })
  })
  const why = source.observation.groups[0]?.ineligible?.find(({ memberId }) => memberId === source.observation.nodeId)
  sheet.note('errant transactions', why?.reason === 'diverged' ? why.setting : '')

  await sheet.attempt({ code: 'users', title: t`Accounts`, grant: grant('SELECT ON mysql.user') }, async () => {
    const columns = (await read(ACCOUNT_COLUMNS)).flatMap(([name = '']) => (ACCOUNT_COLUMN.test(name) ? name : []))
    const accounts = `SELECT ${[...columns, PASSWORD].join(', ')} FROM mysql.user ORDER BY User, Host LIMIT 1000`
    for (const row of v.parse(rowsSchema, await control.read(accounts))) {
      const { User: user, Host: host, plugin = '', authentication_string: checksum = '' } = row
      if (host === valueOf('hostname').toLowerCase() || /^(mysql|mariadb)\.|^debian-sys-maint$/.test(user ?? ''))
        continue
      const flags = Object.keys(row).filter((key) => row[key] === 'Y')
      const visible = [plugin, row['ssl_type'], ...flags].filter(Boolean).join(' ') || 'role'
      sheet.set(`user.${user}@${host}`, visible + checksum, {}, visible)
    }
    sheet.prefixes.push('user.')
  })
  if (source.isLeader || valueOf('wsrep_on') === 'ON') {
    const grants = (await read('SHOW GRANTS')).flat()
    const toTerminate = canPersist ? 'CONNECTION_ADMIN' : 'CONNECTION ADMIN'
    // Another account's grants are hidden.
    if (source.operatorUser === null)
      sheet.note(MISSING_TO_TERMINATE, missingPrivileges(valueOf('version'), grants, [toTerminate]).join())
    const tables = { code: 'tables', title: t`Table storage engines`, grant: grant('REFERENCES ON *.*') } as const
    await sheet.attempt(tables, async () => {
      if (!SEES_ALL_TABLES.test(grants.join('\n'))) throw new TextError(t`The login cannot see all tables.`)
      const name = "CONCAT('`', REPLACE(TABLE_SCHEMA, '`', '``'), '`.`', REPLACE(TABLE_NAME, '`', '``'), '`')"
      const unsafe = `TABLE_SCHEMA ${USER_SCHEMAS} AND ENGINE IN ('MyISAM', 'MEMORY')`
      sheet.note('unsafe tables', await list(`SELECT ${name} FROM information_schema.TABLES WHERE ${unsafe}`))
    })
  }

  const table = 'performance_schema.persisted_variables'
  const persisted = canPersist
    ? await sheet.attempt({ ...SAVED_FILES, code: 'persisted', grant: grant(`SELECT ON ${table}`) }, () =>
        byName(VARIABLE_QUERIES.persisted),
      )
    : new Map<string, string[]>()
  if (persisted === undefined) return
  const options = await sheet.attempt(SAVED_FILES, async () => {
    await onHost('true')
    const run = async (script: string): Promise<string[]> =>
      (await onHost(withholdingOnHost(`${preambleFor(start)}\n${script}`, SECRET_OPTION))).split('\n').filter(Boolean)
    const series = valueOf('version').split('.', 2).join('.')
    const programs = canPersist ? ['mysqld'] : ['mysqld', 'mariadb', 'mariadbd', 'galera', 'client-server']
    const groups = ['server', ...programs.flatMap((each) => [each, `${each}-${series}`])]
    const pidFile = (valueOf('pid_file').startsWith('/') ? '' : valueOf('datadir')) + valueOf('pid_file')
    const found = await readOptions(run, { start, pidFile, groups }, '[a-z]')
    return new Map([...found].map(([name, option]) => [modern(name), option]))
  })
  const optionFor = (name: string): Option | undefined => options?.get(modern(optionOf(name)))
  const savedOf = (name: string): string | undefined => persisted.get(name)?.[0] ?? optionFor(name)?.value
  for (const name of running.keys()) {
    const origin = optionFor(name)?.origin
    if (persisted.has(name) && valueOf('persisted_globals_load') === 'ON') sheet.note(`place.${name}`, 'persisted')
    else if (origin !== undefined) sheet.note(`place.${name}`, origin.includes(' --') ? 'command line' : origin)
  }
  if (options || persisted.has('read_only'))
    sheet.note(
      'saved read_only',
      ['read_only', 'super_read_only'].some((each) => normalized(savedOf(each) ?? '0') !== '0') ? 'ON' : 'OFF',
    )
  const doubtful: string[] = []
  for (const [name, { origin }] of sheet.settings) {
    if (RULES.expected.test(name) || !running.has(name)) continue
    const [isDynamic, now] = [origin === 'dynamic' || origin === 'sql', normalized(valueOf(name))]
    const saved = savedOf(name) ?? (isDynamic && options ? origins?.get(name)?.[1] : undefined)
    if (saved === undefined) {
      if (isDynamic && !RULES.harmless.test(name)) doubtful.push(name)
    } else if (normalized(saved) !== now) {
      const isExact = EXACT.test(name) || /^[012]{2}$/.test(normalized(saved) + now)
      if (isDynamic || isExact || (persisted.has(name) && origin !== 'persisted')) sheet.setSaved(name, saved)
    }
  }
  sheet.note(canPersist ? 'not persisted' : 'set at run time', doubtful.join(', '))
}
