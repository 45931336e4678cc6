/** The part of the composition root that joins managed clusters to the other domains. */
import type { ClusterInfo } from '../../contract/clusters'
import type { LoadState } from '../../contract/load'
import type { ManagedClusterState } from '../../contract/managed'
import type { NodeObservation } from '../../core/observation'
import { createTopic } from '../../wire/topic'
import { nodeExitEvent, operationEvents, type Recorder } from './clusters'
import { conflictHandlers } from './managed/conflicts'
import type { ConsistencyTests } from './managed/consistency-test'
import { openConsistencyTests } from './managed/consistency-test/handlers'
import type { DataDirectory } from './platform/data-directory'
import type { Live } from './clusters/live'
import { ManagedClusters, type ClusterFile } from './managed'
import { ManagedCommands } from './managed/commands'
import {
  changeEvents,
  createManagedCluster,
  loadHandlers,
  managedClusterHandlers,
  resolveMemberHost,
  startAndReport,
  type ManagedHandlersOptions,
} from './managed/handlers'
import { resumeInterrupted } from './managed/interrupted'
import { registerManagedClusters } from './managed/registry-sync'
import { shardHandlers } from './managed/shards/handlers'
import { operableManagedCluster } from './managed/verbs'
import type { Operations } from './operations'
import { isReadOnly, runsForCommand, type ConsoleOptions } from './options'
import type { Placements } from './clusters/placement'
import { transactionHandlers } from './managed/transactions'

const FIRST_CLUSTER = { name: 'Local cluster', nodes: 3 }

interface Ports extends Pick<
  ManagedHandlersOptions,
  'hosts' | 'registry' | 'notices' | 'onConnectRequested' | 'onDeleted'
> {
  readonly options: ConsoleOptions
  readonly directory: DataDirectory
  readonly live: Live
  /** Adds what only the console knows. */
  readonly annotate: (observation: NodeObservation) => NodeObservation
  readonly recorder: Recorder
  readonly placements: Placements
  readonly operations: () => Operations
}

export class ManagedService {
  readonly clusters: ManagedClusters
  private readonly ports: Ports
  private readonly context: ManagedHandlersOptions
  private readonly consistencyTests: ConsistencyTests
  /** The last published state of each cluster. */
  private readonly lastStates = new Map<string, ManagedClusterState>()

  constructor(ports: Ports) {
    const { options, directory, hosts, live, recorder, placements } = ports
    const expectMembers = (clusterId: string): void => placements.expect(clusterId, this.clusters.expected(clusterId))
    this.ports = ports
    this.clusters = new ManagedClusters({
      directory: directory.file('sandboxes'),
      isReadOnly: directory.isReadOnly,
      hostOf: ({ host }) => hosts.of(host),
      log: options.log,
      nowMs: options.nowMs,
      zoneOf: (clusterId, { nodeId, host }) => placements.zoneOf(clusterId, nodeId, host?.name),
      onObservation: (observation) => live.observe(ports.annotate(observation)),
      onState: (state) => this.onState(state),
      onMembers: expectMembers,
      onStarted: async (clusterId) => {
        const cluster = this.clusters.cluster(clusterId)
        if (cluster) await resumeInterrupted(cluster, ports.operations())
      },
      onLoadState: (state) => this.context.loads.publish(state),
      onLoadSample: (clusterId, sample) => recorder.loadSample(clusterId, sample),
    })
    this.context = {
      ...ports,
      managed: this.clusters,
      commandsOf: ({ name }) => new ManagedCommands(this.clusters, ports.operations(), name),
      states: createTopic<ManagedClusterState>(),
      loads: createTopic<LoadState>(),
      nowMs: options.nowMs,
      onEvent: (event) => recorder.event(event),
      onCreated: expectMembers,
      onDeleted: (clusterId) => {
        this.lastStates.delete(clusterId)
        ports.onDeleted(clusterId)
      },
    }
    this.consistencyTests = openConsistencyTests(this.context, live, recorder.health)
  }

  handlers() {
    return {
      ...conflictHandlers(this.context),
      ...transactionHandlers(this.context),
      ...managedClusterHandlers(this.context),
      ...shardHandlers(this.context),
      ...loadHandlers(this.context),
      ...this.consistencyTests.handlers,
    }
  }

  operable(info: ClusterInfo): ReturnType<typeof operableManagedCluster> {
    return operableManagedCluster(info, () => this.ports.live.view(info.id), {
      managed: this.clusters,
      events: changeEvents(info.id, this.context),
      resolveHost: (host) => resolveMemberHost(host, { clusterId: info.id }, this.context),
    })
  }

  /** Reads the clusters' folders and lists them. Starts nothing. */
  async load(): Promise<readonly ClusterFile[]> {
    this.ports.operations().subscribe((run) => this.clusters.cluster(run.plan.clusterId)?.operations.follow(run))
    const found = await this.clusters.load()
    registerManagedClusters(found, {
      ...this.context,
      onUnreadable: (clusterId) => this.ports.live.expected(clusterId, []),
    })
    return found.files
  }

  /** Starts the clusters that were running, or at the first start of the app a new one. */
  async resume(
    files: readonly ClusterFile[],
    { isFirstStart, resumeSandboxes }: { readonly isFirstStart: boolean; readonly resumeSandboxes: boolean },
  ): Promise<void> {
    const { options, registry } = this.ports
    if (isFirstStart && options.firstCluster && registry.list().length === 0) return this.createFirstCluster()
    // Clusters on remote hosts are always resumed, because they never stopped running.
    const resumesLocal = resumeSandboxes && !runsForCommand(options.mode)
    await Promise.all(
      files
        .filter(({ running, nodes }) => running && (resumesLocal || nodes.some(({ host }) => host !== undefined)))
        .map(({ clusterId }) => this.start(clusterId)),
    )
  }

  async close(): Promise<void> {
    await this.consistencyTests.close()
    await this.clusters.close()
  }

  private start(clusterId: string): Promise<unknown> {
    const { mode, startsNoMember } = this.ports.options
    return isReadOnly(mode) || startsNoMember === true
      ? this.clusters.attachReadOnly(clusterId)
      : startAndReport(clusterId, this.context)
  }

  private async createFirstCluster(): Promise<void> {
    const created = await createManagedCluster(FIRST_CLUSTER, this.context)
    if (created.ok) await this.start(created.value.id)
    else
      this.ports.notices.raise('first-cluster', 'warning', 'notice.sandbox-not-started', {
        cluster: FIRST_CLUSTER.name,
        reason: created.error.message,
      })
  }

  private onState(state: ManagedClusterState): void {
    const { options, recorder, registry } = this.ports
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
}
