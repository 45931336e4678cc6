/** Answers queries for clusters and services alike, and tells subscribers and publishers of each change. */
import { DNS_ZONE, type discoveryContract, type DiscoveryName, type Query } from '#contract/discovery'
import { ok, type Result } from '#core/base'
import { emptyAnswer, type Answer, type HealthIssue } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import { waitUntil } from '../../platform/time/wait'
import {
  FIRST_POLLS_MS,
  type ClusterResolutions,
  type ResolveResult,
} from '../../clusters/resolver/cluster-resolutions'
import { confirmVerb } from './confirm-verb'
import type { Directory } from './directory'
import { rivalIssues } from './issues'
import { assignLabels, type Named } from './labels'
import { Moves, type MovePorts } from './moves'
import { Publishers, type PublisherPorts } from './publishers'
import { instanceEndpoint, Services, type ServicePorts } from './services'

export interface DiscoveryPorts
  extends
    MovePorts,
    Pick<ServicePorts, 'services' | 'probe' | 'isResident' | 'shared'>,
    Omit<PublisherPorts, 'stored' | 'directory'> {
  readonly resolutions: ClusterResolutions
  /** Oldest first. */
  readonly clusters: () => readonly { readonly id: string; readonly name: string; readonly paused: boolean }[]
  /** Resolves once the answers for a quiet cluster are as fresh as any other's. */
  readonly refresh?: (clusterId: string) => Promise<void>
  readonly storedPublishing: PublisherPorts['stored']
  /** The services whose alert an earlier console has left open. */
  readonly downServices: () => readonly string[]
  readonly setServiceDown: (service: string, isDown: boolean) => void
}

interface Subscription {
  readonly query: Query
  readonly listener: (answer: Answer) => void
}

const subjectOf = (query: Query): string => ('service' in query ? `service ${query.service}` : query.clusterId)
const signatureOf = ({ endpoints, isStale }: Answer): string =>
  JSON.stringify([isStale, endpoints.map(({ address, role, tags }) => [address, role, tags])])

export class Discovery implements Directory {
  readonly handlers: Handlers<typeof discoveryContract>
  readonly publishers: Publishers
  readonly confirmVerb: ReturnType<typeof confirmVerb>
  readonly #ports: DiscoveryPorts
  readonly #clusters: ClusterResolutions
  readonly services: Services
  readonly #moves: Moves
  readonly #subscriptions = new Map<string, Set<Subscription>>()
  /** What the publishers were last told of, by subject. */
  readonly #signatures = new Map<string, string>()
  readonly #downServices = new Set<string>()
  #labels: { readonly byLabel: Map<string, Named>; readonly byCluster: Map<string | null, string> } | null = null

  constructor(ports: DiscoveryPorts) {
    this.#ports = ports
    this.#clusters = ports.resolutions
    this.#clusters.changes.subscribe((clusterId) => this.#publish(clusterId))
    this.confirmVerb = confirmVerb(this.#clusters)
    this.#moves = new Moves(ports)
    this.publishers = new Publishers({ ...ports, stored: ports.storedPublishing, directory: this })
    this.services = new Services({
      ...ports,
      isClusterLabel: (name) => this.find(name) !== undefined,
      lastAddresses: (name) => this.#moves.instancesAt(name, null)?.map(({ address }) => address) ?? [],
      onChange: (name) => this.#onServiceChange(name),
    })
    this.handlers = {
      ...this.services.handlers,
      ...this.publishers.handlers,
      'discovery.names': ({ atMs }) => {
        const gone = (atMs === undefined ? [] : this.#moves.servicesAt(atMs)).filter((name) => !this.find(name))
        return ok([...this.names(), ...gone.map((name) => ({ label: name, name, clusterId: null, needsGroup: false }))])
      },
      'discovery.resolve': async ({ atMs, ...query }) => {
        if (atMs !== undefined) return this.resolveAt(query, atMs)
        await this.#settled(query)
        return this.resolve(query)
      },
      'discovery.watch': async (query, sink) => {
        await this.#settled(query)
        let last = ''
        const push = (answer: Answer): void => {
          if (last !== (last = signatureOf(answer))) sink.push(answer)
        }
        return ok(this.subscribe(query, push))
      },
    }
  }

  /** Begins the checks and, unless the console runs for one command, the publishers. */
  async start(): Promise<void> {
    for (const name of this.#ports.isResident ? this.#ports.downServices() : []) {
      this.#downServices.add(name)
      this.#ports.setServiceDown(name, true)
      this.#alertOn(name, this.#answer({ service: name }))
    }
    this.services.start()
    if (this.#ports.isResident) await this.publishers.start()
  }

  resolve(query: Query): ResolveResult {
    return 'service' in query ? this.services.resolve(query.service, query.tag) : this.#clusters.resolve(query)
  }

  /**
   * Returns the id of the primary of a group, or for '' of the cluster. Null unless one is confirmed, and undefined if
   * only the cluster's groups have one.
   */
  readonly primaryOf = (clusterId: string, group: string): string | null | undefined => {
    const answer = this.#clusters.resolve({ clusterId, role: 'primary', ...(group !== '' && { group }) })
    if (!answer.ok) return answer.error.code === 'group-needed' ? undefined : null
    if (answer.value.isStale) return null
    if (group !== '') return answer.value.endpoints[0]?.id ?? null
    const { last, members = [] } = this.#clusters.current(clusterId) ?? {}
    // A member of a leaderless group has every role.
    return (
      members.find(({ id, roles }) => id === last?.id && roles.includes('primary') && !roles.includes('replica'))?.id ??
      null
    )
  }

  /** Resolves once a cluster has its first answer, or has had its time. */
  untilSettled(clusterId: string): Promise<unknown> {
    return this.#settled({ clusterId, role: 'primary' })
  }

  /** Takes what the checks of a route's proxy say now, by member id. It counts for five seconds. */
  readonly witness: ClusterResolutions['witness'] = (...args) => this.#clusters.witness(...args)

  issuesOf(clusterId: string): HealthIssue[] {
    const resolution = this.#clusters.current(clusterId)
    if (!resolution?.rivalIds.length) return []
    const observations = this.#clusters.observationsOf(clusterId)
    const cluster = this.#ports.clusters().find(({ id }) => id === clusterId)
    return cluster ? rivalIssues(cluster, resolution, observations) : []
  }

  async resolveAt(query: Query, atMs: number): Promise<Result<Answer, 'not-found' | 'group-needed' | 'unavailable'>> {
    if (!('service' in query)) return this.#clusters.resolveAt(query, atMs)
    const instances = this.#moves.instancesAt(query.service, atMs) ?? []
    const endpoints = instances
      .filter(({ tags }) => query.tag === undefined || tags.includes(query.tag))
      .map(({ address, tags }) => instanceEndpoint(address, tags))
    const reason = { key: 'resolve.service.recorded', parameters: { count: endpoints.length } }
    return ok({ endpoints, excluded: [], reason, isStale: false, via: null })
  }

  /**
   * Calls the listener now, and synchronously with every update of the cluster or check of the service, since lag and
   * latency change too. A name that does not resolve yields an empty answer. Returns the unsubscribe function.
   */
  subscribe(query: Query, listener: (answer: Answer) => void): () => void {
    const [subject, subscription] = [subjectOf(query), { query, listener }]
    const all = this.#subscriptions.get(subject) ?? new Set()
    this.#subscriptions.set(subject, all.add(subscription))
    listener(this.#answer(query))
    if (!('service' in query)) this.#noteMoves(query.clusterId)
    return () => {
      if (all.delete(subscription) && all.size === 0) this.#subscriptions.delete(subject)
    }
  }

  /** True if its names are published, or a route or a client follows one. */
  isInUse(clusterId: string): boolean {
    return this.publishers.isOn || this.#subscriptions.has(clusterId)
  }

  names(): DiscoveryName[] {
    return [...this.#assigned().byLabel].map(([label, named]) => ({
      label,
      ...named,
      needsGroup: named.clusterId !== null && this.#clusters.needsGroup(named.clusterId),
    }))
  }

  find(label: string): Named | undefined {
    const { byLabel, byCluster } = this.#assigned()
    return byLabel.get(label) ?? byLabel.get(byCluster.get(label) ?? '')
  }

  /** Call it when a cluster was added, renamed or removed. */
  namesChanged(): void {
    this.#labels = null
    this.publishers.refresh()
  }

  forget(clusterId: string): void {
    this.#moves.forget(clusterId)
    this.#signatures.delete(clusterId)
    for (const { listener } of [...(this.#subscriptions.get(clusterId) ?? [])])
      listener(emptyAnswer('resolve.none.unknown'))
  }

  close(): Promise<void> {
    this.services.close()
    this.#subscriptions.clear()
    return this.publishers.close()
  }

  #assigned() {
    if (this.#labels === null) {
      const byLabel = assignLabels(this.services.names(), this.#ports.clusters())
      this.#labels = { byLabel, byCluster: new Map([...byLabel].map(([label, { clusterId }]) => [clusterId, label])) }
    }
    return this.#labels
  }

  async #settled(query: Query): Promise<void> {
    if ('service' in query) return this.services.checked(query.service)
    const isPolled = (): boolean => this.#ports.clusters().some(({ id, paused }) => id === query.clusterId && !paused)
    await waitUntil(() => this.#clusters.isSettled(query.clusterId) || !isPolled(), {
      timeoutMs: FIRST_POLLS_MS + 1_000,
      intervalMs: 20,
    })
    await this.#ports.refresh?.(query.clusterId)
  }

  #answer(query: Query): Answer {
    const resolved = this.resolve(query)
    if (resolved.ok) return resolved.value
    return emptyAnswer(resolved.error.code === 'group-needed' ? 'resolve.several-groups' : 'resolve.none.unknown')
  }

  #publish(clusterId: string): void {
    this.#notify(clusterId)
    this.#noteMoves(clusterId)
  }

  #notify(subject: string): void {
    for (const { query, listener } of [...(this.#subscriptions.get(subject) ?? [])])
      try {
        listener(this.#answer(query))
      } catch (error) {
        this.#ports.log.error(
          `A subscriber of discovery failed: ${error instanceof Error ? error.stack : String(error)}`,
        )
      }
  }

  #publishIfChanged(subject: string, answers: readonly Answer[]): void {
    const signature = answers.map(signatureOf).join()
    if (this.#signatures.get(subject) === signature) return
    this.#signatures.set(subject, signature)
    this.publishers.refresh()
  }

  /** Only a name that is in use moves. */
  #noteMoves(clusterId: string): void {
    if (!this.isInUse(clusterId)) return this.#moves.forget(clusterId)
    const label = this.#assigned().byCluster.get(clusterId) ?? clusterId
    const needsGroup = this.#clusters.needsGroup(clusterId)
    const answers: Answer[] = []
    for (const group of [undefined, ...(needsGroup ? this.#clusters.trackedGroups(clusterId) : [])])
      for (const role of needsGroup && group === undefined ? (['any'] as const) : (['primary', 'replica'] as const)) {
        const answer = this.#answer({ clusterId, role, ...(group !== undefined && { group }) })
        const name = [role === 'any' ? undefined : role, group, label, DNS_ZONE]
          .filter((each) => each !== undefined)
          .join('.')
        this.#moves.note({ name, clusterId, isDamped: role === 'replica' }, answer)
        if (group === undefined) answers.push(answer)
      }
    this.#publishIfChanged(clusterId, answers)
  }

  /** An instance that awaits its first result neither raises the alert nor resolves it. */
  #alertOn(service: string, { endpoints, excluded }: Answer): void {
    const isDown = endpoints.length === 0 && excluded.length > 0
    const isOpen = isDown && excluded.some(({ reason }) => reason.key === 'resolve.instance.pending')
    if (isOpen || isDown === this.#downServices.has(service)) return
    if (isDown) this.#downServices.add(service)
    else this.#downServices.delete(service)
    this.#ports.setServiceDown(service, isDown)
  }

  #onServiceChange(service: string): void {
    const [query, exists] = [{ service }, this.services.has(service)]
    if (exists !== (this.find(service)?.clusterId === null)) this.namesChanged()
    this.#notify(subjectOf(query))
    const answer = this.#answer(query)
    if (this.#ports.isResident) this.#moves.note({ name: `${service}.${DNS_ZONE}`, clusterId: null, service }, answer)
    if (this.#ports.isResident) this.#alertOn(service, answer)
    if (exists) this.#publishIfChanged(subjectOf(query), [answer])
    else this.#signatures.delete(subjectOf(query))
  }
}
