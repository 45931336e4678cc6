/** Attaches clusters of other engines, and polls the members of all clusters. */
import type { EngineMetric } from '#contract/engines'
import { t, TextError } from '#core/base'
import type { ClusterMoment, NodeObservation, ProgressFacts } from '#core/observation'
import { createTopic } from '#wire/topic'
import { consoleEvent } from '../clusters'
import { annotated, type Annotator } from '../clusters/annotator'
import { isHealthy } from '../clusters/live'
import type { ClustersModule } from '../clusters/module'
import type { HostsModule } from '../hosts/module'
import { containerServices } from '../hosts/places/container'
import type { ClusterUpdate, Lifecycle, Module } from '../module'
import type { OperationsModule } from '../operations/module'
import { operationSettingsCollection } from '../operations/settings'
import { runsForCommand } from '../options'
import { runInBackground } from '../platform/background'
import { createHook } from '../platform/hook'
import type { PlatformModule } from '../platform/module'
import { hasSecret, isMissing } from '../platform/stored-secret/held'
import { declaredManager, engineOf, Engines } from '.'
import { ConfirmedDown } from './attach/confirmed-down'
import { Canaries, canaryCollection } from './canary'
import { DeniedError } from './connection/denial'
import { EndedContainers } from './containers/ended'
import { containerHandlers } from './containers/handlers'
import { inspect, type Inspection } from './control'
import { Dependencies, dependencyCollection } from './dependencies'
import type { Engine } from './engine'
import { EntryPoints } from './entry-points'
import { registerWithGate } from './fleet'
import { hostAccessHandlers } from './host-access'
import { OVERLOAD_TIMEOUT_FACTOR } from './polling/console-load'
import { Prometheus, prometheusCollection } from './prometheus'
import { SharedIds } from './shared-ids'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly lifecycle: Lifecycle
}

const ASK_FILES_TIMEOUT_MS = 5_000

export class EnginesModule implements Module {
  readonly hooks = { isOperating: createHook<(clusterId: string) => boolean>() }
  readonly annotators: Annotator[] = []
  /** Each poll of an attached member, before its observation is annotated. */
  readonly polls = createTopic<{ readonly observation: NodeObservation; readonly facts: ProgressFacts | undefined }>()
  /** Each round of polls. */
  readonly rounds = createTopic<void>()
  /** The id of a cluster whose members are about to get other ids. */
  readonly idsChanging = createTopic<string>()
  /** The id of a cluster whose connection settings or credentials have changed. */
  readonly reconnected = createTopic<string>()
  readonly canaries: Canaries
  readonly entryPoints: EntryPoints
  readonly dependencies: Dependencies
  readonly prometheus: Prometheus
  readonly engines: Engines
  readonly sharedIds: SharedIds
  readonly #modules: Needs
  readonly #confirmedDown: ConfirmedDown
  #loaded: Promise<void> = Promise.resolve()
  #pollTimer: NodeJS.Timeout | undefined

  constructor(modules: Needs) {
    const { platform, hosts, clusters } = modules
    const { options, resources } = platform
    const { secrets, nowMs, log } = options
    const { tunnels, kubernetes, daemons } = hosts
    const { registry, placements, live, recorder } = clusters
    const attached: Engines['attached'] = (clusterId) => this.engines.attached(clusterId)
    const targetOf: Engines['targetOf'] = (clusterId) => this.engines.targetOf(clusterId)
    const startedAtMs = Math.round(nowMs())
    function lastMomentOf(clusterId: string): ClusterMoment | null {
      const last = recorder.history?.moment(clusterId, startedAtMs)
      return last?.ok ? last.value : null
    }
    this.#modules = modules
    this.#confirmedDown = new ConfirmedDown({ hosts: hosts.members, observedOf: (id) => attached(id)?.observed })
    this.annotators.push(new EndedContainers(hosts.members), this.#confirmedDown)
    this.canaries = new Canaries({ ...options, attached, viewOf: live.view, stored: resources.of(canaryCollection) })
    this.entryPoints = new EntryPoints({
      ...options,
      resources,
      tunnels,
      attached,
      lastMomentOf,
      canaries: this.canaries,
      viewOf: live.view,
      isImpaired: clusters.sight.isImpaired,
      onChange: live.wake,
    })
    this.dependencies = new Dependencies({
      attached,
      clusters: registry,
      derivationOf: live.lastPublished,
      stored: resources.of(dependencyCollection),
    })
    this.prometheus = new Prometheus({
      ...options,
      stored: resources.of(prometheusCollection),
      tunnels,
      kubernetes,
      daemons,
      targetOf,
      viewOf: live.lastPublishedView,
      recorded: (query) => recorder.series(query),
    })
    this.sharedIds = new SharedIds({
      ha: platform.ha,
      engines: () => this.engines,
      declaredIds: () => registry.list().flatMap(({ id, isDeclared }) => (isDeclared ? id : [])),
      isOperating: this.hooks.isOperating,
      observationsOf: (clusterId) => live.lastPublishedView(clusterId)?.moment.observations ?? [],
      // The primary's new id is no failover.
      beforeChange: (clusterId) => {
        live.remove(clusterId)
        this.idsChanging.publish(clusterId)
      },
    })
    this.engines = new Engines({
      secrets,
      nowMs,
      log,
      clusters: registry,
      tunnels,
      kubernetes,
      daemons,
      isStarved: clusters.sight.isStarved,
      hadCertificates: (clusterId) =>
        lastMomentOf(clusterId)?.observations.some(({ vitals }) => Number.isFinite(vitals?.['certificate-ends-at'])) ===
        true,
      paceOf: clusters.paceOf,
      onSuspicion: live.wake,
      onPoll: (observation, facts) => this.polls.publish({ observation, facts }),
      onObservation: (observation) => {
        placements.observe(observation)
        live.observe(annotated(observation, this.annotators))
      },
      onExpected: (clusterId, expected) => {
        modules.operations.settings.followMembers(clusterId, expected)
        placements.expect(clusterId, expected)
      },
      onRetired: (clusterId, memberId) => modules.operations.settings.forgetMember(clusterId, memberId),
      onAttaching: (clusterId) => {
        // The settings of its former id may have outlived a crash during the detachment.
        resources.of(operationSettingsCollection).forget(clusterId, false)
        modules.operations.settings.managers.forget(clusterId)
      },
      onNewCredentials: (clusterId) => this.reconnected.publish(clusterId),
      onReconnected: (clusterId) => {
        this.reconnected.publish(clusterId)
        this.canaries.disconnect(clusterId)
        this.prometheus.disconnect((entry) => entry.clusterId === clusterId)
      },
      hasOtherSecrets: (clusterId) => {
        const { operator, replication } = resources.of(operationSettingsCollection).get(clusterId) ?? {}
        const canary = resources.of(canaryCollection).get(clusterId)
        const prometheus = resources.of(prometheusCollection).get(clusterId)
        const holders = [
          operator?.password,
          replication?.password,
          canary,
          prometheus?.source.isThroughHost && prometheus,
        ]
        return holders.some((each) => each && hasSecret(each) && !isMissing(each))
      },
      onAttached: ({ id, name }) => {
        recorder.event(
          consoleEvent(
            'operation-cluster-attached',
            'event.cluster-attached',
            { atMs: nowMs(), clusterId: id },
            { cluster: name },
          ),
        )
      },
      onDetached: (clusterId, keepsHistory) => clusters.remove(clusterId, keepsHistory),
    })
    this.#register()
  }

  handlers() {
    return {
      ...this.engines.handlers,
      ...this.canaries.handlers,
      ...this.dependencies.handlers,
      ...this.prometheus.handlers,
      ...containerHandlers({
        ...this.#modules,
        engines: this.engines,
        dependencies: this.dependencies,
        loaded: () => this.loaded(),
      }),
      ...hostAccessHandlers({ ...this.#modules, engines: this }),
    }
  }

  start(): void {
    const { platform, clusters } = this.#modules
    platform.clock.onJump(() => {
      for (const { id } of clusters.registry.list()) this.engines.attached(id)?.observed.forgetProgress()
    })
    this.poll()
    this.#loaded = runInBackground(platform.options.log, 'the attached clusters', () => this.#resumeAttached())
  }

  onUpdate(update: ClusterUpdate): void {
    // A console opened for a single command sends no canary writes.
    if (!runsForCommand(this.#modules.platform.options.mode)) this.canaries.observe(update)
    this.entryPoints.observe(update)
    // Its store may be the cause of a cluster's trouble.
    const storeId = isHealthy(update.derivation) ? null : this.dependencies.dependencyOf(update.moment.clusterId)
    if (storeId !== null) this.#modules.clusters.live.wake(storeId)
  }

  forget(clusterId: string): void {
    this.dependencies.releaseDependants(clusterId)
    this.#confirmedDown.forget(clusterId)
    this.sharedIds.forget(clusterId)
  }

  stop(): void {
    this.canaries.close()
    this.prometheus.close()
    this.sharedIds.close()
    clearTimeout(this.#pollTimer)
    this.engines.close()
  }

  readonly engineMetrics = (clusterId: string): readonly EngineMetric[] =>
    engineOf({ engine: this.#modules.clusters.describe(clusterId)?.kind ?? '' })?.metrics?.filter(
      (each) => typeof each !== 'string',
    ) ?? []

  /** Null unless the cluster is attached. */
  engineOf(clusterId: string): Engine | null {
    return this.engines.attachment(clusterId)?.engine ?? null
  }

  /** Reads from a member outside of polling, or throws. A rejected login is not repeated: it could lock the account. */
  async inspect<Control, Value>(
    clusterId: string,
    nodeId: string,
    signal: AbortSignal,
    read: Inspection<Control, Value>,
  ): Promise<Value> {
    const attachment = this.engines.attachment(clusterId)
    if (attachment === undefined) throw new TextError(t`There is no such cluster.`)
    const observations = this.#modules.clusters.live.lastPublishedView(clusterId)?.moment.observations
    if (observations?.some((each) => each.nodeId === nodeId && each.reachability === 'auth-failed'))
      throw new DeniedError(t`The member rejected the monitoring login.`)
    return inspect(attachment, nodeId, signal, read)
  }

  /** Resolves once the attached clusters are loaded. Before the start it resolves at once. */
  loaded(): Promise<void> {
    return this.#loaded
  }

  /** Restarts the single poll loop for the members of all clusters, managed and attached. */
  poll(dueAtMs = performance.now()): void {
    clearTimeout(this.#pollTimer)
    if (this.#modules.lifecycle.isStopping()) return
    const pollIntervalMs = this.#adjustInterval()
    // Late timers must not add up to a missed round, nor a long pause end in a burst of rounds.
    const nowMs = performance.now()
    const nextAtMs = Math.max(dueAtMs + pollIntervalMs, nowMs + pollIntervalMs / 2)
    this.#pollTimer = setTimeout(() => this.poll(nextAtMs), nextAtMs - nowMs)
    this.engines.pollAll(pollIntervalMs)
    this.rounds.publish()
  }

  /** Returns the time until the next round. */
  #adjustInterval(): number {
    const {
      platform,
      clusters: { cadence },
    } = this.#modules
    const before = cadence.stretch
    cadence.stretch = platform.overload.onRound(this.engines.isInRound)
    if (cadence.stretch !== before)
      platform.options.log.warn(`The poll interval is now ${cadence.roundMs} ms, to match the console's load.`)
    return cadence.roundMs
  }

  async #resumeAttached(): Promise<void> {
    const { platform, clusters } = this.#modules
    await this.engines.resume()
    for (const { id, name, isManaged } of clusters.registry.list())
      if (!isManaged && !this.engines.has(id))
        platform.notices.raise(`invalid-record-${id}`, 'warning', 'notice.record-invalid', {
          cluster: name,
          file: platform.directory.file('clusters.json'),
        })
    this.engines.pollAll()
  }

  #register(): void {
    const { platform, clusters, hosts, operations } = this.#modules
    platform.settingsChanged.subscribe(() => this.poll())
    platform.hooks.awaitsFirstPolls.register(() =>
      clusters.registry.list().some(({ id }) => this.engines.attachment(id)?.observed.isPolled === false),
    )
    clusters.hooks.viaOf.register((clusterId) => this.engines.targetOf(clusterId)?.via)
    clusters.cadence.demands.push(this.hooks.isOperating, (clusterId) => this.dependencies.hasTroubledStore(clusterId))
    if (!runsForCommand(platform.options.mode))
      clusters.ticks.subscribe(() => this.canaries.tick(clusters.live.lastPublishedView))
    clusters.ticks.subscribe(() => this.entryPoints.tick(clusters.live.lastPublishedView))
    clusters.hooks.loaded.register(() => this.loaded())
    clusters.hooks.trafficOf.register((kind) => engineOf({ engine: kind })?.terms?.traffic?.metric)
    clusters.hooks.intervalMsMin.register((kind) => engineOf({ engine: kind })?.intervalMsMin ?? 0)
    clusters.hooks.slowdownOf.register((clusterId) =>
      Math.max(this.engines.slowdownOf(clusterId), clusters.sight.isStarved(clusterId) ? OVERLOAD_TIMEOUT_FACTOR : 1),
    )
    hosts.hooks.targetOf.register((clusterId) => this.engines.targetOf(clusterId))
    hosts.hooks.podOf.register((clusterId, nodeId) => {
      const observed = this.engines.attachment(clusterId)?.observed
      const [pod, client] = [observed?.podOf(nodeId), observed?.apiClient]
      return pod && client ? { ...pod, client } : null
    })
    operations.hooks.impliedServices.register((clusterId) =>
      containerServices(this.engines.targetOf(clusterId), this.engines.attachment(clusterId)?.observed.expected ?? []),
    )
    hosts.hooks.askFiles.register(async (report) => {
      const { clusterId, nodeId } = report
      const ask = (await this.engineOf(clusterId)?.loadOperations?.())?.OPERATIONS.facts?.ask
      const signal = AbortSignal.timeout(ASK_FILES_TIMEOUT_MS)
      return ask ? this.inspect(clusterId, nodeId, signal, (control: never) => ask(control, report)) : null
    })
    hosts.hooks.signatureOf.register(
      async (clusterId) => (await this.engineOf(clusterId)?.loadDiscovery?.())?.DISCOVERY.traces,
    )
    operations.hooks.ownManager.register((clusterId) => {
      const engine = this.engineOf(clusterId)
      return engine?.isManager ? { name: engine.name, failsOver: true, source: 'detected' } : null
    })
    operations.hooks.runsPrograms.register(
      async (clusterId) =>
        (await this.engineOf(clusterId)?.loadOperations?.())?.OPERATIONS.facts?.syntax?.binDir !== undefined,
    )
    operations.hooks.declaredManager.register(declaredManager)
    operations.hooks.members.register((clusterId) => this.engines.attached(clusterId)?.observed.expected ?? [])
    registerWithGate(this.#modules, this.dependencies)
  }
}
