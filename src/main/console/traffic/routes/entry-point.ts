/** A route to a cluster is one of its entry points. */
import { joinHostPort, splitHostPort } from '#core/base'
import type { WatchedEntry } from '../../engines/entry-points/watcher'
import type { Reconciler } from './reconciler'

const LOOPBACK_OF_WILDCARD: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' }

/** Returns none for a route that an ordinary client of the whole cluster cannot use. */
export function entryPointsOf(reconciler: Reconciler): WatchedEntry[] {
  const { name, clusterId, to, fallback, listen, host: via, sshConfig, group, http, serveAs } = reconciler.route
  if (clusterId === null || group !== undefined || http === true || serveAs !== undefined) return []
  const { host, port } = splitHostPort(listen)
  return [
    {
      clusterId,
      name: `route/${name}`,
      address: joinHostPort(LOOPBACK_OF_WILDCARD[host] ?? host, port),
      to: fallback ? 'any' : to,
      ...(via && { via }),
      ...(sshConfig && { sshConfig }),
      sealed: '',
      // A fault that the proxy itself shows has an alert of its own.
      route: { isServing: reconciler.status().state === 'serving' && reconciler.fault === null },
    },
  ]
}
