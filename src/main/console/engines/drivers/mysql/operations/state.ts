/** What operations read of a server, and how they change its settings. */
import * as v from 'valibot'
import { t, TextError } from '#core/base'
import type { SqlContext } from '../../mysql-family/operations/control'
import { mayBeServer, wrongServerError, type Member } from '../../mysql-family/operations/state'
import { setGlobal, type Settings } from '../../mysql-family/operations/dialect'
import { variableRowsSchema } from '../../mysql-family/responses'
import { formatSet, type GtidSet } from '../gtid'
import type { Query } from '../../mysql-family/optional-reads'
import { readChannels, readExecuted } from '../reads'
import { legacyName, QUERIES, settingsSchema, valuesOf, type Channel } from '../responses'

export interface MysqlState {
  readonly server: v.InferOutput<typeof settingsSchema>
  readonly sources: readonly Channel[]
  /** `gtid_executed`. It is read last, so it is final on a primary with `super_read_only`. */
  readonly executed: string
}

/** With the monitoring login. */
export const queryOn =
  (context: SqlContext, { id }: Member): Query =>
  (sql) =>
    context.control(id).read(sql)

export async function readState(context: SqlContext, member: Member): Promise<MysqlState> {
  const query = queryOn(context, member)
  const channels = await readChannels(query)
  if (channels === null) throw new TextError(t`The monitoring user lacks REPLICATION CLIENT on ${member.name}`)
  const server = v.parse(settingsSchema, valuesOf(await query(QUERIES.variables)))
  if (mayBeServer(member, server.server_uuid))
    return { server, sources: channels, executed: formatSet(await readExecuted(query)) }
  throw wrongServerError(member, server.server_uuid)
}

export const executedBy = (context: SqlContext, member: Member): Promise<GtidSet> =>
  readExecuted(queryOn(context, member))

/** Returns the statements for the settings that this server has, under the names that its plugins use. */
export async function statementsFor(context: SqlContext, member: Member, settings: Settings): Promise<string[]> {
  if (Object.keys(settings).length === 0) return []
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
