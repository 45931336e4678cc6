/** What a login may read of other clients. Its grants tell, so no read is denied, which the server would count. */
import * as v from 'valibot'
import type { EngineId } from '../dialect'
import type { OptionalReads } from '../optional-reads'
import { FIELDS, rows } from '../responses'

/** The tables of the Performance Schema that activity comes from. */
export const TABLES = {
  threads: 'threads',
  programs: 'session_connect_attrs',
  statements: 'events_statements_current',
  users: 'users',
  summaries: 'events_statements_summary_by_user_by_event_name',
  errors: 'events_errors_summary_global_by_error',
  tableLocks: 'metadata_locks',
  rowLocks: 'data_lock_waits',
} as const
export type Table = keyof typeof TABLES

export interface Access {
  readonly engineId: EngineId
  readonly hasProcess: boolean
  /** Empty while the Performance Schema is off. */
  readonly tables: ReadonlySet<Table>
  readonly hasPerformanceSchema: boolean
  readonly hasUserstat: boolean
  readonly hasInitConnect: boolean
}

export const ACCESS_QUERIES = {
  // The comment tells it from the request of an operation.
  grants: 'SHOW GRANTS /* activity */',
  settings: `SHOW GLOBAL VARIABLES WHERE Variable_name IN ('performance_schema', 'userstat', 'init_connect')
    AND Value NOT IN ('', 'OFF')`,
} as const

const grantsSchema = rows(v.record(v.string(), v.string()))
const settingsSchema = rows(v.object({ Variable_name: FIELDS.name }))

/** A grant of single columns does not count. */
export function isGranted(grants: readonly string[], privilege: string, objects: readonly string[]): boolean {
  return grants.some((grant) => {
    const [, privileges = '', object = ''] = /^GRANT (.*?) ON (\S+) TO /.exec(grant) ?? []
    const isListed = privileges.split(', ').some((each) => each === privilege || each === 'ALL PRIVILEGES')
    return isListed && ['*.*', ...objects].includes(object.replace(/[`"\\]/g, ''))
  })
}

/** Resolves to null if the server does not tell. `before` is the last result of the same session. */
export async function readAccess(
  engineId: EngineId,
  reads: OptionalReads,
  before: Access | null,
): Promise<Access | null> {
  const grants = (await reads.read('SHOW GRANTS', grantsSchema, ACCESS_QUERIES.grants))?.flatMap(Object.values<string>)
  if (!grants?.length) return null
  const settings = await reads.read('SHOW VARIABLES', settingsSchema, ACCESS_QUERIES.settings)
  if (settings === null) return null
  const isOn = (name: string): boolean => settings.some(({ Variable_name }) => Variable_name === name)
  const isReadable = (table: Table): boolean =>
    isGranted(grants, 'SELECT', ['performance_schema.*', `performance_schema.${TABLES[table]}`]) &&
    (engineId === 'mysql' || (table !== 'errors' && table !== 'rowLocks'))
  return {
    engineId,
    // A global privilege reaches only new sessions.
    hasProcess: before?.hasProcess ?? isGranted(grants, 'PROCESS', []),
    tables: new Set(isOn('performance_schema') ? (Object.keys(TABLES) as Table[]).filter(isReadable) : []),
    hasPerformanceSchema: isOn('performance_schema'),
    hasUserstat: isOn('userstat'),
    hasInitConnect: isOn('init_connect'),
  }
}

export const hasSummaries = ({ tables }: Access): boolean => tables.has('users') && tables.has('summaries')

export function lacksOf(access: Access): string[] {
  const { engineId, hasProcess, hasUserstat, hasPerformanceSchema, tables } = access
  if (engineId === 'mariadb')
    return [...(hasProcess ? [] : ['PROCESS']), ...(hasUserstat || hasSummaries(access) ? [] : ['userstat=1'])]
  if (!hasPerformanceSchema) return ['performance_schema=ON']
  const missing = (Object.keys(TABLES) as Table[]).filter((table) => !tables.has(table))
  if (missing.length > 2) return ['SELECT ON performance_schema.*']
  return missing.map((table) => `SELECT ON performance_schema.${TABLES[table]}`)
}
