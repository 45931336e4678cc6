/** The reads that polls and operations share. */
import * as v from 'valibot'
import { ignoreErrnos } from '../mysql-family/connection'
import { DENIED, type Query } from '../mysql-family/optional-reads'
import { channelsSchema, executedSchema, heartbeatsSchema, QUERIES, type Channel } from './responses'
import type { GtidSet } from './gtid'

/** Resolves to null if the user lacks the privilege. */
export const readOptional = async <Schema extends v.GenericSchema>(query: Query, schema: Schema, sql: string) =>
  v.parse(v.nullable(schema), await ignoreErrnos(DENIED, query(sql)))

export const readExecuted = async (query: Query): Promise<GtidSet> =>
  v.parse(executedSchema, await query(QUERIES.executed))[0].executed

/** Resolves to null if the user lacks the privilege. A heartbeat period that it may not read is 0. */
export async function readChannels(
  query: Query,
  readHeartbeats = () => readOptional(query, heartbeatsSchema, QUERIES.heartbeats),
): Promise<Channel[] | null> {
  const channels = await readOptional(query, channelsSchema, QUERIES.channels)
  if (channels === null || channels.length === 0) return channels
  const heartbeats = await readHeartbeats()
  return channels.map((channel) => {
    const { count = '0', seconds = 0 } = heartbeats?.find((each) => each.channel === channel.Connection_name) ?? {}
    return { ...channel, Slave_received_heartbeats: count, Slave_heartbeat_period: seconds }
  })
}
