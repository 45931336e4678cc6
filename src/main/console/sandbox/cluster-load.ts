/** Where the load generator of a cluster runs, and with which keys. */
import { ok } from '../../../core/base'
import type { Cluster } from './cluster'
import { CLIENT_KEY_FILE, CREDENTIALS_FILE, makeLoadCredentials } from './credentials'
import { Load } from './load'
import type { SandboxOptions } from './owner'

export function loadFor(cluster: Cluster, { hostOf, log, nowMs, onLoadState, onLoadSample }: SandboxOptions): Load {
  const { file: { clusterId, protocol, nodes, clientKey }, options: { home } } = cluster
  // Near the members: other hosts may be out of reach from here.
  const [{ host: place } = {}] = nodes
  const host = hostOf({ nodeId: 'load', ...(place && { host: place }) })
  const clients = place === undefined ? home : host.folder(`${clusterId}/load`)
  return new Load({
    clusterId, protocol, credentialsFile: clients.path(CREDENTIALS_FILE), ...(clientKey !== undefined && { clientKeyFile: clients.path(CLIENT_KEY_FILE) }),
    prepare: () => (place === undefined ? Promise.resolve(ok(null)) : makeLoadCredentials(home, clusterId, clients)),
    members: () => cluster.members, host, log, nowMs, onState: onLoadState, onSample: onLoadSample,
  })
}
