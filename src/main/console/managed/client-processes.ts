/** Chooses the host and credentials for a cluster's load generator and consistency test clients. */
import type { ConsistencyTestPlan } from '#contract/consistency-test'
import { ok, type Result } from '#core/base'
import type { Agent } from '../hosts'
import type { Cluster } from './cluster'
import { CLIENT_KEY_FILE, CREDENTIALS_FILE, ensureLoadCredentials } from './credentials'
import type { ManagedClustersOptions } from './dependencies'
import { LoadGenerator } from './lab'

function clientConfigOf(cluster: Cluster) {
  const {
    file: { clusterId, protocol, nodes, clientKey, shards },
    options: { home, hostOf },
  } = cluster
  // Run next to the members: remote hosts may not be directly reachable from here.
  const [{ host: spec } = {}] = nodes
  const host = hostOf({ nodeId: 'load', ...(spec && { host: spec }) })
  const clients = spec === undefined ? home : host.folder(`${clusterId}/load`)
  return {
    clusterId,
    host,
    protocol,
    ...(shards !== undefined && { isSharded: true }),
    credentialsFile: clients.path(CREDENTIALS_FILE),
    ...(clientKey !== undefined && { clientKeyFile: clients.path(CLIENT_KEY_FILE) }),
    prepare: () => (spec === undefined ? Promise.resolve(ok(null)) : ensureLoadCredentials(home, clusterId, clients)),
  }
}

export function createLoadGenerator(
  cluster: Cluster,
  { log, nowMs, onLoadState, onLoadSample }: ManagedClustersOptions,
): LoadGenerator {
  return new LoadGenerator({
    ...clientConfigOf(cluster),
    members: () => cluster.members,
    log,
    nowMs,
    onState: onLoadState,
    onSample: onLoadSample,
  })
}

export async function startConsistencyTestClients(cluster: Cluster, plan: ConsistencyTestPlan): Promise<Result<Agent>> {
  const { clusterId, host, prepare, ...start } = clientConfigOf(cluster)
  const prepared = await prepare()
  // Use a unique name, or the host would return the process of an earlier test.
  const started = prepared.ok
    ? await host.start(`${clusterId}/probe-${cluster.options.nowMs().toString(36)}`)
    : prepared
  if (started.ok) started.value.post({ kind: 'start-probe', ...start, members: cluster.members, plan })
  return started
}
