/** Reads the named settings of one server, and what their values must allow for. */
import * as v from 'valibot'
import type { Assignment } from '#contract/plans'
import { t } from '#core/base'
import type { Objection, Reading, SettingState } from '#console/operations/set/hook'
import { json, rowsAsJson } from '../../columns'
import type { PostgresControl } from '../control'
import { whyNoSuchSetting } from './by-hand'
import { canonical, unquoted, whyInvalid, type Definition } from './values'

export type Reader = Pick<PostgresControl, 'read' | 'readIn'>

/** Hexadecimal needs no quoting. */
const literal = (text: string): string => `convert_from(decode('${Buffer.from(text).toString('hex')}', 'hex'), 'UTF8')`
const text = v.nullish(v.string(), '')

const MAY_READ_FILES = `select to_json(has_table_privilege('pg_file_settings', 'select')
  and has_function_privilege('pg_show_all_file_settings()', 'execute'))::text`

/** Reads with a login that may see pg_file_settings. Null if neither may. */
export async function filesReader(control: PostgresControl): Promise<Reader | null> {
  if (await control.read(MAY_READ_FILES, v.boolean())) return control
  if (!(await control.readAsOperator(MAY_READ_FILES, v.boolean()).catch(() => false))) return null
  return { read: control.readAsOperator.bind(control), readIn: control.readIn.bind(control) }
}

const linesQuery = (names: string): string =>
  `select coalesce(${rowsAsJson(`select lower(name) as name, setting as value, sourcefile as file from pg_file_settings
    where lower(name) in (${names}) order by seqno`)}, '[]')::text`
/** An aggregate of no rows is null. */
const rowsOf = <Item extends v.GenericSchema>(item: Item) => v.nullish(v.array(item), [])
const linesSchema = v.array(v.object({ name: v.string(), value: text, file: text }))

/** This session has its own values for some settings, and `reset_val` is what others get. */
const serverQuery = (names: string, values: string): string =>
  json(`select ${rowsAsJson(`select lower(name) as name, vartype as type, unit, min_val as min, max_val as max,
    coalesce(enumvals, '{}') as choices, reset_val as raw, boot_val as boot, source, sourcefile as file,
    context = 'postmaster' as "isStatic", pending_restart as "isPending" from pg_settings where lower(name) in (${names})`)} as rows,
  ${rowsAsJson(`select lower(split_part(entry, '=', 1)) as name, setrole::regrole::text as role, datname as database,
    (setrole = 0 or setrole::regrole::text = quote_ident(session_user)) and (setdatabase = 0 or coalesce(datname = current_database(), false)) as "isOwn"
    from pg_db_role_setting left join pg_database on oid = setdatabase, unnest(setconfig) entry
    where lower(split_part(entry, '=', 1)) in (${names}) order by 4 desc, 1, 2, 3`)} as scoped,
  ${names.includes('timezone') ? `array(select name from pg_timezone_names where lower(name) in (${values}))` : `'{}'::text[]`} as zones,
  current_setting('server_version_num')::int as version, current_setting('data_directory') as directory,
  coalesce(current_setting('allow_alter_system', true), 'on') = 'on' as "mayAlter",
  current_setting('autovacuum_max_workers') as workers, current_setting('autovacuum_worker_slots', true) as "workerSlots",
  current_setting('synchronous_standby_names') as "syncNames",
  array(select application_name from pg_stat_replication where state = 'streaming') as senders,
  (select count(*) from pg_stat_activity where backend_type = 'client backend')
    + (select sum(setting::int) from pg_settings where name like '%reserved\\_connections') as connections,
  (select count(*) from pg_replication_slots) as slots, (select count(*) from pg_prepared_xacts) as prepared,
  (select coalesce(max(head - restart_lsn), 0) from pg_replication_slots) as "slotBytes",
  (select coalesce(max(head - flush_lsn), 0) from pg_stat_replication) as "lagBytes",
  pg_size_bytes(current_setting('wal_segment_size')) as "segmentBytes"
  from (select case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end as head) wal`)

const count = v.pipe(v.union([v.number(), v.bigint()]), v.transform(Number))
const serverSchema = v.object({
  rows: rowsOf(
    v.object({
      ...v.entriesFromList(['name', 'type', 'unit', 'min', 'max', 'raw', 'boot', 'source', 'file'], text),
      choices: v.array(v.string()),
      isStatic: v.boolean(),
      isPending: v.boolean(),
    }),
  ),
  /** Set with ALTER ROLE or ALTER DATABASE. The role `-` stands for all. `isOwn`: it applies to this session. */
  scoped: rowsOf(v.object({ name: v.string(), role: v.string(), database: text, isOwn: v.boolean() })),
  zones: v.array(v.string()),
  workers: v.string(),
  /** Null before PostgreSQL 18. */
  workerSlots: v.nullable(v.string()),
  directory: v.string(),
  mayAlter: v.boolean(),
  syncNames: v.string(),
  senders: v.array(v.string()),
  ...v.entriesFromList(['version', 'connections', 'slots', 'prepared', 'slotBytes', 'lagBytes', 'segmentBytes'], count),
})
type Server = v.InferOutput<typeof serverSchema>

export type Row = Definition &
  Server['rows'][number] & {
    readonly running: string
    readonly wanted: string
    /** Its lines in the configuration files, of which the last decides. Null if no login may read them. */
    readonly lines: readonly { readonly value: string; readonly file: string }[] | null
  }

export interface ServerFacts extends Omit<Server, 'rows' | 'zones' | 'workers' | 'workerSlots'> {
  readonly rows: readonly Row[]
}

export const isAutoFile = (file: string): boolean => file.endsWith('/postgresql.auto.conf')

/** Its value in postgresql.auto.conf; null if it has none. */
export const alteredValue = ({ lines, file, running }: Row): string | null =>
  lines ? (lines.findLast((each) => isAutoFile(each.file))?.value ?? null) : isAutoFile(file) ? running : null

/** The server accepts more workers than it has slots, and only logs that it will not start them. */
function whyTooFewSlots(member: string, server: Server, rows: readonly Row[]): Objection | null {
  const [own, ownSlots] = ['autovacuum_max_workers', 'autovacuum_worker_slots'].map((name) =>
    rows.find((each) => each.name === name),
  )
  const [workers, slots] = [own?.wanted ?? server.workers, ownSlots?.wanted ?? server.workerSlots]
  const name = (own ?? ownSlots)?.name
  if (name === undefined || slots === null || Number(workers) <= Number(slots)) return null
  return {
    name,
    kind: 'invalid',
    message: t`autovacuum_worker_slots would limit ${member} to ${slots} workers, not the ${workers} of autovacuum_max_workers.`,
    advice: t`Set both in one plan. A change of autovacuum_worker_slots needs a restart.`,
  }
}

/** `place` tells where the server's manager, or ALTER SYSTEM, has saved a setting, or why a write would not apply. */
export async function readSettings(
  control: PostgresControl,
  member: string,
  assignments: readonly Assignment[],
  place: (row: Row, server: Server) => Pick<SettingState, 'entry' | 'isSaved'> | Objection,
): Promise<Reading<ServerFacts> | Objection> {
  // The catalogue has matched the names, and the contract allows no quote in one.
  const names = assignments.map(({ name }) => `'${name}'`).join(', ')
  const values = assignments.map(({ value }) => literal(unquoted(value).trim().toLowerCase())).join(', ')
  const lines = await (await filesReader(control))?.read(linesQuery(names), linesSchema)
  const server = await control.read(serverQuery(names, values), serverSchema)
  const [settings, rows]: [SettingState[], Row[]] = [[], []]
  for (const { name, value } of assignments) {
    const found = server.rows.find((each) => each.name === name)
    if (found === undefined) return whyNoSuchSetting(control, member, name)
    const message = whyInvalid(found, value)
    if (message !== null) return { name, kind: 'invalid', message }
    const wanted = name.endsWith('timezone')
      ? server.zones.find((zone) => zone.toLowerCase() === unquoted(value).trim().toLowerCase())
      : canonical(found, value)
    if (wanted === undefined)
      return { name, kind: 'invalid', message: t`${member} does not list this time zone in pg_timezone_names.` }
    const own = server.scoped.find((each) => each.name === name && each.isOwn)
    if (own !== undefined)
      return {
        name,
        kind: 'overridden',
        detail: t`It is set for a role or a database, and that value overrides the server’s.`,
        advice: t`Change it there, or run this on the primary and plan again: ${resetStatement(own)}`,
      }
    const running = canonical(found, found.raw) ?? found.raw
    const row = { ...found, running, wanted, lines: lines?.filter((each) => each.name === name) ?? null }
    const saved = place(row, server)
    if ('kind' in saved) return saved
    rows.push(row)
    settings.push({ name, running, wanted, ...saved, needsRestart: row.isStatic })
  }
  const { zones: _zones, workers: _workers, workerSlots: _slots, ...facts } = server
  return whyTooFewSlots(member, server, rows) ?? { settings, facts: { ...facts, rows } }
}

export function resetStatement({ name, role, database }: Server['scoped'][number]): string {
  const where = database && ` IN DATABASE "${database.replaceAll('"', '""')}"`
  return `ALTER ROLE ${role === '-' ? 'ALL' : role}${where} RESET ${name};`
}
