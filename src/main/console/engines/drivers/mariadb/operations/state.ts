/** What operations read of a server, and what follows from it. */
import * as v from 'valibot'
import { askOrFail, askOrNull } from '../../../../operations/members'
import { OperationError, text } from '../../../../operations/verb'
import { latestPerDomain, parseGtids, parseGtidsOrEmpty, sequenceIn, type Gtid } from '../gtid'
import { containsGtid } from '../promotion'
import {
  FIELDS,
  QUERIES,
  replicationSchema,
  rows,
  sourceSchema,
  variableRowsSchema,
  type CommonSource,
} from '../responses'
import type { MariadbContext, MariadbControl } from './control'
import { isUnknown } from '../../../../../../core/observation'

const { count, flag, name } = FIELDS

const settingsSchema = v.object({
  ...v.pick(replicationSchema, [
    'version',
    'hostname',
    'port',
    'server_id',
    'read_only',
    'tx_read_only',
    'transaction_read_only',
    'innodb_read_only',
    'innodb_force_recovery',
    'log_bin',
    'log_slave_updates',
    'gtid_slave_pos',
    'gtid_binlog_pos',
    'gtid_binlog_state',
    'gtid_current_pos',
    'rpl_semi_sync_master_enabled',
    'rpl_semi_sync_master_wait_no_slave',
  ]).entries,
  /** As text: it may exceed what a number holds. */
  rpl_semi_sync_master_timeout: FIELDS.digits,
  rpl_semi_sync_master_wait_point: v.picklist(['AFTER_SYNC', 'AFTER_COMMIT']),
  rpl_semi_sync_slave_enabled: flag,
  report_host: v.nullish(name, ''),
  report_port: count,
  event_scheduler: name,
  sync_binlog: count,
  innodb_flush_log_at_trx_commit: v.optional(count),
})
const SETTINGS = `SHOW GLOBAL VARIABLES WHERE Variable_name IN ('${Object.keys(settingsSchema.entries).join("', '")}')`

const channelSchema = v.object({
  ...sourceSchema.entries,
  Master_User: name,
  Master_Log_File: FIELDS.text,
  /** NULL between two stages of the thread. */
  Slave_SQL_Running_State: v.nullish(FIELDS.text, ''),
  Connect_Retry: count,
  Master_SSL_Allowed: name,
  Master_SSL_Verify_Server_Cert: name,
  Master_SSL_CA_File: FIELDS.text,
  Master_SSL_CA_Path: FIELDS.text,
  Master_SSL_Cert: FIELDS.text,
  Master_SSL_Key: FIELDS.text,
})
export type Channel = v.InferOutput<typeof channelSchema>

/** The part of a channel that MySQL has too. */
export type CommonChannel = CommonSource & Pick<Channel, 'Master_Log_File'>

export interface Member {
  readonly id: string
  readonly name: string
  readonly endpoint: string
}

export interface State {
  readonly server: v.InferOutput<typeof settingsSchema>
  readonly sources: readonly Channel[]
}

/** A member as it responded when the plan was made. */
export interface Server extends Member, State {}
/** A server with its channel from the primary. */
export interface Replica extends Server {
  readonly channel: Channel
}

export const namesOf = (members: readonly Member[]): string => members.map((each) => each.name).join(', ')

export async function readState(context: MariadbContext, member: Member): Promise<State> {
  const connection = context.control(member.id)
  const sources = v.parse(rows(channelSchema), await connection.read(QUERIES.sources))
  const variables = v.parse(variableRowsSchema, await connection.read(SETTINGS))
  const server = v.parse(settingsSchema, Object.fromEntries(variables.map((row) => [row.Variable_name, row.Value])))
  if (server.server_id === member.id) return { server, sources }
  throw wrongServerError(member, server.server_id)
}

export function wrongServerError(member: Member, id: string): OperationError {
  return new OperationError({
    message: text(
      `${member.endpoint} leads to server ${id}, not to ${member.name}.`,
      `${member.endpoint} 指向的是服务器 ${id}，而不是 ${member.name}。`,
    ),
    advice: text(
      'Attach each server by its own address, not through a proxy.',
      '请用各服务器自己的地址接入，不要经过代理。',
    ),
  })
}

/** Returns the ways of reading that tolerate a member that does not respond. */
export function tolerantReaders<Read>(read: (context: MariadbContext, member: Member) => Promise<Read>) {
  /** Resolves to null if the member does not respond in time. */
  const stateOrNull = (context: MariadbContext, member: Member, timeoutMs?: number): Promise<Read | null> =>
    askOrNull(context, member, () => read(context, member), timeoutMs)

  const stateOrFail = (context: MariadbContext, member: Member): Promise<Read> =>
    askOrFail(context, member, () => read(context, member))

  /** Returns those that respond. */
  async function readServers(context: MariadbContext, members: readonly Member[]): Promise<(Member & Read)[]> {
    const states = await Promise.all(members.map((member) => stateOrNull(context, member)))
    return members.flatMap((member, i) => {
      const state = states[i]
      return state ? [{ ...member, ...state }] : []
    })
  }

  return { stateOrNull, stateOrFail, readServers }
}
export const { stateOrNull, stateOrFail, readServers } = tolerantReaders(readState)

/** Returns the first column of each row. */
export const queryColumn = async (control: MariadbControl, sql: string): Promise<string[]> =>
  v
    .parse(rows(v.record(v.string(), v.string())), await control.query(sql))
    .flatMap((row) => Object.values(row)[0] ?? [])

export const channelOf = ({ sources }: State, { channel }: Pick<Replica, 'channel'>): Channel | undefined =>
  sources.find(({ Connection_name }) => Connection_name === channel.Connection_name)

/** A position that cannot be parsed must not pass for an empty one, which everybody has reached. */
export function positionOf(...lists: readonly string[]): Gtid[] {
  return latestPerDomain(
    lists.flatMap((list) => {
      const gtids = parseGtids(list)
      if (isUnknown(gtids)) throw new Error('A GTID position is malformed, or has too many domains')
      return gtids
    }),
  )
}

export const appliedBy = ({ server }: State): Gtid[] => positionOf(server.gtid_current_pos, server.gtid_slave_pos)
export const receivedBy = (state: State): Gtid[] =>
  latestPerDomain([...appliedBy(state), ...positionOf(...state.sources.map(({ Gtid_IO_Pos }) => Gtid_IO_Pos))])

/** Returns how many transactions of `target` are not in `position`. */
export const countMissing = (position: readonly Gtid[], target: readonly Gtid[]): number =>
  target.reduce((sum, { domain, sequence }) => sum + Math.max(0, Number(sequence - sequenceIn(position, domain))), 0)

/** Returns the writes of `state`'s own server that `other` lacks. `other` must have been read later. */
export const errantGtids = ({ server }: State, other: State): Gtid[] =>
  parseGtidsOrEmpty(server.gtid_binlog_state).filter(
    (gtid) => gtid.writer === server.server_id && !containsGtid(other, gtid),
  )
