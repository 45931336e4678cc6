/**
 * Finds engines in pods by image, program and port, groups the pods into clusters, and confirms each cluster by
 * connecting to one of them. Changes nothing, and sends no password.
 */
import * as v from 'valibot'
import type { DiscoveredEngine } from '#contract/attaching'
import { resourceAddressOf, type ConnectionErrorCode } from '#contract/engines'
import { fail, joined, KUBERNETES_SCHEME, localize, ok, present, t, textOf, type Result, type Text } from '#core/base'
import { hasEnded, Informer, stableHostOf, type Container, type Pod, type Scope } from '#main/kubernetes'
import { messageWithHint } from '../connection/errors'
import type { Engine } from '../engine'
import { MEMBERS_MAX } from '../limits'
import type { Tunnels } from '../ports'
import { detectEngine } from './detect-engine'
import type { EngineParser } from './parse-input'

const LIMITS = { portsPerContainer: 3, podsTried: 2, parallel: 16, confirmMs: 20_000, clusters: 500 } as const
/** Images that have an engine's name, but do not run it. */
export const HELPERS =
  /operator|exporter|proxy|backup|injector|controller|client|bouncer|reloader|express|insight|commander|k8s|dataplane|\b(ui|box|cli)\b/
/** Labels by which operators and charts name a cluster, most specific first. */
const CLUSTER_LABELS = [
  /^cnpg\.io\/cluster$/,
  /(^|[/.])cluster[-_]?name$/,
  /[/_]cluster$/,
  /^app\.kubernetes\.io\/instance$/,
]

/** Returns what the pods of one cluster have in common, even across workloads. */
function clusterNameOf({ labels, owner, name }: Pod): string {
  const keys = Object.keys(labels)
  const label = CLUSTER_LABELS.flatMap((pattern) => keys.filter((key) => pattern.test(key)))[0]
  if (label !== undefined && labels[label]) return labels[label]
  if (owner?.kind === 'ReplicaSet') return owner.name.replace(/-[a-z\d]+$/, '')
  if (owner !== null && owner.kind !== 'Node') return owner.name
  return labels['component'] ?? labels['app.kubernetes.io/name'] ?? labels['app'] ?? name.replace(/-?\d+$/, '')
}

interface Match {
  readonly engine: Engine
  /** Likeliest first. */
  readonly ports: readonly number[]
  /** The image or the program has the engine's name. */
  readonly isNamed: boolean
  readonly isPortDeclared: boolean
}

function matchOf({ image, program, portArguments, ports }: Container, { engine, traces }: EngineParser): Match | null {
  if (traces === undefined || HELPERS.test(image)) return null
  // A program that needs its command line to be recognised is a runtime such as Java.
  const names = [engine.id, ...(traces.command ? [] : traces.programs.map((each) => each.replace(/-.*/, '')))]
  const isNamed = `${image}-${program}`
    .split(/[-_.]/)
    .some((word) => names.some((name) => word.startsWith(name) || (word.length >= 5 && name.startsWith(word))))
  const declared = ports.map(({ port }) => port)
  const hasDefault = declared.includes(engine.defaultPort)
  if (!isNamed && !hasDefault) return null
  const given = Array.from(` ${portArguments}`.matchAll(new RegExp(traces.port, 'gm')), (match) => Number(match[1]))
  const likely = [...given, ...(hasDefault ? [engine.defaultPort] : [])]
  // Peer ports are not contacted if the client port is known.
  const all = likely.length > 0 ? likely : [...declared, engine.defaultPort]
  return {
    engine,
    isNamed,
    ports: [...new Set(all)].slice(-LIMITS.portsPerContainer),
    isPortDeclared: likely.length > 0,
  }
}

interface Candidate extends Match {
  readonly name: string
  readonly namespace: string
  /** The name of its operator's resource. */
  readonly resourceName: string | undefined
  /** Each with its own ports, which differ if they share a node's network. */
  readonly pods: { readonly pod: Pod; readonly ports: readonly number[] }[]
}

export function findCandidates(pods: readonly Pod[], parsers: readonly EngineParser[]): Candidate[] {
  const candidates = new Map<string, Candidate>()
  // Most containers are copies of a few.
  const matches = new Map<string, readonly Match[]>()
  const byName = new Intl.Collator('en', { numeric: true })
  const clusterKeyOf = (pod: Pod): string => `${pod.namespace} ${clusterNameOf(pod)}`
  // A pod that has ended was replaced, unless its whole cluster is down.
  const living = new Set(pods.filter((pod) => !hasEnded(pod)).map(clusterKeyOf))
  for (const pod of pods) {
    if (
      (hasEnded(pod) && living.has(clusterKeyOf(pod))) ||
      pod.owner?.kind === 'Job' ||
      pod.owner?.kind === 'DaemonSet'
    )
      continue
    const seen = new Map<string, number>()
    for (const container of pod.containers) {
      const shape = JSON.stringify(container)
      const found = matches.get(shape) ?? parsers.flatMap((parser) => matchOf(container, parser) ?? [])
      matches.set(shape, found)
      for (const match of found) {
        // A second container of one engine has another role, as a sentinel beside its server.
        const role = seen.get(match.engine.id) ?? 0
        seen.set(match.engine.id, role + 1)
        const [name, { namespace }] = [clusterNameOf(pod), pod]
        const resourceName = parsers.find(({ engine }) => engine === match.engine)?.resourceOfPod?.(pod)
        const key = [namespace, name, match.engine.id, role, resourceName].join(' ')
        const candidate = candidates.get(key) ?? { ...match, name, namespace, resourceName, pods: [] }
        candidates.set(key, candidate)
        candidate.pods.push({ pod, ports: match.ports })
      }
    }
  }
  for (const { pods: members } of candidates.values()) members.sort((a, b) => byName.compare(a.pod.name, b.pod.name))
  return [...candidates].sort(([one], [other]) => byName.compare(one, other)).map(([, candidate]) => candidate)
}

const namedSchema = v.pipe(
  v.object({ metadata: v.object({ name: v.string(), namespace: v.string() }) }),
  v.transform(({ metadata }) => metadata),
)

/** Lists the clusters of an engine's operator, without their pods. Empty if it is not installed, or not readable. */
async function listResources(
  { cluster }: Scope,
  namespace: string | null,
  { engine, resourceKind }: EngineParser,
): Promise<Candidate[]> {
  const listed = resourceKind && (await Informer.listOnce(cluster.client, resourceKind, namespace, namedSchema))
  const match = { engine, ports: [], isNamed: true, isPortDeclared: false }
  return listed?.ok ? listed.value.map((each) => ({ ...match, ...each, resourceName: each.name, pods: [] })) : []
}

const resourceKeyOf = ({ engine, namespace, resourceName }: Candidate): string =>
  [engine.id, namespace, resourceName].join(' ')

const endpointOf = (pod: Pod, port = 0): string => `${stableHostOf(pod) ?? pod.name}:${port}`

interface Confirmation {
  /** Which of a pod's ports responded. */
  readonly portIndex: number
  readonly answers: boolean
  readonly isSecure: boolean
  /** Why no pod could be asked. */
  readonly problem: Text | null
}

async function confirm({ engine, pods, resourceName }: Candidate, tunnels: Tunnels): Promise<Confirmation> {
  // Its labels prove it, and it can be attached without the right to forward ports.
  if (resourceName) return { portIndex: 0, answers: false, isSecure: false, problem: null }
  const tried = pods.toSorted((a, b) => Number(b.pod.isReady) - Number(a.pod.isReady)).slice(0, LIMITS.podsTried)
  for (const { pod, ports } of tried)
    for (const [portIndex, port] of ports.entries()) {
      const destination = { host: pod.name, port, pod }
      const tunnel = present(tunnels.open(destination), 'pods are reached only through a tunnel')
      const { connectionError, isSecure, ...found } = await detectEngine(`${pod.name}:${port}`, { tls: null, tunnel }, [
        engine,
      ])
      tunnel.close()
      if (found.engine !== null || (isSecure && portIndex === 0))
        return { portIndex, answers: found.engine !== null, isSecure, problem: null }
      if (connectionError?.reachability === 'tunnel-down')
        return { portIndex: 0, answers: false, isSecure, problem: messageWithHint(connectionError) }
    }
  return { portIndex: 0, answers: false, isSecure: false, problem: null }
}

function findingOf(candidate: Candidate, confirmation: Confirmation, { cluster, context }: Scope): DiscoveredEngine[] {
  const { engine, name, namespace, isNamed, isPortDeclared, resourceName = '' } = candidate
  const { portIndex, answers, isSecure, problem } = confirmation
  const isDown = candidate.pods.every(({ pod }) => !pod.isReady && pod.owner?.kind === 'StatefulSet')
  if (!answers && !resourceName && !(isNamed && (isPortDeclared || isDown || isSecure || problem !== null))) return []
  const members = candidate.pods.slice(0, MEMBERS_MAX).map(({ pod, ports }) => {
    const { host: node = null, zone = null } = cluster.locationOf(pod)
    return { pod: pod.name, endpoint: endpointOf(pod, ports[portIndex] ?? ports[0]), node, zone }
  })
  const via = `${KUBERNETES_SCHEME}${context}/${namespace}`
  const endpoint = members.map((each) => each.endpoint).join(',') || null
  const { scheme = '', operator = '' } = engine.resource ?? {}
  const address = resourceAddressOf(engine, { via, options: { [scheme]: resourceName } })
  const workload = {
    name,
    namespace,
    via,
    members,
    ...(address && { resource: { operator, address } }),
    ...localize({ problem }),
  }
  return [{ engine: engine.id, endpoint, answers, isSecure, hasProcess: members.length > 0, file: null, workload }]
}

/** Without a namespace in the address, all are searched, or else that of the context if the user may see no others. */
export async function scanPods(
  scope: Scope,
  tunnels: Tunnels,
  parsers: readonly EngineParser[],
): Promise<Result<readonly DiscoveredEngine[], ConnectionErrorCode>> {
  const { cluster, context, namespace, defaultNamespace } = scope
  const all = await cluster.listPods(namespace)
  const isRestricted = namespace === null && !all.ok && all.error.status === 403
  const pods = isRestricted ? await cluster.listPods(defaultNamespace) : all
  const narrower = t`If you have access to only one namespace, specify it: ${KUBERNETES_SCHEME}${context}/NAMESPACE.`
  if (!pods.ok) {
    const failure = isRestricted && pods.error.status === 403 ? all.error : pods.error
    const hint = joined(textOf(failure, 'hint'), isRestricted ? narrower : undefined)
    return fail(failure.code, textOf(failure, 'message'), hint)
  }
  const running = findCandidates(pods.value, parsers)
  const [searched, seen] = [isRestricted ? defaultNamespace : namespace, new Set(running.map(resourceKeyOf))]
  const declared = await Promise.all(parsers.map((parser) => listResources(scope, searched, parser)))
  const candidates = [...running, ...declared.flat().filter((each) => !seen.has(resourceKeyOf(each)))]
  const queue = candidates.toSorted((a, b) => Number(a.isNamed) - Number(b.isNamed))
  const confirmations = new Map<Candidate, Confirmation>()
  const deadlineMs = performance.now() + LIMITS.confirmMs
  const work = async (): Promise<void> => {
    for (let next = queue.pop(); next && performance.now() < deadlineMs; next = queue.pop())
      confirmations.set(next, await confirm(next, tunnels))
  }
  await Promise.all(Array.from({ length: LIMITS.parallel }, work))
  const untried = {
    portIndex: 0,
    answers: false,
    isSecure: false,
    problem: t`The scan timed out before it could connect.`,
  }
  const findings = candidates.flatMap((each) => findingOf(each, confirmations.get(each) ?? untried, scope))
  // An empty list would say that the other namespaces have no engine either.
  if (isRestricted && findings.length === 0) {
    return fail(
      all.error.code,
      joined(
        textOf(all.error, 'message'),
        t`Only namespace ${defaultNamespace} was searched, and no supported engine was found there.`,
      ),
      joined(textOf(all.error, 'hint'), narrower),
    )
  }
  // An image may have the name of a related engine. The one that responds is the one that runs.
  const responding = new Set(
    findings.flatMap((each) => (each.answers ? [`${each.workload?.via} ${each.endpoint}`] : [])),
  )
  return ok(
    findings
      .filter((each) => each.answers || !responding.has(`${each.workload?.via} ${each.endpoint}`))
      .slice(0, LIMITS.clusters),
  )
}
