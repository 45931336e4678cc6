/** Runs Quorate's own clusters, and the experiments on them. */
import type { ClusterInfo } from '#contract/clusters'
import type { LoadState } from '#contract/load'
import type { ManagedClusterState } from '#contract/managed'
import { textOf } from '#core/base'
import { createTopic } from '#wire/topic'
import type { AlertingModule } from '../alerting/module'
import { nodeExitEvent, operationEvents } from '../clusters'
import { annotated, type Annotator } from '../clusters/annotator'
import type { ClustersModule } from '../clusters/module'
import type { EnginesModule } from '../engines/module'
import type { HostsModule } from '../hosts/module'
import type { Lifecycle, Module } from '../module'
import type { OperationsModule } from '../operations/module'
import type { OperableCluster } from '../operations/ports'
import { isReadOnly, runsForCommand } from '../options'
import { runInBackground } from '../platform/background'
import type { PlatformModule } from '../platform/module'
import { ManagedClusters, type ClusterFile } from '.'
import { Backfill } from './backfill'
import { conflictHandlers } from './conflicts'
import type { ConsistencyTests } from './consistency-test'
import { openConsistencyTests } from './consistency-test/handlers'
import {
  changeEvents,
  loadHandlers,
  managedClusterHandlers,
  resolveMemberHost,
  startAndReport,
  type ManagedHandlersOptions,
} from './handlers'
import { registerManagedClusters } from './registry-sync'
import { Sandbox, SANDBOX } from './sandbox'
import { shardHandlers } from './shards/handlers'
import { openTheory, type TheoryRuns } from './theory/handlers'
import { transactionHandlers } from './transactions'
import { openTuner, type Tuner } from './tuning/handlers'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly engines: EnginesModule
  readonly alerting: AlertingModule
  readonly lifecycle: Lifecycle
}

const STOP_TIMEOUT_MS = 4_500

export class ManagedModule implements Module {
  readonly annotators: Annotator[] = []
  readonly clusters: ManagedClusters
  private readonly modules: Needs
  private readonly sandbox: Sandbox
  private readonly tuner: Tuner
  private readonly theory: TheoryRuns
  private readonly context: ManagedHandlersOptions
  private readonly consistencyTests: ConsistencyTests
  /** The last published state of each cluster. */
  private readonly lastStates = new Map<string, ManagedClusterState>()
  private files: readonly ClusterFile[] = []

  /** `openConsole` opens the scratch consoles of the theory scenarios. */
  constructor(modules: Needs, openConsole: Parameters<typeof openTheory>[2]) {
    const { options, directory, document, ha, notices } = modules.platform
    const { hosts, prompts } = modules.hosts
    const { registry, live, recorder, placements } = modules.clusters
    const expectMembers = (clusterId: string): void => placements.expect(clusterId, this.clusters.expected(clusterId))
    this.modules = modules
    this.clusters = new ManagedClusters({
      directory: directory.file('sandboxes'),
      isReadOnly: directory.isReadOnly,
      hostOf: ({ host }) => hosts.of(host),
      log: options.log,
      nowMs: options.nowMs,
      zoneOf: (clusterId, { nodeId, host }) => placements.zoneOf(clusterId, nodeId, host?.name),
      onObservation: (observation) => live.observe(annotated(observation, this.annotators)),
      onState: (state) => this.onState(state),
      onMembers: expectMembers,
      onStarted: async (clusterId) => {
        const { resumeInterrupted } = await import('./interrupted')
        const cluster = this.clusters.cluster(clusterId)
        if (cluster) await resumeInterrupted(cluster, modules.operations.operations)
      },
      onLoadState: (state) => this.context.loads.publish(state),
      onLoadSample: (clusterId, sample) => {
        recorder.loadSample(clusterId, sample)
        modules.alerting.incidents.recordLoadSample(clusterId, sample)
      },
    })
    this.context = {
      hosts,
      registry,
      notices,
      onConnectRequested: () => prompts.clearRefusals(),
      managed: this.clusters,
      commandsOf: async ({ name }) => {
        const { ManagedCommands } = await import('./commands')
        return new ManagedCommands(this.clusters, modules.operations.operations, name)
      },
      states: createTopic<ManagedClusterState>(),
      loads: createTopic<LoadState>(),
      nowMs: options.nowMs,
      onEvent: (event) => recorder.event(event),
      onCreated: expectMembers,
      onDeleted: (clusterId) => {
        this.lastStates.delete(clusterId)
        modules.clusters.remove(clusterId)
      },
    }
    this.consistencyTests = openConsistencyTests(this.context, live, modules.alerting.health)
    const modeOf = (clusterId: string) => modules.operations.settings.settings(clusterId).mode
    this.sandbox = new Sandbox(this.context, (id) => modeOf(id) === 'operate' && !this.consistencyTests.isRunning(id))
    this.theory = openTheory(options, directory.file('theory-scratch'), openConsole)
    this.tuner = openTuner({
      nowMs: options.nowMs,
      registry,
      live,
      recorder,
      document,
      managed: this.clusters,
      modeOf,
      mayAct: () =>
        !runsForCommand(options.mode) && !modules.lifecycle.isStopping() && (ha.role() ?? 'active') === 'active',
      connect: (channel, caller) => modules.lifecycle.serve(channel, caller),
    })
    this.register()
  }

  handlers() {
    return {
      ...conflictHandlers(this.context),
      ...transactionHandlers(this.context),
      ...managedClusterHandlers(this.context),
      ...shardHandlers(this.context),
      ...loadHandlers(this.context),
      ...this.consistencyTests.handlers,
      ...this.sandbox.handlers,
      ...this.theory.handlers,
      ...this.tuner.handlers,
    }
  }

  /** Most servers have no managed cluster, so the verbs are loaded on first use. */
  async operable(info: ClusterInfo): Promise<OperableCluster | null> {
    const { operableManagedCluster } = await import('./verbs')
    return operableManagedCluster(info, () => this.modules.clusters.live.view(info.id), {
      managed: this.clusters,
      events: changeEvents(info.id, this.context),
      resolveHost: (host) => resolveMemberHost(host, { clusterId: info.id }, this.context),
    })
  }

  /** Reads the clusters' folders and lists them. Starts nothing. */
  async load(): Promise<void> {
    this.modules.operations.operations.subscribe((run) =>
      this.clusters.cluster(run.plan.clusterId)?.operations.follow(run),
    )
    const found = await this.clusters.load()
    registerManagedClusters(found, {
      ...this.context,
      onUnreadable: (clusterId) => this.modules.clusters.live.expected(clusterId, []),
    })
    this.files = found.files
  }

  resume(): void {
    void runInBackground(this.modules.platform.options.log, 'the clusters that ran', () => this.resumeClusters())
  }

  forget(clusterId: string): void {
    this.tuner.forget(clusterId)
  }

  async stop(): Promise<void> {
    this.sandbox.close()
    this.tuner.close()
    const timer = new Promise<void>((resolve) => void setTimeout(resolve, STOP_TIMEOUT_MS).unref())
    const stopped = [this.theory.close(), this.consistencyTests.close().then(() => this.clusters.close())]
    await Promise.race([Promise.all(stopped), timer])
  }

  /** Starts the clusters that were running, or at the first start of the app a new one. */
  private async resumeClusters(): Promise<void> {
    const { options, settings } = this.modules.platform
    const { registry, isFirstStart } = this.modules.clusters
    if (isFirstStart && options.firstCluster && registry.list().length === 0) return this.createFirstCluster()
    if (options.firstCluster) this.sandbox.markExisting()
    // Clusters on remote hosts are always resumed, because they never stopped running.
    const resumesLocal = settings.get().resumeSandboxes && !runsForCommand(options.mode)
    await Promise.all(
      this.files
        .filter(({ running, nodes }) => running && (resumesLocal || nodes.some(({ host }) => host !== undefined)))
        .map(({ clusterId }) => this.startCluster(clusterId)),
    )
  }

  private startCluster(clusterId: string): Promise<unknown> {
    const { mode, startsNoMember } = this.modules.platform.options
    return isReadOnly(mode) || startsNoMember === true
      ? this.clusters.attachReadOnly(clusterId)
      : startAndReport(clusterId, this.context)
  }

  private async createFirstCluster(): Promise<void> {
    const created = await this.sandbox.ensure()
    if (created.ok) await this.startCluster(created.value.id)
    else
      this.modules.platform.notices.raise('first-cluster', 'warning', 'notice.sandbox-not-started', {
        cluster: SANDBOX.name,
        reason: textOf(created.error, 'message'),
      })
  }

  private onState(state: ManagedClusterState): void {
    const { options } = this.modules.platform
    const { recorder, registry } = this.modules.clusters
    const { clusterId, nodes, phase, operation } = state
    const [before, eventContext] = [this.lastStates.get(clusterId), { atMs: options.nowMs(), clusterId }]
    this.lastStates.set(clusterId, state)
    const exitEvents = nodes.map((node) =>
      nodeExitEvent(
        before?.nodes.find(({ nodeId }) => nodeId === node.nodeId),
        node,
        eventContext,
      ),
    )
    for (const event of [...exitEvents, ...operationEvents(before?.operation ?? null, operation, eventContext)])
      if (event && !isReadOnly(options.mode)) recorder.event(event)
    registry.pause(clusterId, phase === 'stopped' || phase === 'stopping')
    this.context.states.publish(state)
  }

  private register(): void {
    const { platform, clusters, hosts, engines, alerting } = this.modules
    const { recorder, thresholds } = clusters
    recorder.backfill =
      recorder.history &&
      new Backfill({
        history: recorder.history,
        members: (clusterId) =>
          this.clusters
            .cluster(clusterId)
            ?.file.nodes.flatMap((node) => (node.host ? [{ ...node, host: hosts.hosts.remote(node.host) }] : [])) ?? [],
        thresholds,
        leadership: clusters.leadership,
        onFilled: (clusterId, gap) => alerting.catchUp.onBackfilled(clusterId, gap),
        nowMs: platform.options.nowMs,
        log: platform.options.log,
      })
    hosts.hooks.stateOf.register((clusterId) => {
      const state = this.clusters.has(clusterId) ? this.clusters.state(clusterId) : null
      return state?.ok ? state.value : null
    })
    const { cadence, paceOf } = this.modules.clusters
    engines.rounds.subscribe(() => this.clusters.poll((clusterId) => paceOf(clusterId).restMs))
    cadence.demands.push((clusterId) => this.clusters.cluster(clusterId)?.isQuiesced === false)
    this.modules.clusters.hooks.poll.register(
      (clusterId) => this.clusters.cluster(clusterId)?.refresh() ?? engines.engines.observeAll(clusterId),
    )
    alerting.hooks.lab.register((clusterId) => this.clusters.cluster(clusterId)?.state() ?? null)
  }
}
