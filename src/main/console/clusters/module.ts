/** What every cluster has: its entry in the registry, its live state, its history and its settings. */
import type { ClusterInfo } from '#contract/clusters'
import { thresholdsFor, type ClusterDerivation, type LocalizedMessage, type Thresholds } from '#core/observe'
import { createTopic } from '#wire/topic'
import type { ClusterUpdate, Lifecycle, Module } from '../module'
import { isReadOnly } from '../options'
import { createHook } from '../platform/hook'
import type { PlatformModule } from '../platform/module'
import { limitHeapGrowth } from '../platform/system'
import type { ClockJump } from '../platform/time/clock'
import { consoleEvent, GAP_EVENT_MIN_MS, Recorder } from '.'
import { Cadence, type Pace } from './cadence'
import { groupHandlers } from './group-handlers'
import { clusterHandlers } from './handlers'
import { Leadership } from './leadership'
import { createLive, createSleepDetector, SLEEP_LIMITS, type Live, type SleepDetector } from './live'
import { Placements, placementCollection } from './placement'
import type { PlacementPorts } from './placement/placements'
import { clusterCollection, createRegistry, declaredSchema, detachedSchema, type Registry } from './registry'
import type { ClusterPorts, ClusterResolutions } from './resolver/cluster-resolutions'
import { openResolutions } from './resolver/open'
import { Sight, watchOwnDelay, type SightPorts } from './sight'
import { waitForFirstPolls } from './status'
import { summaryHandlers, type SummarySources } from './summaries'

/** Somebody is looking at a chart, so it yields to the polls only briefly. */
const CHART_WAIT_MS_MAX = 2_000

interface Needs {
  readonly platform: PlatformModule
  readonly lifecycle: Lifecycle
  /** Knows the messages of the engines' rules too. */
  readonly formatInEnglish: (message: LocalizedMessage) => string
}

export class ClustersModule implements Module {
  readonly hooks = {
    sshHostsOf: createHook<Required<PlacementPorts>['sshHostsOf']>(),
    viaOf: createHook<PlacementPorts['viaOf']>(),
    /** The resolver follows the promotions that operations make. */
    latestRun: createHook<ClusterPorts['latestRun']>(),
    trafficOf: createHook<SummarySources['trafficOf']>(),
    ping: createHook<SightPorts['ping']>(),
    /** Resolves once the attached clusters are loaded. */
    loaded: createHook<() => Promise<void>>(),
    intervalMsMin: createHook<(kind: string) => number>(),
    /** Polls all members now. */
    poll: createHook<(clusterId: string) => Promise<unknown>>(),
    /** The factor by which a cluster's polls are late, through no fault of its own. */
    slowdownOf: createHook<(clusterId: string) => number>(),
    /** Applies the limits of the user's rules. */
    thresholds: createHook<(clusterId: string, defaults: Thresholds) => Thresholds>(),
    /** Runs `publish`, and evaluates its updates in one transaction. It is called at least with every tick. */
    inTransaction: createHook<(publish: () => void) => void>(),
    /** True if time alone cannot change the alerts and incidents of an unreachable cluster. */
    isSettled: createHook<(clusterId: string) => boolean>(),
  }
  readonly registry: Registry
  readonly isFirstStart: boolean
  readonly recorder: Recorder
  /** The recorder, for events that this console only observes. Null in the console of a read-only command. */
  readonly activeRecorder: Recorder | null
  readonly sight: Sight
  readonly cadence: Cadence
  readonly live: Live
  readonly leadership: Leadership
  /** Alone names the present primary. */
  readonly resolutions: ClusterResolutions
  readonly placements: Placements
  readonly lists = createTopic<readonly ClusterInfo[]>()
  /** The rounds of quiet or dormant clusters that were judged, but not published. */
  readonly skipped = createTopic<ClusterUpdate>()
  /** Twice a second, for work that cannot wait for the next update of a quiet cluster. */
  readonly ticks = createTopic<void>()
  /** By poll interval. */
  readonly #defaultThresholds = new Map<number, Thresholds>()
  readonly #derivations = createTopic<ClusterDerivation>()
  readonly #modules: Needs
  #sleep: SleepDetector | undefined

  constructor(modules: Needs) {
    const { options, directory, document, resources, notices, settings } = modules.platform
    const list = resources.of(clusterCollection)
    this.#modules = modules
    this.isFirstStart = list.isNew
    this.registry = createRegistry(
      list,
      () => {
        modules.platform.resources.clustersChanged()
        this.lists.publish(this.registry.list())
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
      formatInEnglish: modules.formatInEnglish,
    })
    this.activeRecorder = isReadOnly(options.mode) ? null : this.recorder
    this.leadership = new Leadership({
      history: this.recorder.history,
      mayWrite: this.activeRecorder !== null,
      startedAtMs: modules.platform.startedAtMs,
    })
    this.sight = new Sight({
      notices,
      isServer: options.transport !== 'desktop',
      pollIntervalMs: this.pollIntervalMs,
      viaOf: this.hooks.viaOf,
      ping: this.hooks.ping,
    })
    this.cadence = new Cadence({
      settings: settings.get,
      intervalMsMin: (clusterId) => this.hooks.intervalMsMin(this.registry.get(clusterId)?.kind ?? ''),
    })
    this.live = createLive({
      cadence: this.cadence,
      onSkipped: (round) => this.skipped.publish(round),
      isSettled: this.hooks.isSettled,
      inTransaction: this.hooks.inTransaction,
      annotate: this.sight.annotate,
      clockOffsetMs: modules.platform.clock.offsetMs,
      nowMs: options.nowMs,
      delayMs: () => this.#sleep?.delayMs() ?? 0,
      thresholds: this.thresholds,
      onUpdate: (update) => {
        if (!this.registry.get(update.moment.clusterId)) return
        this.sight.onUpdate(update)
        // Traffic does not wait for the disk.
        this.resolutions.observe(update)
        if (update.observations.length > 0) this.leadership.observe(update.moment)
        modules.lifecycle.onUpdate(update)
        this.#derivations.publish(update.derivation)
      },
    })
    const { registry, live, recorder } = this
    const { viaOf, latestRun } = this.hooks
    this.resolutions = openResolutions(modules.platform, { registry, live, recorder, viaOf, latestRun })
    this.placements = new Placements({
      stored: resources.of(placementCollection),
      listedZonesOf: this.registry.zonesOf,
      hostZones: () => settings.get().zones,
      sshHostsOf: this.hooks.sshHostsOf,
      viaOf: this.hooks.viaOf,
      loaded: this.hooks.loaded,
      onPlaced: this.live.expected,
    })
    this.#register()
  }

  /** Also knows the detached clusters whose history was retained. */
  readonly describe = (clusterId: string): Pick<ClusterInfo, 'name' | 'kind' | 'engine'> | undefined =>
    this.registry.get(clusterId) ?? this.registry.former(clusterId)

  /** While the cluster is not quiet. */
  readonly pollIntervalMs = (clusterId: string): number => this.cadence.paceOf(clusterId, false).intervalMs

  readonly paceOf = (clusterId: string): Pace => this.cadence.paceOf(clusterId, this.live.isQuiet(clusterId))

  /** Makes up for the polls and updates that a quiet cluster has left out. It stays quiet. */
  readonly refresh = async (clusterId: string): Promise<void> => {
    const dueSinceMs = this.#modules.platform.options.nowMs() - this.pollIntervalMs(clusterId)
    const { observations } = this.live.whole(clusterId).moment
    if (observations.some(({ atMs, graceMs }) => graceMs && atMs < dueSinceMs)) await this.hooks.poll(clusterId)
    if (observations.some(({ graceMs }) => graceMs !== undefined)) this.live.flush(clusterId)
  }

  readonly thresholds = (clusterId: string): Thresholds => {
    const intervalMs = this.pollIntervalMs(clusterId) * this.hooks.slowdownOf(clusterId)
    const defaults = this.#defaultThresholds.get(intervalMs) ?? thresholdsFor(intervalMs)
    this.#defaultThresholds.set(intervalMs, defaults)
    return this.hooks.thresholds(clusterId, defaults)
  }

  /** Waits for the first poll of every cluster. */
  readonly polled = (): Promise<void> => {
    const { options, startedAtMs } = this.#modules.platform
    return waitForFirstPolls({ registry: this.registry, live: this.live, nowMs: options.nowMs, startedAtMs })
  }

  handlers() {
    const { registry, live, recorder, placements } = this
    const { nowMs } = this.#modules.platform.options
    const series: Recorder['handlers']['history.series'] = async (query, context) => {
      await this.#modules.platform.spareTime.waitForTurn('chart', context.signal, CHART_WAIT_MS_MAX)
      return recorder.handlers['history.series'](query, context)
    }
    return {
      ...clusterHandlers({ registry, live, lists: this.lists, config: () => this.#modules.platform.config }),
      ...summaryHandlers({ registry, live, nowMs, trafficOf: this.hooks.trafficOf, derivations: this.#derivations }),
      ...groupHandlers({ registry, live, read: recorder.read }),
      ...recorder.handlers,
      'history.series': series,
      ...placements.handlers,
    }
  }

  start(): void {
    // Only now is a declared retention known.
    this.recorder.retain()
    const { platform } = this.#modules
    const [{ clock }, { version }] = [platform, platform.options]
    this.activeRecorder?.event(
      consoleEvent(
        'console-started',
        'event.console-started',
        { atMs: platform.startedAtMs, clusterId: null },
        { version },
      ),
    )
    const ownDelayMs = watchOwnDelay(SLEEP_LIMITS.beatMs)
    this.#sleep = createSleepDetector({
      nowMs: clock.steadyMs,
      onTick: () => {
        this.sight.tick(ownDelayMs())
        this.hooks.inTransaction(this.live.tick)
        this.ticks.publish()
        limitHeapGrowth()
      },
      onGap: (fromMs, toMs) => this.#modules.lifecycle.onWake(fromMs + clock.offsetMs(), toMs + clock.offsetMs()),
    })
    clock.onJump((jump) => this.#onClockJump(jump))
  }

  #onClockJump({ byMs, atMs }: ClockJump): void {
    const { platform, formatInEnglish } = this.#modules
    const key = byMs > 0 ? 'event.clock-set-ahead' : 'event.clock-set-back'
    const event = consoleEvent(
      'console-clock',
      key,
      { atMs, clusterId: null, severity: 'warning' },
      { forMs: Math.abs(byMs) },
    )
    platform.options.log.warn(formatInEnglish(event.sentence))
    this.activeRecorder?.event(event)
  }

  onWake(fromMs: number, toMs: number): void {
    this.live.resetBaseline()
    this.leadership.onWake()
    if (toMs - fromMs < GAP_EVENT_MIN_MS) return
    this.activeRecorder?.event(
      consoleEvent('console-gap', 'event.console-gap', { atMs: toMs, clusterId: null }, { forMs: toMs - fromMs }),
    )
  }

  /** Makes all modules forget a cluster that has left the registry. */
  remove(clusterId: string, keepsHistory = false): void {
    this.live.remove(clusterId)
    this.resolutions.forget(clusterId)
    this.#modules.lifecycle.forget(clusterId, keepsHistory)
  }

  forget(clusterId: string, keepsHistory: boolean): void {
    this.sight.forget(clusterId)
    this.leadership.forget(clusterId)
    this.placements.forget(clusterId)
    this.recorder.forget(clusterId, keepsHistory)
  }

  stop(): void {
    const atMs = this.#modules.platform.options.nowMs()
    this.#sleep?.close()
    this.live.close()
    this.activeRecorder?.event(consoleEvent('console-stopped', 'event.console-stopped', { atMs, clusterId: null }))
  }

  close(): void {
    this.registry.close()
    this.recorder.close()
  }

  #register(): void {
    const { platform } = this.#modules
    this.cadence.demands.push(this.sight.awaits)
    this.skipped.subscribe((round) => this.sight.onUpdate(round))
    this.skipped.subscribe(({ moment }) => this.leadership.observe(moment))
    platform.hooks.clusters.register(this.registry.list)
    platform.hooks.cluster.register(this.registry.get)
    platform.hooks.clusterName.register((clusterId) => this.describe(clusterId)?.name)
    platform.hooks.isRecording.register(() => this.recorder.history?.status().recording ?? false)
    platform.hooks.databaseBytes.register(() => this.recorder.databaseBytes())
    platform.settingsChanged.subscribe((settings) => {
      this.placements.refresh()
      this.recorder.retain(settings)
    })
  }
}
