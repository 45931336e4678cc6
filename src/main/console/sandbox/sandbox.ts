/** The domain: all local clusters of a data directory. */
import { setTimeout as sleep } from 'node:timers/promises'
import { fail, ok, type Result } from '../../../core/base'
import type { LoadSettings } from '../../../contract/load'
import type { Operation } from '../../../contract/operations'
import type { OptionsPlan, OptionsRefusal, SandboxMemberChange, SandboxState } from '../../../contract/sandbox'
import type { ProtocolName } from '../../../core/machine'
import type { ProtocolOptions } from '../../../core/protocols'
import type { ExpectedMember } from '../../../core/observation'
import { planOptions, type OptionsCode, type PlanCode } from './change-options'
import { inTurn } from './claims'
import { clearCluster, formerPlaces } from './clearing'
import { Cluster } from './cluster'
import {
  homeOf,
  hostsOf,
  readClusterFiles,
  writeClusterFile,
  type ClusterFile,
  type FoundClusters,
} from './cluster-file'
import { makeFiles, planCluster, type Placement } from './creating'
import { Copies, findLeft, keepLeft, movedTo, placesOf, type AttachCode, type LeftCluster, type Visit } from './copies'
import { loadFor } from './cluster-load'
import { ending, notHere, published, type Entry, type Missing } from './entry'
import { goOn } from './going-on'
import { SANDBOX_LIMITS } from './limits'
import type { Load } from './load'
import type { MemberCode } from './joining'
import { changeMembers, transferLeadership, type TransferCode } from './membership'
import type { LifeCode } from './node'
import type { Host, Place } from '../hosts'
import { orAfter } from '../time/or-after'
import type { SandboxOptions } from './owner'
import { recoverCluster, type RecoverCode, type Recovered } from './recovery'
import { restartTerms, type RestartTermsCode } from './restart-terms'
import { beginRollout, beginUpgrade } from './rollout'
import { showRunningPlan } from './shards/change'

export class Sandbox {
  private readonly options: SandboxOptions
  private readonly entries = new Map<string, Entry>()
  private readonly running = new Set<string>()
  /** Clusters that this console observes and has not started. */
  private readonly lookedAt = new Set<string>()
  private unreadable: FoundClusters['unreadable'] = []
  private creating = 0
  private closed = false

  constructor(options: SandboxOptions) {
    this.options = options
  }

  /** Reads what is remembered. Starts nothing. */
  async load(): Promise<FoundClusters> {
    const found = await readClusterFiles(this.options.directory)
    for (const file of found.files) this.adopt(file)
    this.unreadable = found.unreadable
    return found
  }

  readonly missing = (clusterId: string) => notHere(clusterId, this.unreadable)

  has(clusterId: string): boolean {
    return this.entries.has(clusterId)
  }

  async create(
    name: string,
    count: number,
    protocol: ProtocolName = 'raft',
    options?: ProtocolOptions,
    placement: Placement = {},
  ): Promise<Result<ClusterFile, 'too-many' | LifeCode>> {
    if (this.closed) return ending()
    if (this.entries.size + this.creating >= SANDBOX_LIMITS.clustersMax) {
      return fail(
        'too-many',
        `There are ${SANDBOX_LIMITS.clustersMax} local clusters already.`,
        'Delete one that is no longer needed.',
      )
    }
    this.creating += 1
    try {
      const planned = await planCluster({ name, count, protocol, options, ...placement }, this.options, this.files())
      if (!planned.ok) return planned
      const made = await makeFiles(planned.value, this.options)
      if (made.ok) this.adopt(made.value, true)
      else if ((await clearCluster(planned.value, this.options)).ok) await this.leaveHosts(planned.value)
      return made
    } finally {
      this.creating -= 1
      // A keeper without members and consoles removes itself.
      if (this.creating === 0) for (const host of this.unneeded(placement.places ?? [])) host.close()
    }
  }

  /**
   * Takes up what another console left on the cluster's hosts. `name` null: the only cluster on the host that is named.
   */
  async attach(
    place: Place,
    name: string | null,
    visit?: Visit,
  ): Promise<Result<ClusterFile, AttachCode | 'name-taken'>> {
    const found = await findLeft(place, name, this.options.hostOf, visit)
    if (!found.ok) return found
    const { clusterId, name: called } = found.value.file
    if (this.entries.has(clusterId)) return fail('name-taken', `${called} is at this console already.`)
    const kept = await keepLeft(homeOf(this.options.directory, clusterId), found.value)
    if (kept.ok) this.adopt(kept.value, kept.value.running)
    return kept
  }

  /** Returns the cluster as the console left it that changed it last. */
  private async current(clusterId: string): Promise<Entry | undefined> {
    const known = this.entries.get(clusterId)
    if (known?.isNew === false) await this.follow(known)
    if (known !== undefined) known.isNew = false
    return this.entries.get(clusterId)
  }

  private follow(entry: Entry): Promise<boolean> {
    return (entry.following ??= this.takeOver(entry).finally(() => (entry.following = null)))
  }

  /** Like `follow`. The members of a changed cluster are then taken up again. */
  private async keepUp(entry: Entry): Promise<boolean> {
    const { clusterId } = entry.cluster.file
    const isNew = await this.follow(entry)
    if (isNew && !entry.isGone && this.running.has(clusterId)) void this.takeUpAgain(clusterId)
    return isNew
  }

  /** Takes over what another console has made of the cluster meanwhile. Returns whether there was anything. */
  private async takeOver(entry: Entry): Promise<boolean> {
    const { cluster, load, copies } = entry
    const { clusterId, name } = cluster.file
    const left = await copies.look({ ...cluster.file, revision: entry.revision })
    entry.isGone = left === 'removed'
    if (left === null || this.closed || this.entries.get(clusterId) !== entry) return false
    await Promise.all([load.stop(), entry.writing])
    if (left === 'removed') {
      await Promise.all([cluster.stop(), this.remember(entry, false)])
      return true
    }
    const kept = await this.replace(entry, {
      ...left,
      file: { ...left.file, unreached: [...formerPlaces(cluster.file)] },
    })
    if (!kept.ok)
      this.options.log.warn(
        `Another console has changed ${name}, and this one could not keep the change: ${kept.error.message}`,
      )
    return kept.ok
  }

  /** Puts a changed cluster in the place of the one that is here. Its members have to be taken up again. */
  private async replace({ cluster }: Entry, left: LeftCluster): Promise<Result<ClusterFile, LifeCode>> {
    const { clusterId } = cluster.file
    const kept = await keepLeft(cluster.options.home, left)
    if (!kept.ok) return kept
    await cluster.operations.close()
    cluster.unobserve()
    this.running.delete(clusterId)
    this.adopt(left.file)
    this.options.onMembers(clusterId)
    return kept
  }

  /** The hosts of a cluster are reached by this SSH configuration from now on. */
  async moveTo(clusterId: string, config: string): Promise<Result<null, Missing | LifeCode>> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.missing(clusterId)
    if (placesOf(entry.cluster.file).every((place) => place.config === config)) return ok(null)
    await entry.writing
    const running = this.running.has(clusterId)
    const moved = await this.replace(entry, {
      file: movedTo({ ...entry.cluster.file, running, revision: entry.revision }, config),
      secrets: {},
    })
    return !moved.ok ? moved : running ? this.takeUpAgain(clusterId) : ok(null)
  }

  private takeUpAgain(clusterId: string): Promise<Result<null, LifeCode | Missing>> {
    return this.lookedAt.has(clusterId) ? this.look(clusterId) : this.start(clusterId)
  }

  /**
   * Observes a cluster that runs on other hosts. Members that are down stay down, and an interrupted operation waits.
   */
  async look(clusterId: string): Promise<Result<null, Missing>> {
    this.lookedAt.add(clusterId)
    const entry = await this.current(clusterId)
    if (
      entry?.cluster.isIdle === true &&
      this.running.has(clusterId) &&
      !entry.isGone &&
      placesOf(entry.cluster.file).length > 0
    )
      await entry.cluster.look()
    if (entry?.isGone) await this.leaveHosts(entry.cluster.file)
    return entry ? ok(null) : this.missing(clusterId)
  }

  /** Waits for other consoles, if the cluster can have any. Leaves its hosts if it is gone afterwards. */
  private async alone(
    clusterId: string,
    work: () => Promise<Result<null, LifeCode | Missing>>,
  ): ReturnType<typeof work> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.missing(clusterId)
    const done = await (entry.isNew || placesOf(entry.cluster.file).length === 0 ? work() : inTurn(entry.cluster, work))
    if (this.entries.get(clusterId)?.isGone !== false) await this.leaveHosts(entry.cluster.file)
    return done
  }

  start(clusterId: string): Promise<Result<null, LifeCode | Missing>> {
    return this.alone(clusterId, () => this.startNow(clusterId))
  }

  private async startNow(clusterId: string): Promise<Result<null, LifeCode | Missing>> {
    const entry = await this.current(clusterId)
    if (!entry) return this.missing(clusterId)
    if (this.closed) return ending()
    if (entry.isGone)
      return fail('start-failed', 'Another console has removed this cluster from its hosts.', 'Remove it here too.')
    if (entry.cluster.phase === 'stopping')
      return fail('start-failed', 'The cluster is still being stopped.', 'Start it once it has stopped.')
    if (!this.lookedAt.delete(clusterId) && !entry.cluster.isIdle) return ok(null)
    const { refusal, operation } = entry.cluster.operations
    if (refusal !== null && operation?.kind === 'options' && operation.steps.every(({ step }) => step === 'waiting'))
      return fail('start-failed', 'Its options are being changed at this moment.', 'Start it again in a moment.')
    const [remembered, started] = await Promise.all([this.remember(entry, true), entry.cluster.start()])
    await goOn(entry.cluster)
    return started.ok ? remembered : started
  }

  stop(clusterId: string): Promise<Result<null, LifeCode | Missing>> {
    return this.alone(clusterId, () => this.stopNow(clusterId))
  }

  private async stopNow(clusterId: string): Promise<Result<null, LifeCode | Missing>> {
    const entry = await this.current(clusterId)
    if (!entry) return this.missing(clusterId)
    const [, stopped] = await Promise.all([entry.load.stop(), entry.cluster.stopEverywhere()])
    const remembered = await this.remember(entry, false)
    return stopped.ok ? remembered : stopped
  }

  /** Stops it and removes its folder. */
  remove(clusterId: string): Promise<Result<null, LifeCode | Missing>> {
    return this.alone(clusterId, () => this.removeNow(clusterId))
  }

  private async removeNow(clusterId: string): Promise<Result<null, LifeCode | Missing>> {
    const entry = await this.current(clusterId)
    if (!entry) return this.missing(clusterId)
    await Promise.all([entry.load.stop(), entry.cluster.stopEverywhere()])
    entry.cluster.unobserve()
    this.entries.delete(clusterId)
    // A write that is under way would bring the folder back.
    await Promise.all([entry.writing.then(() => entry.copies.settled()), entry.cluster.operations.close()])
    const removed = await clearCluster(entry.cluster.file, this.options)
    if (removed.ok) this.running.delete(clusterId)
    else {
      this.entries.set(clusterId, entry)
      entry.cluster.observe()
    }
    return removed
  }

  /** Its nodes and links are acted on directly; what changes the cluster itself goes through this domain. */
  cluster(clusterId: string): Cluster | undefined {
    return this.entries.get(clusterId)?.cluster
  }

  /**
   * Returns the cluster once the member is in sight, or the time to connect is over. A late ping, or another console's
   * change, hides it for a moment.
   */
  async untilSeen(clusterId: string, nodeId: string): Promise<Cluster | undefined> {
    const endMs = performance.now() + SANDBOX_LIMITS.connectGraceMs
    while (this.cluster(clusterId)?.unseen([nodeId]) && performance.now() < endMs)
      await sleep(SANDBOX_LIMITS.changedObserveEveryMs)
    return this.cluster(clusterId)
  }

  loadOn(clusterId: string): Load | undefined {
    return this.entries.get(clusterId)?.load
  }

  state(clusterId: string): Result<SandboxState, Missing> {
    const entry = this.entries.get(clusterId)
    return entry ? ok({ ...entry.cluster.state(), ...(entry.isGone && { isGone: true }) }) : this.missing(clusterId)
  }

  expected(clusterId: string): readonly ExpectedMember[] {
    return this.entries.get(clusterId)?.cluster.expected() ?? []
  }

  /** Gives the node it was about. */
  async changeMembers(
    clusterId: string,
    change: SandboxMemberChange,
    host?: Place,
  ): Promise<Result<{ readonly nodeId: string }, Missing | MemberCode>> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.missing(clusterId)
    const changed = await changeMembers(entry.cluster, change, host)
    if (!changed.ok && host && entry.cluster.operations.refusal === null) this.unneeded([host])[0]?.close()
    // What the group has agreed to has to be found again after a crash of the console.
    await entry.writing
    return changed
  }

  async transferLeadership(
    clusterId: string,
    to: string | null,
    group?: number,
  ): Promise<Result<null, Missing | TransferCode>> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.missing(clusterId)
    const { refusal, operation } = entry.cluster.operations
    return refusal !== null && operation?.kind === 'options'
      ? { ok: false, error: refusal }
      : transferLeadership(entry.cluster, to, group)
  }

  /** Goes on without the majority, which is given up. */
  async recover(clusterId: string): Promise<Result<Recovered, Missing | RecoverCode>> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.missing(clusterId)
    const recovered = await recoverCluster(entry.cluster)
    await entry.writing
    return recovered
  }

  async restartTerms(clusterId: string): Promise<Result<null, Missing | RestartTermsCode>> {
    const cluster = this.entries.get(clusterId)?.cluster
    return (
      cluster?.operations.start({ kind: 'restart-terms', begin: () => restartTerms(cluster) }) ??
      this.missing(clusterId)
    )
  }

  async planOptions(clusterId: string, wanted: ProtocolOptions): Promise<Result<OptionsPlan, Missing | PlanCode>> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.missing(clusterId)
    const planned = await planOptions(entry.cluster, wanted)
    return planned.ok ? ok(planned.value.plan) : planned
  }

  async setOptions(clusterId: string, wanted: ProtocolOptions): Promise<Result<OptionsPlan, Missing | OptionsCode>> {
    const cluster = this.entries.get(clusterId)?.cluster
    return cluster === undefined ? this.missing(clusterId) : beginRollout(cluster, wanted, () => this.closed)
  }

  /** Restarts the members whose program is not this console's, one at a time. Answers once that has begun. */
  async upgrade(clusterId: string): Promise<Result<null, Missing | OptionsRefusal | LifeCode>> {
    const cluster = this.entries.get(clusterId)?.cluster
    return cluster === undefined ? this.missing(clusterId) : beginUpgrade(cluster)
  }

  /**
   * A change of the options leaves the members that have the new values with them; a replacement takes the new node
   * back.
   */
  async cancel(clusterId: string, kind: Operation['kind']): Promise<Result<null, Missing | 'wrong-state'>> {
    const cluster = this.entries.get(clusterId)?.cluster
    if (!cluster) return this.missing(clusterId)
    await showRunningPlan(cluster)
    return (await cluster.operations.cancel(kind))
      ? ok(null)
      : fail('wrong-state', 'Nothing of this kind is under way.', 'Look at how it ended.')
  }

  async startLoad(
    clusterId: string,
    settings: LoadSettings,
  ): Promise<Result<null, Missing | 'not-running' | 'start-failed'>> {
    const entry = this.entries.get(clusterId)
    if (!entry) return this.missing(clusterId)
    if (entry.cluster.phase === 'stopped' || entry.cluster.phase === 'stopping')
      return fail('not-running', 'The cluster is not running.', 'Start it first.')
    return entry.load.start(settings)
  }

  /** Asks every node what it says. */
  ask(): void {
    for (const entry of this.closed ? [] : this.entries.values()) {
      entry.cluster.ask()
      void showRunningPlan(entry.cluster)
      if (entry.isGone || performance.now() - entry.lookedAtMs < SANDBOX_LIMITS.copyLookEveryMs) continue
      entry.lookedAtMs = performance.now()
      if (entry.cluster.operations.refusal === null)
        void this.keepUp(entry).then(() => (entry.isGone ? this.leaveHosts(entry.cluster.file) : undefined))
    }
  }

  /** Ends all processes of this machine; each cluster is remembered as running or not, as it was. */
  async close(): Promise<void> {
    this.closed = true
    await Promise.all(
      [...this.entries.values()].map(async (entry) => {
        await entry.cluster.operations.close()
        await Promise.all([
          entry.load.stop(SANDBOX_LIMITS.closeTimeoutMs),
          entry.cluster.leave(SANDBOX_LIMITS.closeTimeoutMs),
        ])
        entry.cluster.unobserve()
        await entry.writing
        await orAfter(entry.copies.settled(), SANDBOX_LIMITS.closeTimeoutMs, undefined)
      }),
    )
  }

  private files(): readonly ClusterFile[] {
    return [...this.entries.values()].map(({ cluster }) => cluster.file)
  }

  /** Returns the hosts among these that no cluster has a member on. */
  private unneeded(places: readonly Place[]): readonly Host[] {
    const { hostOf } = this.options
    const needed = [...this.entries.values()].flatMap(({ cluster, isGone }) =>
      isGone ? [] : hostsOf(cluster.file, hostOf),
    )
    return [...new Set(places.map((host) => hostOf({ nodeId: '', host })))].filter((host) => !needed.includes(host))
  }

  private async leaveHosts(gone: ClusterFile): Promise<void> {
    await Promise.all(this.unneeded(gone.nodes.flatMap(({ host }) => host ?? [])).map((host) => host.leave()))
  }

  private adopt(file: ClusterFile, isNew = false): void {
    const { clusterId } = file
    const { directory, hostOf, zoneOf, log, nowMs, onObservation, onState } = this.options
    const home = homeOf(directory, clusterId)
    const cluster: Cluster = new Cluster({
      file,
      home,
      hostOf,
      zoneOf,
      log,
      nowMs,
      onObservation,
      onState: () => onState(cluster.state()),
      onNodes: () => this.nodesChanged(clusterId),
      write: () => this.write(entry, () => true),
      follow: () => this.keepUp(entry),
      published: () => published(this.entries.get(clusterId) ?? entry),
      clusters: () => this.files(),
    })
    const load = loadFor(cluster, this.options)
    const entry: Entry = {
      cluster,
      load,
      copies: new Copies({ home, hostOf, log }),
      revision: file.revision ?? 0,
      isGone: false,
      lookedAtMs: performance.now(),
      isNew,
      following: null,
      writing: Promise.resolve(ok(null)),
    }
    this.entries.set(clusterId, entry)
    cluster.observe()
    if (file.running) this.running.add(clusterId)
  }

  private nodesChanged(clusterId: string): void {
    const entry = this.entries.get(clusterId)
    if (!entry) return
    entry.load.membersChanged()
    this.options.onMembers(clusterId)
    void this.write(entry, () => true).then((written) => {
      if (!written.ok)
        this.options.log.error(`The nodes of ${clusterId} could not be remembered: ${written.error.message}`)
    })
  }

  private remember(entry: Entry, running: boolean): Promise<Result<null, LifeCode>> {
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
   * One write after the other: they share a temporary file, and the last word has to stand. `change` says whether there
   * is anything to write. What is only learnt from the members (`isOwn` false) every console learns by itself.
   */
  private write(
    entry: Entry,
    change: () => boolean,
    isOwn = entry.cluster.operations.refusal !== null,
  ): Entry['writing'] {
    const written = entry.writing.then(async () => {
      const { file } = entry.cluster
      const { clusterId } = file
      const ran = this.running.has(clusterId)
      if (this.entries.get(clusterId) !== entry || !change()) return ok(null)
      if (isOwn) entry.revision += 1
      const next = { ...file, running: this.running.has(clusterId), revision: entry.revision }
      const result = await writeClusterFile(entry.cluster.options.home, next)
      if (!result.ok) {
        if (ran) this.running.add(clusterId)
        else this.running.delete(clusterId)
      } else if (isOwn && !entry.isGone) await entry.copies.leave(next)
      return result
    })
    entry.writing = written
    return written
  }
}
