/** What operations read of a server of either engine. */
import * as v from 'valibot'
import { t } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { askOrFail, askOrNull } from '#console/operations/members'
import { isKnownByAddress } from '#console/operations/unidentified'
import { OperationError, type ClusterSnapshot } from '#console/operations/verb'
import { rows, type CommonSource, type CommonStatus } from '../responses'
import type { SqlContext, SqlControl } from './control'

type TlsColumn = `Master_SSL_${'Allowed' | 'Verify_Server_Cert' | 'CA_File' | 'CA_Path' | 'Cert' | 'Key'}`

/** Under MariaDB's column names. */
export interface Channel extends CommonSource, Readonly<Record<TlsColumn, string>> {
  readonly Master_User: string
  readonly Master_Log_File: string
  readonly Slave_SQL_Running_State: string
  readonly Connect_Retry: number
}

/** Only one engine has each of the optional ones. */
interface Variables extends Omit<CommonStatus, 'max_connections' | `threads_${string}` | 'questions' | 'slow_queries'> {
  readonly report_host: string
  readonly report_port: number
  readonly log_bin: boolean
  readonly sync_binlog: number
  readonly innodb_flush_log_at_trx_commit?: number | undefined
  readonly event_scheduler: string
  readonly log_slave_updates?: boolean
  readonly log_replica_updates?: boolean
  readonly super_read_only?: boolean
  readonly offline_mode?: boolean
}

export interface Member {
  readonly id: string
  readonly name: string
  readonly endpoint: string
}

export interface State {
  readonly server: Variables
  readonly sources: readonly Channel[]
}

/** A member as it responded when the plan was made. */
export type Server<Own extends State = State> = Member & Own
/** A server with its channel from the primary. */
export type Replica<Own extends State = State> = Server<Own> & { readonly channel: Own['sources'][number] }

interface Reader {
  readState(context: SqlContext, member: Member): Promise<State>
}

export const mayBeServer = (member: Member, id: string): boolean => id === member.id || isKnownByAddress(member)

export function wrongServerError(member: Member, id: string): OperationError {
  return new OperationError({
    message: t`${member.endpoint} connects to server ${id}, not to ${member.name}.`,
    advice: t`Attach each server by its own address, not through a proxy.`,
  })
}

/** Resolves to null if the member does not respond in time. */
export const stateOrNull = (
  context: SqlContext,
  dialect: Reader,
  member: Member,
  timeoutMs?: number,
): Promise<State | null> => askOrNull(context, member, () => dialect.readState(context, member), timeoutMs)

export const stateOrFail = (context: SqlContext, dialect: Reader, member: Member): Promise<State> =>
  askOrFail(context, member, () => dialect.readState(context, member))

/** Returns those that respond. */
export async function readServers(context: SqlContext, dialect: Reader, members: readonly Member[]): Promise<Server[]> {
  const states = await Promise.all(members.map((member) => stateOrNull(context, dialect, member)))
  return members.flatMap((member, i) => {
    const state = states[i]
    return state ? [{ ...member, ...state }] : []
  })
}

const firstColumn = (result: unknown): string[] =>
  v.parse(rows(v.record(v.string(), v.string())), result).flatMap((row) => Object.values(row)[0] ?? [])

/** Returns the first column of each row, read with the login for changes. */
export const queryColumn = (control: SqlControl, sql: string): Promise<string[]> => control.query(sql).then(firstColumn)
/** The same with the monitoring login. */
export const readColumn = (control: SqlControl, sql: string): Promise<string[]> => control.read(sql).then(firstColumn)

export const channelOf = ({ sources }: State, { channel }: Pick<Replica, 'channel'>): Channel | undefined =>
  sources.find(({ Connection_name }) => Connection_name === channel.Connection_name)

export const observationOf = (
  { moment }: Pick<ClusterSnapshot, 'moment'>,
  { id }: Member,
): NodeObservation | undefined => moment.observations.find(({ nodeId }) => nodeId === id)
export const respondsIn = (cluster: ClusterSnapshot, member: Member): boolean =>
  observationOf(cluster, member)?.reachability === 'ok'
