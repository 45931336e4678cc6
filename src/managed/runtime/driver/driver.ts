/**
 * Carries out the effects of a protocol machine, in this order: PERSIST, THEN SEND, THEN APPLY.
 *
 * 1. Persist: the write is started first. Messages that speak of it (votes, acknowledgements) leave in its completion,
 *    never before. A failed write stops the node for good: what the disk holds is no longer known.
 * 2. Send: messages that need no write, among them a leader's entries, which travel while its own disk works.
 * 3. Apply: decided commands, whose replies go to their clients; then reads that are safe. Snapshots stand in the same
 *    order: one that comes from another member replaces the state before what is decided behind it is applied, and
 *    nothing is applied until it is durable here; one that is taken is of the state behind the last command applied.
 * 4. Execute ahead, where the machine allows it: what may be undone comes behind all that speaks of the state, and is
 *    decided or undone before anything else happens to it.
 *
 * Synchronous, without clock, timer or randomness of its own: the same driver runs in a process and in a simulator, and
 * knows no protocol.
 */
import { assert, ok, present, type Failure, type Result } from '#core/base'
import type {
  Committed,
  Control,
  ControlOutcome,
  Demand,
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
import { Ahead } from './ahead'
import { Controls } from './controls'
import { Levels } from './levels'
import { DRIVER_LIMITS, type DriverLimits } from './limits'
import { Pace } from './pace'
import { Proposals } from './proposals'
import { Reads } from './reads'
import { recover } from './recovery'
import { isIdle } from './rest'
import type { SnapshotStore } from './snapshot-store'
import { Snapshots } from './snapshots'
import { StoreRequests } from './store-requests'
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

/** What an entry weighs in the log beside its command, so that one that holds none counts too. */
const ENTRY_OVERHEAD_BYTES = 24
const ALWAYS_FREE = (): Room => 'free'

export class Driver<Machine extends ProtocolMachine = ProtocolMachine> {
  readonly machine: Machine
  readonly #options: DriverOptions<Machine>
  readonly #limits: DriverLimits
  readonly #proposals = new Proposals()
  readonly #reads: Reads
  /** Apart from the reads: they wait for nothing but their turn, and are no reason not to rest. */
  readonly #looks: Reads
  readonly #levels: Levels
  /** Null unless the machine is a store. */
  readonly #requests: StoreRequests | null
  readonly #controls = new Controls()
  readonly #traffic: GroupTraffic
  readonly #writes = new Writes()
  readonly #ahead: Ahead
  readonly #snapshots: Snapshots
  /**
   * What is to be done to the state, in order: some waits for a snapshot that is being installed, or for the next turn.
   */
  #steps: StateStep[] = []
  readonly #applyPace: Pace
  #isFlushRequested = false
  #token = 0
  #appliedIndex: number
  #entriesApplied = 0
  #appends = 0
  #strangers = 0
  #isStopped = false
  #failure: Failure<StorageFailureCode> | null = null

  /**
   * Reads the recovered records and restores the state of the newest snapshot. Fails where they are not what a node of
   * this version writes.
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
    this.#applyPace = new Pace(limits, options.nowMs)
    this.#reads = new Reads(limits, options.timing.electionTicks, options.nowMs)
    this.#looks = new Reads(limits, options.timing.electionTicks, options.nowMs)
    this.#ahead = new Ahead(stateMachine)
    this.machine = machine
    this.#appliedIndex = store.latest()?.index ?? 0
    this.#levels = new Levels(
      options,
      machine,
      this.#reads,
      () => this.#appliedIndex,
      () => ++this.#token,
    )
    this.#requests =
      'request' in machine ? new StoreRequests(machine, this.#proposals, this.#reads, this.#levels.lineage) : null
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
        this.#installed(head)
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
    this.#looks.tick()
    this.#levels.tick()
    this.#requestFlush()
  }

  /** A frame arrived. The driver keeps views of it: the caller must not reuse its memory. */
  receive(from: string, frame: Uint8Array): void {
    if (this.#isStopped) return
    const traffic = this.#traffic.with(from)
    if (traffic === null) this.#strangers++
    // A stranger too: the members that this node knows of may be out of date, and the machine knows what it may take
    // from whom.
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
    demand?: Demand,
  ): void {
    const { commandBytesMax, proposalsWaitingMax, turnBytesMax } = this.#limits
    const proposals = this.#proposals
    if (this.#isStopped) return proposals.refuseAtOnce(done, { kind: 'not-leader', leaderId: null })
    const why = demand && !this.#requests && this.#levels.refusalOf(demand)
    if (why) return proposals.refuseAtOnce(done, { kind: 'unmet', why })
    if (command.length > commandBytesMax) return proposals.refuseAtOnce(done, { kind: 'too-large' })
    if (proposals.waiting >= proposalsWaitingMax || proposals.collectedBytes + command.length > turnBytesMax) {
      return proposals.refuseAtOnce(done, { kind: 'busy' })
    }
    if (this.#requests) this.#requests.ask(proposals.add(++this.#token, done), 'command', command, demand)
    else
      proposals.collect(
        ++this.#token,
        command,
        demand ? this.#levels.telling('strong', done) : done,
        this.#ahead.isPossible ? onTentative : undefined,
      )
    this.#requestFlush()
  }

  /**
   * A read of the state machine, linearizable unless `demand` asks for less. `done` is called exactly once; a refusal
   * may come before `read` returns. It is not answered while `room` says that the client has none.
   */
  read(query: Uint8Array, done: (outcome: ReadOutcome) => void, room: () => Room = ALWAYS_FREE, demand?: Demand): void {
    const reads = this.#reads
    if (this.#isStopped) return reads.refuse(done, { kind: 'dropped', why: 'stopped' })
    if (reads.waiting >= this.#limits.readsWaitingMax) return reads.refuse(done, { kind: 'busy' })
    const token = ++this.#token
    if (this.#requests) {
      reads.add(token, { query, done, room })
      this.#requests.ask(token, 'query', query, demand)
      return this.#requestFlush()
    }
    const answer = demand ? this.#levels.read(token, demand) : this.machine.read(token)
    if (answer.kind !== 'waiting') return reads.refuse(done, answer)
    reads.add(token, { query, done: demand ? this.#levels.telling(demand.level, done) : done, room })
    this.#requestFlush()
  }

  /** A read of the state as it is, which may be old. It costs the group nothing, and is paced as other reads are. */
  look(query: Uint8Array, done: (outcome: ReadOutcome) => void, room: () => Room): void {
    if (this.#isStopped) return done({ kind: 'dropped', why: 'stopped' })
    this.#looks.addReady(++this.#token, { query, done, room })
    this.#requestFlush()
  }

  /** The state as it is: that of the state machine, or a store's own. */
  get state(): Pick<DriverOptions['stateMachine'], 'query' | 'hash'> {
    return this.#options.stateMachine
  }

  /** Asks something of the group itself. `done` is called exactly once; a refusal may come before `control` returns. */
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

  /** Passes on what the configuration group holds. */
  told(configuration: Uint8Array): void {
    this.machine.told?.(configuration)
    this.#requestFlush()
  }

  /** Passes on a hint that the process of a member has ended. */
  gone(memberId: string): void {
    this.machine.gone?.(memberId)
    this.#requestFlush()
  }

  /** Ends the turn: persists, sends and applies all that the inputs since the last flush brought about. */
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
    if (effects.undoTentative === true) this.#ahead.undo()
    this.#steps.push(effects)
    this.#changeState()
    if (this.#hasStopped()) return
    const hasMoreReads = this.#answer(effects)
    const hasMoreSteps = this.#steps.length > 0
    if (effects.tentative && !hasMoreSteps && !this.#hasStopped())
      this.#ahead.execute(effects.tentative, this.#proposals)
    for (const event of effects.events) {
      if (event.kind === 'misbehaviour' && event.refusal !== undefined)
        this.#traffic.with(event.nodeId)?.refused(event.refusal)
      this.#options.onEvent?.(event)
    }
    // Entries to apply and replies come in chunks, so that messages are looked at in between.
    const hasMore = hasMoreReads || (hasMoreSteps && !this.#snapshots.isInstalling)
    if (!this.#hasStopped() && (hasMore || this.machine.hasEffects)) this.#requestFlush()
  }

  /** This member's own word on the group, for its NodeObservation. */
  describe(): GroupObservation {
    return this.machine.describe()
  }

  /** Exact figures for tests and checkers; screens use `describe()`. */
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
      tentative: { confirmed: this.#ahead.confirmed, undone: this.#ahead.undone },
      appends: this.#appends,
      peers: this.#traffic.snapshot(),
      strangers: this.#strangers,
      snapshots: this.#snapshots.statistics(),
      stopped: this.#failure,
    }
  }

  /** Answers all that waits with `unknown` or `dropped` and accepts nothing more. Storage is left to its owner. */
  stop(): void {
    if (this.#isStopped) return
    this.#isStopped = true
    this.#writes.stop()
    this.#steps = []
    this.#snapshots.stop()
    this.#proposals.stop()
    this.#reads.dropAll('stopped')
    this.#looks.dropAll('stopped')
    this.#controls.stop()
  }

  /** A call, so that the compiler does not take an earlier answer for granted. */
  #hasStopped(): boolean {
    return this.#isStopped
  }

  #requestFlush(): void {
    if (this.#isFlushRequested) return
    this.#isFlushRequested = true
    this.#options.requestFlush()
  }

  #persist(persist: Persist): void {
    if (!this.#writes.add(persist)) return this.#durable(persist)
    if (persist.records.length === 0) return
    this.#appends++
    // A store has applied its records already.
    if (this.#requests) for (const { payload } of persist.records) this.#snapshots.applied(payload.length)
    const locations = this.#append(persist.records, () => {
      for (const each of this.#writes.completed(persist)) this.#durable(each)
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

  #durable(persist: Persist): void {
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
      this.#traffic.with(to)?.sent(kind, bytes.length)
      this.#options.transport.send(to, bytes, kind)
    }
  }

  #changeState(): void {
    this.#applyPace.begin()
    while (!this.#snapshots.isInstalling && !this.#applyPace.isOver) {
      // Without a copy: they are entries that the machine holds until they are applied.
      const step = this.#steps.shift()
      if (step === undefined || (step.install !== null && !this.#install(step))) return
      const left = this.#apply(step.apply)
      // Whoever heard of an outcome may have ended this node.
      if (this.#hasStopped()) return
      if (left.length > 0) this.#steps.unshift({ ...step, install: null, apply: left })
      // Only once all that the machine has handed out is applied.
      const mayBeDue =
        this.#options.protocol.takesCheckpoints !== true && !this.#ahead.stands && this.#steps.length === 0
      const isDue = mayBeDue && this.#snapshots.isDue(this.#appliedIndex)
      if ((step.checkpoint && left.length === 0) || isDue) this.#snapshots.take(this.#appliedIndex)
    }
  }

  /** False where the rest of the step has to wait, or must not be. */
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

  #installed(head: SnapshotHead): void {
    this.#appliedIndex = head.index
    this.#options.onRestored?.(head.index)
    this.machine.installed(head)
    this.#changeState()
    this.#requestFlush()
  }

  /**
   * Gives those that are left for the next turn, since the replies are large. What shares an index is applied together:
   * the state is always that of an index.
   */
  #apply(committed: readonly Committed[]): readonly Committed[] {
    if (committed.length === 0) return committed
    const { stateMachine, onApply } = this.#options
    const replies = this.#ahead.confirm(committed)
    let commands = 0
    let bytes = 0
    let count = 0
    let last = 0
    for (const { index, command, token } of committed) {
      if (this.#applyPace.isOver && index !== last) break
      last = index
      this.#appliedIndex = index
      count++
      bytes += ENTRY_OVERHEAD_BYTES
      if (command === null) continue
      bytes += command.length
      const reply = replies[commands++] ?? stateMachine.apply(command)
      this.#applyPace.applied(reply)
      onApply?.(index, command, reply)
      if (token !== 0) this.#proposals.applyDone(token, reply)
    }
    this.#entriesApplied += count
    this.#snapshots.applied(bytes)
    this.machine.applied(last)
    return committed.slice(count)
  }

  /** True where reads are left for the next turn. */
  #answer(effects: Effects): boolean {
    const { stateMachine } = this.#options
    this.#reads.drop(effects.droppedReads, 'leadership-lost')
    this.#reads.becameSafe(effects.safeReads)
    this.#levels.endTurn(effects)
    // It was asked before it knew that it keeps none.
    if (this.machine.isStateless === true) this.#reads.dropAll('leadership-lost')
    const hasMore = !this.#ahead.stands && this.#reads.answer(this.#appliedIndex, (query) => stateMachine.query(query))
    this.#requests?.answer(effects.answers)
    for (const { token, refusal } of effects.refused) this.#proposals.refuse(token, refusal)
    for (const { token, outcome } of effects.controls) this.#controls.settle(token, outcome)
    return this.#looks.answer(this.#appliedIndex, (query) => stateMachine.query(query)) || hasMore
  }
}
