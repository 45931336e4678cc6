/** Finds a connection limit that is reached: the node's, or that of a virtual host. */
import { DriverError } from '../../connection/errors'
import { mostFrequent } from '../../polling/broker-metrics'
import type { ManagementApi } from './management-api'
import type { ApiResponse } from './responses'

/** A connection is named `HOST:PORT -> HOST:PORT`. */
const describe = (limit: string, held: ApiResponse<'connections'>): string =>
  [limit, mostFrequent(held.map(({ user = '', name = '' }) => `${user} ${name.replace(/:\d+ ->.*/, '')}`))]
    .filter(Boolean)
    .join('; ')

/** Returns the limit and the client that holds most of it, or null. */
export async function fetchReachedLimit(api: ManagementApi, self: string): Promise<string | null> {
  const isNodeFull = await api.get('nodeLimit').then(
    ({ status }) => status !== 200,
    // Older versions lack this check.
    (error: unknown) => (error instanceof DriverError ? false : Promise.reject(error as Error)),
  )
  if (isNodeFull) {
    const all = (await api.get('connections').catch(() => null))?.reported ?? []
    return describe(
      'connection_max',
      all.filter(({ node }) => node === self),
    )
  }
  // A limit of 0 closes a virtual host on purpose.
  const limits = (await api.get('vhostLimits')).reported.flatMap(({ vhost, value: { 'max-connections': max = 0 } }) =>
    max > 0 ? { vhost, max } : [],
  )
  if (limits.length === 0) return null
  const held = new Map<string | undefined, ApiResponse<'connections'>>(limits.map(({ vhost }) => [vhost, []]))
  for (const connection of (await api.get('connections')).reported) held.get(connection.vhost)?.push(connection)
  const full = limits.find(({ vhost, max }) => (held.get(vhost)?.length ?? 0) >= max)
  return full ? describe(`${full.vhost}: max-connections ${full.max}`, held.get(full.vhost) ?? []) : null
}
