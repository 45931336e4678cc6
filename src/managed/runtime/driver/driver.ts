/**
 * Executes the effects of a protocol machine, like the Ready loop of etcd's raft. A "turn" is the inputs since the last
 * `flush`, which handles their effects in this order: PERSIST, THEN SEND, THEN APPLY.
 *
 * 1. Persist: start the write. Messages that depend on it (votes, acknowledgements) are sent only on its completion.
 *    A failed write stops the node permanently, because the disk's contents are then unknown.
 * 2. Send the messages that need no write. They include a leader's entries, which travel during its own write.
 * 3. Apply committed commands and reply to their clients, then serve the reads that are safe. Snapshots keep their
 *    position in this order. A received one replaces the state before later commands, which wait until it is durable.
 *    A local one captures the state after the last applied command.
 * 4. Execute tentatively, if the machine allows it. This follows everything that reads the state, and is confirmed or
 *    rolled back before the state changes again.
 *
 * The driver is synchronous and protocol-independent, with no clock, timer or randomness of its own. So the same code
 * runs in a process and in the simulator.
 *
 * `machine` is the replication protocol, and `stateMachine` the application's data. A token is the number that matches
 * a request with its result from the protocol. A request whose consistency requirement cannot be met ends as `unmet`.
 * Quiescence is the slower ticking of an idle cluster.
 */
import { assert, ok, present, type Failure, type Result } from '#core/base'
import type {
  Committed,
  Control,
  ControlOutcome,
  ConsistencyRequirement,
  Effects,
  Frame,
  LogRecord,
  Persist,
  ProtocolMachine,
  RecordLocation,
  SnapshotHead,
} from '../../core/machine'
import type { GroupObservation } from '#core/observation'
import type { Room, StorageFailureCode } from '../ports'
import { TentativeExecutor } from './tentative'
import { Controls } from './controls'
import { Levels } from './levels'
import { DRIVER_LIMITS, type DriverLimits } from './limits'
import { TurnBudget } from './turn-budget'
import { Proposals } from './proposals'
import { Reads } from './reads'
import { recover } from './recovery'
import { isIdle } from './quiescence'
import type { SnapshotStore } from './snapshot-store'
import { Snapshots } from './snapshots'
import { LeaderlessRequests } from './leaderless-requests'
import { GroupTraffic } from './traffic'
import type {
  DriverOptions,
  DriverStatistics,
  DriverStatus,
  OnTentative,
  ProposalOutcome,
  ReadOutcome,
  StateStep,
} from './types'
import { Writes } from './writes'

/** An entry's size in the log without its command, so that empty entries count too. */
const ENTRY_OVERHEAD_BYTES = 24
/** The default for `room`, a client's backpressure: its send buffer always has space. */
const ALWAYS_FREE = (): Room => 'free'

export class Driver<Machine extends ProtocolMachine = ProtocolMachine> {
  readonly machine: Machine
  readonly #options: DriverOptions<Machine>
  readonly #limits: DriverLimits
  readonly #proposals = new Proposals()
  readonly #reads: Reads
  /** Separate from `#reads`: they wait only for the turn's budget, and do not prevent quiescence. */
  readonly #localReads: Reads
  /** Serves requests that name a consistency level. */
  readonly #levels: Levels
  /** Null unless the protocol is leaderless. */
  readonly #leaderless: LeaderlessRequests | null
  readonly #controls = new Controls()
  readonly #traffic: GroupTraffic
  /** The log writes in flight, in order. */
  readonly #writes = new Writes()
  readonly #tentative: TentativeExecutor
  readonly #snapshots: Snapshots
  /** Queued state changes, in order. They may wait for a snapshot installation, or for the next turn. */
  #steps: StateStep[] = []
  readonly #applyBudget: TurnBudget
  #isFlushRequested = false
  #token = 0
  #appliedIndex: number
  #entriesApplied = 0
  #appends = 0
  #nonMemberFrames = 0
  #isStopped = false
  #failure: Failure<StorageFailureCode> | null = null

  /**
   * Replays the recovered records, and restores the newest snapshot. Fails if the log is not valid for this version.
   */
  static open<Machine extends ProtocolMachine>(options: DriverOptions<Machine>): Result<Driver<Machine>, 'corrupt'> {
    const limits = { ...DRIVER_LIMITS, ...options.limits }
    const recovered = recover(options, limits)
    return recovered.ok
      ? ok(
          new Driver(
            { ...options, stateMachine: recovered.value.stateMachine },
            limits,
            recovered.value.machine,
            recovered.value.store,
          ),
        )
      : recovered
  }

  private constructor(options: DriverOptions<Machine>, limits: DriverLimits, machine: Machine, store: SnapshotStore) {
    const { nodeId, members, stateMachine, storage } = options
    this.#options = options
    this.#limits = limits
    this.#applyBudget = new TurnBudget(limits, options.nowMs)
    this.#reads = new Reads(limits, options.timing.electionTicks, options.nowMs)
    this.#localReads = new Reads(limits, options.timing.electionTicks, options.nowMs)
    this.#tentative = new TentativeExecutor(stateMachine)
    this.machine = machine
    this.#appliedIndex = store.latest()?.index ?? 0
    this.#levels = new Levels(
      options,
      machine,
      this.#reads,
      () => this.#appliedIndex,
      () => ++this.#token,
    )
    this.#leaderless =
      'request' in machine ? new LeaderlessRequests(machine, this.#proposals, this.#reads, this.#levels.lineage) : null
    this.#snapshots = new Snapshots({
      machine,
      stateMachine,
      store,
      limits,
      append: (records, durable) => this.#append(records, durable),
      release: (location) => {
        storage.release(location)
      },
      installed: (head) => {
        this.#onInstalled(head)
      },
    })
    this.#traffic = new GroupTraffic(nodeId, members, machine)
    if (machine.hasEffects) this.#requestFlush()
  }

  /** One tick of time has passed. */
  tick(): void {
    if (this.#isStopped) return
    this.machine.tick()
    this.#reads.tick()
    this.#localReads.tick()
    this.#levels.tick()
    this.#requestFlush()
  }

  /** A frame arrived. The driver keeps views of it: the caller must not reuse its memory. */
  receive(from: string, frame: Uint8Array): void {
    if (this.#isStopped) return
    const traffic = this.#traffic.ofPeer(from)
    if (traffic === null) this.#nonMemberFrames++
    // Frames of non-members are delivered too: the local membership may be stale, and the machine decides what to
    // accept.
    const kind = this.machine.receive(from, frame)
    traffic?.received(kind, frame.length)
    if (kind !== null) this.#requestFlush()
  }

  /**
   * Replicates a command of the state machine. `done` is called exactly once, often at the end of the turn; a refusal
   * may come before `propose` returns. The bytes are kept: the caller must not reuse their memory.
   */
  propose(
    command: Uint8Array,
    done: (outcome: ProposalOutcome) => void,
    onTentative?: OnTentative,
    requirement?: ConsistencyRequirement,
  ): void {
    const { commandBytesMax, proposalsWaitingMax, turnBytesMax } = this.#limits
    const proposals = this.#proposals
    if (this.#isStopped) return proposals.refuseAtOnce(done, { kind: 'not-leader', leaderId: null })
    const reason = requirement && !this.#leaderless && this.#levels.refusalOf(requirement)
    if (reason) return proposals.refuseAtOnce(done, { kind: 'unmet', why: reason })
    if (command.length > commandBytesMax) return proposals.refuseAtOnce(done, { kind: 'too-large' })
    if (proposals.waiting >= proposalsWaitingMax || proposals.collectedBytes + command.length > turnBytesMax) {
      return proposals.refuseAtOnce(done, { kind: 'busy' })
    }
    if (this.#leaderless) this.#leaderless.submit(proposals.add(++this.#token, done), 'command', command, requirement)
    else
      proposals.collect(
        ++this.#token,
        command,
        requirement ? this.#levels.withPosition('strong', done) : done,
        this.#tentative.isSupported ? onTentative : undefined,
      )
    this.#requestFlush()
  }

  /**
   * Reads the state machine, linearizably unless `requirement` names a weaker level. `done` is called exactly once; a
   * refusal may come before `read` returns. The reply is deferred while `room` reports that the client's buffer is
   * full.
   */
  read(
    query: Uint8Array,
    done: (outcome: ReadOutcome) => void,
    room: () => Room = ALWAYS_FREE,
    requirement?: ConsistencyRequirement,
  ): void {
    const reads = this.#reads
    if (this.#isStopped) return reads.refuse(done, { kind: 'dropped', why: 'stopped' })
    if (reads.waiting >= this.#limits.readsWaitingMax) return reads.refuse(done, { kind: 'busy' })
    const token = ++this.#token
    if (this.#leaderless) {
      reads.add(token, { query, done, room })
      this.#leaderless.submit(token, 'query', query, requirement)
      return this.#requestFlush()
    }
    const result = requirement ? this.#levels.read(token, requirement) : this.machine.read(token)
    if (result.kind !== 'waiting') return reads.refuse(done, result)
    reads.add(token, { query, done: requirement ? this.#levels.withPosition(requirement.level, done) : done, room })
    this.#requestFlush()
  }

  /** Reads the local, possibly stale state without contacting the group. It is paced like other reads. */
  readLocal(query: Uint8Array, done: (outcome: ReadOutcome) => void, room: () => Room): void {
    if (this.#isStopped) return done({ kind: 'dropped', why: 'stopped' })
    this.#localReads.addReady(++this.#token, { query, done, room })
    this.#requestFlush()
  }

  /** The local state: the state machine, or a leaderless protocol's own replica. */
  get state(): Pick<DriverOptions['stateMachine'], 'query' | 'hash'> {
    return this.#options.stateMachine
  }

  /**
   * Submits a control request, such as a membership change. `done` is called exactly once; a refusal may come before
   * `control` returns.
   */
  control(request: Control, done: (outcome: ControlOutcome) => void): void {
    if (this.#isStopped) return done({ kind: 'not-leader', leaderId: null })
    if (this.#controls.waiting >= this.#limits.controlsWaitingMax) {
      return done({
        kind: 'refused',
        code: 'not-ready',
        message: 'Too many changes of this group wait for their outcome.',
      })
    }
    const token = ++this.#token
    this.#controls.add(token, done)
    this.machine.control(token, request)
    this.#requestFlush()
  }

  /** Passes the machine a configuration that the configuration group has committed. */
  setConfiguration(configuration: Uint8Array): void {
    this.machine.receiveConfiguration?.(configuration)
    this.#requestFlush()
  }

  /** Passes the machine a hint that a member's process has exited. */
  gone(memberId: string): void {
    this.machine.gone?.(memberId)
    this.#requestFlush()
  }

  /** Ends the turn: persists, sends and applies the effects of all inputs since the last flush. */
  flush(): void {
    this.#isFlushRequested = false
    if (this.#isStopped) return
    if (this.#proposals.hasCollected) {
      const { commands, tokens } = this.#proposals.takeCollected()
      this.machine.propose(commands, tokens)
    }
    const effects = this.machine.drain()
    if (
      this.#options.onBusy &&
      (this.#proposals.waiting + this.#reads.waiting + this.#controls.waiting > 0 || !isIdle(this.machine, effects))
    )
      this.#options.onBusy()
    if (effects.persist) this.#persist(effects.persist)
    // Storage may fail at once.
    if (this.#hasStopped()) return
    this.#send(effects.send)
    if (effects.reconfigure) this.#options.onReconfigure?.(effects.reconfigure)
    if (effects.undoTentative === true) this.#tentative.undo()
    this.#steps.push(effects)
    this.#advanceState()
    if (this.#hasStopped()) return
    const hasMoreReads = this.#respond(effects)
    const hasMoreSteps = this.#steps.length > 0
    if (effects.tentative && !hasMoreSteps && !this.#hasStopped())
      this.#tentative.execute(effects.tentative, this.#proposals)
    for (const event of effects.events) {
      if (event.kind === 'misbehaviour' && event.refusal !== undefined)
        this.#traffic.ofPeer(event.nodeId)?.refused(event.refusal)
      this.#options.onEvent?.(event)
    }
    // Applying and replying are spread over turns, so that messages are handled in between.
    const hasMore = hasMoreReads || (hasMoreSteps && !this.#snapshots.isInstalling)
    if (!this.#hasStopped() && (hasMore || this.machine.hasEffects)) this.#requestFlush()
  }

  /** This member's view of the group, for its NodeObservation. */
  describe(): GroupObservation {
    return this.machine.describe()
  }

  /** The exact status, for tests and checkers. The console uses `describe()`. */
  status(): DriverStatus {
    const { machine } = this
    return {
      ...machine.status(),
      snapshotIndex: this.#snapshots.newest?.index ?? 0,
      members: machine.members,
      stateHash: this.#options.stateMachine.hash(),
    }
  }

  statistics(): DriverStatistics {
    const { applied, refused, unknown, waiting } = this.#proposals
    const reads = this.#reads
    return {
      proposals: { applied, refused, unknown, waiting },
      reads: { answered: reads.answered, refused: reads.refused, waiting: reads.waiting },
      entriesApplied: this.#entriesApplied,
      tentative: { confirmed: this.#tentative.confirmed, undone: this.#tentative.undone },
      appends: this.#appends,
      peers: this.#traffic.snapshot(),
      nonMemberFrames: this.#nonMemberFrames,
      snapshots: this.#snapshots.statistics(),
      stopped: this.#failure,
    }
  }

  /** Completes pending requests as `unknown` or `dropped`, and accepts no more. The owner closes the storage. */
  stop(): void {
    if (this.#isStopped) return
    this.#isStopped = true
    this.#writes.stop()
    this.#steps = []
    this.#snapshots.stop()
    this.#proposals.stop()
    this.#reads.dropAll('stopped')
    this.#localReads.dropAll('stopped')
    this.#controls.stop()
  }

  /** A method, so that TypeScript does not narrow the flag across callbacks that may set it. */
  #hasStopped(): boolean {
    return this.#isStopped
  }

  #requestFlush(): void {
    if (this.#isFlushRequested) return
    this.#isFlushRequested = true
    this.#options.requestFlush()
  }

  #persist(persist: Persist): void {
    if (!this.#writes.add(persist)) return this.#onDurable(persist)
    if (persist.records.length === 0) return
    this.#appends++
    // A leaderless protocol has already applied its records.
    if (this.#leaderless) for (const { payload } of persist.records) this.#snapshots.applied(payload.length)
    const locations = this.#append(persist.records, () => {
      for (const each of this.#writes.completed(persist)) this.#onDurable(each)
      this.#requestFlush()
    })
    this.machine.located(persist.completion, locations)
  }

  #append(records: readonly LogRecord[], durable: () => void): readonly RecordLocation[] {
    return this.#options.storage.append(records, (result) => {
      if (this.#isStopped) return
      if (result.ok) durable()
      else this.#fail(result.error)
    })
  }

  #onDurable(persist: Persist): void {
    this.#send(persist.thenSend)
    this.machine.persisted(persist.completion)
  }

  #fail(failure: Failure<StorageFailureCode>): void {
    this.#failure = failure
    this.stop()
    this.#options.onStopped?.(failure)
  }

  #send(frames: readonly Frame[]): void {
    for (const { to, kind, bytes } of frames) {
      this.#traffic.ofPeer(to)?.sent(kind, bytes.length)
      this.#options.transport.send(to, bytes, kind)
    }
  }

  /** Works through the queued state changes within the turn's budget, and takes a snapshot if one is due. */
  #advanceState(): void {
    this.#applyBudget.begin()
    while (!this.#snapshots.isInstalling && !this.#applyBudget.isSpent) {
      // No copy is needed: the machine retains these entries until they are applied.
      const step = this.#steps.shift()
      if (step === undefined || (step.install !== null && !this.#install(step))) return
      const remaining = this.#apply(step.apply)
      // A proposer's callback may have stopped this node.
      if (this.#hasStopped()) return
      if (remaining.length > 0) this.#steps.unshift({ ...step, install: null, apply: remaining })
      // Snapshot only once all entries that the machine has emitted are applied.
      const mayBeDue =
        this.#options.protocol.takesCheckpoints !== true && !this.#tentative.isPending && this.#steps.length === 0
      const isDue = mayBeDue && this.#snapshots.isDue(this.#appliedIndex)
      if ((step.checkpoint && remaining.length === 0) || isDue) this.#snapshots.take(this.#appliedIndex)
    }
  }

  /** Returns false if the step's commands must wait for the installation, or must not be applied. */
  #install(step: StateStep): boolean {
    const received = present(step.install, 'there is a snapshot to install')
    assert(received.head.index >= this.#appliedIndex, 'a snapshot that is installed is not older than the state')
    if (this.#snapshots.install(received)) {
      this.#steps.unshift({ ...step, install: null })
      return false
    }
    this.machine.installRefused?.(received.head)
    if (step.apply.length === 0) return true
    this.#fail({
      code: 'corrupt',
      message: 'Commands follow a snapshot from another member that is not the state it says.',
    })
    return false
  }

  #onInstalled(head: SnapshotHead): void {
    this.#appliedIndex = head.index
    this.#options.onRestored?.(head.index)
    this.machine.installed(head)
    this.#advanceState()
    this.#requestFlush()
  }

  /**
   * Applies entries until the turn's budget is spent, and returns the remainder. Commands that share an index are
   * applied together, so the state always corresponds to an index.
   */
  #apply(committed: readonly Committed[]): readonly Committed[] {
    if (committed.length === 0) return committed
    const { stateMachine, onApply } = this.#options
    const replies = this.#tentative.confirm(committed)
    let commands = 0
    let bytes = 0
    let count = 0
    let last = 0
    for (const { index, command, token } of committed) {
      if (this.#applyBudget.isSpent && index !== last) break
      last = index
      this.#appliedIndex = index
      count++
      bytes += ENTRY_OVERHEAD_BYTES
      if (command === null) continue
      bytes += command.length
      const reply = replies[commands++] ?? stateMachine.apply(command)
      this.#applyBudget.chargeCommand(reply)
      onApply?.(index, command, reply)
      // Token 0 means that no local client waits for the command.
      if (token !== 0) this.#proposals.complete(token, reply)
    }
    this.#entriesApplied += count
    this.#snapshots.applied(bytes)
    this.machine.applied(last)
    return committed.slice(count)
  }

  /** Completes reads, rejected proposals and control requests. Returns true if reads remain for the next turn. */
  #respond(effects: Effects): boolean {
    const { stateMachine } = this.#options
    this.#reads.drop(effects.droppedReads, 'leadership-lost')
    this.#reads.becameSafe(effects.safeReads)
    this.#levels.endTurn(effects)
    // These reads arrived before the member learned that it is a witness.
    if (this.machine.isStateless === true) this.#reads.dropAll('leadership-lost')
    const hasMore =
      !this.#tentative.isPending && this.#reads.serve(this.#appliedIndex, (query) => stateMachine.query(query))
    this.#leaderless?.complete(effects.answers)
    for (const { token, refusal } of effects.refused) this.#proposals.refuse(token, refusal)
    for (const { token, outcome } of effects.controls) this.#controls.settle(token, outcome)
    return this.#localReads.serve(this.#appliedIndex, (query) => stateMachine.query(query)) || hasMore
  }
}
