/** The entry points in a setup. A suggested address is never contacted: it gets a login once the user has chosen it. */
import type { EntrySuggestion, ProxyOffer } from '#contract/setup'
import { fail, isKubernetesAddress, splitHostPort, t, type Failure } from '#core/base'
import { probesEntries } from '#core/observe'
import type { Attachment } from '../engines/attach/attachment'
import { networkOf } from '../engines/attach/cluster-identity'
import { LISTENERS_SCRIPT, proxiesInProject, proxiesOnHost } from '../engines/attach/proxy-scan'
import { entryResource } from '../engines/entry-points/resource'
import { proxyOffers, type Watched } from './proxies'
import { failuresOf, type Needs, type Reading, type Step } from './session'

const SUGGESTIONS_MAX = 12

const allEntries = ({ platform }: Needs) => platform.resources.of(entryResource).all()

/** Returns the addresses of the cluster's entry points. */
export const entriesOf = (needs: Needs, clusterId: string | null): string[] =>
  allEntries(needs).flatMap((each) => (each.clusterId === clusterId ? each.address : []))

export function asksForEntry(step: Step): boolean {
  const cluster = step.engines.engines.attachment(step.session.clusterId ?? '')
  return cluster !== undefined && probesEntries(cluster.engine) && entriesOf(step, cluster.info.id).length === 0
}

/** `readings` are those of one host. Its members' addresses show how it is reached. */
async function onHost({ engines, hosts, signal }: Step, readings: readonly Reading[]): Promise<EntrySuggestion[]> {
  const addresses = readings.flatMap(({ clusterId, nodeId }) => {
    const observations = engines.engines.attachment(clusterId)?.observed.moment().observations ?? []
    const member = observations.find((each) => each.nodeId === nodeId)
    return member ? [member.source.endpoint, member.clientAddress ?? []].flat().map(splitHostPort) : []
  })
  const [first] = addresses
  const service = readings.find((each) => each.service !== null)?.service
  if (!service || first === undefined) return []
  const { host, sshConfig } = service
  const read = await hosts.processes.inTurn(host, () =>
    hosts.members.read({ host, ...(sshConfig !== undefined && { sshConfig }) }, LISTENERS_SCRIPT, { signal }),
  )
  const ports = addresses.map(({ port }) => port)
  return read.ok ? proxiesOnHost(read.value.output, first.host, ports) : []
}

/** Looks only at the cluster's Compose project, and at the hosts that have been approved and read. */
export async function suggestEntries(step: Step): Promise<EntrySuggestion[]> {
  const { session, engines, hosts } = step
  const target = engines.engines.recordOf(session.clusterId ?? '')?.target
  if (target === undefined || !asksForEntry(step)) return []
  const containers = target.compose?.project ? hosts.daemons.tunnels(target, target.compose).project.containers : []
  const byHost = Map.groupBy(session.readings, ({ host }) => host)
  const onHosts = await Promise.all(Array.from(byHost.values(), (readings) => onHost(step, readings)))
  const found = [...proxiesInProject(containers), ...onHosts.flat()]
  return [...new Map(found.map((each) => [each.address, each])).values()].slice(0, SUGGESTIONS_MAX)
}

/** Adds those that the cluster lacks, as entry points to its primary. */
export async function addEntries(step: Step, cluster: Attachment, addresses: readonly string[]): Promise<Failure[]> {
  if (addresses.length > 0 && !probesEntries(cluster.engine))
    return failuresOf(fail('invalid-input', t`Quorate does not probe the entry points of this engine.`))
  const clusterName = step.clusters.registry.get(cluster.info.id)?.name
  const results = []
  for (const address of addresses) {
    if (entriesOf(step, cluster.info.id).includes(address)) continue
    // On another network, the same address may lead to another cluster.
    const name = allEntries(step).some((each) => each.name === address) ? `${clusterName}/${address}` : address
    results.push(await step.call('resources.add', { kind: 'entry', spec: { cluster: clusterName, name, address } }))
  }
  return failuresOf(...results)
}

export function offersOfProxies(needs: Needs, clusterId: string): ProxyOffer[] {
  const { engines } = needs.engines
  const cluster = engines.attachment(clusterId)
  // Applications do not connect to a manager's port, and containers and pods are reached by their own names.
  if (cluster === undefined || !probesEntries(cluster.engine) || cluster.engine.takesDbAuth) return []
  const { target } = cluster.record
  if (target.compose || isKubernetesAddress(target.via)) return []
  const watched = ({ info: { id }, record, observed }: Attachment): Watched => ({
    ...record.membership,
    id,
    name: needs.clusters.registry.get(id)?.name ?? id,
    observations: observed.moment().observations,
    entries: entriesOf(needs, id),
  })
  const earlier = needs.clusters.registry
    .list()
    .flatMap(({ id, createdAtMs }) => (createdAtMs < cluster.info.createdAtMs && engines.attachment(id)) || [])
    .filter((each) => networkOf(each.record.target) === networkOf(target))
  return proxyOffers(watched(cluster), earlier.map(watched))
}
