/** The input of every report, and the values derived from several INFO fields. Pure. */
import type { ActivitySample, ClientCounters, Measured } from '#core/observation'
import type { KnownMember } from '../../polling/membership'
import type { Timed } from '../../polling/observation-builders'
import type { Activity } from './activity'
import { numberedFields, numericField, requiredField, type Fields } from './fields'

export interface PollContext {
  readonly info: Timed<Fields>
  /** An untested product may omit the IDs that Redis always reports. */
  readonly isUntested?: boolean
  readonly activity: Activity
  readonly endpoint: string
  readonly known: readonly KnownMember[]
  readonly certificateEndsAtMs: number
  /** The value of min-replicas-to-write; unknown if it is disabled, or the user may not read it. */
  readonly replicasToWrite: Measured<number>
  /**
   * PING fails with MISCONF exactly when writes do. It is sent only after a failed snapshot, and needs its own
   * permission.
   */
  readonly isPingRefused: Measured<boolean>
  /** The commands that promote a replica, and that this one has renamed or disabled. */
  readonly renamedCommands?: readonly string[] | undefined
  /** INFO commandstats, while clients are postponed. */
  readonly commandStats?: Fields | undefined
  readonly clients?: ClientCounters | undefined
  readonly clientActivity?: ActivitySample | undefined
  /** Who holds most connections, near maxclients. */
  readonly topClient?: string | undefined
}

export const VERSION = /^\d{1,3}\.\d{1,3}\.\d{1,4}$/

/** Valkey keeps `redis_version` at 7.2.4 for old clients. */
export const versionOf = (info: Fields): string =>
  requiredField(info, info.has('valkey_version') ? 'valkey_version' : 'redis_version', VERSION)
export const productOf = (info: Fields): string =>
  info.has('valkey_version') ? 'Valkey' : info.has('mvcc_depth') ? 'KeyDB' : 'Redis'

export const modeOf = (info: Fields): string | undefined => info.get('redis_mode') ?? info.get('server_mode')

export const isPrimary = (info: Fields): boolean => requiredField(info, 'role', /^(master|slave)$/) === 'master'
export const isMasterLinkUp = (info: Fields): boolean => info.get('master_link_status') === 'up'
export const isLoading = (info: Fields): boolean =>
  ['loading', 'async_loading', 'master_sync_in_progress'].some((name) => info.get(name) === '1')

/** Returns the key counts summed over all databases. */
export function keyCounts(info: Fields): { readonly all: bigint; readonly expiring: bigint } {
  const keys = { all: 0n, expiring: 0n }
  for (const text of numberedFields(info, 'db')) {
    const [, all = 0, expiring = 0] = /^keys=(\d{1,19}),expires=(\d{1,19})/.exec(text) ?? []
    keys.all += BigInt(all)
    keys.expiring += BigInt(expiring)
  }
  return keys
}

/** The memory that counts against maxmemory. NaN if it is not reported. */
export const maxmemoryUsedBytes = (info: Fields): number =>
  numericField(info, 'used_memory') - numericField(info, 'mem_not_counted_for_evict', 0)

/** True if the server, as a primary, would evict keys at once. The margin allows for the buffers of clients. */
export function wouldEvict(info: Fields): boolean {
  if (!(maxmemoryUsedBytes(info) > 1.02 * (numericField(info, 'maxmemory') || Infinity))) return false
  const [policy = '', { all, expiring }] = [info.get('maxmemory_policy'), keyCounts(info)]
  return policy.startsWith('allkeys') ? all > 0n : policy.startsWith('volatile') && expiring > 0n
}

/** The connections that count against maxclients. NaN if they are not reported. */
export const connectionCount = (info: Fields): number =>
  numericField(info, 'connected_clients') +
  numericField(info, 'connected_slaves', 0) +
  numericField(info, 'cluster_connections', 0)

export const connectionUsage = (info: Fields): number => connectionCount(info) / numericField(info, 'maxclients')

/** True if the server has another port than the polled one. One that takes only TLS may report 0. */
export function isRelayed({ endpoint, info }: PollContext): boolean {
  const port = Number(info.value.get('tcp_port'))
  return port > 0 && !endpoint.endsWith(`:${port}`)
}
