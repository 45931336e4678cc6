/** What Kubernetes says of one cluster. Its watches serve all members, and no poll asks for these objects. */
import * as v from 'valibot'
import { t, textOf } from '#core/base'
import { entryOf } from '#core/progress/sample'
import { Informer, type ApiClient, type ApiFailure, type Pod, type Scope } from '#main/kubernetes'
import { connectionError, DriverError } from '#console/engines/connection/errors'
import { podAtEndpoint } from '#console/engines/connection/pod-addresses'
import type { ConnectionConfig } from '#console/engines/engine'
import { findMemberByAddress, type KnownMember } from '#console/engines/polling/membership'
import { clusterNameIn, clusterOfPod, CLUSTERS, isSeedName, PORT, referenceIn, type ClusterReference } from './address'
import { Intentions } from './intentions'
import { OperatorLease, type OperatorState } from './operator-lease'
import { clusterSchema, leaseSchema, leasesNamed, objectName } from './resources'
import type { ClusterResource, Lease } from './resources'
import { ServiceReturn } from './service-return'
import { Sightings } from './sightings'

const RELIST_INTERVAL_MS = 30_000

/** Whatever the Role does not allow, or a broken watch may have outdated, is undefined or unknown. */
export interface ClusterView {
  readonly resource: ClusterResource | undefined
  /** The last one that was read, for what seldom changes. */
  readonly lastResource: ClusterResource | undefined
  /** By instance. */
  readonly pods: ReadonlyMap<string, Pod> | undefined
  /** The instance that the standbys follow. */
  readonly primary: string | undefined
  /** The instance that may be the primary. It is named before it is promoted. */
  readonly elected: string | undefined
  /** The instances to which the service of the primary leads. */
  readonly served: readonly string[] | undefined
  readonly operator: OperatorState
}

const isLabelledPrimary = ({ labels }: Pod): boolean => (labels['cnpg.io/instanceRole'] ?? labels['role']) === 'primary'
export const isInService = (pod: Pod | undefined): boolean => pod?.isReady === true && !pod.isTerminating

/** A failure of the API server says nothing about an instance. */
export function apiError(failure: ApiFailure): DriverError {
  const [message, hint = ''] = [textOf(failure, 'message'), textOf(failure, 'hint')]
  return new DriverError(connectionError(failure.code, 'tunnel-down', 'status', message, hint))
}

export class OperatedCluster {
  readonly reference: ClusterReference
  readonly client: ApiClient
  readonly intentions = new Intentions()
  readonly sightings = new Sightings()
  readonly serviceReturn = new ServiceReturn()
  readonly #resources: Informer<ClusterResource>
  readonly #leases: Informer<Lease>
  readonly #pods: Informer<Pod>
  readonly #operator: OperatorLease
  /** Follows the name of a pod outside the namespace of the route. */
  readonly #domain: string
  #instancePods = { revision: -1, byName: new Map<string, Pod>() }
  #primary: string | undefined

  constructor({ cluster: api, defaultNamespace }: Scope, reference: ClusterReference, operator: OperatorLease) {
    const { namespace, cluster: name } = reference
    this.reference = reference
    this.client = api.client
    this.#resources = new Informer(api.client, { ...CLUSTERS, name }, namespace, clusterSchema)
    this.#resources.onChange = (resource) => this.intentions.onResource(resource, Date.now())
    this.#leases = new Informer(api.client, leasesNamed(name), namespace, leaseSchema)
    this.#pods = api.namespace(namespace).pods
    this.#operator = operator
    this.#domain = namespace === defaultNamespace ? '' : `.${namespace}.svc`
  }

  /** Resolves once everything is listed, or that has failed. */
  async start(): Promise<void> {
    await Promise.all([this.#resources, this.#leases, this.#pods, this.#operator].map((each) => each.start()))
  }

  get view(): ClusterView {
    const { namespace, cluster } = this.reference
    const lastResource = this.#resources.get(namespace, cluster)
    const resource = this.#resources.failure === null ? lastResource : undefined
    const lease = this.#leases.failure === null ? this.#leases.get(namespace, cluster) : undefined
    const pods = this.#pods.failure === null ? this.#currentPods() : undefined
    const labelled = pods && [...pods.values()].filter(isLabelledPrimary)
    const named = resource?.currentPrimary || (labelled?.length === 1 ? labelled[0]?.name : undefined)
    const target = resource?.instanceNames.find((each) => each === resource.targetPrimary)
    if (resource) this.intentions.onResource(resource, Date.now())
    return {
      resource,
      lastResource,
      pods,
      primary: (this.#primary = named ?? this.#primary),
      elected: lease?.holder || (target ?? named),
      served: labelled?.filter(isInService).map(({ name }) => name),
      operator: this.#operator.state,
    }
  }

  endpointOf(instance: string, port = PORT): string {
    return `${instance}${this.#domain}:${port}`
  }

  /** Call it when the instances contradict the caches: a watch may have been dropped silently. */
  doubt(): void {
    for (const each of [this.#resources, this.#leases, this.#pods])
      if (each.failure === null && performance.now() - each.listed.atMs > RELIST_INTERVAL_MS) void each.relist()
  }

  /** Reads the resource past the cache. Throws unless it and the pods can be listed. */
  async read(): Promise<ClusterResource> {
    const { context, namespace, cluster } = this.reference
    await Promise.all([this.#resources.relist(), this.#pods.failure && this.#pods.relist()])
    const [failure, { resource }] = [this.#resources.failure ?? this.#pods.failure, this.view]
    if (failure !== null && failure.status !== 404) throw apiError(failure)
    if (resource !== undefined) return resource
    const message = t`The namespace ${namespace} has no CloudNativePG cluster ${cluster}.`
    const hint = t`List the clusters with \`kubectl --context ${context} get clusters.postgresql.cnpg.io -A\`.`
    throw new DriverError(connectionError('unreachable', 'unknown', 'status', message, hint))
  }

  #currentPods(): ReadonlyMap<string, Pod> {
    const { revision } = this.#pods
    if (revision !== this.#instancePods.revision) {
      const own = this.#pods.all().filter((pod) => clusterOfPod(pod) === this.reference.cluster)
      this.#instancePods = { revision, byName: new Map(own.map((pod) => [pod.name, pod])) }
    }
    return this.#instancePods.byName
  }
}

const SHARED = new WeakMap<ApiClient, { clusters: Map<string, OperatedCluster>; leases: Map<string, OperatorLease> }>()

function sharedCluster(scope: Scope, reference: ClusterReference, operator: string | undefined): OperatedCluster {
  const { client } = scope.cluster
  const shared = SHARED.get(client) ?? {
    clusters: new Map<string, OperatedCluster>(),
    leases: new Map<string, OperatorLease>(),
  }
  SHARED.set(client, shared)
  const lease = entryOf(shared.leases, operator ?? '', () => new OperatorLease(client, operator))
  const key = [reference.namespace, reference.cluster, scope.defaultNamespace, operator].join()
  return entryOf(shared.clusters, key, () => new OperatedCluster(scope, reference, lease))
}

function badAddressError(): DriverError {
  const message = t`This is not the address of a CloudNativePG cluster.`
  return new DriverError(
    connectionError('bad-answer', 'unknown', 'dns', message, t`Use the format cnpg://CONTEXT/NAMESPACE/NAME.`),
  )
}

export interface Instance {
  readonly cluster: OperatedCluster
  /** That of its pod. */
  readonly name: string
}

/** Returns null if the endpoint belongs to no cluster of CloudNativePG, or is not reached through Kubernetes. */
export async function instanceAt(
  endpoint: string,
  { tunnels, options }: ConnectionConfig,
  known: readonly KnownMember[] = [],
): Promise<Instance | null> {
  const [given, operator] = [clusterNameIn(options), options?.['operator']]
  // Without a login no tunnel is dialled, which would repeat a login to Kubernetes that has failed.
  const connected = tunnels?.podAt && (!tunnels.scope || given !== undefined) ? await tunnels.connectHost() : null
  if (connected?.ok === false) throw apiError(connected.error)
  const scope = tunnels?.scope
  if (!scope && given === undefined) return null
  if (!scope || [given, operator].some((each) => !v.is(v.optional(objectName), each))) throw badAddressError()
  const { pods, services } = scope.cluster.namespace(scope.defaultNamespace)
  await pods.start()
  if (given === undefined && podAtEndpoint(tunnels, endpoint) === null) await services.start()
  const pod = isSeedName(endpoint, options) ? null : podAtEndpoint(tunnels, endpoint)
  const member = findMemberByAddress(known, endpoint)
  const noted = member && referenceIn([member])
  const name = given ?? (pod ? clusterOfPod(pod) : noted?.cluster)
  if (name === undefined) return null
  const namespace = pod?.namespace ?? noted?.namespace ?? scope.defaultNamespace
  const cluster = sharedCluster(scope, { context: scope.context, namespace, cluster: name }, operator)
  await cluster.start()
  return { cluster, name: pod?.name ?? member?.name ?? endpoint.replace(/[.:].*/, '') }
}
