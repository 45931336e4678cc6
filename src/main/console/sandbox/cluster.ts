/** A local cluster: its nodes, the faults in force, and their undo. */
import { randomUUID } from 'node:crypto'
import { fail, ok, type Result } from '../../../core/base'
import type { Control, ProtocolName } from '../../../core/machine'
import { hasConfigurationGroup, optionChanges, PROTOCOLS, type ProtocolOptions } from '../../../core/protocols'
import { AGENT_LIMITS, type Behaviour, type GroupControl, type PeerAddress } from '../../../contract/agent'
import type { Fault, SandboxState } from '../../../contract/sandbox'
import type { ClusterMoment, ExpectedMember, NodeObservation } from '../../../core/observation'
import type { HostCode } from '../hosts'
import { Runner } from '../operations'
import { orAfter } from '../time/or-after'
import { changeBothGroups } from './both-groups'
import { claimChange } from './claims'
import { memberFolder, withLost, withOptions, type ClusterFile, type Placed } from './cluster-file'
import { mostOf } from './copies'
import type { MemberFolder } from './credentials'
import { clearMember, formerPlaces, stopOnHosts } from './clearing'
import { describeCluster, isSilent, unconfirmedStop } from './cluster-state'
import { Controls, type ControlCode } from './controls'
import { Divergence } from './divergence'
import {
  faultsWithout,
  LIE,
  lieFaults,
  NODE_FAULT,
  nodeFaults,
  type LieInForce,
  type LinkFaultInForce,
} from './faults-in-force'
import { asAnswered, leadershipOrder } from './leadership'
import { SANDBOX_LIMITS } from './limits'
import { namedIn, rulesFor } from './link-rules'
import { Node, type LifeCode, type NodeActionCode } from './node'
import { addressOf, nodeStart } from './node-start'
import type { ClusterOptions } from './owner'
import { askRound, NodePoll } from './poll'
import { Proofs } from './proofs'
import { groupIn } from './shards/groups'
import { isUnreached, startMembers } from './starting'

export type NodeAction = 'kill' | 'stop' | 'start' | 'restart' | 'pause' | 'resume'

type FileNode = ClusterFile['nodes'][number]
type Refusal = ReturnType<typeof fail<'wrong-state'>>

export class Cluster {
  readonly options: ClusterOptions
  readonly operations: Runner
  readonly divergence: Divergence = new Divergence(this)
  private remembered: ClusterFile
  private readonly nodes = new Map<string, { readonly node: Node; readonly poll: NodePoll }>()
  private readonly latest = new Map<string, NodeObservation>()
  private readonly controls = new Controls()
  private faults: readonly LinkFaultInForce[] = []
  private readonly lies = new Map<string, LieInForce>()
  private readonly proofs = new Proofs({
    file: () => this.remembered,
    remember: (file) => this.remember(file),
    nowMs: () => this.options.nowMs(),
  })
  private current: SandboxState['phase'] = 'stopped'

  constructor(options: ClusterOptions) {
    this.options = options
    this.remembered = options.file
    this.operations = new Runner({
      folder: options.home,
      nowMs: options.nowMs,
      onChange: () => options.onState(options.file.clusterId),
      claim: (isHeld) => claimChange(this, isHeld),
    })
    for (const node of this.remembered.nodes) this.nodes.set(node.nodeId, this.createNode(node))
  }

  get file(): ClusterFile {
    return this.remembered
  }

  get protocol(): ProtocolName {
    return this.remembered.protocol
  }

  /** A cluster that was left running on other hosts is not stopped while this console is on its way there. */
  get phase(): SandboxState['phase'] {
    return this.current === 'stopped' && [...this.nodes.values()].some(({ node }) => node.isUnseen)
      ? 'starting'
      : this.current
  }

  /** This console neither runs nor observes its members. */
  get isIdle(): boolean {
    return this.current === 'stopped'
  }

  /** Returns a refusal if it is not known whether these members run; null if it is known. */
  unseen(nodeIds: readonly string[] = [...this.nodes.keys()]): Refusal | null {
    const nodes = nodeIds
      .flatMap((nodeId) => this.node(nodeId) ?? [])
      .filter(({ nodeId, isUnseen }) => isUnseen || this.latest.get(nodeId)?.reachability === 'tunnel-down')
    if (nodes.length === 0) return null
    const hosts = new Set(nodes.map(({ nodeId, host }) => this.latest.get(nodeId)?.unreachedHost ?? host.name))
    const message = `The state of ${nodes.map(({ nodeId }) => nodeId).join(', ')} is unknown: the console does not reach ${[...hosts].join(', ')}.`
    return fail(
      'wrong-state',
      message,
      'Try again once the connection is back. `quorate ssh-debug HOST` shows where it fails.',
    )
  }

  /**
   * Returns the refusal of a change while the phase is not 'running'. `hint` is for a cluster that is known not to run.
   */
  notRunning(hint = 'Start it first.'): Refusal {
    return (
      (this.phase === 'starting' ? this.unseen() : null) ?? fail('wrong-state', 'The cluster is not running.', hint)
    )
  }

  /** Where the nodes are now. */
  get members(): readonly PeerAddress[] {
    return this.remembered.nodes.map((each) => addressOf(each, this.options.hostOf))
  }

  folder(nodeId: string): MemberFolder {
    return memberFolder(this.remembered, this.placed(nodeId), this.options.hostOf)
  }

  private placed(nodeId: string): Placed {
    return this.remembered.nodes.find((each) => each.nodeId === nodeId) ?? { nodeId }
  }

  state(): SandboxState {
    const nodes = [...this.nodes.values()].map(({ node }) => node)
    return describeCluster(this, nodes, [
      ...this.faults,
      ...lieFaults(this.lies),
      ...(this.current === 'running' ? nodeFaults(nodes) : []),
    ])
  }

  /** Those whose process runs with other options than these. */
  outdated(options: ProtocolOptions = this.remembered.options ?? {}): readonly string[] {
    const isOutdated = ({ runsWith }: Node): boolean =>
      runsWith !== null && optionChanges(this.protocol, runsWith, options).length > 0
    return [...this.nodes.values()].flatMap(({ node }) => (isOutdated(node) ? [node.nodeId] : []))
  }

  /** Those whose process runs an older version of the program than this console brings. */
  get onOtherProgram(): readonly string[] {
    return [...this.nodes.values()].flatMap(({ node }) => (node.isOutdated ? [node.nodeId] : []))
  }

  /** What every node is started with from now on. If the options cannot be written, everything is as before. */
  async rememberOptions(options: ProtocolOptions): Promise<Result<null, LifeCode>> {
    const before = this.remembered.options ?? {}
    this.remembered = withOptions(this.remembered, options)
    const written = await this.options.write()
    if (!written.ok) this.remembered = withOptions(this.remembered, before)
    return written
  }

  /** A node of a cluster that is stopped meanwhile stays stopped. */
  async restartRunning(node: Node): Promise<Result<null, NodeActionCode>> {
    await node.stop()
    return this.current === 'running' ? node.untilReady() : ok(null)
  }

  expected(): readonly ExpectedMember[] {
    return this.remembered.nodes.map((each) => ({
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
      clusterId: this.remembered.clusterId,
      atMs: this.options.nowMs(),
      expected: this.expected(),
      observations: [...this.latest.values()],
    }
  }

  /** Begins to tell what each node says. That all are stopped is told too: it is known, not stale. */
  observe(): void {
    for (const { poll } of this.nodes.values()) poll.start()
  }

  unobserve(): void {
    for (const { poll } of this.nodes.values()) poll.stop()
  }

  /** One round of the console. */
  ask(): void {
    askRound([...this.nodes.values()].map(({ poll }) => poll))
  }

  /** All nodes at once. Where one cannot start the others stay as they are: that is for the operator to see. */
  async start(): Promise<Result<null, LifeCode>> {
    this.enter('starting')
    this.proofs.check()
    // A cluster that runs must not seem free while an interrupted operation is still being read.
    const [results] = await Promise.all([
      startMembers(
        this,
        [...this.nodes.values()].map(({ node }) => node),
      ),
      this.operations.readLeft(),
    ])
    if (this.phase !== 'starting') return fail('start-failed', 'The cluster was stopped while it started.')
    const failed = results.find((result) => !result.ok)
    if (failed && results.every((result) => !result.ok) && !results.some(isUnreached)) {
      await this.stop()
      return failed
    }
    this.enter('running')
    return failed ?? ok(null)
  }

  /** Observes the members that run on other hosts. Starts none, and changes nothing in them. */
  async look(): Promise<void> {
    this.enter('starting')
    this.proofs.check()
    await mostOf([...this.nodes.values()].map(({ node }) => node.start('look')))
    if (this.phase === 'starting') this.enter('running')
  }

  /** The console ends: what runs on other hosts goes on. */
  async leave(withinMs: number): Promise<void> {
    await Promise.all([...this.nodes.values()].flatMap(({ node }) => (node.goesOn ? [] : [node.stop(withinMs)])))
  }

  async stop(): Promise<void> {
    this.enter('stopping')
    await Promise.all([...this.nodes.values()].map(({ node }) => node.stop()))
    this.faults = []
    this.lies.clear()
    this.enter('stopped')
  }

  /** Stops the cluster, and has each host confirm it. */
  async stopEverywhere(): Promise<Result<null, HostCode>> {
    const [, { unreached, stopped }] = await Promise.all([
      orAfter(this.stop(), SANDBOX_LIMITS.clearTimeoutMs, undefined),
      stopOnHosts(this.remembered, this.options.hostOf),
    ])
    if (unreached.length > 0 || this.remembered.unreached)
      this.remember({ ...this.remembered, unreached: [...formerPlaces(this.remembered), ...unreached] })
    return stopped
  }

  async act(nodeId: string, action: NodeAction): Promise<Result<null, NodeActionCode | 'not-found'>> {
    const node = this.nodes.get(nodeId)?.node
    if (!node) return fail('not-found', `There is no node ${nodeId} in this cluster.`)
    if (this.current !== 'running' && this.current !== 'starting') return this.notRunning('Start the cluster first.')
    const unseen = action === 'start' ? null : this.unseen([nodeId])
    if (unseen !== null) return unseen
    if (action === 'start' && node.state === 'paused') return node.resume()
    return node[action]()
  }

  addFault(fault: Fault): Result<{ readonly faultId: string }, 'too-many' | 'not-found' | 'invalid-input'> {
    if (this.faults.length >= SANDBOX_LIMITS.faultsMax) {
      return fail(
        'too-many',
        `${SANDBOX_LIMITS.faultsMax} link faults are in force already.`,
        'Undo some of them first.',
      )
    }
    const stranger = namedIn(fault).find((each) => !this.nodes.has(each))
    if (stranger !== undefined) return fail('not-found', `There is no node ${stranger} in this cluster.`)
    if (fault.kind === 'link' && fault.from === fault.to) return fail('invalid-input', 'A link has two different ends.')
    const inForce: LinkFaultInForce = { id: `fault-${randomUUID()}`, fault, sinceMs: this.options.nowMs() }
    this.setFaults([...this.faults, inForce])
    return ok({ faultId: inForce.id })
  }

  /** From now on, over restarts too, until it is honest again or the cluster is stopped. */
  lie(nodeId: string, behaviour: Behaviour): Result<null, 'not-found' | 'protocol-unsupported' | 'wrong-state'> {
    const node = this.nodes.get(nodeId)?.node
    if (!node) return fail('not-found', `There is no node ${nodeId} in this cluster.`)
    if (!PROTOCOLS[this.protocol].mayLie)
      return fail(
        'protocol-unsupported',
        'Only members of a PBFT cluster can be made to lie: the other protocols assume that nobody does.',
        'Create a PBFT cluster to see lies tolerated.',
      )
    if (this.current !== 'running') return this.notRunning('Start the cluster first.')
    if (behaviour === 'honest') this.lies.delete(nodeId)
    else this.lies.set(nodeId, { lie: behaviour, sinceMs: this.options.nowMs() })
    node.applyBehaviour()
    this.options.onState(this.remembered.clusterId)
    return ok(null)
  }

  /** Forgets what was proved of it: it was repaired, or its key is in the right hands again. */
  trust(nodeId: string): Result<null, 'not-found' | 'wrong-state'> {
    if (!this.nodes.has(nodeId)) return fail('not-found', `There is no node ${nodeId} in this cluster.`)
    if (this.lies.has(nodeId))
      return fail('wrong-state', `${nodeId} still lies, as it was told to.`, 'End that fault first.')
    const trusted = this.proofs.trust(nodeId)
    if (!trusted.ok) return trusted
    for (const { node, poll } of this.nodes.values()) {
      node.trust(nodeId)
      poll.askSoon()
    }
    return trusted
  }

  async removeFault(faultId: string): Promise<Result<null, LifeCode | 'not-found'>> {
    if (faultId.startsWith(NODE_FAULT)) return this.undoNodeFault(faultId.slice(NODE_FAULT.length))
    const liar = faultId.startsWith(LIE) ? faultId.slice(LIE.length) : null
    if (liar !== null && this.lies.has(liar)) {
      this.lie(liar, 'honest')
      return ok(null)
    }
    const left = this.faults.filter((each) => each.id !== faultId)
    if (left.length === this.faults.length) return fail('not-found', 'This fault is not in force any more.')
    this.setFaults(left)
    return ok(null)
  }

  /** Links are restored, liars made honest, paused nodes resumed, and nodes that are down started. */
  async healAll(): Promise<Result<null, LifeCode>> {
    // A cluster that was stopped on purpose is not broken.
    if (this.current === 'stopped') return ok(null)
    for (const liar of [...this.lies.keys()]) this.lie(liar, 'honest')
    this.setFaults([])
    const down = [...this.nodes.values()].filter(({ node }) => node.state !== 'running' && node.state !== 'starting')
    const results = await Promise.all(down.map(({ node }) => this.revive(node)))
    return results.find((result) => !result.ok) ?? ok(null)
  }

  /** Put to whoever leads. */
  control(control: Control): Promise<Result<null, ControlCode>> {
    if (control.kind !== 'change-members' || !hasConfigurationGroup(this.protocol)) return this.askLeader({ control })
    return changeBothGroups(control, {
      nodes: this.remembered.nodes,
      answers: (nodeId) => this.node(nodeId)?.state === 'running' && !isSilent(this.latest.get(nodeId)),
      ask: (request) => this.askLeader(request),
    })
  }

  askLeader(request: GroupControl): Promise<Result<null, ControlCode>> {
    const asked = (all: readonly NodeObservation[]) =>
      typeof request.group === 'number' ? groupIn(all, request.group).words : all
    return this.controls.askLeader(request, () =>
      leadershipOrder(asked([...this.latest.values()]))
        .flatMap((nodeId) => this.node(nodeId) ?? [])
        .filter(({ state }) => state === 'running'),
    )
  }

  node(nodeId: string): Node | undefined {
    return this.nodes.get(nodeId)?.node
  }

  /** What the nodes say from now on, as far as they answer in time. */
  async observeAnew(): Promise<ClusterMoment> {
    const sinceMs = this.options.nowMs()
    for (const { poll } of this.nodes.values()) poll.askSoon()
    const endMs = performance.now() + AGENT_LIMITS.observeTimeoutMs + SANDBOX_LIMITS.ownDelayMs
    const isFresh = (nodeId: string): boolean => (this.latest.get(nodeId)?.atMs ?? 0) > sinceMs
    while (performance.now() < endMs && ![...this.nodes.keys()].every(isFresh))
      await new Promise((resolve) => setTimeout(resolve, SANDBOX_LIMITS.changedObserveEveryMs))
    return this.moment()
  }

  observation(nodeId: string): NodeObservation | undefined {
    return this.latest.get(nodeId)
  }

  /** A node more, not started yet. */
  addNode(added: FileNode, nextNode: number): Node {
    this.remembered = { ...this.remembered, nodes: [...this.remembered.nodes, added], nextNode }
    const created = this.createNode(added)
    this.nodes.set(added.nodeId, created)
    created.poll.start()
    this.nodesChanged()
    return created.node
  }

  /** Stops its process and removes its folder. */
  async removeNode(nodeId: string): Promise<Result<null, HostCode>> {
    const removed = this.nodes.get(nodeId)
    if (!removed) return ok(null)
    const member = this.placed(nodeId)
    await removed.node.stop()
    removed.poll.stop()
    this.nodes.delete(nodeId)
    this.latest.delete(nodeId)
    this.lies.delete(nodeId)
    this.faults = faultsWithout(this.faults, nodeId)
    this.remembered = { ...this.remembered, nodes: this.remembered.nodes.filter((each) => each.nodeId !== nodeId) }
    this.nodesChanged()
    const cleared = await clearMember(this.remembered, member, this.options.hostOf)
    if (member.host === undefined || !isUnreached(cleared)) return cleared
    // The group has let it go, so its host holds up nothing.
    this.remember({
      ...this.remembered,
      unreached: [...formerPlaces(this.remembered).slice(-SANDBOX_LIMITS.nodesMax), member.host],
    })
    return ok(null)
  }

  /** Those that were given up. */
  get lost(): readonly string[] {
    return this.remembered.nodes.flatMap((each) => (each.lost ? [each.nodeId] : []))
  }

  /** On disk when this returns. With an empty list nobody is given up after all. */
  giveUp(nodeIds: readonly string[]): Promise<Result<null, LifeCode>> {
    this.remember(withLost(this.remembered, nodeIds))
    return this.options.write()
  }

  /** The group may say otherwise than what is remembered, and is right. Who has answered has run. */
  private rememberAnswers(): void {
    const nodes = asAnswered(this.remembered.nodes, this.latest)
    if (nodes !== this.remembered.nodes) this.remember({ ...this.remembered, nodes: [...nodes] })
  }

  remember(file: ClusterFile): void {
    this.remembered = file
    this.options.onNodes()
    this.options.onState(file.clusterId)
  }

  private nodesChanged(): void {
    for (const { node } of this.nodes.values()) {
      node.applyAddresses()
      node.applyLinkRules()
    }
    this.remember(this.remembered)
  }

  private createNode(created: FileNode): { readonly node: Node; readonly poll: NodePoll } {
    const { hostOf, log, nowMs } = this.options
    const [{ clusterId }, { nodeId }] = [this.remembered, created]
    const node: Node = new Node({
      host: hostOf(created),
      log,
      nowMs,
      wasRunning: this.options.file.running,
      start: () =>
        nodeStart(this.remembered, this.remembered.nodes.find((each) => each.nodeId === nodeId) ?? created, hostOf),
      member: () => this.remembered.nodes.find((each) => each.nodeId === nodeId)?.member ?? created.member,
      onState: () => {
        if (node.state !== 'running' && node.state !== 'paused') this.controls.lost(nodeId)
        this.options.onState(clusterId)
        poll.stateChanged()
      },
      onMessage: (message) => {
        if (message.kind === 'control-outcome') this.controls.received(message.id, message.outcome)
        else poll.receive(message)
      },
      linkRules: () =>
        rulesFor(
          nodeId,
          this.remembered.nodes.map((each) => each.nodeId),
          this.faults.map((each) => each.fault),
        ),
      behaviour: () => this.lies.get(nodeId)?.lie ?? 'honest',
      addresses: () => ({
        members: this.members,
        recoveries: this.remembered.recoveries ?? 0,
        ...(this.file.shards?.recoveries && { groupRecoveries: this.file.shards.recoveries }),
      }),
      isLost: () => this.lost.includes(nodeId),
      mayReturn: async () => !(await this.options.follow()),
    })
    const poll = new NodePoll({ clusterId, node, nowMs, onObservation: (observation) => this.observed(observation) })
    return { node, poll }
  }

  private observed(said: NodeObservation): void {
    if (!this.nodes.has(said.nodeId)) return
    const observation = this.divergence.judged(
      said.alarms.length === 0 ? said : { ...said, alarms: this.proofs.judged(said) },
    )
    const wasSilent = isSilent(this.latest.get(said.nodeId))
    this.latest.set(observation.nodeId, observation)
    if (wasSilent !== isSilent(said)) this.options.onState(this.remembered.clusterId)
    const doubt = said.reachability === 'stopped' ? unconfirmedStop(this, this.placed(said.nodeId).host?.name) : null
    this.options.onObservation(
      doubt === null ? observation : { ...observation, reachability: 'unknown', reason: doubt },
    )
    this.rememberAnswers()
  }

  private enter(phase: SandboxState['phase']): void {
    this.current = phase
    this.options.onState(this.remembered.clusterId)
  }

  private setFaults(faults: readonly LinkFaultInForce[]): void {
    this.faults = faults
    for (const { node } of this.nodes.values()) node.applyLinkRules()
    this.options.onState(this.remembered.clusterId)
  }

  private async undoNodeFault(nodeId: string): Promise<Result<null, LifeCode | 'not-found'>> {
    const node = this.nodes.get(nodeId)?.node
    if (!node || this.current !== 'running') return fail('not-found', 'This fault is not in force any more.')
    return this.revive(node)
  }

  private async revive(node: Node): Promise<Result<null, LifeCode>> {
    // A node that ended between the look and the touch is down like the others: it is started.
    if (node.state === 'paused' && (await node.resume()).ok) return ok(null)
    return node.start()
  }
}
