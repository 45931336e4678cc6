/** What is a member's own, and either survives a copy or is named by the plan. */
import * as v from 'valibot'
import type { Translations } from '#contract/engines'
import { lastReports } from '#console/operations/repair/start-role'
import { text } from '#console/operations/verb'
import { REPLICATION_FILTERS, rows } from '../../responses'
import { quote, type SqlContext, type SqlControl } from '../control'
import { readOrNull, shortList } from '../hazards'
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

  const files = await readOwnFiles(context, target)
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
  const naming = (items: readonly string[], sentence: (list: string) => Translations): Translations[] =>
    items.length === 0 ? [] : [sentence(shortList(items))]

  const warnings = [
    text(
      `${name} gets the databases, accounts, passwords, events and installed plugins of ${leader.name}, in place of its own. Settings and replication filters that were made only at run time must be set again.`,
      `${name} 自己的数据库、账号、密码、事件和已安装的插件将被 ${leader.name} 的取代。仅在运行时设置的参数和复制过滤器需重新设置。`,
    ),
    ...naming(databases, (list) =>
      text(
        `Only ${name} has these databases, which it loses: ${list}.`,
        `以下数据库仅 ${name} 拥有，将会丢失：${list}。`,
      ),
    ),
    ...naming(accounts, (list) =>
      text(
        `These accounts of ${name} are missing or different on ${leader.name}: ${list}.`,
        `${name} 的以下账号在 ${leader.name} 上不存在或不同：${list}。`,
      ),
    ),
    ...naming(plugins, (list) =>
      text(
        `${name} loses these plugins, unless its options load them: ${list}.`,
        `除非由其选项加载，${name} 将失去以下插件：${list}。`,
      ),
    ),
    ...naming(events, (list) =>
      text(
        `These events are enabled on ${name}, and may be disabled or missing afterwards: ${list}.`,
        `以下事件在 ${name} 上已启用，之后可能被禁用或不存在：${list}。`,
      ),
    ),
    ...naming(filters, (list) =>
      text(
        `The copy also holds what the replication filters of ${name} leave out. Set them again, unless its options have them: ${list}.`,
        `副本也包含 ${name} 的复制过滤器所排除的数据。若其选项中没有这些过滤器，请重新设置：${list}。`,
      ),
    ),
    ...naming(files.left, (list) =>
      text(
        `These files in its data directory are too large or unreadable, and are not carried over: ${list}.`,
        `其数据目录中的以下文件过大或不可读，不会保留：${list}。`,
      ),
    ),
    ...naming(memoryTables, (list) =>
      text(`These MEMORY tables arrive empty: ${list}.`, `以下 MEMORY 表复制后为空：${list}。`),
    ),
    ...naming(channel && channel.Master_User !== user ? [channel.Master_User] : [], (own) =>
      text(
        `${name} will replicate as ${user}, and no longer as ${own}.`,
        `${name} 将以 ${user} 而非 ${own} 的身份复制。`,
      ),
    ),
    ...naming(channel?.Connection_name ? [channel.Connection_name] : [], (own) =>
      text(
        `Its replication channel ${own} may become the default one, without the options for that name.`,
        `其复制通道 ${own} 可能变为默认通道，针对该名称的选项将不再生效。`,
      ),
    ),
    ...(delaySeconds === null
      ? [text(`A replication delay of ${name} must be set again.`, `${name} 的复制延迟需重新设置。`)]
      : []),
  ]
  return { delaySeconds, keptLinks: files.links, warnings }
}
