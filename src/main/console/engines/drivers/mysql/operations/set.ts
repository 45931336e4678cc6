/** `set` with SET PERSIST, which overrides the option files and the command line. */
import { t } from '#core/base'
import { named } from '#console/engines/readiness'
import { isSettable } from '#console/operations/set/catalogue'
import type { SettingState } from '#console/operations/set/hook'
import { quote } from '../../mysql-family/operations/control'
import { literalOf, readRows, setHookOf } from '../../mysql-family/operations/set'
import { byHand, lookUpOf } from '../../mysql-family/operations/set/by-hand'
import { CATALOGUE } from '../../mysql-family/operations/set/catalogue'
import { canonical, reported, type Server } from '../../mysql-family/operations/set/values'
import { needsRestart } from '../../mysql-family/readiness/assign'
import { readStartMode } from './persistence'

const [KIB, MIB] = [1_024n, 1_024n ** 2n]
/** The server rounds to these, and no table tells. */
const STEPS = [
  [named('max_allowed_packet max_heap_table_size innodb_log_buffer_size'), KIB],
  [named('join_buffer_size'), 128n],
  [named('(read|key)_buffer_size binlog_(stmt_)?cache_size max_binlog_size'), 4n * KIB],
] as const
const USUAL_CHUNK = 128n * MIB

/** A start shrinks the chunk to fit a smaller pool, and the next start with a larger one has the usual chunk again. */
function poolStep({ variables }: Server): bigint {
  const chunk = BigInt(variables.get('innodb_buffer_pool_chunk_size') ?? 1)
  const isShrunk = chunk < USUAL_CHUNK && String(chunk) === variables.get('innodb_buffer_pool_size')
  return isShrunk ? USUAL_CHUNK : chunk * BigInt(variables.get('innodb_buffer_pool_instances') ?? 1)
}

/** SET PERSIST would also apply the entry. */
const restoresOnlyEntry = ({ entry, running }: SettingState): boolean => entry !== null && reported(entry) !== running

function restore(setting: SettingState): string {
  const { name, entry } = setting
  if (entry === null) return `RESET PERSIST IF EXISTS ${name}`
  return `SET ${restoresOnlyEntry(setting) ? 'PERSIST_ONLY' : 'PERSIST'} ${name} = ${literalOf(entry)}`
}

export const setHook = setHookOf<null>({
  async define(control, server, { name, value: typed }) {
    const sql = `SELECT MIN_VALUE, MAX_VALUE FROM performance_schema.variables_info WHERE VARIABLE_NAME = ${quote(name)}`
    const [[least = '0', most = '0'] = []] = await readRows(control, sql)
    const value = server.variables.get(name)
    if (value === undefined) return undefined
    const unbounded = {
      name,
      value,
      least,
      most: most === '0' ? '18446744073709551615' : most,
      step: 1n,
      isStatic: false,
    }
    if (canonical(unbounded, typed) === reported(value)) return unbounded
    const step = name === 'innodb_buffer_pool_size' ? poolStep(server) : STEPS.find(([names]) => names.test(name))?.[1]
    // A server rejects binlog_format while it replicates.
    return { ...unbounded, step: step ?? 1n, isStatic: name === 'binlog_format' }
  },
  async readSaved(context, cluster, member, _server, requests) {
    const sql = 'SELECT VARIABLE_NAME, VARIABLE_VALUE FROM performance_schema.persisted_variables'
    const names = requests.map(({ definition }) => definition.name)
    if (!(await readStartMode(context, cluster, member)).loadsPersisted)
      return {
        name: names[0] ?? '',
        kind: 'overridden',
        detail: t`${member.name} is not known to load persisted variables, so a restart could undo the change.`,
        advice: t`Start it without --no-defaults and with persisted_globals_load=ON, or edit its option file by hand.`,
      }
    const rows = await readRows(
      context.control(member.id),
      `${sql} WHERE VARIABLE_NAME IN (${names.map(quote).join()})`,
    )
    const entries = requests.map(({ definition, wanted }) => {
      const entry = rows.find(([name]) => name === definition.name)?.[1] ?? null
      return [definition.name, { entry, isSaved: entry !== null && canonical(definition, entry) === wanted }] as const
    })
    return { entries: Object.fromEntries(entries), saved: null }
  },
  privileges: (setting) => [
    'SYSTEM_VARIABLES_ADMIN',
    ...(setting.name === 'group_replication_consistency' ? ['GROUP_REPLICATION_ADMIN'] : []),
    ...(!setting.isSaved && restoresOnlyEntry(setting) ? ['PERSIST_RO_VARIABLES_ADMIN'] : []),
  ],
  saveStep(_cluster, { memberId, name }, unsaved) {
    const statements = unsaved.map((each) => `SET PERSIST ${each.name} = ${literalOf(each.wanted)}`)
    return {
      id: 'save',
      memberId,
      title: t`Save the new values on ${name}`,
      command: statements.join('\n'),
      send: (context) => context.control(memberId).change(context, ...statements),
      undo: (context) => context.control(memberId).change(context, ...unsaved.toReversed().map(restore)),
    }
  },
  // Whatever `set` takes can be persisted, which overrides every other place.
  byHand: (change) =>
    byHand(isSettable(CATALOGUE, change.name) ? { ...change, source: 'PERSISTED' } : change, { canPersist: true }),
})

export const lookUpSetting = lookUpOf({
  canPersist: true,
  async describe(control, name) {
    // The source of a persisted value is DYNAMIC until the next start.
    const sql = `SELECT IF(p.VARIABLE_NAME IS NULL, VARIABLE_SOURCE, 'PERSISTED') FROM performance_schema.variables_info
      LEFT JOIN performance_schema.persisted_variables p USING (VARIABLE_NAME) WHERE VARIABLE_NAME = ${quote(name)}`
    const [[source] = []] = await readRows(control, sql)
    return { isStatic: needsRestart(name, { isMysql: true }), source }
  },
})
