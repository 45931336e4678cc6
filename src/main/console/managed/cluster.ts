/** A managed cluster: its nodes, and the injection and removal of faults. */
import { randomUUID } from 'node:crypto'
import { bySurface, fail, joined, listed, localize, ok, t, type Result } from '#core/base'
import type { Control, ProtocolName } from '#managed/core/machine'
import { hasConfigurationGroup, optionChanges, PROTOCOLS, type ProtocolOptions } from '#managed/core/protocols'
import { AGENT_LIMITS, type Behaviour, type GroupControl, type PeerAddress } from '#contract/agent'
import type { Fault, ManagedClusterState } from '#contract/managed'
import { STOP_TERM_MS, type ClusterMoment, type ExpectedMember, type NodeObservation } from '#core/observation'
import { factsOfLog, ProgressTracker } from '#core/progress'
import { type HostCode, isHostAccessError, type Host } from '../hosts'
import type { Activity } from './activity'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { changeBothGroups } from './two-group-membership'
import { memberFolder, withLost, withOptions, type ClusterFile, type PlacedMember, hostsOf } from './cluster-file'
import { awaitMajority } from './manifests'
import { type MemberFolder, protectSigningKeys, findAuthority, ensureCredentials } from './credentials'
import { cleanUpMember, formerHostsOf, stopOnHosts } from './cleanup'
import { describeCluster, isUnresponsive, unconfirmedStop } from './cluster-state'
import { ControlRequests, type ControlCode } from './control-requests'
import { DivergenceTracker } from './divergence'
import { reconcileNodes, leadershipOrder } from './leadership'
import { MANAGED_LIMITS } from './limits'
import { Node, type LifecycleCode, type NodeActionCode } from './node'
import { addressOf, buildNodeStart } from './node-config'
import type { ClusterOptions, ClusterContext } from './dependencies'
import { pollRound, NodePoller } from './node-poller'
import { MisbehaviourProofs } from './misbehaviour-proofs'
import { groupIn } from './shards/groups'
import {
  faultsWithout,
  BYZANTINE_FAULT_PREFIX,
  byzantineFaults,
  NODE_FAULT_PREFIX,
  nodeFaults,
  type ActiveByzantineFault,
  type ActiveLinkFault,
  nodesInFault,
  linkRulesFor,
} from './lab'
import { waitUntil } from '../platform/time/wait'

export type NodeAction = 'kill' | 'stop' | 'start' | 'restart' | 'pause' | 'resume'

type FileNode = ClusterFile['nodes'][number]
type WrongState = ReturnType<typeof fail<'wrong-state'>>

export class Cluster {
  readonly options: ClusterOptions
  readonly operations: Activity
  readonly divergence: DivergenceTracker = new DivergenceTracker(this)
  private stored: ClusterFile
  private readonly nodes = new Map<string, { readonly node: Node; readonly poll: NodePoller }>()
  private readonly progress = new ProgressTracker()
  private readonly latest = new Map<string, NodeObservation>()
  private readonly controls = new ControlRequests()
  private faults: readonly ActiveLinkFault[] = []
  private readonly lies = new Map<string, ActiveByzantineFault>()
  private readonly proofs = new MisbehaviourProofs({
    file: () => this.stored,
    updateFile: (file) => this.updateFile(file),
    nowMs: () => this.options.nowMs(),
  })
  private currentPhase: ManagedClusterState['phase'] = 'stopped'

  constructor(options: ClusterOptions) {
    this.options = options
    this.stored = options.file
    this.operations = options.activity
    for (const node of this.stored.nodes) this.nodes.set(node.nodeId, this.createNode(node))
  }

  get file(): ClusterFile {
    return this.stored
  }

  get protocol(): ProtocolName {
    return this.stored.protocol
  }

  /** A cluster left running on remote hosts counts as starting, not stopped, while this console connects to them. */
  get phase(): ManagedClusterState['phase'] {
    return this.currentPhase === 'stopped' && [...this.nodes.values()].some(({ node }) => node.isStateUnknown)
      ? 'starting'
      : this.currentPhase
  }

  /** True if this console neither runs nor observes the members. */
  get isIdle(): boolean {
    return this.currentPhase === 'stopped'
  }

  /** Returns an error if it is unknown whether these members are running, otherwise null. */
  unknownStateError(nodeIds: readonly string[] = [...this.nodes.keys()]): WrongState | null {
    const nodes = nodeIds
      .flatMap((nodeId) => this.node(nodeId) ?? [])
      .filter(({ nodeId, isStateUnknown }) => isStateUnknown || this.latest.get(nodeId)?.reachability === 'tunnel-down')
    if (nodes.length === 0) return null
    const hosts = new Set(nodes.map(({ nodeId, host }) => this.latest.get(nodeId)?.unreachedHost ?? host.name))
    const message = t`The state of ${listed(nodes.map(({ nodeId }) => nodeId))} is unknown: the console cannot reach ${listed([...hosts])}.`
    return fail(
      'wrong-state',
      message,
      joined(
        t`Try again once the connection is back.`,
        bySurface(
          '`quorate ssh-debug HOST` shows where it fails.',
          t`See the Hosts page to find out where the connection is failing.`,
        ),
      ),
    )
  }

  /**
   * Returns the error for a change requested while the phase is not 'running'. `hint` applies if the cluster is known
   * not to be running.
   */
  notRunningError(hint = t`Start the cluster first.`): WrongState {
    return (
      (this.phase === 'starting' ? this.unknownStateError() : null) ??
      fail('wrong-state', t`The cluster is not running.`, hint)
    )
  }

  /** Current addresses of the nodes. */
  get members(): readonly PeerAddress[] {
    return this.stored.nodes.map((each) => addressOf(each, this.options.hostOf))
  }

  folder(nodeId: string): MemberFolder {
    return memberFolder(this.stored, this.placementOf(nodeId), this.options.hostOf)
  }

  private placementOf(nodeId: string): PlacedMember {
    return this.stored.nodes.find((each) => each.nodeId === nodeId) ?? { nodeId }
  }

  state(): ManagedClusterState {
    const nodes = [...this.nodes.values()].map(({ node }) => node)
    return describeCluster(this, nodes, [
      ...this.faults,
      ...byzantineFaults(this.lies),
      ...(this.currentPhase === 'running' ? nodeFaults(nodes) : []),
    ])
  }

  /** Returns the nodes running with options that differ from these. */
  outdated(options: ProtocolOptions = this.stored.options ?? {}): readonly string[] {
    const isOutdated = ({ runsWith }: Node): boolean =>
      runsWith !== null && optionChanges(this.protocol, runsWith, options).length > 0
    return [...this.nodes.values()].flatMap(({ node }) => (isOutdated(node) ? [node.nodeId] : []))
  }

  /** The nodes running an older program version than this console's. */
  get upgradeCandidates(): readonly string[] {
    return [...this.nodes.values()].flatMap(({ node }) => (node.isOutdated ? [node.nodeId] : []))
  }

  /** Saves the options used for all future node starts. Rolls back if the write fails. */
  async saveOptions(options: ProtocolOptions): Promise<Result<null, LifecycleCode>> {
    const before = this.stored.options ?? {}
    this.stored = withOptions(this.stored, options)
    const written = await this.options.write()
    if (!written.ok) this.stored = withOptions(this.stored, before)
    return written
  }

  /** Restarts a node, unless the cluster is stopped meanwhile. */
  async restartRunning(node: Node): Promise<Result<null, NodeActionCode>> {
    await node.stop()
    return this.currentPhase === 'running' ? node.untilReady() : ok(null)
  }

  expected(): readonly ExpectedMember[] {
    return this.stored.nodes.map((each) => ({
      id: each.nodeId,
      name: each.nodeId,
      endpoint: `${this.options.hostOf(each).address}:${each.port}`,
      voter: each.member !== 'learner',
      ...(each.member === 'witness' && { witness: true }),
      ...(each.host && { host: each.host.name }),
    }))
  }

  moment(): ClusterMoment {
    return {
      clusterId: this.stored.clusterId,
      atMs: this.options.nowMs(),
      expected: this.expected(),
      observations: [...this.latest.values()],
    }
  }

  /** Starts publishing observations of each node. Stopped nodes are reported too: their state is known, not stale. */
  startPolling(): void {
    for (const { poll } of this.nodes.values()) poll.start()
  }

  stopPolling(): void {
    for (const { poll } of this.nodes.values()) poll.stop()
  }

  /** Runs one poll round. */
  poll(restMs = 0): void {
    pollRound(
      [...this.nodes.values()].map(({ poll }) => poll),
      restMs,
    )
  }

  /** True while it has no clients and no injected fault, and is not being changed. */
  get isQuiesced(): boolean {
    return (
      [...this.nodes.values()].every(({ poll }) => poll.isIdle) &&
      this.operations.busyError === null &&
      this.state().faults.length === 0
    )
  }

  /** Starts all nodes concurrently. If one fails, the others are left as they are for the operator to inspect. */
  async start(): Promise<Result<null, LifecycleCode>> {
    this.setPhase('starting')
    this.proofs.dropInvalid()
    const results = await startMembers(
      this,
      [...this.nodes.values()].map(({ node }) => node),
    )
    if (this.phase !== 'starting') return fail('start-failed', t`The cluster was stopped while it was starting.`)
    const failed = results.find((result) => !result.ok)
    if (failed && results.every((result) => !result.ok) && !results.some(failedOnHostAccess)) {
      await this.stop()
      return failed
    }
    this.setPhase('running')
    return failed ?? ok(null)
  }

  /** Observes the members running on remote hosts, without starting or changing any. */
  async attachReadOnly(): Promise<void> {
    this.setPhase('starting')
    this.proofs.dropInvalid()
    await awaitMajority([...this.nodes.values()].map(({ node }) => node.start('look')))
    if (this.phase === 'starting') this.setPhase('running')
  }

  /** Stops the local nodes at console shutdown. Remote nodes keep running. */
  async detach(withinMs: number): Promise<void> {
    await Promise.all(
      [...this.nodes.values()].flatMap(({ node }) => (node.outlivesConsole ? [] : [node.stop(withinMs)])),
    )
  }

  get hasLocalMembers(): boolean {
    return [...this.nodes.values()].some(({ node }) => !node.outlivesConsole)
  }

  async stop(): Promise<void> {
    this.setPhase('stopping')
    await Promise.all([...this.nodes.values()].map(({ node }) => node.stop()))
    this.faults = []
    this.lies.clear()
    this.setPhase('stopped')
  }

  /** Stops the cluster and has each host confirm it. */
  async stopEverywhere(): Promise<Result<null, HostCode>> {
    const [, { unreached, stopped }] = await Promise.all([
      withTimeoutOr(this.stop(), MANAGED_LIMITS.clearTimeoutMs, undefined),
      stopOnHosts(this.stored, this.options.hostOf),
    ])
    if (unreached.length > 0 || this.stored.unreached)
      this.updateFile({ ...this.stored, unreached: [...formerHostsOf(this.stored), ...unreached] })
    return stopped
  }

  async act(nodeId: string, action: NodeAction, by?: string): Promise<Result<null, NodeActionCode | 'not-found'>> {
    const node = this.nodes.get(nodeId)?.node
    if (!node) return fail('not-found', t`There is no node ${nodeId} in this cluster.`)
    if (this.currentPhase !== 'running' && this.currentPhase !== 'starting')
      return this.notRunningError(t`Start the cluster first.`)
    const unknownState = action === 'start' ? null : this.unknownStateError([nodeId])
    if (unknownState !== null) return unknownState
    if (action === 'start' && node.state === 'paused') return node.resume()
    if (action !== 'stop' || by === undefined) return node[action]()
    const sinceMs = this.options.nowMs()
    return node.stop(undefined, { by, sinceMs, untilMs: sinceMs + STOP_TERM_MS })
  }

  addFault(fault: Fault): Result<{ readonly faultId: string }, 'too-many' | 'not-found' | 'invalid-input'> {
    if (this.faults.length >= MANAGED_LIMITS.faultsMax) {
      return fail(
        'too-many',
        t`${MANAGED_LIMITS.faultsMax} link faults are already active.`,
        t`Clear some of the faults first.`,
      )
    }
    const unknownNode = nodesInFault(fault).find((each) => !this.nodes.has(each))
    if (unknownNode !== undefined) return fail('not-found', t`There is no node ${unknownNode} in this cluster.`)
    if (fault.kind === 'link' && fault.from === fault.to)
      return fail('invalid-input', t`A link must connect two different nodes.`)
    const active: ActiveLinkFault = { id: `fault-${randomUUID()}`, fault, sinceMs: this.options.nowMs() }
    this.setFaults([...this.faults, active])
    return ok({ faultId: active.id })
  }

  /**
   * Sets a node's Byzantine behaviour. It persists across restarts, until reset to `honest` or the cluster is stopped.
   */
  setBehaviour(
    nodeId: string,
    behaviour: Behaviour,
  ): Result<null, 'not-found' | 'protocol-unsupported' | 'wrong-state'> {
    const node = this.nodes.get(nodeId)?.node
    if (!node) return fail('not-found', t`There is no node ${nodeId} in this cluster.`)
    if (!PROTOCOLS[this.protocol].toleratesByzantine)
      return fail(
        'protocol-unsupported',
        t`Only members of a PBFT cluster can be made Byzantine: the other protocols assume honest members.`,
        t`Create a PBFT cluster to see how it tolerates Byzantine faults.`,
      )
    if (this.currentPhase !== 'running') return this.notRunningError(t`Start the cluster first.`)
    if (behaviour === 'honest') this.lies.delete(nodeId)
    else this.lies.set(nodeId, { lie: behaviour, sinceMs: this.options.nowMs() })
    node.applyBehaviour()
    this.options.onState(this.stored.clusterId)
    return ok(null)
  }

  /** Discards the proofs against a node, after it was repaired or its key is no longer compromised. */
  trust(nodeId: string): Result<null, 'not-found' | 'wrong-state'> {
    if (!this.nodes.has(nodeId)) return fail('not-found', t`There is no node ${nodeId} in this cluster.`)
    if (this.lies.has(nodeId))
      return fail('wrong-state', t`${nodeId} still has an injected Byzantine fault.`, t`Clear that fault first.`)
    const trusted = this.proofs.trust(nodeId)
    if (!trusted.ok) return trusted
    for (const { node, poll } of this.nodes.values()) {
      node.trust(nodeId)
      poll.pollSoon()
    }
    return trusted
  }

  async removeFault(faultId: string): Promise<Result<null, LifecycleCode | 'not-found'>> {
    if (faultId.startsWith(NODE_FAULT_PREFIX)) return this.undoNodeFault(faultId.slice(NODE_FAULT_PREFIX.length))
    const liar = faultId.startsWith(BYZANTINE_FAULT_PREFIX) ? faultId.slice(BYZANTINE_FAULT_PREFIX.length) : null
    if (liar !== null && this.lies.has(liar)) {
      this.setBehaviour(liar, 'honest')
      return ok(null)
    }
    const remaining = this.faults.filter((each) => each.id !== faultId)
    if (remaining.length === this.faults.length) return fail('not-found', t`This fault is no longer active.`)
    this.setFaults(remaining)
    return ok(null)
  }

  /** Restores links, ends Byzantine behaviour, resumes paused nodes and starts nodes that are down. */
  async healAll(): Promise<Result<null, LifecycleCode>> {
    // A deliberately stopped cluster needs no healing.
    if (this.currentPhase === 'stopped') return ok(null)
    for (const liar of [...this.lies.keys()]) this.setBehaviour(liar, 'honest')
    this.setFaults([])
    const down = [...this.nodes.values()].filter(({ node }) => node.state !== 'running' && node.state !== 'starting')
    const results = await Promise.all(down.map(({ node }) => this.revive(node)))
    return results.find((result) => !result.ok) ?? ok(null)
  }

  /** Sends a control request to the current leader. */
  control(control: Control): Promise<Result<null, ControlCode>> {
    if (control.kind !== 'change-members' || !hasConfigurationGroup(this.protocol))
      return this.sendToLeader({ control })
    return changeBothGroups(control, {
      nodes: this.stored.nodes,
      isResponding: (nodeId) => this.node(nodeId)?.state === 'running' && !isUnresponsive(this.latest.get(nodeId)),
      send: (request) => this.sendToLeader(request),
    })
  }

  sendToLeader(request: GroupControl): Promise<Result<null, ControlCode>> {
    const inGroup = (all: readonly NodeObservation[]) =>
      typeof request.group === 'number' ? groupIn(all, request.group).observations : all
    return this.controls.sendToLeader(request, () =>
      leadershipOrder(inGroup([...this.latest.values()]))
        .flatMap((nodeId) => this.node(nodeId) ?? [])
        .filter(({ state }) => state === 'running'),
    )
  }

  node(nodeId: string): Node | undefined {
    return this.nodes.get(nodeId)?.node
  }

  /** Polls all nodes now and returns the moment once they have responded or timed out. */
  async refresh(): Promise<ClusterMoment> {
    const sinceMs = this.options.nowMs()
    for (const { poll } of this.nodes.values()) poll.pollSoon()
    const isFresh = (nodeId: string): boolean => (this.latest.get(nodeId)?.atMs ?? 0) > sinceMs
    await waitUntil(() => [...this.nodes.keys()].every(isFresh), {
      timeoutMs: AGENT_LIMITS.observeTimeoutMs + MANAGED_LIMITS.ownDelayMs,
      intervalMs: MANAGED_LIMITS.changedObserveEveryMs,
    })
    return this.moment()
  }

  observation(nodeId: string): NodeObservation | undefined {
    return this.latest.get(nodeId)
  }

  /** Adds a node without starting it. */
  addNode(added: FileNode, nextNode: number): Node {
    this.stored = { ...this.stored, nodes: [...this.stored.nodes, added], nextNode }
    const created = this.createNode(added)
    this.nodes.set(added.nodeId, created)
    created.poll.start()
    this.nodesChanged()
    return created.node
  }

  /** Stops a node's process and removes its folder. */
  async removeNode(nodeId: string): Promise<Result<null, HostCode>> {
    const removed = this.nodes.get(nodeId)
    if (!removed) return ok(null)
    const member = this.placementOf(nodeId)
    await removed.node.stop()
    removed.poll.stop()
    this.nodes.delete(nodeId)
    this.latest.delete(nodeId)
    this.lies.delete(nodeId)
    this.faults = faultsWithout(this.faults, nodeId)
    this.stored = { ...this.stored, nodes: this.stored.nodes.filter((each) => each.nodeId !== nodeId) }
    this.nodesChanged()
    // A manifest on its way to the host would recreate the folder there.
    await this.options.awaitPublished()
    const cleanedUp = await cleanUpMember(this.stored, member, this.options.hostOf)
    if (member.host === undefined || !failedOnHostAccess(cleanedUp)) return cleanedUp
    // The group has already removed the member, so an unreachable host does not block this.
    this.updateFile({
      ...this.stored,
      unreached: [...formerHostsOf(this.stored).slice(-MANAGED_LIMITS.nodesMax), member.host],
    })
    return ok(null)
  }

  /** The nodes declared lost. */
  get lost(): readonly string[] {
    return this.stored.nodes.flatMap((each) => (each.lost ? [each.nodeId] : []))
  }

  /** Declares exactly these nodes lost, durably. An empty list clears all marks. */
  markLost(nodeIds: readonly string[]): Promise<Result<null, LifecycleCode>> {
    this.updateFile(withLost(this.stored, nodeIds))
    return this.options.write()
  }

  /**
   * Updates the stored nodes from observations. The group is authoritative for member kinds, and a node that responded
   * has run.
   */
  private syncNodesFromObservations(): void {
    const nodes = reconcileNodes(this.stored.nodes, this.latest)
    if (nodes !== this.stored.nodes) this.updateFile({ ...this.stored, nodes: [...nodes] })
  }

  updateFile(file: ClusterFile): void {
    this.stored = file
    this.options.onNodes()
    this.options.onState(file.clusterId)
  }

  private nodesChanged(): void {
    for (const { node } of this.nodes.values()) {
      node.applyAddresses()
      node.applyLinkRules()
    }
    this.updateFile(this.stored)
  }

  private createNode(created: FileNode): { readonly node: Node; readonly poll: NodePoller } {
    const { hostOf, log, nowMs } = this.options
    const [{ clusterId }, { nodeId }] = [this.stored, created]
    const node: Node = new Node({
      host: hostOf(created),
      log,
      nowMs,
      wasRunning: this.options.file.running,
      start: () =>
        buildNodeStart(this.stored, this.stored.nodes.find((each) => each.nodeId === nodeId) ?? created, hostOf),
      member: () => this.stored.nodes.find((each) => each.nodeId === nodeId)?.member ?? created.member,
      onState: () => {
        if (node.state !== 'running' && node.state !== 'paused') this.controls.handleNodeExit(nodeId)
        this.options.onState(clusterId)
        poll.stateChanged()
      },
      onMessage: (message) => {
        if (message.kind === 'control-outcome') this.controls.handleOutcome(message.id, message.outcome)
        else poll.receive(message)
      },
      linkRules: () =>
        linkRulesFor(
          nodeId,
          this.stored.nodes.map((each) => each.nodeId),
          this.faults.map((each) => each.fault),
        ),
      behaviour: () => this.lies.get(nodeId)?.lie ?? 'honest',
      addresses: () => ({
        members: this.members,
        recoveries: this.stored.recoveries ?? 0,
        ...(this.file.shards?.recoveries && { groupRecoveries: this.file.shards.recoveries }),
      }),
      isLost: () => this.lost.includes(nodeId),
      mayRestart: async () => !(await this.options.syncFromManifests()),
    })
    const poll = new NodePoller({
      clusterId,
      node,
      nowMs,
      onObservation: (observation) => this.handleObservation(observation),
    })
    return { node, poll }
  }

  private handleObservation(reported: NodeObservation): void {
    if (!this.nodes.has(reported.nodeId)) return
    const verified = this.divergence.annotate(
      reported.alarms.length === 0 ? reported : { ...reported, alarms: this.proofs.verifyAlarms(reported) },
    )
    const observation = this.progress.judge(verified, factsOfLog(verified))
    const wasUnresponsive = isUnresponsive(this.latest.get(reported.nodeId))
    this.latest.set(observation.nodeId, observation)
    if (wasUnresponsive !== isUnresponsive(reported)) this.options.onState(this.stored.clusterId)
    const unconfirmedReason =
      reported.reachability === 'stopped' ? unconfirmedStop(this, this.placementOf(reported.nodeId).host?.name) : null
    const plannedStop = this.node(reported.nodeId)?.plannedStop
    this.options.onObservation(
      unconfirmedReason === null
        ? { ...observation, ...(plannedStop && { plannedStop }) }
        : { ...observation, reachability: 'unknown', ...localize({ reason: unconfirmedReason }) },
    )
    this.syncNodesFromObservations()
  }

  private setPhase(phase: ManagedClusterState['phase']): void {
    this.currentPhase = phase
    this.options.onState(this.stored.clusterId)
  }

  private setFaults(faults: readonly ActiveLinkFault[]): void {
    this.faults = faults
    for (const { node } of this.nodes.values()) node.applyLinkRules()
    this.options.onState(this.stored.clusterId)
  }

  private async undoNodeFault(nodeId: string): Promise<Result<null, LifecycleCode | 'not-found'>> {
    const node = this.nodes.get(nodeId)?.node
    if (!node || this.currentPhase !== 'running') return fail('not-found', t`This fault is no longer active.`)
    return this.revive(node)
  }

  private async revive(node: Node): Promise<Result<null, LifecycleCode>> {
    // A node that exited between the check and the signal is down like any other, so start it.
    if (node.state === 'paused' && (await node.resume()).ok) return ok(null)
    return node.start()
  }
}

const failedOnHostAccess = (result: Result<null>): boolean => !result.ok && isHostAccessError(result.error.code)

async function startMembers(
  cluster: ClusterContext & Pick<ManagedClusterState, 'phase'>,
  nodes: readonly Node[],
): Promise<readonly Result<null, LifecycleCode>[]> {
  const {
    file,
    options: { home, hostOf, log },
  } = cluster
  // Running members would not trust a new CA.
  const keepsKeys =
    nodes.some(({ isStateUnknown, state }) => isStateUnknown || state === 'running') &&
    (await findAuthority(home)) === null
  const certify: typeof ensureCredentials = keepsKeys ? () => Promise.resolve(ok(null)) : ensureCredentials
  const own = await certify(home, file.clusterId, [])
  if (!own.ok) return [own]
  const startOn = async (host: Host): Promise<readonly Result<null, LifecycleCode>[]> => {
    const folders = file.nodes.filter((each) => hostOf(each) === host).map((each) => memberFolder(file, each, hostOf))
    const credentials = await certify(home, file.clusterId, folders)
    for (const exposed of await protectSigningKeys(home, folders))
      log.warn(`Others could read the key file ${exposed}. If somebody may have copied it, create the cluster again.`)
    // Nodes on an unreachable host retry on their own, and those that may already be running are adopted.
    const hostNodes = nodes.filter((node) => folders.some(({ nodeId }) => nodeId === node.nodeId))
    const mayStart =
      credentials.ok || failedOnHostAccess(credentials) || hostNodes.some(({ isStateUnknown }) => isStateUnknown)
    return mayStart && ['starting', 'running'].includes(cluster.phase)
      ? Promise.all(hostNodes.map((node) => node.start()))
      : [credentials]
  }
  const wasRunning = nodes.every(({ isStateUnknown }) => isStateUnknown)
  const started = await Promise.all(
    hostsOf(file, hostOf).map(async (host) => {
      const starting = startOn(host)
      // A host that drops all packets must not block changes to a running cluster.
      const isUnresponsive =
        wasRunning &&
        (await withTimeoutOr(starting, MANAGED_LIMITS.takeUpTimeoutMs, null)) === null &&
        host.route?.connectedAtMs === -Infinity
      return isUnresponsive ? [fail('unreachable', t`${host.name} has not responded yet.`)] : starting
    }),
  )
  return started.flat()
}
