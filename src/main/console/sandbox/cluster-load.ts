/** Where the load generator of a cluster and the clients of its probes run, and with which keys. */
import type { ProbePlan } from '../../../contract/probe'
import { ok, type Result } from '../../../core/base'
import type { Agent } from '../hosts'
import type { Cluster } from './cluster'
import { CLIENT_KEY_FILE, CREDENTIALS_FILE, makeLoadCredentials } from './credentials'
import { Load } from './load'
import type { SandboxOptions } from './owner'

function clientsOf(cluster: Cluster) {
  const {
    file: { clusterId, protocol, nodes, clientKey, shards },
    options: { home, hostOf },
  } = cluster
  // Near the members: other hosts may be out of reach from here.
  const [{ host: place } = {}] = nodes
  const host = hostOf({ nodeId: 'load', ...(place && { host: place }) })
  const clients = place === undefined ? home : host.folder(`${clusterId}/load`)
  return {
    clusterId,
    host,
    protocol,
    ...(shards !== undefined && { isSharded: true }),
    credentialsFile: clients.path(CREDENTIALS_FILE),
    ...(clientKey !== undefined && { clientKeyFile: clients.path(CLIENT_KEY_FILE) }),
    prepare: () => (place === undefined ? Promise.resolve(ok(null)) : makeLoadCredentials(home, clusterId, clients)),
  }
}

export function loadFor(cluster: Cluster, { log, nowMs, onLoadState, onLoadSample }: SandboxOptions): Load {
  return new Load({
    ...clientsOf(cluster),
    members: () => cluster.members,
    log,
    nowMs,
    onState: onLoadState,
    onSample: onLoadSample,
  })
}

export async function startProbeClients(cluster: Cluster, plan: ProbePlan): Promise<Result<Agent>> {
  const { clusterId, host, prepare, ...start } = clientsOf(cluster)
  const prepared = await prepare()
  // A host would hand out the process of an earlier probe under the same name.
  const started = prepared.ok
    ? await host.start(`${clusterId}/probe-${cluster.options.nowMs().toString(36)}`)
    : prepared
  if (started.ok) started.value.post({ kind: 'start-probe', ...start, members: cluster.members, plan })
  return started
}
