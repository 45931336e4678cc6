/** What replication and groups have in common. Pure. */
import type { Ineligibility, Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import { splitEndpoint } from '../../connection/transport'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { resolveReportedEndpoint, serverDisplayName } from '../mysql-family/responses'
import type { PollContext } from '../mysql-family/server'
import { countOf, describeSet, type GtidSet } from './gtid'
import type { ServerStatus, Status } from './responses'

/** The last report of a server, shared by the sessions of its cluster. */
export interface ServerReport {
  readonly name: string
  readonly atMs: number
  readonly server: ServerStatus
  readonly executed: GtidSet
  /** The UUIDs of its configured sources, even while replication is stopped. */
  readonly sourceIds: readonly string[]
  /** When it last had each source, for as long as that may still run a dump thread for it. */
  readonly followedAtMs?: ReadonlyMap<string, number>
  readonly isPrimary: boolean
  /** Why its data differs from its primary's. */
  readonly gap: Omit<Ineligibility, 'memberId'> | null
  /** It is configured for a group, and in none. */
  readonly isOutside?: boolean
  /** The group's view that it is in. Its `number` counts changes of membership since the bootstrap `origin`. */
  readonly view?: { readonly origin: string; readonly number: bigint; readonly memberIds: readonly string[] }
}
/** By UUID. */
export type ServerReports = Map<string, ServerReport>

export const nameOf = ({ report_host, hostname, report_port, port }: ServerStatus): string =>
  serverDisplayName(report_host || hostname, report_port || port)

/** Returns a member that the polled server names by `host` and `port`. */
export function reportedMember(id: string, host: string, port: number, { endpoint }: PollContext): KnownMember {
  const address = resolveReportedEndpoint(host, port, splitEndpoint(endpoint).host)
  return { id, name: serverDisplayName(host, port), addresses: address === null ? [] : [address], voter: true }
}

export const offlineRejection = ({ offline_mode }: ServerStatus): Reading | null =>
  offline_mode ? { rule: 'mysql.offline-mode' } : null

/** With AFTER_COMMIT, a transaction is executed before a replica has acknowledged it. */
export function commitsOf({ server, executed }: Pick<Status, 'server' | 'executed'>): bigint | number | undefined {
  if (server.rpl_semi_sync_source_status && server.rpl_semi_sync_source_wait_point === 'AFTER_COMMIT')
    return server.rpl_semi_sync_source_yes_tx
  if (!server.log_bin) return undefined
  return server.gtid_mode === 'ON' ? countOf(executed) : server.binlog_cache_use
}

export const commonExtras = ({ server, executed }: Status) => ({
  server_uuid: server.server_uuid,
  gtid_executed: describeSet(executed),
  read_only: server.read_only,
  super_read_only: server.super_read_only,
})

/** A server that is rebuilt gets a new UUID. It replaces the member that had its name and its address. */
export function identityOf(
  { server }: Status,
  { known, endpoint }: PollContext,
): Pick<MemberResponse, 'memberId' | 'replaces'> {
  const before = findMemberByAddress(
    known.filter(({ id, name }) => id !== server.server_uuid && name === nameOf(server)),
    endpoint,
  )
  return { memberId: server.server_uuid, ...(before && { replaces: [before.id] }) }
}
