/** Finds what a start would undo or cause: safeguards that the start options lack, or a bootstrap. */
import type { StartReader } from '#console/operations/restart/hook'
import { REPLICATION_FILTERS } from '../responses'
import { bootstrapOptionOf, readBootstrap } from './bootstrap-option'
import type { SqlControl } from './control'
import { memberIn } from './installation'
import { isGalera } from './layout'
import type { RepairDialect, StoredOptions } from './repair-dialect'
import { modeBy, readOnHost } from './start-options'
import { observationOf, readColumn, respondsIn } from './state'

/** Variables that keep clients or load away from a server. */
const SWITCHES = ['offline_mode', 'wsrep_desync', 'wsrep_reject_queries']
const OFF = /^(0|off|false|none|)$/i
/** CHANGE MASTER stores the filters by id. */
const VOLATILE_FILTERS = REPLICATION_FILTERS.filter((column) => !column.endsWith('_Ids'))

/** Returns the names of the variables in a table that are turned on. */
const readEnabled = (control: SqlControl, table: string, names: readonly string[]) =>
  readColumn(
    control,
    `SELECT LOWER(VARIABLE_NAME) FROM ${table} WHERE VARIABLE_NAME IN ('${names.join("', '")}') AND VARIABLE_VALUE NOT IN ('OFF', 'NONE')`,
  )

/** Where the option files cannot be read, a running Galera node is taken to start as it last did. */
async function readRunningAddress(control: SqlControl): Promise<StoredOptions> {
  const [value = ''] = await readColumn(control, 'SELECT @@wsrep_cluster_address')
  return { wsrep_cluster_address: { value, origin: 'SHOW VARIABLES' } }
}

export const startReaderOf =
  (dialect: RepairDialect): StartReader<SqlControl> =>
  async (context, cluster, { memberId, rejoins }) => {
    const { replication } = dialect
    const member = memberIn(cluster, { id: memberId, name: memberId })
    // The plan of a rebuild accounts for the member's own settings.
    if (rejoins) return {}
    if (!respondsIn(cluster, member)) return readBootstrap(context, dialect, cluster, memberId)
    const control = context.control(memberId)
    // For a replica, `starts-read-only` checks read_only.
    const names = isGalera(cluster) || cluster.moment.expected.length === 1 ? [...SWITCHES, 'read_only'] : SWITCHES
    const canPersist = replication.persistence !== null
    const table = canPersist ? 'performance_schema.global_variables' : 'information_schema.GLOBAL_VARIABLES'
    const enabled = await readEnabled(control, table, names)
    const persisted =
      canPersist && enabled.length > 0
        ? await readEnabled(control, 'performance_schema.persisted_variables', names).catch((): string[] => [])
        : []
    const switches = enabled.filter((name) => !persisted.includes(name))
    const sources = isGalera(cluster) ? [] : (await replication.readState(context, member)).sources
    const channel = sources.find(({ Connection_name }) => Connection_name === '')
    const filters = VOLATILE_FILTERS.flatMap((column) => (channel?.[column] ? column.toLowerCase() : []))
    const isInGroup = observationOf(cluster, member)?.groups[0]?.rule !== 'primary'
    if (switches.length + filters.length === 0 && !isInGroup) return {}
    const isWritableNode = isGalera(cluster) && !enabled.includes('read_only')
    const optionGroups = (series: string): string[] => dialect.optionGroups(series)
    const reading = await readOnHost(context, cluster, member, optionGroups, (options) => ({
      resets: [
        ...[...switches, ...filters].filter((name) => OFF.test(options.get(name)?.value ?? '')),
        ...(isWritableNode && modeBy(options, 'read_only').isReadOnly ? ['read_only=OFF'] : []),
      ],
      groupOptions: isInGroup ? Object.fromEntries(options) : {},
    }))
    const groupOptions = reading?.groupOptions ?? (isGalera(cluster) ? await readRunningAddress(control) : {})
    const bootstrapsBy = bootstrapOptionOf(cluster.services[memberId], groupOptions)
    // Filters usually come from an option file, and switches from a statement.
    return { resets: reading?.resets ?? switches, ...(bootstrapsBy && { bootstrapsBy }) }
  }
