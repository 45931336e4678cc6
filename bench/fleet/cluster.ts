/** The built console runs a cluster on three hosts, two jumps away. */
import { execFileSync } from 'node:child_process'
import path from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterView } from '#contract/clusters'
import { connectToConsole } from '#console/command-socket'
import type { ConsoleClient } from '#wire/client'
import { until } from '#test/integration/support/until'
import { runClients } from '../commit/clients'
import { atEnd, percentile, startNode, startServers, TIMEOUT_MS, value, type Figure } from './stage'

const WRITES = { clients: 64, seconds: 3, rounds: 3 } as const
const LOOK_EVERY_MS = 25

export const buildApp = (): void => void execFileSync(process.execPath, ['scripts/build.mjs'])

export async function startConsole(data: string) {
  const { child, stop } = startNode(['out/main/serve.js', '--data', data, '--no-sandbox-cluster'], 'ignore')
  const client = await until('the console', TIMEOUT_MS, async () => (await connectToConsole(data)) ?? undefined)
  atEnd(() => client.close())
  return { client, child, stop }
}

export const untilView = (
  client: ConsoleClient,
  clusterId: string,
  isReady: (view: ClusterView) => boolean,
): Promise<unknown> =>
  until(
    'the cluster',
    TIMEOUT_MS,
    async () => isReady(value(await client.call('clusters.view', { clusterId }))) || sleep(LOOK_EVERY_MS, false),
  )

export const hasLeader = ({ derivation: { leader } }: ClusterView): boolean =>
  'value' in leader && leader.value !== null

async function writesPerSecond(client: ConsoleClient, clusterId: string): Promise<number> {
  const { nodes, credentialsFile } = value(await client.call('sandbox.state', { clusterId }))
  const members = nodes.map(({ nodeId, address, port }) => ({ nodeId, host: address, port }))
  return (await runClients({ kind: 'quorate', members, credentialsFile }, WRITES.clients, WRITES.seconds)).opsPerSecond
}

async function compareWrites(client: ConsoleClient, onHosts: string): Promise<Figure> {
  const { id } = value(await client.call('sandbox.create', { name: 'local', nodes: 3 }))
  await untilView(client, id, hasLeader)
  const [remote, local]: [number[], number[]] = [[], []]
  for (let round = 0; round < WRITES.rounds; round += 1) {
    remote.push(await writesPerSecond(client, onHosts))
    local.push(await writesPerSecond(client, id))
  }
  const from = { tlsPerSecond: percentile(remote, 0.5), localPerSecond: percentile(local, 0.5) }
  return {
    what: `writes with TLS, ${WRITES.clients} clients, share of a local cluster's`,
    value: from.tlsPerSecond / from.localPerSecond,
    atLeast: 2 / 3,
    from,
  }
}

export async function measureCluster(): Promise<readonly Figure[]> {
  buildApp()
  const { folder, config, names, isolated } = startServers(3, 2)
  // Members that share /tmp would speak over socket files, without TLS.
  if (!isolated) throw new Error('The part "cluster" needs namespaces. Run it as root.')
  const data = path.join(folder, 'data')
  const first = await startConsole(data)
  const askedAtMs = Date.now()
  const { id } = value(
    await first.client.call('sandbox.create', {
      name: 'west',
      nodes: 3,
      hosts: names.map((name) => ({ name })),
      sshConfig: config,
    }),
  )
  await untilView(first.client, id, hasLeader)
  const created = { what: 'create on 3 fresh hosts to a leader, s', value: (Date.now() - askedAtMs) / 1000, atMost: 5 }
  await first.stop()

  const startedAtMs = Date.now()
  const { client } = await startConsole(data)
  const from = { consoleAnswersMs: Date.now() - startedAtMs }
  await untilView(
    client,
    id,
    ({ moment }) =>
      moment.observations.filter(({ reachability, atMs }) => reachability === 'ok' && atMs > startedAtMs).length ===
      names.length,
  )
  const observed = {
    what: 'console started to 3 members observed, s',
    value: (Date.now() - startedAtMs) / 1000,
    atMost: 2,
    from,
  }
  return [created, observed, await compareWrites(client, id)]
}
