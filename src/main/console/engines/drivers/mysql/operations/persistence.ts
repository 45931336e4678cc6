/** Persisted variables, which override the option files and the command line at a start. */
import * as v from 'valibot'
import { shellQuote } from '#main/ssh/shell'
import type { ClusterSnapshot } from '#console/operations/verb'
import { ignoreServerError } from '../../mysql-family/connection'
import type { SqlContext } from '../../mysql-family/operations/control'
import type { Persistence } from '../../mysql-family/operations/dialect'
import { readOrNull } from '../../mysql-family/operations/hazards'
import { isOn, modeBy, readOnHost, UNKNOWN_MODE } from '../../mysql-family/operations/start-options'
import type { Options, Run, StartMode } from '../../mysql-family/operations/start-options'
import { readColumn, respondsIn, type Member } from '../../mysql-family/operations/state'
import { FIELDS, rows } from '../../mysql-family/responses'

type Persisted = Readonly<Record<string, boolean>>

const FILE = 'mysqld-auto.cnf'
const NAMES = ['super_read_only', 'read_only']
const PERSISTED = `SELECT VARIABLE_NAME AS name, VARIABLE_VALUE AS value FROM performance_schema.persisted_variables
  WHERE VARIABLE_NAME IN ('${NAMES.join("', '")}')`
/** No variable shows --no-defaults, but one that came from a file rules it out. */
const LOADS_PERSISTED = `SELECT 1 FROM performance_schema.variables_info
  WHERE @@persisted_globals_load AND VARIABLE_PATH <> '' LIMIT 1`
const persistedSchema = v.nullable(rows(v.object({ name: v.picklist(NAMES), value: FIELDS.flag })))

const persist = (name: string, value: string | boolean): string => `SET PERSIST ${name} = ${Number(value)}`

export const PERSISTENCE: Persistence = {
  statements: (settings) => Object.entries(settings).map(([name, value]) => persist(name, value)),
  async read(context, { id }) {
    const found = v.parse(persistedSchema, await ignoreServerError(context.control(id).read(PERSISTED)))
    // If they are hidden, a primary is taken to start as one.
    return Object.fromEntries(found?.map(({ name, value }) => [name, value]) ?? NAMES.map((name) => [name, false]))
  },
  restore: (before) =>
    NAMES.filter((name) => before[name] !== true).map((name) =>
      name in before ? persist(name, false) : `RESET PERSIST IF EXISTS ${name}`,
    ),
}

/** For a server that is down. */
async function readFile(run: Run, options: Options): Promise<Persisted> {
  const lines = await run(`directory=${shellQuote(options.get('datadir')?.value ?? '/var/lib/mysql')}
names=$(try ls "$directory") || exit 1
printf '%s\\n' "$names" | grep -qx ${FILE} || exit 0
json=$(try cat "$directory/${FILE}") || exit 1
printf %s "$json" | tr -d ' \\n\\t' | grep -oE '"(super_)?read_only":[{]"Value":"[A-Za-z0-9]*"' || true`)
  return Object.fromEntries(lines.map((line) => [line.split('"')[1] ?? '', /"(ON|1)"$/i.test(line)]))
}

/** Turning `super_read_only` on turns both on, and turning `read_only` off turns both off. */
export function modeOf(options: Options, persisted: Persisted): StartMode {
  const overrides = Object.entries(persisted).map(
    ([name, value]) => [name, { value: value ? 'ON' : 'OFF', origin: FILE }] as const,
  )
  const merged = new Map([...options, ...overrides])
  const [strict, plain] = [modeBy(merged, 'super_read_only'), modeBy(merged, 'read_only')]
  // If they contradict each other, their order decides.
  if (persisted['read_only'] === false) return persisted['super_read_only'] ? UNKNOWN_MODE : plain
  return strict.isReadOnly === false && plain.setting !== '' ? plain : strict
}

export const optionGroups = (series: string): string[] => ['mysqld', 'server', `mysqld-${series}`]

export async function readStartMode(context: SqlContext, cluster: ClusterSnapshot, member: Member): Promise<StartMode> {
  const isUp = respondsIn(cluster, member)
  const onHost = await readOnHost(context, cluster, member, optionGroups, async (options, run) => {
    const loads = options.get('persisted_globals_load')
    if (options.has('no_defaults') || (loads !== undefined && isOn(loads) !== true)) return modeOf(options, {})
    const persisted = await (isUp ? PERSISTENCE.read(context, member) : readFile(run, options))
    return { ...modeOf(options, persisted), loadsPersisted: true }
  })
  if (onHost !== null || !isUp) return onHost ?? UNKNOWN_MODE
  const evidence = await readOrNull(context, member, (control) => readColumn(control, LOADS_PERSISTED))
  return { ...UNKNOWN_MODE, loadsPersisted: evidence?.length === 1 }
}
