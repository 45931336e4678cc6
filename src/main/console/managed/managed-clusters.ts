/** All managed clusters of a data directory. */
import path from 'node:path'
import { fail, ok, t, type Result } from '#core/base'
import type { LoadSettings } from '#contract/load'
import type { OptionsPlan, ManagedClusterState } from '#contract/managed'
import type { ProtocolName } from '#managed/core/machine'
import type { ProtocolOptions } from '#managed/core/protocols'
import type { ExpectedMember } from '#core/observation'
import { planOptions, type PlanCode } from './options-plan'
import { setOperationLock, withLifecycleLock } from './locks'
import { cleanUpCluster, formerHostsOf } from './cleanup'
import { Cluster } from './cluster'
import {
  clusterFolder,
  hostsOf,
  readClusterFiles,
  readOnlyFolder,
  writeClusterFile,
  type ClusterFile,
  type FoundClusters,
} from './cluster-file'
import { provisionCluster, planCluster, type Placement } from './create'
import {
  ManifestStore,
  findAdoptable,
  saveAdopted,
  withSshConfig,
  remoteHostsOf,
  type AdoptCode,
  type AdoptableCluster,
  type HostVisitor,
} from './manifests'
import { createLoadGenerator } from './client-processes'
import { Activity } from './activity'
import { MANAGED_LIMITS } from './limits'
import type { LifecycleCode } from './node'
import type { Host, HostSpec, HostCode } from '../hosts'
import { withTimeoutOr } from '../platform/time/with-timeout'
import type { ManagedClustersOptions } from './dependencies'
import { transferToPreferredLeader } from './preferred-leader'
import { forceViewChangesForRebuild } from './rebuild'
import { trackRunningPlan } from './shards/change'
import type { LoadGenerator } from './lab'
import { waitUntil } from '../platform/time/wait'

interface ClusterEntry {
  readonly cluster: Cluster
  readonly load: LoadGenerator
  /** Its manifests, stored on its hosts for other consoles. */
  readonly copies: ManifestStore
  /** Latest revision known to this console. */
  revision: number
  /** True if another console has removed it from its hosts. */
  isGone: boolean
  /** When the manifests were last checked for changes by other consoles. */
  checkedAtMs: number
  following: Promise<boolean> | null
  /** True if this console has just created or adopted it, so no other console has changed it before its start. */
  isNew: boolean
  /** The latest write of its cluster file. */
  writing: Promise<Result<null, HostCode>>
}

/** Resolves once the changes are visible to other consoles, or after a timeout. */
const awaitPublished = ({ writing, copies }: ClusterEntry): Promise<void> =>
  withTimeoutOr(
    writing.then(() => copies.flushed()),
    MANAGED_LIMITS.claimTimeoutMs,
    undefined,
  )

const shuttingDownError = () => fail('start-failed', t`The console is being stopped.`)

export type NotManagedCode = 'not-a-sandbox'

/** Returns the error that explains why a cluster has no entry. */
function notManagedError(clusterId: string, unreadable: FoundClusters['unreadable']): Result<never, NotManagedCode> {
  const found = unreadable.find(({ directory }) => path.basename(directory) === clusterId)
  return found
    ? fail(
        'not-a-sandbox',
        found.reason,
        t`Use a console that can read ${found.directory}. Nothing in that directory was changed.`,
      )
    : fail('not-a-sandbox', t`This is not a local cluster.`)
}

export class ManagedClusters {
  private readonly options: ManagedClustersOptions
  private readonly entries = new Map<string, ClusterEntry>()
  private readonly running = new Set<string>()
  /** Clusters that this console observes but has not started. */
  private readonly readOnlyClusters = new Set<string>()
  private unreadable: FoundClusters['unreadable'] = []
  private creating = 0
  private closed = false

  constructor(options: ManagedClustersOptions) {
    this.options = options
  }

  /** Loads the stored clusters without starting them. */
  async load(): Promise<FoundClusters> {
    const found = await readClusterFiles(this.options.directory)
    for (const file of found.files) this.register(file)
    this.unreadable = found.unreadable
    return found
  }

  readonly notManaged = (clusterId: string) => notManagedError(clusterId, this.unreadable)

  has(clusterId: string): boolean {
    return this.entries.has(clusterId)
  }

  async create(
    name: string,
    count: number,
    protocol: ProtocolName = 'raft',
    options?: ProtocolOptions,
    placement: Placement = {},
  ): Promise<Result<ClusterFile, 'too-many' | LifecycleCode>> {
    if (this.closed) return shuttingDownError()
    if (this.entries.size + this.creating >= MANAGED_LIMITS.clustersMax) {
      return fail(
        'too-many',
        t`There are already ${MANAGED_LIMITS.clustersMax} local clusters.`,
        t`Delete one that is no longer needed.`,
      )
    }
    this.creating += 1
    try {
      const planned = await planCluster({ name, count, protocol, options, ...placement }, this.options, this.files())
      if (!planned.ok) return planned
      const provisioned = await provisionCluster(planned.value, this.options)
      if (provisioned.ok) this.register(provisioned.value, true)
      else if ((await cleanUpCluster(planned.value, this.options)).ok) await this.uninstallUnusedHosts(planned.value)
      return provisioned
    } finally {
      this.creating -= 1
      // A host daemon with no members and no consoles uninstalls itself.
      if (this.creating === 0) for (const host of this.unusedHosts(placement.places ?? [])) host.close()
    }
  }

  /**
   * Adopts a cluster from the manifests that another console left on its hosts. If `name` is null, the given host must
   * have exactly one cluster.
   */
  async adoptFromHost(
    spec: HostSpec,
    name: string | null,
    visit?: HostVisitor,
  ): Promise<Result<ClusterFile, AdoptCode | 'name-taken'>> {
    const found = await findAdoptable(spec, name, this.options.hostOf, visit)
    if (!found.ok) return found
    const { clusterId, name: clusterName } = found.value.file
    if (this.entries.has(clusterId)) return fail('name-taken', t`${clusterName} is already managed by this console.`)
    const saved = await saveAdopted(clusterFolder(this.options.directory, clusterId), found.value)
    if (saved.ok) this.register(saved.value, saved.value.running)
    return saved
  }

  /** Returns the cluster's entry after applying changes made by other consoles. */
  private async syncedEntry(clusterId: string): Promise<ClusterEntry | undefined> {
    const known = this.entries.get(clusterId)
    if (known?.isNew === false) await this.sync(known)
    if (known !== undefined) known.isNew = false
    return this.entries.get(clusterId)
  }

  private sync(entry: ClusterEntry): Promise<boolean> {
    return (entry.following ??= this.applyRemoteChanges(entry).finally(() => (entry.following = null)))
  }

  /** Like `sync`, then reattaches to the members if the cluster changed. */
  private async syncAndReattach(entry: ClusterEntry): Promise<boolean> {
    const { clusterId } = entry.cluster.file
    const isNew = await this.sync(entry)
    if (isNew && !entry.isGone && this.running.has(clusterId)) void this.reattach(clusterId)
    return isNew
  }

  /** Applies changes made by another console. Returns true if there were any. */
  private async applyRemoteChanges(entry: ClusterEntry): Promise<boolean> {
    const { cluster, load, copies } = entry
    const { clusterId, name } = cluster.file
    const updated = await copies.fetchNewer({ ...cluster.file, revision: entry.revision })
    entry.isGone = updated === 'removed'
    if (updated === null || this.closed || this.entries.get(clusterId) !== entry) return false
    await Promise.all([load.stop(), entry.writing])
    if (updated === 'removed') {
      await Promise.all([cluster.stop(), this.saveRunning(entry, false)])
      return true
    }
    const saved = await this.replace(entry, {
      ...updated,
      file: { ...updated.file, unreached: [...formerHostsOf(cluster.file)] },
    })
    if (!saved.ok)
      this.options.log.warn(
        `Another console has changed ${name}, and this one could not save the change: ${saved.error.message}`,
      )
    return saved.ok
  }

  /** Replaces the local cluster with a changed version. The caller must reattach to its members. */
  private async replace(
    { cluster }: ClusterEntry,
    updated: AdoptableCluster,
  ): Promise<Result<ClusterFile, LifecycleCode>> {
    const { clusterId } = cluster.file
    const saved = await saveAdopted(cluster.options.home, updated)
    if (!saved.ok) return saved
    // A plan that is only tracked is found again in the new cluster.
    if (cluster.operations.current === null) cluster.operations.show(null)
    cluster.stopPolling()
    this.running.delete(clusterId)
    this.register(updated.file)
    this.options.onMembers(clusterId)
    return saved
  }

  /** Sets the SSH configuration used to reach the cluster's hosts. */
  async setSshConfig(clusterId: string, config: string): Promise<Result<null, NotManagedCode | LifecycleCode>> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.notManaged(clusterId)
    if (remoteHostsOf(entry.cluster.file).every((spec) => spec.config === config)) return ok(null)
    await entry.writing
    const running = this.running.has(clusterId)
    const moved = await this.replace(entry, {
      file: withSshConfig({ ...entry.cluster.file, running, revision: entry.revision }, config),
      secrets: {},
    })
    return !moved.ok ? moved : running ? this.reattach(clusterId) : ok(null)
  }

  private reattach(clusterId: string): Promise<Result<null, LifecycleCode | NotManagedCode>> {
    return this.readOnlyClusters.has(clusterId) ? this.attachReadOnly(clusterId) : this.start(clusterId)
  }

  /**
   * Observes a cluster running on remote hosts. Members that are down stay down, and an interrupted operation is not
   * resumed.
   */
  async attachReadOnly(clusterId: string): Promise<Result<null, NotManagedCode>> {
    this.readOnlyClusters.add(clusterId)
    const entry = await this.syncedEntry(clusterId)
    if (
      entry?.cluster.isIdle === true &&
      this.running.has(clusterId) &&
      !entry.isGone &&
      remoteHostsOf(entry.cluster.file).length > 0
    )
      await entry.cluster.attachReadOnly()
    if (entry?.isGone) await this.uninstallUnusedHosts(entry.cluster.file)
    return entry ? ok(null) : this.notManaged(clusterId)
  }

  /**
   * Runs `work` under the lifecycle lock if other consoles may share the cluster. Uninstalls from its unused hosts if
   * the cluster is gone afterwards.
   */
  private async exclusively(
    clusterId: string,
    work: () => Promise<Result<null, LifecycleCode | NotManagedCode>>,
  ): ReturnType<typeof work> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.notManaged(clusterId)
    const done = await (entry.isNew || remoteHostsOf(entry.cluster.file).length === 0
      ? work()
      : withLifecycleLock(entry.cluster, work))
    if (this.entries.get(clusterId)?.isGone !== false) await this.uninstallUnusedHosts(entry.cluster.file)
    return done
  }

  start(clusterId: string): Promise<Result<null, LifecycleCode | NotManagedCode>> {
    return this.exclusively(clusterId, () => this.startNow(clusterId))
  }

  private async startNow(clusterId: string): Promise<Result<null, LifecycleCode | NotManagedCode>> {
    const entry = await this.syncedEntry(clusterId)
    if (!entry) return this.notManaged(clusterId)
    if (this.closed) return shuttingDownError()
    if (entry.isGone)
      return fail(
        'start-failed',
        t`Another console has removed this cluster from its hosts.`,
        t`Remove the cluster from this console too.`,
      )
    if (entry.cluster.phase === 'stopping')
      return fail(
        'start-failed',
        t`The cluster is still being stopped.`,
        t`Wait until the cluster has stopped, then start it.`,
      )
    if (!this.readOnlyClusters.delete(clusterId) && !entry.cluster.isIdle) return ok(null)
    const { busyError, operation } = entry.cluster.operations
    if (busyError !== null && operation?.kind === 'options' && operation.steps.every(({ step }) => step === 'waiting'))
      return fail(
        'start-failed',
        t`The cluster’s options are being changed.`,
        t`Try starting the cluster again in a moment.`,
      )
    const [persisted, started] = await Promise.all([
      this.saveRunning(entry, true),
      entry.cluster.start().finally(() => this.resume(entry.cluster)),
    ])
    return started.ok ? persisted : started
  }

  /** Resumes whatever an earlier console left unfinished. */
  private async resume(cluster: Cluster): Promise<void> {
    if (cluster.phase !== 'running' || this.closed) return
    const { operations, file } = cluster
    for (const { nodeId, refills } of file.nodes) if (refills) void forceViewChangesForRebuild(cluster, nodeId)
    void transferToPreferredLeader(cluster, () => operations.current?.run.plan.verb !== 'options')
    await (operations.resuming ??= this.options.onStarted(file.clusterId).finally(() => (operations.resuming = null)))
  }

  stop(clusterId: string): Promise<Result<null, LifecycleCode | NotManagedCode>> {
    return this.exclusively(clusterId, () => this.stopNow(clusterId))
  }

  private async stopNow(clusterId: string): Promise<Result<null, LifecycleCode | NotManagedCode>> {
    const entry = await this.syncedEntry(clusterId)
    if (!entry) return this.notManaged(clusterId)
    const [, stopped] = await Promise.all([entry.load.stop(), entry.cluster.stopEverywhere()])
    const persisted = await this.saveRunning(entry, false)
    return stopped.ok ? persisted : stopped
  }

  /** Stops the cluster and removes its folder. */
  remove(clusterId: string): Promise<Result<null, LifecycleCode | NotManagedCode>> {
    return this.exclusively(clusterId, () => this.removeNow(clusterId))
  }

  private async removeNow(clusterId: string): Promise<Result<null, LifecycleCode | NotManagedCode>> {
    const entry = await this.syncedEntry(clusterId)
    if (!entry) return this.notManaged(clusterId)
    await Promise.all([entry.load.stop(), entry.cluster.stopEverywhere()])
    entry.cluster.stopPolling()
    this.entries.delete(clusterId)
    // A write in progress would recreate the folder.
    entry.cluster.operations.close()
    await entry.writing
    await entry.copies.flushed()
    const removed = await cleanUpCluster(entry.cluster.file, this.options)
    if (removed.ok) this.running.delete(clusterId)
    else {
      this.entries.set(clusterId, entry)
      entry.cluster.operations.isClosed = false
      entry.cluster.startPolling()
    }
    return removed
  }

  /** Returns the cluster for direct actions on nodes and links. Changes to the cluster itself are operations. */
  cluster(clusterId: string): Cluster | undefined {
    return this.entries.get(clusterId)?.cluster
  }

  /**
   * Returns the cluster once the member's state is known or the connect grace period ends. A late ping or another
   * console's change briefly makes it unknown.
   */
  async untilNodeVisible(clusterId: string, nodeId: string): Promise<Cluster | undefined> {
    await waitUntil(() => !this.cluster(clusterId)?.unknownStateError([nodeId]), {
      timeoutMs: MANAGED_LIMITS.connectGraceMs,
      intervalMs: MANAGED_LIMITS.changedObserveEveryMs,
    })
    return this.cluster(clusterId)
  }

  loadGenerator(clusterId: string): LoadGenerator | undefined {
    return this.entries.get(clusterId)?.load
  }

  state(clusterId: string): Result<ManagedClusterState, NotManagedCode> {
    const entry = this.entries.get(clusterId)
    return entry ? ok({ ...entry.cluster.state(), ...(entry.isGone && { isGone: true }) }) : this.notManaged(clusterId)
  }

  expected(clusterId: string): readonly ExpectedMember[] {
    return this.entries.get(clusterId)?.cluster.expected() ?? []
  }

  /** Closes the connection to a host, unless a cluster has a member there. */
  closeIfUnused(host: HostSpec): void {
    this.unusedHosts([host])[0]?.close()
  }

  /** Resolves once the cluster file holds the changes so far. */
  async saved(clusterId: string): Promise<void> {
    await this.entries.get(clusterId)?.writing
  }

  async planOptions(
    clusterId: string,
    requested: ProtocolOptions,
  ): Promise<Result<OptionsPlan, NotManagedCode | PlanCode>> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.notManaged(clusterId)
    const planned = await planOptions(entry.cluster, requested)
    return planned.ok ? ok(planned.value.plan) : planned
  }

  async startLoad(
    clusterId: string,
    settings: LoadSettings,
  ): Promise<Result<null, NotManagedCode | 'not-running' | 'start-failed'>> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.notManaged(clusterId)
    if (entry.cluster.phase === 'stopped' || entry.cluster.phase === 'stopping')
      return fail('not-running', t`The cluster is not running.`, t`Start the cluster first.`)
    return entry.load.start(settings)
  }

  /** Polls every node. */
  poll(restMsOf?: (clusterId: string) => number): void {
    for (const [clusterId, entry] of this.closed ? [] : this.entries) {
      entry.cluster.poll(restMsOf?.(clusterId))
      trackRunningPlan(entry.cluster)
      if (entry.isGone || performance.now() - entry.checkedAtMs < MANAGED_LIMITS.copyLookEveryMs) continue
      entry.checkedAtMs = performance.now()
      if (entry.cluster.operations.busyError === null)
        void this.syncAndReattach(entry).then(() =>
          entry.isGone ? this.uninstallUnusedHosts(entry.cluster.file) : undefined,
        )
    }
  }

  /** Stops all local processes. Each cluster's stored `running` flag is left unchanged. */
  async close(): Promise<void> {
    this.closed = true
    await Promise.all(
      [...this.entries.values()].map(async (entry) => {
        entry.cluster.operations.close()
        await Promise.all([
          entry.load.stop(MANAGED_LIMITS.closeTimeoutMs),
          entry.cluster.detach(MANAGED_LIMITS.closeTimeoutMs),
        ])
        entry.cluster.stopPolling()
        await entry.writing
        await withTimeoutOr(entry.copies.flushed(), MANAGED_LIMITS.closeTimeoutMs, undefined)
      }),
    )
  }

  private files(): readonly ClusterFile[] {
    return [...this.entries.values()].map(({ cluster }) => cluster.file)
  }

  /** Returns those of the given hosts on which no cluster has a member. */
  private unusedHosts(places: readonly HostSpec[]): readonly Host[] {
    const { hostOf } = this.options
    const needed = [...this.entries.values()].flatMap(({ cluster, isGone }) =>
      isGone ? [] : hostsOf(cluster.file, hostOf),
    )
    return [...new Set(places.map((host) => hostOf({ nodeId: '', host })))].filter((host) => !needed.includes(host))
  }

  private async uninstallUnusedHosts(gone: ClusterFile): Promise<void> {
    await Promise.all(this.unusedHosts(gone.nodes.flatMap(({ host }) => host ?? [])).map((host) => host.uninstall()))
  }

  private register(file: ClusterFile, isNew = false): void {
    const { clusterId } = file
    const { directory, hostOf, zoneOf, log, nowMs, onObservation, onState } = this.options
    const folder = clusterFolder(directory, clusterId)
    const home = this.options.isReadOnly === true ? readOnlyFolder(folder) : folder
    const current = (): Cluster => this.cluster(clusterId) ?? cluster
    const activity =
      this.cluster(clusterId)?.operations ??
      new Activity({
        isSharded: file.shards !== undefined,
        onChange: () => onState(current().state()),
        setLock: (isHeld) => setOperationLock(current(), isHeld),
      })
    const cluster: Cluster = new Cluster({
      file,
      activity,
      home,
      hostOf,
      zoneOf,
      log,
      nowMs,
      onObservation,
      onState: () => onState(cluster.state()),
      onNodes: () => this.nodesChanged(clusterId),
      write: () => this.write(entry, () => true),
      syncFromManifests: () => this.syncAndReattach(entry),
      awaitPublished: () => awaitPublished(this.entries.get(clusterId) ?? entry),
      clusters: () => this.files(),
    })
    const load = createLoadGenerator(cluster, this.options)
    const entry: ClusterEntry = {
      cluster,
      load,
      copies: new ManifestStore({ home, hostOf, log }),
      revision: file.revision ?? 0,
      isGone: false,
      checkedAtMs: performance.now(),
      isNew,
      following: null,
      writing: Promise.resolve(ok(null)),
    }
    this.entries.set(clusterId, entry)
    cluster.startPolling()
    if (file.running) this.running.add(clusterId)
  }

  private nodesChanged(clusterId: string): void {
    const entry = this.entries.get(clusterId)
    if (!entry) return
    entry.load.membersChanged()
    this.options.onMembers(clusterId)
    void this.write(entry, () => true).then((written) => {
      if (!written.ok) this.options.log.error(`The nodes of ${clusterId} could not be saved: ${written.error.message}`)
    })
  }

  private saveRunning(entry: ClusterEntry, running: boolean): Promise<Result<null, LifecycleCode>> {
    const { clusterId } = entry.cluster.file
    return this.write(
      entry,
      () => {
        if (this.running.has(clusterId) === running) return false
        if (running) this.running.add(clusterId)
        else this.running.delete(clusterId)
        return true
      },
      true,
    )
  }

  /**
   * Writes the cluster file. Writes are serialized, because they share a temporary file and the last must win. `change`
   * returns whether there is anything to write. State learned from the members (`isOwn` false) is not published, since
   * every console observes it itself.
   */
  private write(
    entry: ClusterEntry,
    change: () => boolean,
    isOwn = entry.cluster.operations.isLocked,
  ): ClusterEntry['writing'] {
    const written = entry.writing.then(async () => {
      const { file } = entry.cluster
      const { clusterId } = file
      const wasRunning = this.running.has(clusterId)
      if (this.entries.get(clusterId) !== entry || !change()) return ok(null)
      if (isOwn) entry.revision += 1
      const next = { ...file, running: this.running.has(clusterId), revision: entry.revision }
      const result = await writeClusterFile(entry.cluster.options.home, next)
      if (!result.ok) {
        if (wasRunning) this.running.add(clusterId)
        else this.running.delete(clusterId)
      } else if (isOwn && !entry.isGone) await entry.copies.publish(next)
      return result
    })
    entry.writing = written
    return written
  }
}
