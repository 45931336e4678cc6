/** What is a member's own, and either survives a copy or is named by the plan. */
import * as v from 'valibot'
import { t, type Translations } from '#core/base'
import { lastReports } from '#console/operations/repair/start-role'
import { naming } from '#console/engines/naming'
import { REPLICATION_FILTERS, rows } from '../../responses'
import { quote, type SqlContext, type SqlControl } from '../control'
import { firstFew, readOrNull } from '../hazards'
import { memberIn } from '../installation'
import { queryColumn, respondsIn, stateOrNull } from '../state'
import { USERS_OWN, type Copier, type Rebuild } from './copier'
import { readOwnFiles } from './own-files'

export interface OwnState {
  /** Null if it is unknown. */
  readonly delaySeconds: number | null
  readonly keptLinks: readonly string[]
  readonly warnings: readonly Translations[]
}

const DATABASES = 'SELECT SCHEMA_NAME AS item FROM information_schema.SCHEMATA'
const PLUGINS = `SELECT PLUGIN_NAME AS item FROM information_schema.PLUGINS
  WHERE PLUGIN_STATUS = 'ACTIVE' AND PLUGIN_LIBRARY <> ''`
const MEMORY_TABLES = `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES
  WHERE ${USERS_OWN} AND ENGINE = 'MEMORY' LIMIT 21`
const channelsSchema = rows(v.record(v.string(), v.nullable(v.string())))

async function readFilters(control: SqlControl, sql: string): Promise<string[]> {
  const [channel = {}] = v.parse(channelsSchema, await control.read(sql))
  return REPLICATION_FILTERS.flatMap((name) => (channel[name] ? `${name}=${channel[name].slice(0, 500)}` : []))
}

/** Of a member that is down, as this console has last heard it. */
function lastDelay({ target: { cluster, member } }: Rebuild): number | null {
  const setting = lastReports(cluster)
    .flatMap(({ groups }) => groups.flatMap(({ ineligible = [] }) => ineligible))
    .find(({ memberId, reason }) => memberId === member.id && reason === 'delayed')?.setting
  const seconds = /=(\d+)$/.exec(setting ?? '')?.[1]
  return seconds === undefined ? null : Number(seconds)
}

/** Only reads. What it cannot list is covered by the first warning. */
export async function readOwnState(context: SqlContext, copier: Copier, rebuild: Rebuild): Promise<OwnState> {
  const { dialect, target, leader } = rebuild
  const member = memberIn(target.cluster, target.member)
  const { name } = member
  const isUp = respondsIn(target.cluster, member)
  const onMember = async (read: (control: SqlControl) => Promise<string[] | null>): Promise<string[]> =>
    (isUp ? await readOrNull(context, member, read) : null) ?? []
  const onLeader = (sql: string): Promise<string[] | null> =>
    readOrNull(context, leader, (control) => queryColumn(control, sql))
  const lacking = async (sql: string, own: readonly string[]): Promise<string[]> => {
    const shared =
      own.length === 0
        ? null
        : await onLeader(`SELECT item FROM (${sql}) items WHERE item IN (${own.map(quote).join()})`)
    return shared === null ? [] : own.filter((item) => !shared.includes(item)).map((item) => item.replace(/\t.*/, ''))
  }
  const onlyOnMember = async (sql: string): Promise<string[]> =>
    lacking(sql, await onMember((control) => queryColumn(control, `${sql} LIMIT 250`)))

  const files = await readOwnFiles(context, target, rebuild.installation.options)
  const state = isUp ? await stateOrNull(context, dialect.replication, member) : null
  const [channel] = state?.sources ?? []
  const delaySeconds = state ? (channel?.SQL_Delay ?? 0) : (files.delaySeconds ?? lastDelay(rebuild))
  const filters = isUp ? await onMember((control) => readFilters(control, copier.channels)) : files.filters
  const databases = await lacking(
    DATABASES,
    files.databases.filter((each) => !/^(mysql|sys|performance_schema)$/.test(each)),
  )
  const accounts = await onlyOnMember(copier.accounts)
  const plugins = await onlyOnMember(PLUGINS)
  const events = await onMember((control) => dialect.replication.readEvents(control, true))
  const memoryTables = (await onLeader(MEMORY_TABLES)) ?? []
  const user = target.cluster.replicationUser

  const warnings = [
    t`${name}’s databases, accounts, passwords, events and installed plugins will be replaced with ${leader.name}’s. Settings and replication filters that were applied only at run time must be set again.`,
    ...naming(firstFew(databases), (list) => t`These databases exist only on ${name}, and will be lost: ${list}.`),
    ...naming(
      firstFew(accounts),
      (list) => t`These accounts on ${name} are missing or different on ${leader.name}: ${list}.`,
    ),
    ...naming(
      firstFew(plugins),
      (list) => t`${name} will lose these plugins, unless its startup options load them: ${list}.`,
    ),
    ...naming(
      firstFew(events),
      (list) => t`These events are enabled on ${name}, and may be disabled or missing afterwards: ${list}.`,
    ),
    ...naming(
      firstFew(filters),
      (list) =>
        t`The copy will include data that ${name}’s replication filters exclude. Set these filters again, unless they are in the member’s startup options: ${list}.`,
    ),
    ...naming(
      firstFew(files.left),
      (list) =>
        t`These files in the member’s data directory are too large or unreadable, and will not be carried over: ${list}.`,
    ),
    ...naming(firstFew(memoryTables), (list) => t`These MEMORY tables will be empty in the copy: ${list}.`),
    ...naming(
      firstFew(channel && channel.Master_User !== user ? [channel.Master_User] : []),
      (own) => t`${name} will replicate as the user ${String(user)} instead of ${own}.`,
    ),
    ...naming(
      firstFew(channel?.Connection_name ? [channel.Connection_name] : []),
      (own) =>
        t`The member’s replication channel ${own} may become the default channel, and lose the options set for that channel name.`,
    ),
    ...(delaySeconds === null
      ? [t`If ${name} has a replication delay configured, you will need to set it again afterwards.`]
      : []),
  ]
  return { delaySeconds, keptLinks: files.links, warnings }
}
