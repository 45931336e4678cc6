/** What every cluster has: its entry in the registry, its live state, its history and its settings. */
import type { ClusterInfo } from '#contract/clusters'
import type { EngineMetric } from '#contract/engines'
import { thresholdsFor, type Thresholds } from '#core/observe'
import { createTopic } from '#wire/topic'
import { engineOf, type Engines } from '../engines'
import type { Module, Modules } from '../module'
import { isReadOnly, runsForCommand } from '../options'
import { formatInEnglish } from '../platform/messages'
import { limitHeapGrowth } from '../platform/system'
import type { ClockJump } from '../platform/time/clock'
import { consoleEvent, GAP_EVENT_MIN_MS, Recorder } from '.'
import { Canaries, canaryCollection } from './canary'
import { Dependencies, dependencyCollection } from './dependencies'
import { groupHandlers } from './group-handlers'
import { clusterHandlers } from './handlers'
import { createLive, createSleepDetector, type ClusterUpdate, type Live, type SleepDetector } from './live'
import { impactHandlers, Placements, placementCollection } from './placement'
import { Prometheus, prometheusCollection } from './prometheus'
import { clusterCollection, createRegistry, declaredSchema, detachedSchema, type Registry } from './registry'
import { clusterResource } from './resource'
import { ClusterController } from './resource/controller'
import { waitForFirstPolls } from './status'
import { summaryHandlers } from './summaries'

export class ClustersModule implements Module {
  readonly registry: Registry
  readonly isFirstStart: boolean
  readonly recorder: Recorder
  /** The recorder, for events that this console only observes. Null in the console of a read-only command. */
  readonly activeRecorder: Recorder | null
  readonly live: Live
  readonly placements: Placements
  readonly canaries: Canaries
  readonly dependencies: Dependencies
  readonly prometheus: Prometheus
  readonly #modules: Modules
  readonly #lists = createTopic<readonly ClusterInfo[]>()
  #sleep: SleepDetector | undefined

  constructor(modules: Modules) {
    const { options, directory, document, resources, notices, settings } = modules.platform
    const { hosts, tunnels, kubernetes } = modules.hosts
    const attached: Engines['attached'] = (clusterId) => modules.engines.engines.attached(clusterId)
    const targetOf: Engines['targetOf'] = (clusterId) => modules.engines.engines.targetOf(clusterId)
    const list = resources.of(clusterCollection)
    this.#modules = modules
    resources.control(clusterResource, new ClusterController(modules))
    this.isFirstStart = list.isNew
    this.registry = createRegistry(
      list,
      () => {
        modules.platform.resources.clustersChanged()
        modules.alerting.badge.listChanged()
        modules.traffic.discovery.namesChanged()
        this.#lists.publish(this.registry.list())
      },
      document('detached.json', detachedSchema, []),
      document('declared.json', declaredSchema, []),
    )
    this.recorder = new Recorder({
      nameOf: (clusterId) => (this.registry.get(clusterId) ?? this.registry.former(clusterId))?.name,
      currentMoment: (clusterId) => this.live.view(clusterId)?.moment,
      options,
      directory,
      notices,
      settings: () => settings.get(),
      thresholds: (clusterId) => this.thresholds(clusterId),
      members: (clusterId) =>
        modules.managed.clusters
          .cluster(clusterId)
          ?.file.nodes.flatMap((node) => (node.host ? [{ ...node, host: hosts.remote(node.host) }] : [])) ?? [],
    })
    this.activeRecorder = isReadOnly(options.mode) ? null : this.recorder
    this.live = createLive({
      clockOffsetMs: modules.platform.clock.offsetMs,
      nowMs: options.nowMs,
      delayMs: () => this.#sleep?.delayMs() ?? 0,
      thresholds: this.thresholds,
      onUpdate: (update) => {
        if (this.registry.get(update.moment.clusterId)) modules.lifecycle.onUpdate(update)
      },
    })
    this.placements = new Placements({
      stored: resources.of(placementCollection),
      listedZonesOf: this.registry.zonesOf,
      hostZones: () => settings.get().zones,
      sshHostsOf: (clusterId, members) =>
        new Map(
          modules.hosts.members.residents(clusterId, members).map(({ nodeId, service }) => [nodeId, service.host]),
        ),
      viaOf: (clusterId) => targetOf(clusterId)?.via,
      loaded: () => modules.engines.loaded(),
      onPlaced: this.live.expected,
    })
    this.canaries = new Canaries({
      ...options,
      attached,
      viewOf: this.live.view,
      stored: resources.of(canaryCollection),
    })
    this.dependencies = new Dependencies({
      attached,
      clusters: this.registry,
      derivationOf: this.live.lastPublished,
      stored: resources.of(dependencyCollection),
    })
    this.prometheus = new Prometheus({
      ...options,
      stored: resources.of(prometheusCollection),
      tunnels,
      kubernetes,
      targetOf,
      viewOf: this.live.lastPublishedView,
      recorded: (query) => this.recorder.series(query),
    })
  }

  /** Also knows the detached clusters whose history was retained. */
  readonly describe = (clusterId: string): Pick<ClusterInfo, 'name' | 'kind' | 'engine'> | undefined =>
    this.registry.get(clusterId) ?? this.registry.former(clusterId)

  readonly engineMetrics = (clusterId: string): readonly EngineMetric[] =>
    engineOf({ engine: this.describe(clusterId)?.kind ?? '' })?.metrics?.filter((each) => typeof each !== 'string') ??
    []

  readonly pollIntervalMs = (clusterId: string): number => {
    const { intervalMsMin = 0 } = engineOf({ engine: this.registry.get(clusterId)?.kind ?? '' }) ?? {}
    return Math.max(intervalMsMin, this.#modules.platform.settings.get().pollIntervalMs)
  }

  readonly thresholds = (clusterId: string): Thresholds => {
    const intervalMs = this.pollIntervalMs(clusterId) * this.#modules.engines.engines.slowdownOf(clusterId)
    return this.#modules.alerting.health.thresholds(clusterId, thresholdsFor(intervalMs))
  }

  /** Waits for the first poll of every cluster. */
  readonly polled = (): Promise<void> => {
    const { options, startedAtMs } = this.#modules.platform
    return waitForFirstPolls({ registry: this.registry, live: this.live, nowMs: options.nowMs, startedAtMs })
  }

  handlers() {
    const { registry, live, recorder, placements, polled } = this
    const { platform, alerting, operations } = this.#modules
    const { nowMs, mode } = platform.options
    return {
      ...clusterHandlers({
        registry,
        live,
        lists: this.#lists,
        recorder,
        alerting,
        nowMs,
        startedAtMs: platform.startedAtMs,
        isLive: !runsForCommand(mode),
      }),
      ...summaryHandlers({ registry, live, nowMs }),
      ...groupHandlers({ registry, live, past: recorder.past }),
      ...impactHandlers({
        clusters: registry,
        live,
        placements,
        polled,
        verbsOf: operations.operations.handlers['operations.verbs'],
        formatInEnglish,
      }),
      ...recorder.handlers,
      ...placements.handlers,
      ...this.canaries.handlers,
      ...this.dependencies.handlers,
      ...this.prometheus.handlers,
    }
  }

  start(): void {
    // Only now is a declared retention known.
    this.recorder.retain()
    const { platform, alerting } = this.#modules
    const [{ clock }, { version }] = [platform, platform.options]
    this.activeRecorder?.event(
      consoleEvent(
        'console-started',
        'event.console-started',
        { atMs: platform.startedAtMs, clusterId: null },
        { version },
      ),
    )
    this.#sleep = createSleepDetector({
      nowMs: clock.steadyMs,
      onTick: () => {
        alerting.health.tick()
        alerting.evaluator.batch(this.live.tick)
        limitHeapGrowth()
      },
      onGap: (fromMs, toMs) => this.#modules.lifecycle.onWake(fromMs + clock.offsetMs(), toMs + clock.offsetMs()),
    })
    clock.onJump((jump) => this.#onClockJump(jump))
  }

  #onClockJump({ byMs, atMs }: ClockJump): void {
    const { platform, engines } = this.#modules
    const key = byMs > 0 ? 'event.clock-set-ahead' : 'event.clock-set-back'
    const event = consoleEvent(
      'console-clock',
      key,
      { atMs, clusterId: null, severity: 'warning' },
      { forMs: Math.abs(byMs) },
    )
    platform.options.log.warn(formatInEnglish(event.sentence))
    this.activeRecorder?.event(event)
    for (const { id } of this.registry.list()) engines.engines.attached(id)?.observed.forgetProgress()
  }

  onUpdate(update: ClusterUpdate): void {
    // A console opened for a single command sends no canary writes.
    if (!runsForCommand(this.#modules.platform.options.mode)) this.canaries.observe(update)
  }

  onWake(fromMs: number, toMs: number): void {
    this.live.resetBaseline()
    if (toMs - fromMs < GAP_EVENT_MIN_MS) return
    this.activeRecorder?.event(
      consoleEvent('console-gap', 'event.console-gap', { atMs: toMs, clusterId: null }, { forMs: toMs - fromMs }),
    )
  }

  /** Makes all modules forget a cluster that has left the registry. */
  remove(clusterId: string, keepsHistory = false): void {
    this.live.remove(clusterId)
    this.#modules.lifecycle.forget(clusterId, keepsHistory)
  }

  forget(clusterId: string, keepsHistory: boolean): void {
    this.placements.forget(clusterId)
    this.recorder.forget(clusterId, keepsHistory)
    this.dependencies.releaseDependants(clusterId)
  }

  stop(): void {
    const atMs = this.#modules.platform.options.nowMs()
    for (const part of [this.#sleep, this.live, this.canaries, this.prometheus]) part?.close()
    this.activeRecorder?.event(consoleEvent('console-stopped', 'event.console-stopped', { atMs, clusterId: null }))
  }

  close(): void {
    this.registry.close()
    this.recorder.close()
  }
}
