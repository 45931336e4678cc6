/** What the tests of Consul, Nomad and Vault have in common. */
import { execFileSync } from 'node:child_process'
import { expect, onTestFinished } from 'vitest'
import { present } from '#core/base'
import { knownOr, type NodeObservation } from '#core/observation'
import { engineOf, ENGINES } from '#console/engines'
import { detectEngine } from '#console/engines/attach/detect-engine'
import { findCandidates, hostScanScript, parseScanOutput } from '#console/engines/attach/host-scan'
import type { Firewall } from './firewall'
import { HashiCorpCluster, NAMES, type Product } from './hashicorp'
import { CLUSTER, OperatedConsole } from './operations'
import { PATIENCE_MS } from './servers'
import { expectOneIncident, watch, type Watched } from './watched'

async function start(product: Product, firewall?: Firewall): Promise<HashiCorpCluster> {
  const cluster = await HashiCorpCluster.start(product, firewall)
  onTestFinished(() => cluster.close())
  return cluster
}

/** Attaches one address, and waits until all three servers agree. */
export async function watched(
  product: Product,
  firewall?: Firewall,
): Promise<{ cluster: HashiCorpCluster; console: Watched }> {
  const cluster = await start(product, firewall)
  const console = await watch(cluster.target())
  await console.untilSaid(/^Writes go on\..* 3 of 3 voters agree; can lose 1/)
  await console.untilWell()
  return { cluster, console }
}

/** A console that may operate the cluster, and has only the monitoring token so far. */
export async function operated(product: Product): Promise<{ cluster: HashiCorpCluster; quorate: OperatedConsole }> {
  const cluster = await start(product)
  const quorate = await OperatedConsole.start({})
  const address = `${product}://${cluster.endpointOf('n1')}`
  await quorate.succeed('cluster', 'attach', address, CLUSTER, '--token-file', quorate.file(cluster.tokens.monitor))
  await quorate.succeed('cluster', 'mode', CLUSTER, 'operate')
  return { cluster, quorate }
}

export const setOperator = (quorate: OperatedConsole, token: string): Promise<unknown> =>
  quorate.succeed('cluster', 'operator', CLUSTER, '--token-file', quorate.file(token))

/** Enables the canary on the command line: a token that may not write is refused, and `token` is confirmed. */
export async function expectCanary(quorate: OperatedConsole, token: string): Promise<void> {
  const enable = (...flags: string[]) => quorate.cli('cluster', 'canary', CLUSTER, 'on', ...flags)
  const said = async (...flags: string[]) => JSON.stringify(await enable(...flags))
  await expect.poll(() => said('--token-file', quorate.file(token)), { timeout: PATIENCE_MS }).toMatch(/confirmed/)
  expect(await said('--token-file', quorate.file('wrong'))).toMatch(/cannot write: status 403/)
  expect(await said('--user', 'canary')).toMatch(/authenticates with a token, not a user/)
}

type RaftStats = { raft: Record<string, string> }

/** Whether a server leads, its commit and applied index, and its term if it reports one. */
async function ownReport(cluster: HashiCorpCluster, name: string): Promise<string> {
  if (cluster.product === 'vault') {
    const own = await cluster.api<Record<string, unknown>>(name, 'sys/leader')
    return [own['is_self'], own['raft_committed_index'], own['raft_applied_index']].join()
  }
  const self = await cluster.api<{ Stats?: RaftStats; stats?: RaftStats }>(name, 'agent/self')
  const raft = (self.Stats ?? self.stats)?.raft ?? {}
  return [raft['state'] === 'Leader', raft['commit_index'], raft['applied_index'], raft['term']].join()
}

function observedReport({ groups: [group] }: NodeObservation, hasTerm: boolean): string {
  if (group === undefined) return ''
  const values = [group.log.committed, group.log.applied, ...(hasTerm ? [group.fence] : [])]
  return [group.role === 'leader', ...values.map((each) => knownOr<{ value: bigint }, null>(each, null)?.value)].join()
}

export async function expectValuesOfApi(cluster: HashiCorpCluster, console: Watched): Promise<void> {
  await console.untilSeen('the values of the API', async ({ moment }) => {
    const own = await Promise.all(NAMES.map((name) => ownReport(cluster, name)))
    return NAMES.every((name, at) =>
      moment.observations.some(
        (each) => each.name === name && observedReport(each, cluster.product !== 'vault') === own[at],
      ),
    )
  })
}

/** The scan of this host finds the API port, and the greeting there names the engine. */
export async function expectFound(cluster: HashiCorpCluster): Promise<void> {
  const [engine, endpoint] = [present(engineOf(cluster.target()), 'it is in the table'), cluster.endpointOf('n1')]
  expect((await detectEngine(endpoint, { tls: null, tunnel: null }, ENGINES)).engine?.id).toBe(engine.id)
  const { traces } = present(await engine.loadDiscovery?.(), 'each engine leaves traces').DISCOVERY
  const scan = parseScanOutput(execFileSync('sh', ['-c', hostScanScript([traces], 'mark')], { encoding: 'utf8' }))
  const places = findCandidates(engine, traces, scan).flatMap((each) => each.places)
  expect(places.map(({ host, port }) => `${host}:${port}`)).toContain(endpoint)
}

/** Returns the former leader, once another leads and exactly one incident reports the failure. */
export async function failLeader(
  cluster: HashiCorpCluster,
  console: Watched,
  fault: 'kill' | 'pause',
): Promise<string> {
  const [leader, sinceMs] = [await cluster.leader(), Date.now()]
  await cluster.servers[fault](leader)
  const successor = await cluster.leader(NAMES.filter((name) => name !== leader))
  await console.untilSaid(
    new RegExp(`^Writes go on\\. ${successor} (is the|has been) leader.* ${leader} .*losing one more stops writes`),
  )
  await console.untilFiring('node-failed')
  await expectOneIncident(console, sinceMs)
  return leader
}

/** The former leader still responds, and must not count. Returns once the cut is healed. */
export async function cutOffLeader(cluster: HashiCorpCluster, console: Watched, firewall: Firewall): Promise<void> {
  const [leader, sinceMs] = [await cluster.leader(), Date.now()]
  firewall.cut(leader)
  const successor = await cluster.leader(NAMES.filter((name) => name !== leader))
  const { derivation } = await console.untilSaid(
    new RegExp(`^Writes go on\\. ${successor} (is the|has been) leader.* ${leader} .*losing one more stops writes`),
  )
  expect(derivation.margin).toMatchObject({ answering: 3, agreeing: 2, canLose: 0 })
  await expectOneIncident(console, sinceMs)
  firewall.heal()
  await console.untilRecovered()
}
