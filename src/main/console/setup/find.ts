/** Finds the clusters that a request may mean. */
import { targetOfDraft, type DiscoveredEngine } from '#contract/attaching'
import { addressOf, isSocketFile, type Target } from '#contract/engines'
import {
  fail,
  isContainerAddress,
  isKubernetesAddress,
  KUBERNETES_SCHEME,
  ok,
  splitHostPort,
  t,
  type Result,
} from '#core/base'
import { sshHostOf } from '#core/observe'
import { engineOf, type Engine } from '../engines'
import { attachedCandidate } from './attach'
import { inContainers } from './containers'
import { targetsAt } from './routes'
import { setupOf, type Candidate, type Step } from './session'

const tlsOf = (given: Target['tls'], isSecure: boolean): Target['tls'] =>
  given ?? targetOfDraft({ security: isSecure ? 'full' : 'plain' }).tls

function addressCandidate(target: Target): Candidate[] {
  const engine = engineOf(target)
  if (engine === null) return []
  const name = `${engine.id}-${splitHostPort(target.endpoints[0] ?? '').host || 'local'}`
  return [{ id: engine.id, label: engine.name, engine, name, servers: [[target]] }]
}

/** Leaves out what serves another candidate: the servers that it manages, and its possible stores. */
async function withoutParts(candidates: readonly Candidate[]): Promise<Candidate[]> {
  const tracesOf = async (engine: Engine) => (await engine.loadDiscovery?.())?.DISCOVERY.traces
  const parts = new Set<Candidate>()
  for (const { engine } of candidates) {
    const stores = (await setupOf(engine))?.store?.engines ?? []
    const managed = (await tracesOf(engine))?.layout?.server
    for (const other of candidates)
      if (stores.includes(other.engine.id) || (managed && managed === (await tracesOf(other.engine)))) parts.add(other)
  }
  return candidates.filter((each) => !parts.has(each))
}

async function inPods({ call, session }: Step, via: string): Promise<Result<Candidate[]>> {
  const { sshConfig: _sshConfig, ...given } = session.request.target
  const found = await call('engines.survey', { via, ...(given.kubeconfig && { kubeconfig: given.kubeconfig }) })
  if (!found.ok) return found
  const candidates: Candidate[] = []
  for (const each of found.value) {
    const { workload, endpoint, isSecure } = each
    const engine = engineOf(each)
    if (engine === null || workload === undefined) continue
    const text = workload.resource?.address ?? addressOf(engine, endpoint ?? '', isSecure)
    const parsed = await call('engines.understand', { text })
    if (!parsed.ok) return parsed
    const own = targetOfDraft({ via: workload.via, ...parsed.value.draft })
    const target = { ...given, ...own, auth: given.auth, tls: given.tls ?? own.tls }
    const name = `${workload.namespace}/${workload.name}`
    candidates.push({ id: name, label: `${engine.name} ${name}`, engine, name, servers: [[target]] })
  }
  return ok(candidates)
}

async function onHost({ call, session }: Step, host: string): Promise<Result<Candidate[]>> {
  const given = session.request.target
  const config = given.sshConfig === undefined ? {} : { sshConfig: given.sshConfig }
  const found = await call('engines.survey', { via: host, ...config })
  if (!found.ok) return found
  // A socket file is that of a container runtime, which most hosts have without being part of its cluster.
  const listening = found.value.filter(({ endpoint }) => endpoint !== null && !isSocketFile(endpoint))
  const targetsOf = ({ engine, endpoint, isSecure }: DiscoveredEngine): Promise<Target[]> =>
    targetsAt({ host, ...config }, endpoint ?? '', { ...given, engine, tls: tlsOf(given.tls, isSecure) })
  const candidates: Candidate[] = []
  for (const [engine, servers] of Map.groupBy(listening, engineOf)) {
    if (engine === null) continue
    const configFile = servers.length === 1 ? servers[0]?.file : null
    candidates.push({
      id: engine.id,
      label: `${engine.name} ${servers.map(({ endpoint }) => endpoint).join(', ')}`,
      engine,
      name: `${engine.id}-${sshHostOf(host)}`,
      servers: await Promise.all(servers.map(targetsOf)),
      origin: { host, ...config, ...(configFile && { configFile }) },
    })
  }
  return ok(await withoutParts(candidates))
}

/** A bare name is an alias of the SSH configuration, or else a Kubernetes context, or else any host. */
async function atPlace(step: Step, place: string): Promise<Result<Candidate[]>> {
  const { sshConfig, kubeconfig } = step.session.request.target
  if (isContainerAddress(place)) return inContainers(step)
  if (isKubernetesAddress(place)) return inPods(step, place)
  const aliases = await step.call('hosts.list', sshConfig === undefined ? {} : { sshConfig })
  if (aliases.ok && aliases.value.some(({ name }) => name === sshHostOf(place))) return onHost(step, place)
  const contexts = await step.call('engines.contexts', kubeconfig === undefined ? {} : { kubeconfig })
  if (contexts.ok && contexts.value.includes(place)) return inPods(step, KUBERNETES_SCHEME + place)
  const found = await onHost(step, place)
  if (found.ok || found.error.code !== 'not-reached') return found
  // A host without SSH may still respond at an engine's default port.
  const { target } = step.session.request
  const recognised = await step.call('engines.recognise', { ...target, endpoint: place })
  if (!recognised.ok || recognised.value.engine === null) return found
  const { engine, endpoint, isSecure } = recognised.value
  return ok(addressCandidate({ ...target, engine, endpoints: [endpoint], tls: tlsOf(target.tls, isSecure) }))
}

/** Fails if there is none. */
export async function findCandidates(step: Step): Promise<Result<readonly Candidate[]>> {
  const { clusterId, place, target } = step.session.request
  if (place === undefined) {
    const named = clusterId === undefined ? addressCandidate(target) : attachedCandidate(step, clusterId)
    return named.length > 0 ? ok(named) : fail('not-found', t`There is no such attached cluster.`)
  }
  const found = await atPlace(step, place)
  return !found.ok || found.value.length > 0
    ? found
    : fail('not-found', t`No running cluster was found at ${place}.`, t`Specify the address of a member instead.`)
}
