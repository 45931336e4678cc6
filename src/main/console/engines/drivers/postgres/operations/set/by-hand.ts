/** The commands that change any setting of PostgreSQL by hand. */
import * as v from 'valibot'
import { t, TextError, type Text } from '#core/base'
import type { Assignment } from '#contract/plans'
import { commandLine } from '#contract/receivers'
import type { Objection } from '#console/operations/set/hook'
import type { LookUp } from '#console/operations/set/look-up'
import { cannotChange, noSuchSetting, type Change } from '#console/operations/set/refusals'
import { memberName } from '#console/operations/verb'
import { alterStatement, inFile, RELOAD } from '../../alter-system'
import { json } from '../../columns'
import type { PostgresControl } from '../control'
import { withExactUnit } from './values'

/** ALTER SYSTEM refuses these. */
const NOT_ALTERABLE = ['data_directory', 'allow_alter_system']
const SETTINGS = json(`select pg_has_role('pg_read_all_settings', 'usage') as "seesAll",
  coalesce(current_setting('allow_alter_system', true), 'on') = 'on' as "mayAlter",
  (select json_agg(s) from (select lower(name) as name, context, vartype as type, source from pg_settings) s) as rows`)
const settingsSchema = v.object({
  seesAll: v.boolean(),
  mayAlter: v.boolean(),
  rows: v.array(v.object({ name: v.string(), context: v.string(), type: v.string(), source: v.string() })),
})

const RESTART = t`-- Then restart the members one at a time.`
const RESTART_IF_PENDING = t`-- If pg_settings then shows pending_restart, restart the members one at a time.`

/** A list that is written as in SQL, `'a', 'b'`, becomes one value. */
const fromSql = (value: string): string =>
  /^\s*'([^']|'')*'(\s*,\s*'([^']|'')*')*\s*$/.test(value)
    ? [...value.matchAll(/'((?:[^']|'')*)'/g)].map(([, each = '']) => each.replaceAll("''", "'")).join(', ')
    : value

interface Known extends Change {
  readonly isText?: boolean
  /** Default: ALTER SYSTEM. */
  readonly place?: 'file' | 'command line' | undefined
}

function written(name: string, value: string, place: Known['place']): Text[] {
  if (place === 'command line')
    return [
      t`-- Put this on the command line, in place of the current value: ${commandLine(['-c', `${name}=${value}`])}`,
    ]
  const inConfiguration = t`-- Put this in postgresql.conf: ${`${name} = ${inFile(value)}`}`
  if (place === 'file') return [inConfiguration]
  const statement = alterStatement(name, value)
  return statement === null ? [inConfiguration, `ALTER SYSTEM RESET ${name};`] : [statement]
}

export function byHand({ name, value: typed, isStatic, isText, place }: Known): Text[] {
  const value = isText ? fromSql(typed) : withExactUnit(fromSql(typed))
  return [
    t`-- On each member:`,
    ...written(name, value, place),
    isStatic ? RESTART : RELOAD,
    ...(isStatic === undefined ? [RESTART_IF_PENDING] : []),
  ]
}

type Reader = Pick<PostgresControl, 'read'>

export async function whyNoSuchSetting(control: Reader, member: string, name: string): Promise<Objection> {
  const { rows } = await control.read(SETTINGS, settingsSchema)
  return noSuchSetting(
    member,
    name,
    rows.map((each) => each.name),
  )
}

/** `otherNames` are those of a manager, for a misspelling. Throws if the login does not see all settings. */
export async function describeChange(
  control: Reader,
  member: string,
  assignment: Assignment,
  otherNames: readonly string[] = [],
): Promise<Known | Objection> {
  const { name } = assignment
  const { seesAll, mayAlter, rows } = await control.read(SETTINGS, settingsSchema)
  const row = rows.find((each) => each.name === name)
  if (row?.context === 'internal' || name === 'config_file') return cannotChange(name)
  if (row !== undefined) {
    const known = { ...assignment, isStatic: row.context === 'postmaster', isText: row.type === 'string' }
    if (row.source === 'command line') return { ...known, place: 'command line', isStatic: true }
    return mayAlter && !NOT_ALTERABLE.includes(name) ? known : { ...known, place: 'file' }
  }
  if (!seesAll) throw new TextError(t`Some settings are hidden from the login.`)
  const names = rows.map((each) => each.name)
  const [prefix] = /^[^.]+\./.exec(name) ?? []
  // The file takes any name with a dot: that of an application, or of a library that is not loaded yet.
  if (prefix !== undefined && !names.some((each) => each.startsWith(prefix)))
    return { ...assignment, place: 'file', isStatic: false, isText: true }
  return noSuchSetting(member, name, [...names, ...otherNames])
}

export const lookUpSetting: LookUp<PostgresControl> = async (context, cluster, memberId, assignment) => {
  const change = await describeChange(context.control(memberId), memberName(cluster, memberId), assignment)
  return 'kind' in change ? change : byHand(change)
}
