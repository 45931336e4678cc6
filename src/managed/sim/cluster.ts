/**
 * The simulated cluster: starts, crashes and pauses nodes, and executes queued events (ticks, messages, disk
 * completions, client requests) against their real drivers. It does not decide on faults, client load or the stages of
 * a run. A "turn" is one iteration of a node's event loop: a batch of inputs, then one flush of the driver.
 *
 * A plan is the input of a simulation: its settings, workload and faults. A driver connects a protocol's state machine
 * to storage and network, and its flush carries out the pending writes and sends. Twins are two copies of a node under
 * one identity. `configuration` is the membership service of primary-backup and chain replication, and `plan.rest`
 * enables quiescence (idle members slow their ticks).
 */
import { AssertionError, present } from '#core/base'
import type { MachineEvent } from '../core/machine'
import type { ReportedMember } from '#core/observation'
import type { Driver } from '../runtime/driver'
import { DamagedRead } from '../runtime/wal'
import { Checks } from './checks'
import { configurationGroupOf, type ConfigurationService } from './configuration'
import { SimulatedDisk } from './disk'
import { EVENTS, traceMachineEvent } from './events'
import { AppliedLog, type InvariantFailure } from './applied-log'
import { Network } from './network'
import { SimulatedNode } from './node'
import { openDriver } from './open-driver'
import { PhaseTracker } from './phase-tracker'
import { Transport } from './transport'
import { QuiescenceHost } from './quiescence'
import { StateMachineMonitor } from './state-machine-monitor'
import { isWatched, type FaultKind, type SimulationPlan } from './plan'
import type { ProtocolUnderTest, Adapter } from './protocols'
import type { EventQueue, Scheduled } from './queue'
import { quantise, streamOf } from './streams'
import type { Trace } from './trace'
import { Twins } from './twins'
import type { Violation } from './types'

/** As in the real ticker: after a pause at most this many ticks are replayed, and the others are dropped. */
const TICKS_AT_ONCE_MAX = 3
/** Models the socket buffers of a paused process. */
const INBOX_MAX = 4096
const FLUSHES_AT_ONCE_MAX = 1000

export interface Listener {
  onEvent(node: SimulatedNode, event: MachineEvent): void
  onCommitted(node: SimulatedNode): void
}

export class Cluster {
  readonly plan: SimulationPlan
  readonly adapter: Adapter
  readonly protocolUnderTest: ProtocolUnderTest
  readonly queue: EventQueue<SimulatedNode>
  readonly trace: Trace
  readonly network: Network
  readonly phases: PhaseTracker
  readonly appliedLog = new AppliedLog()
  readonly ids: readonly string[]
  /** All nodes. The second copies of twins come last. */
  readonly nodes: SimulatedNode[] = []
  /** The initial membership. */
  readonly founders: readonly ReportedMember[]
  readonly twins: Twins
  readonly configuration: ConfigurationService | null
  readonly quiescence: QuiescenceHost | null
  readonly listeners: Listener[] = []
  readonly #byId = new Map<string, SimulatedNode>()
  readonly checks = new Checks(this)
  /** Nodes that have run at least once. */
  readonly #startedNodes: SimulatedNode[] = []
  #isBootstrapped = false
  readonly #stateMachines = new StateMachineMonitor(this)
  /** Describes a command for the trace. The workload replaces it, since it knows its own commands. */
  describeCommand: (command: Uint8Array) => string = () => 'a command'
  violation: Violation | null = null
  nowMs = 0
  /** Counts a fault that has just taken effect in the coverage matrix, under the current phase. */
  readonly countFault = (kind: FaultKind): void => {
    this.trace.faultBegan(kind, this.phases.sampler.now(this.nowMs))
  }
  readonly #transport: Transport
  /** The node whose code runs in the current event; an exception is attributed to it. */
  #currentNode: SimulatedNode

  constructor(plan: SimulationPlan, adapter: Adapter, queue: EventQueue<SimulatedNode>, trace: Trace) {
    this.plan = plan
    this.adapter = adapter
    this.protocolUnderTest = adapter.begin(plan)
    this.queue = queue
    this.trace = trace
    this.phases = new PhaseTracker(this.nodes, adapter, plan.timing.tickMs)
    this.ids = Array.from({ length: plan.nodes + plan.spares }, (_, i) => `n${i + 1}`)
    this.network = new Network(plan.network, plan.synchrony, this.ids, plan.seed)
    this.founders = this.ids.slice(0, plan.nodes).map((id) => ({ id, name: id, address: id, voter: true }))
    for (const [index, id] of this.ids.entries()) this.#byId.set(id, this.#makeNode(id, index, 0))
    this.twins = new Twins(plan, (id) => this.#makeNode(id, this.ids.indexOf(id), 1))
    this.configuration = configurationGroupOf(this)
    this.quiescence = plan.rest ? new QuiescenceHost(this, plan.rest) : null
    this.#transport = new Transport(this, queue, trace)
    this.#currentNode = this.node('n1')
  }

  get isLeaderless(): boolean {
    return Boolean(this.plan.store)
  }

  /** Starts the initial members. Invariant checks begin once all are up, before any has taken a turn. */
  bootstrap(): void {
    for (const node of this.nodes)
      if (node.index < this.plan.nodes || this.configuration?.witnesses.includes(node.id)) this.start(node)
    this.checks.begin({ nodes: this.#startedNodes, configuration: this.configuration }, (name) =>
      isWatched(this.plan, name),
    )
    this.#isBootstrapped = true
    for (const node of this.#startedNodes)
      this.#guarded(node, () => {
        this.finishTurn(node)
      })
  }

  #makeNode(id: string, index: number, copy: number): SimulatedNode {
    const { plan } = this
    const name = copy === 0 ? id : `${id} twin`
    const isByzantine = plan.byzantine.some((each) => each.node === id)
    const node = new SimulatedNode(
      id,
      index,
      copy,
      isByzantine,
      streamOf(plan.seed, `node ${name}`),
      (self) =>
        new SimulatedDisk(
          name,
          plan.disk,
          streamOf(plan.seed, `disk ${name}`),
          () => this.nowMs,
          (atMs, run) => {
            this.queue.push(atMs, EVENTS.disk, self, self.incarnation, 0, '', run)
          },
          this.countFault,
          plan.disk.segmentBytes ?? this.adapter.segmentBytes?.(plan),
        ),
    )
    const clock = plan.clocks.find((each) => each.node === id)
    node.rate = clock?.rate ?? 1
    node.silentUntilMs = clock?.skewMs ?? 0
    this.nodes.push(node)
    return node
  }

  node(id: string): SimulatedNode {
    return present(this.#byId.get(id), 'a node that is named is in the plan')
  }

  fail(failure: InvariantFailure, nodeId: string | null): void {
    if (this.violation !== null || !isWatched(this.plan, failure.invariant)) return
    this.violation = { ...failure, atMs: this.nowMs, nodeId }
    this.trace.hash.text(failure.invariant)
    this.trace.emit({ kind: 'violated', atMs: this.nowMs, violation: this.violation })
  }

  /** Schedules a callback outside any node. A time in the past means now. */
  call(atMs: number, run: () => void): void {
    this.queue.push(quantise(Math.max(atMs, this.nowMs)), EVENTS.call, null, 0, 0, '', run)
  }

  /** Schedules a callback in a node's process: delayed by a pause, dropped by a crash. */
  callIn(node: SimulatedNode, atMs: number, run: () => void): void {
    const { incarnation } = node
    this.queue.push(quantise(atMs), EVENTS.request, node, 0, 0, '', () => {
      if (node.incarnation === incarnation) run()
    })
  }

  /** Executes one event of the queue. */
  execute(event: Scheduled<SimulatedNode>): void {
    const node = event.target
    if (node === null) return (event.data as () => void)()
    this.#currentNode = node
    try {
      this.#dispatch(node, event)
    } catch (error) {
      this.#onException(this.#currentNode, error)
    }
  }

  /** For ticks, turns and disk completions, `event.a` is the incarnation (process) that they are meant for. */
  #dispatch(node: SimulatedNode, event: Scheduled<SimulatedNode>): void {
    switch (event.kind) {
      case EVENTS.deliver:
        return this.#deliver(node, event)
      case EVENTS.tick:
        return this.#tick(node, event.a)
      case EVENTS.turn:
        return this.#scheduledTurn(node, event.a)
      case EVENTS.disk:
        return this.#diskDone(node, event.a, event.data as () => void)
      case EVENTS.request:
        return this.request(node, event.data as (node: SimulatedNode) => void)
      default:
        return undefined
    }
  }

  #guarded(node: SimulatedNode, run: () => void): void {
    try {
      run()
    } catch (error) {
      this.#onException(node, error)
    }
  }

  /** An exception crashes the node. It is also a violation, unless a read hit damage or the node is Byzantine. */
  #onException(node: SimulatedNode, error: unknown): void {
    if (error instanceof DamagedRead) return this.crash(node, error.message)
    if (!(error instanceof Error)) throw error
    if (!node.isByzantine) {
      const isAssertion = error instanceof AssertionError
      const where = isAssertion ? '' : ` ${(error.stack ?? '').split('\n')[1]?.trim() ?? ''}`
      this.fail(
        {
          invariant: isAssertion ? 'Assertion' : 'No Exception',
          source: 'the code itself',
          message: `${node.id}: ${error.message}${where}`,
        },
        node.id,
      )
    }
    this.crash(node, error.message)
  }

  start(node: SimulatedNode): void {
    // A node with a corrupt disk, or one removed for good, stays down.
    if (node.isUp || node.hasDetectedCorruption || node.isGone) return
    this.#guarded(node, () => {
      this.#start(node)
    })
  }

  #start(node: SimulatedNode): void {
    const isFirst = node.incarnation === 0
    node.beginProcess()
    const recovered = node.disk.start()
    if (!recovered.ok) return this.#markCorrupt(node, recovered.error.message)
    const { incarnation } = node
    const application = this.#stateMachines.newApplication(node)
    const opened = openDriver(this, node, application, recovered.value, (event) => {
      if (node.incarnation === incarnation) this.#onMachineEvent(node, event)
    })
    if (!opened.ok) return this.#markCorrupt(node, opened.error.message)
    node.isUp = true
    node.driver = opened.value
    node.machine = opened.value.machine
    node.application = application
    this.quiescence?.started(node)
    this.configuration?.started(node)
    // The offsets distinguish starts and crashes from ticks in the trace hash.
    this.trace.hash.number(node.index + 1_000)
    if (isFirst) this.#startedNodes.push(node)
    else {
      this.trace.counts.restarts++
      this.trace.emit({ kind: 'restart', atMs: this.nowMs, node: node.id, records: recovered.value.length })
      this.checks.afterRestart(node)
    }
    const period = this.plan.timing.tickMs / node.rate
    this.queue.push(quantise(this.nowMs + node.random.next() * period), EVENTS.tick, node, incarnation)
    if (this.#isBootstrapped) this.finishTurn(node)
  }

  #markCorrupt(node: SimulatedNode, why: string): void {
    node.hasDetectedCorruption = true
    this.trace.cover('corruption-found')
    this.trace.emit({ kind: 'rotten', atMs: this.nowMs, node: node.id, why })
    if (!node.isDamaged && !node.isByzantine) {
      this.fail(
        {
          invariant: 'Crash Recovery',
          source: 'docs/internals/simulator.md, what is always checked',
          message: `${node.id} does not start on an undamaged disk: ${why}`,
        },
        node.id,
      )
    }
  }

  crash(node: SimulatedNode, why: string): void {
    if (!node.isUp) return
    node.endProcess()
    const { tornWrites, lostWrites } = node.disk.counts
    node.disk.crash()
    this.trace.cover('torn-write', node.disk.counts.tornWrites - tornWrites)
    this.trace.cover('lost-write', node.disk.counts.lostWrites - lostWrites)
    this.trace.counts.crashes++
    this.trace.hash.number(node.index + 2_000)
    this.phases.crashed(node.id)
    this.quiescence?.hint(node.id)
    this.trace.emit({ kind: 'crash', atMs: this.nowMs, node: node.id, why })
  }

  pause(node: SimulatedNode): void {
    if (node.isUp) node.isPaused = true
  }

  resume(node: SimulatedNode): void {
    if (!node.isPaused) return
    node.isPaused = false
    if (this.nodes.some((other) => other.isUp && other.machine.status().term > node.machine.status().term))
      this.trace.cover('pause-over-election')
    this.#guarded(node, () => {
      const ticks = Math.min(TICKS_AT_ONCE_MAX, node.missedTicks)
      node.missedTicks = 0
      // A resumed process may see its timers or its sockets first, depending on where its event loop stopped.
      const isTimeFirst = node.random.next() < 0.5
      if (isTimeFirst) for (let i = 0; i < ticks; i++) node.driver?.tick()
      for (const waiting of node.inbox.splice(0)) {
        if (waiting.kind === 'message') this.#receive(node, waiting.from, waiting.bytes)
        else this.request(node, waiting.run)
      }
      if (!isTimeFirst) for (let i = 0; i < ticks; i++) node.driver?.tick()
      this.finishTurn(node)
    })
  }

  /** A forward jump fires several ticks at once. A backward jump suspends ticks for that long. */
  jumpClock(node: SimulatedNode, byMs: number): void {
    if (byMs < 0) {
      node.silentUntilMs = this.nowMs - byMs
      return
    }
    this.#guarded(node, () => {
      const ticks = Math.min(TICKS_AT_ONCE_MAX, Math.floor(byMs / this.plan.timing.tickMs))
      if (node.isRunning) for (let i = 0; i < ticks; i++) node.driver?.tick()
      this.finishTurn(node)
    })
  }

  #tick(node: SimulatedNode, incarnation: number): void {
    if (!node.isUp || node.incarnation !== incarnation) return
    this.queue.push(quantise(this.nowMs + this.plan.timing.tickMs / node.rate), EVENTS.tick, node, incarnation)
    if (this.nowMs < node.silentUntilMs) return
    if (node.isPaused) {
      node.missedTicks++
      return
    }
    if (this.quiescence?.tick(node) === false) return
    this.trace.hash.number(node.index)
    node.driver?.tick()
    // A tick without effects cannot change anything that an invariant checks.
    if (node.isFlushDue && node.driver?.machine.hasEffects === false) this.#uncheckedTurn(node, node.driver)
    else this.finishTurn(node)
  }

  #uncheckedTurn(node: SimulatedNode, driver: Driver): void {
    if (this.plan.turnMs > 0) return this.finishTurn(node)
    node.isFlushDue = false
    driver.flush()
    if (node.isFlushDue) this.finishTurn(node)
  }

  /** Delivers a client request to the process, or buffers it while the process is paused. */
  request(node: SimulatedNode, run: (node: SimulatedNode) => void): void {
    if (!node.isUp) return
    if (node.isPaused) {
      if (node.inbox.length < INBOX_MAX) node.inbox.push({ kind: 'request', run })
      return
    }
    run(node)
    this.finishTurn(node)
  }

  send(node: SimulatedNode, to: string, bytes: Uint8Array, kind: string): void {
    if (node.hasStopped && !node.isByzantine) {
      this.fail(
        {
          invariant: 'Fail-Stop',
          source: 'Schneider 1984',
          message: `${node.id} speaks although its storage has failed.`,
        },
        node.id,
      )
    }
    if (!this.network.has(node.id, to)) return
    this.phases.message(kind, this.nowMs)
    this.#transport.send(node, this.node(to), bytes, kind)
  }

  #deliver(addressee: SimulatedNode, event: Scheduled<SimulatedNode>): void {
    const node = this.#transport.arrive(addressee, event)
    if (node === null) return
    const { from } = event
    const bytes = event.data as Uint8Array
    if (node.isPaused) {
      if (node.inbox.length < INBOX_MAX) node.inbox.push({ kind: 'message', from, bytes })
      return
    }
    this.#currentNode = node
    this.#receive(node, from, bytes)
  }

  #receive(node: SimulatedNode, from: string, bytes: Uint8Array): void {
    node.driver?.receive(from, bytes)
    this.finishTurn(node)
  }

  #scheduledTurn(node: SimulatedNode, incarnation: number): void {
    if (node.incarnation !== incarnation) return
    node.isTurnPlanned = false
    if (node.isPaused) return
    this.#turn(node)
    this.finishTurn(node)
  }

  /** Ends the turn for the inputs so far: immediately, or after a random delay if the plan sets `turnMs`. */
  finishTurn(node: SimulatedNode): void {
    for (let flushes = 0; node.isFlushDue && node.isRunning && flushes < FLUSHES_AT_ONCE_MAX; flushes++) {
      if (this.plan.turnMs > 0) {
        if (node.isTurnPlanned) return
        node.isTurnPlanned = true
        this.queue.push(
          quantise(this.nowMs + node.random.next() * this.plan.turnMs),
          EVENTS.turn,
          node,
          node.incarnation,
        )
        return
      }
      this.#turn(node)
    }
    if (node.isUp && node.hasStopped) this.crash(node, 'its storage has failed')
  }

  #turn(node: SimulatedNode): void {
    const { driver } = node
    if (driver === null) return
    node.isFlushDue = false
    driver.flush()
    if (node.hasStopped) return
    // The frames have been sent; now the disk starts writing.
    node.disk.endTurn()
    this.#check(node)
  }

  #diskDone(node: SimulatedNode, incarnation: number, run: () => void): void {
    if (!node.isUp || node.incarnation !== incarnation) return
    // A paused process sees the completion when it resumes.
    if (node.isPaused)
      return void node.inbox.push({
        kind: 'request',
        run: () => {
          this.#diskDone(node, incarnation, run)
        },
      })
    run()
    this.trace.counts.flushes++
    if (node.disk.hasFailed && !node.hasStopped && !node.isByzantine) {
      this.fail(
        {
          invariant: 'Fail-Stop',
          source: 'Schneider 1984',
          message: `${node.id} goes on although its storage has failed.`,
        },
        node.id,
      )
    }
    // Messages that waited for the disk have already been sent, so the turn ends here.
    if (node.isFlushDue && !node.hasStopped) this.#turn(node)
    this.finishTurn(node)
  }

  #check(node: SimulatedNode): void {
    if (node.isByzantine || this.violation !== null) return
    if (!this.checks.afterStep(node)) return
    const { committedIndex, firstIndex } = node.machine.status()
    this.#stateMachines.logChanged(node, firstIndex)
    if (committedIndex <= node.committed) return
    this.trace.hash.number(committedIndex)
    if (this.trace.hasListener)
      this.trace.emit({
        kind: 'committed',
        atMs: this.nowMs,
        node: node.id,
        from: node.committed + 1,
        to: committedIndex,
      })
    node.committed = committedIndex
    for (const listener of this.listeners) listener.onCommitted(node)
  }

  /** The driver has restored a snapshot: its own at startup, or one from another member. */
  restored(node: SimulatedNode, index: number): void {
    if (node.isUp) this.#stateMachines.installed(node, index)
  }

  #onMachineEvent(node: SimulatedNode, event: MachineEvent): void {
    this.phases.event(node.id, event, this.nowMs)
    traceMachineEvent(this.trace, this.nowMs, node, event, this.adapter)
    this.checks.afterEvent(node, event)
    for (const listener of this.listeners) listener.onEvent(node, event)
  }
}
