/** Reads a server's settings, its configuration files, and the objects that replication does not carry. */
import * as v from 'valibot'
import { isPlaceholder, localize, t, TextError } from '#core/base'
import {
  SAVED_FILES,
  ALL_SETTINGS,
  MISSING_TO_TERMINATE,
  type Gap,
  type MemberSource,
  type Sheet,
} from '#console/engines/readiness'
import { withoutChecksum } from '#console/engines/readiness/withheld'
import { quoted } from '../connection'
import { PATRONI_OPTIONS } from '../managers'
import { parseConninfo } from '../conninfo'
import type { PostgresControl } from '../operations/control'
import { settingWithheld } from '../withheld'

const DATABASES_MAX = 8
const text = v.nullish(v.string(), '')
const rows = (query: string): string => `select coalesce(json_agg(t), '[]')::text from (${query}) t`
const list = (query: string): string => `array_to_string(array(${query} order by 1 limit 100), ', ')`
const mayRead = (view: string, source: string): string =>
  `(has_table_privilege('${view}', 'select') and has_function_privilege('${source}()', 'execute'))::text as ${view}`
const slots = (condition: string): string =>
  list(`select slot_name from pg_replication_slots s where not temporary and ${condition}`)

const FACTS = rows(`select quote_ident(current_user) as "user", current_database() as database,
  pg_has_role('pg_read_all_settings', 'usage')::text as sees_all,
  ${mayRead('pg_file_settings', 'pg_show_all_file_settings')}, ${mayRead('pg_hba_file_rules', 'pg_hba_file_rules')},
  ${slots(`slot_type = 'logical' and to_jsonb(s) ->> 'invalidation_reason' is null`)} as logical_slots,
  ${slots(`slot_type = 'physical'`)} as physical_slots,
  ${slots(`slot_type = 'physical' and not active and restart_lsn is not null`)} as unused_slots,
  ${list('select application_name from pg_stat_replication')} as senders`)
/** This session has its own values for some, and `reset_val` is what others get. */
export const RUNNING_VALUE = `case when source = 'session' or name ~ '^tcp_'
    then concat(reset_val, case when reset_val <> '0' then unit end) else current_setting(name) end`
export const SAVED_VALUE = settingWithheld('setting', 'lower(name) not in (select lower(name) from pg_settings)')
const SETTINGS =
  rows(`select name, ${settingWithheld('reset_val')} as raw, boot_val as boot, unit, source, sourcefile, pending_restart,
  context = 'postmaster' as fixed, ${settingWithheld(RUNNING_VALUE)} as value
  from pg_settings where name !~ '^transaction_(read_only|isolation|deferrable)$'`)
const settingSchema = v.object({
  ...v.entriesFromList(['name', 'raw', 'boot', 'unit', 'source', 'sourcefile', 'value'], text),
  pending_restart: v.boolean(),
  fixed: v.boolean(),
})
const FILES =
  rows(`select lower(name) as name, ${SAVED_VALUE} as setting, error, sourcefile, concat(sourcefile, ':', sourceline) as place
  from pg_file_settings order by seqno`)
/** Without the options, which can hold the password of a directory. */
const HBA = rows(`select line_number::text as line, error, concat_ws(' ', type, array_to_string(database, ','),
  array_to_string(user_name, ','), address, netmask, auth_method) as rule from pg_hba_file_rules`)
const COLLATIONS = rows(
  `select ${list(`select distinct datcollate || ' ' || pg_database_collation_actual_version(oid)
  from pg_database`)} as value`,
)
const DATABASES = rows(`select datname as name from pg_database where datallowconn and not datistemplate
  and datconnlimit <> -2 order by datname <> current_database(), oid`)
const CONTENTS = rows(`select ${list('select extname from pg_extension')} as extensions,
  ${list(`select oid::regclass::text from pg_class where relpersistence = 'u' and relkind = 'r'`)} as unlogged`)
const AVAILABLE = rows(`select string_agg(name, ', ') as value from pg_available_extensions`)
/** The operator's name is given in hexadecimal, which needs no quoting. */
const loginsQuery = (operator: string): string =>
  rows(`select rolname as name, pg_has_role(oid, 'pg_signal_backend', 'usage')::text as signals from pg_roles
  where rolname = current_user or encode(convert_to(rolname, 'UTF8'), 'hex') = '${Buffer.from(operator).toString('hex')}'`)

const UNITS: Readonly<Record<string, number>> = {
  ...{ B: 1, kB: 2 ** 10, '8kB': 2 ** 13, MB: 2 ** 20, GB: 2 ** 30, TB: 2 ** 40 },
  ...{ us: 0.001, ms: 1, s: 1_000, min: 60_000, h: 3_600_000, d: 86_400_000 },
}

/** Whether a value, as a file spells it, is the running one. */
function isRunning(written: string, { name, raw, unit, value }: v.InferOutput<typeof settingSchema>): boolean {
  const [given, running] = [written.toLowerCase(), raw.toLowerCase()]
  if (given === running || written === value) return true
  if (name === 'DateStyle') return given.split(/\W+/).every((word) => running.includes(word))
  const [, amount, suffix] = /^(-?[\d.]+(?:e[+-]?\d+)?)\s*([a-zA-Z]*)$/.exec(written) ?? []
  if (amount !== undefined && /^-?\d/.test(raw)) {
    const scale = suffix ? (UNITS[suffix] ?? 1) / (UNITS[unit] ?? 1) : 1
    return Math.abs(Number(amount) * scale - Number(raw)) < (unit ? 1 : 1e-6)
  }
  // For some, `on` stands for a method.
  if (/^(on|t|true|y|yes|1)$/.test(given)) return ['on', 'pglz', 'md5', 'all'].includes(running)
  return /^(f|false|n|no|0)$/.test(given) && running === 'off'
}

export async function readServer(
  control: Pick<PostgresControl, 'read' | 'readIn'>,
  sheet: Sheet,
  { isLeader, operatorUser }: Pick<MemberSource<unknown, unknown>, 'isLeader' | 'operatorUser'>,
): Promise<void> {
  const schema = v.array(v.record(v.string(), text))
  const read = (query: string): Promise<Record<string, string | undefined>[]> => control.read(query, schema)
  const [facts = {}] = await read(FACTS)
  for (const [name, value = ''] of Object.entries(facts)) sheet.note(name, value)
  async function readView(about: Pick<Gap, 'code' | 'title'>, view: string, source: string, query: string) {
    const grant = `GRANT SELECT ON ${view} TO ${facts['user']};\nGRANT EXECUTE ON FUNCTION ${source}() TO ${facts['user']};`
    return sheet.attempt({ ...about, grant }, () =>
      facts[view] === 'true'
        ? read(query)
        : Promise.reject(new TextError(t`The login is not allowed to read ${view}.`)),
    )
  }
  if (facts['sees_all'] !== 'true')
    sheet.gaps.push({
      code: 'hidden-settings',
      title: ALL_SETTINGS.title,
      ...localize({ reason: t`Some settings are hidden from the login.` }),
      grant: `GRANT pg_monitor TO ${facts['user']};`,
    })

  // Reading the files sets `pending_restart` in this session, also for what was never reloaded.
  const files = await readView(SAVED_FILES, 'pg_file_settings', 'pg_show_all_file_settings', FILES)
  const settings = await control.read(SETTINGS, v.array(settingSchema))
  const pending = settings.flatMap((each) => (each.pending_restart ? each.name.toLowerCase() : []))
  const errors = files?.filter(
    ({ error, name = '' }) => error && !pending.includes(name) && !error.includes('without restarting'),
  )
  if (errors) sheet.note('configuration errors', errors.map((each) => `${each['place']} ${each['name']}`).join(', '))
  const written = new Map(files?.map(({ name, setting }) => [name, setting]))
  const places = new Map(files?.flatMap(({ name, sourcefile }) => (sourcefile ? [[name, sourcefile]] : [])))
  // The command line overrides the files at the next start too, unless Patroni composes a new one.
  const keepsCommandLine = settings.some(
    ({ name, source }) => PATRONI_OPTIONS.includes(name) && source !== 'command line',
  )
  for (const setting of settings) {
    const { name, source, value } = setting
    const origin = setting.sourcefile.split('/').at(-1) || source
    sheet.set(name, value, { ...(source !== 'session' && { origin }), isStatic: setting.fixed })
    // A value that awaits a restart may be in another file than the running one.
    const file = files ? places.get(name.toLowerCase()) : !setting.pending_restart && setting.sourcefile
    if (file) sheet.note(`file.${name}`, file)
    const saved = written.get(name.toLowerCase()) ?? (files && source === 'configuration file' ? setting.boot : null)
    const followsFile = !setting.fixed && ['default', 'configuration file'].includes(source) && errors?.length === 0
    const isPending = setting.pending_restart && !(keepsCommandLine && source === 'command line')
    if (isPending || (followsFile && saved !== null && !isRunning(saved, setting))) sheet.setSaved(name, saved ?? '?')
    if (name === 'primary_conninfo')
      sheet.note('standby name', parseConninfo(withoutChecksum(value))['application_name'] ?? '')
  }
  // An application's settings are not in pg_settings.
  const known = new Set(settings.map(({ name }) => name.toLowerCase()))
  for (const [name = '', value = ''] of written)
    if (isPlaceholder(name) && !known.has(name)) sheet.set(name, value, {}, '?')

  const title = t`Differences in pg_hba.conf`
  const hba = await readView({ code: 'hba', title }, 'pg_hba_file_rules', 'pg_hba_file_rules', HBA)
  if (hba) {
    const rules = hba.flatMap(({ rule = '', error }) => (error ? [] : rule))
    sheet.set('pg_hba.conf', rules.filter((rule) => !/^\S+ replication /.test(rule)).join('; '))
    sheet.set('pg_hba.replication', rules.filter((rule) => /^host\S* \S*replication/.test(rule)).join('; '))
    sheet.note('pg_hba.conf errors', hba.flatMap(({ line, error }) => (error ? line : [])).join(', '))
  }
  await sheet.attempt({ code: 'libraries', title: t`Extensions and collations`, grant: null }, async () => {
    sheet.facts.set('extensions', (await read(AVAILABLE))[0]?.['value'] ?? '')
    if (Number(sheet.setting('server_version_num')?.value) >= 150_000)
      sheet.set('collation_versions', (await read(COLLATIONS))[0]?.['value'] ?? '')
  })
  if (!isLeader) return

  await sheet.attempt({ code: 'roles', title: t`Privileges of Quorate’s logins`, grant: null }, async () => {
    const logins = await read(loginsQuery(operatorUser ?? ''))
    sheet.note(MISSING_TO_TERMINATE, logins.some(({ signals }) => signals === 'true') ? '' : 'pg_signal_backend')
    if (operatorUser && logins.some(({ name }) => name === operatorUser)) sheet.note('operator', quoted(operatorUser))
  })

  const [unlogged, extensions]: [string[], string[]] = [[], []]
  const databases = await read(DATABASES)
  for (const [at, { name = '' }] of databases.slice(0, DATABASES_MAX + 1).entries()) {
    const isLeftOut = at === DATABASES_MAX
    const about: Omit<Gap, 'reason'> = {
      code: `database.${name}`,
      title: t`Unlogged tables and extensions in ${name}`,
      grant: isLeftOut ? null : `GRANT CONNECT ON DATABASE "${name.replaceAll('"', '""')}" TO ${facts['user']};`,
    }
    await sheet.attempt(about, async () => {
      if (isLeftOut) throw new TextError(t`Only the first ${DATABASES_MAX} databases are read.`)
      const [found = {}] = await (name === facts['database'] ? read(CONTENTS) : control.readIn(name, CONTENTS, schema))
      if (found['unlogged']) unlogged.push(`${name}: ${found['unlogged']}`)
      extensions.push(...(found['extensions']?.split(', ') ?? []))
    })
  }
  sheet.note('unlogged tables', unlogged.join('; '))
  sheet.note('extensions', [...new Set(extensions)].join(', '))
}
