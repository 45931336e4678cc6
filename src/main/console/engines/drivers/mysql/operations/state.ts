/** What operations read of a server, and how they change its settings. */
import * as v from 'valibot'
import { quote, type MariadbContext } from '../../mariadb/operations/control'
import { tolerantReaders, wrongServerError, type Member } from '../../mariadb/operations/state'
import { setGlobal, type Settings } from '../../mariadb/operations/takeover'
import { variableRowsSchema } from '../../mariadb/responses'
import { subtract, type GtidSet } from '../gtid'
import { readChannels, readExecuted, type Query } from '../reads'
import { legacyName, QUERIES, settingsSchema, valuesOf, type Channel } from '../responses'

export interface State {
  readonly server: v.InferOutput<typeof settingsSchema>
  readonly channels: readonly Channel[]
}
/** A member as it responded when the plan was made. */
export interface Server extends Member, State {}
/** A server with its channel from the primary. */
export interface Replica extends Server {
  readonly channel: Channel
}

/** With the monitoring login. */
export const queryOn =
  (context: MariadbContext, { id }: Member): Query =>
  (sql) =>
    context.control(id).read(sql)

export async function readState(context: MariadbContext, member: Member): Promise<State> {
  const query = queryOn(context, member)
  const channels = await readChannels(query)
  if (channels === null) throw new Error(`The monitoring user lacks REPLICATION CLIENT on ${member.name}`)
  const server = v.parse(settingsSchema, valuesOf(await query(QUERIES.variables)))
  if (server.server_uuid === member.id) return { server, channels }
  throw wrongServerError(member, server.server_uuid)
}
export const { stateOrNull, stateOrFail, readServers } = tolerantReaders(readState)

export const executedBy = (context: MariadbContext, member: Member): Promise<GtidSet> =>
  readExecuted(queryOn(context, member))

/**
 * Returns the transactions of `member` that `other` lacks. `other` is read later, so it has what it was sent before.
 */
export const onlyOn = async (context: MariadbContext, member: Member, other: Member): Promise<GtidSet> =>
  subtract(await executedBy(context, member), await executedBy(context, other))

export const channelOf = ({ channels }: State, { channel }: Pick<Replica, 'channel'>): Channel | undefined =>
  channels.find(({ Connection_name }) => Connection_name === channel.Connection_name)

/** Without a channel, a statement such as STOP REPLICA would affect all. */
export const onChannel = (statement: string, { Connection_name: name }: Pick<Channel, 'Connection_name'>): string =>
  `${statement} FOR CHANNEL ${quote(name)}`

/** Returns the statements for the settings that this server has, under the names that its plugins use. */
export async function statementsFor(context: MariadbContext, member: Member, settings: Settings): Promise<string[]> {
  const rows = v.parse(variableRowsSchema, await queryOn(context, member)(QUERIES.variables))
  return setGlobal(
    Object.fromEntries(
      Object.entries(settings).flatMap(([name, value]) =>
        rows
          .filter(({ Variable_name }) => Variable_name === name || Variable_name === legacyName(name))
          .map(({ Variable_name }) => [Variable_name, value] as const),
      ),
    ),
  )
}
