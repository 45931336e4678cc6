/**
 * Test harness for a group of any protocol: real machines and the real driver, with in-memory disks and network. Time,
 * delivery and fsync happen only when the test triggers them.
 */
import { assert, present, seededRandom, utf8Decode, utf8Encode, type Random } from '#core/base'
import type {
  Control,
  ControlOutcome,
  MachineEvent,
  Protocol,
  ProtocolMachine,
  Reconfiguration,
  Timing,
} from '#managed/core/machine'
import type { ReportedMember } from '#core/observation'
import type { StateMachine } from '#managed/core/statemachine'
import { Driver, type DriverLimits, type ProposalOutcome, type ReadOutcome } from '#managed/runtime/driver'
import type { Invariant, InvariantCheck, NodeView } from '#managed/sim/invariant'
import { ListMachine } from './list-machine'
import { MemoryDisk } from './memory-disk'

const SETTLE_ROUNDS_MAX = 5_000
const ELECTION_TICKS_MAX = 200

export interface Packet {
  readonly from: string
  readonly to: string
  readonly kind: string
  readonly bytes: Uint8Array
}

/** True for a packet that gets lost. */
export type DropFilter = (packet: Packet) => boolean

/** The outcome of a client request, with the reply decoded as text. */
export type Outcome =
  | { readonly kind: 'applied' | 'answered'; readonly reply: string }
  | Exclude<ProposalOutcome | ReadOutcome, { readonly reply: Uint8Array }>
  | ControlOutcome

export interface GroupOptions<Machine extends ProtocolMachine> {
  readonly protocol: (id: string) => Protocol<Machine>
  /** The initial voters. */
  readonly ids: readonly string[]
  /** The initial learners. */
  readonly learners?: readonly string[]
  /** The members of `ids` that are witnesses. */
  readonly witnesses?: readonly string[]
  /** The members of `ids` that may be Byzantine. Invariants do not apply to them. */
  readonly byzantine?: readonly string[]
  readonly random?: Random
  readonly timing?: Partial<Timing>
  readonly limits?: Partial<DriverLimits>
  /** Disks free space in segments of this many records. */
  readonly recordsPerSegment?: number
  /** Call `settle` after each proposal, control request and snapshot. */
  readonly autoSettle?: boolean
  readonly invariants?: readonly Invariant<Machine>[]
  /** Replaces the default `ListMachine`. */
  readonly stateMachine?: (node: GroupNode<Machine>) => StateMachine
  readonly onEvent?: (id: string, event: MachineEvent) => void
  readonly onReconfigure?: (id: string, request: Reconfiguration) => void
  readonly onArrival?: (packet: Packet, isLost: boolean) => void
  readonly onRestored?: (id: string, index: number) => void
  readonly onStopped?: (id: string, code: string) => void
}

export class GroupNode<Machine extends ProtocolMachine = ProtocolMachine> implements NodeView<Machine> {
  readonly id: string
  readonly isByzantine: boolean
  /** Used from the next start on. */
  protocol: Protocol<Machine>
  disk: MemoryDisk
  driver!: Driver<Machine>
  state = new ListMachine()
  isUp = false
  isFlushDue = false
  /** Simulates a stalled disk: `settle` does not sync it. */
  isDiskHeld = false
  incarnation = 0
  readonly events: MachineEvent[] = []
  readonly #group: Group<Machine>
  readonly #members: readonly ReportedMember[]
  #isSnapshotDue = false

  constructor(group: Group<Machine>, id: string, members: readonly ReportedMember[]) {
    this.id = id
    this.#group = group
    this.#members = members
    this.isByzantine = group.options.byzantine?.includes(id) === true
    this.protocol = group.options.protocol(id)
    this.disk = new MemoryDisk(group.options.recordsPerSegment)
    this.#open()
  }

  /** If the node is down, this is the machine from before the crash. */
  get machine(): Machine {
    return this.driver.machine
  }

  #open(): void {
    const { id } = this
    const { options, random } = this.#group
    this.state = new ListMachine()
    const opened = Driver.open<Machine>({
      protocol: this.protocol,
      groupId: 'group',
      nodeId: id,
      members: this.#members,
      random,
      recovered: this.disk.records(),
      storage: this.disk,
      timing: { tickMs: 10, electionTicks: 10, heartbeatTicks: 3, ...options.timing },
      transport: {
        send: (to, bytes, kind = '') => {
          this.#group.send({ from: id, to, kind, bytes })
        },
        statistics: () => [],
      },
      stateMachine: options.stateMachine?.(this) ?? this.state,
      requestFlush: () => {
        this.isFlushDue = true
      },
      onEvent: (event) => {
        this.events.push(event)
        options.onEvent?.(id, event)
      },
      onReconfigure: (request) => options.onReconfigure?.(id, request),
      onRestored: (index) => options.onRestored?.(id, index),
      onStopped: ({ code }) => {
        this.isUp = false
        options.onStopped?.(id, code)
      },
      ...(options.limits ? { limits: options.limits } : {}),
    })
    if (!opened.ok) throw new Error(opened.error.message)
    this.driver = opened.value
    this.isUp = true
    this.incarnation++
    const { machine } = this
    const drain = machine.drain.bind(machine)
    machine.drain = () => {
      const effects = drain()
      const checkpoint = effects.checkpoint || this.#isSnapshotDue
      this.#isSnapshotDue = false
      return { ...effects, checkpoint }
    }
  }

  tick(): void {
    if (this.isUp) this.driver.tick()
  }

  /** Makes the driver execute the machine's pending effects, if any. */
  flush(): void {
    if (!this.isUp || !(this.isFlushDue || this.machine.hasEffects)) return
    this.isFlushDue = false
    this.driver.flush()
    this.#group.check(this)
  }

  /** Makes the oldest `writes` durable; by default all. */
  sync(writes?: number): void {
    if (!this.isUp || this.disk.pendingWrites === 0) return
    this.disk.sync(writes)
    this.#group.check(this)
  }

  /** Forces a snapshot of the applied state, as if the protocol had requested a checkpoint. */
  snapshot(): void {
    const { appliedIndex, snapshotIndex } = this.driver.status()
    if (appliedIndex <= snapshotIndex) return
    this.#isSnapshotDue = true
    this.driver.flush()
    if (this.#group.options.autoSettle === true) this.#group.settle()
  }

  /** Kills the process. Only the first `surviving` unsynced records stay on disk. */
  crash(surviving = 0): void {
    if (!this.isUp) return
    this.isUp = false
    this.isFlushDue = false
    this.disk.crash(Math.min(surviving, this.disk.unsyncedRecords))
    // Pending requests complete with an unknown outcome.
    this.driver.stop()
  }

  restart(): void {
    if (this.isUp) return
    this.#open()
    this.#group.check(this, true)
  }
}

export class Group<Machine extends ProtocolMachine = ProtocolMachine> {
  readonly options: GroupOptions<Machine>
  readonly random: Random
  readonly nodes = new Map<string, GroupNode<Machine>>()
  /** Messages in flight, oldest first. */
  packets: Packet[] = []
  /** All messages since the start. */
  readonly sent: Packet[] = []
  /** Links that lose everything, as `a->b`. */
  readonly cut = new Set<string>()
  loses: DropFilter = () => false
  /** By the number that `propose`, `read` and `control` return. */
  readonly outcomes = new Map<number, Outcome>()
  readonly proposed = new Set<string>()
  /** The first invariant that broke. */
  violation: { readonly invariant: string; readonly sentence: string } | null = null
  readonly #checks: readonly { readonly name: string; readonly check: InvariantCheck<Machine> }[]
  #requests = 0

  constructor(options: GroupOptions<Machine>) {
    this.options = options
    this.random = options.random ?? seededRandom(1)
    const initialMembers = [
      ...options.ids.map((id): ReportedMember => ({
        ...reportedMember(id, true),
        ...(options.witnesses?.includes(id) === true ? { witness: true } : {}),
      })),
      ...(options.learners ?? []).map((id) => reportedMember(id, false)),
    ]
    for (const { id } of initialMembers) this.nodes.set(id, new GroupNode(this, id, initialMembers))
    const world = {
      nodes: this.all,
      wasProposed: (command: Uint8Array) => this.proposed.has(utf8Decode(command) ?? ''),
    }
    this.#checks = (options.invariants ?? []).map((invariant) => ({
      name: invariant.name,
      check: invariant.begin(world),
    }))
  }

  /** Starts a node that is to be added. Its initial configuration has the `known` voters, and itself as a learner. */
  join(id: string, known: readonly string[] = this.options.ids): GroupNode<Machine> {
    const node = new GroupNode(this, id, [
      ...known.map((each) => reportedMember(each, true)),
      reportedMember(id, false),
    ])
    this.nodes.set(id, node)
    return node
  }

  node(id: string): GroupNode<Machine> {
    return present(this.nodes.get(id), `there is a node ${id}`)
  }

  get all(): GroupNode<Machine>[] {
    return [...this.nodes.values()]
  }

  /** The nodes that consider themselves leader, highest term first. */
  leaders(): string[] {
    const leading = this.all.filter((node) => node.isUp && node.machine.status().isLeader)
    return leading.sort((one, other) => other.machine.status().term - one.machine.status().term).map(({ id }) => id)
  }

  get leader(): GroupNode<Machine> {
    return this.node(present(this.leaders()[0], 'someone leads'))
  }

  /** Checks the invariants after a step of `node`. */
  check(node: GroupNode<Machine>, isRestart = false): void {
    for (const { name, check } of this.#checks) {
      if (this.violation) return
      const sentence = (isRestart ? check.afterRestart?.(node) : null) ?? check.afterStep(node)
      if (sentence !== null) this.violation = { invariant: name, sentence }
    }
  }

  send(packet: Packet): void {
    this.packets.push(packet)
    this.sent.push(packet)
  }

  deliver(packet: Packet, loses = this.loses): void {
    const { from, to, bytes } = packet
    const node = this.nodes.get(to)
    const isLost = loses(packet) || node?.isUp !== true || this.cut.has(`${from}->${to}`)
    this.options.onArrival?.(packet, isLost)
    if (isLost) return
    // Copy, so that sender and receiver share no memory.
    node.driver.receive(from, bytes.slice())
    this.check(node)
  }

  cutLink(one: string, other: string): void {
    this.cut.add(`${one}->${other}`).add(`${other}->${one}`)
  }

  isolate(id: string): void {
    for (const other of this.nodes.keys()) if (other !== id) this.cutLink(id, other)
  }

  /** Cuts every link between members of different sides, and heals the others. */
  partition(...sides: readonly (readonly string[])[]): void {
    this.heal()
    for (const side of sides)
      for (const other of sides)
        if (side !== other) for (const one of side) for (const another of other) this.cutLink(one, another)
  }

  heal(): void {
    this.cut.clear()
  }

  /** Delivers the messages now in flight, but not the responses to them. */
  deliverAll(loses?: DropFilter): void {
    for (const packet of this.packets.splice(0)) this.deliver(packet, loses)
  }

  /** Flushes every node. */
  flush(): void {
    for (const node of this.nodes.values()) node.flush()
  }

  /** Flushes, syncs and delivers until the group is quiescent. */
  settle(loses?: DropFilter): void {
    for (let round = 0; round < SETTLE_ROUNDS_MAX; round++) {
      this.flush()
      for (const node of this.nodes.values()) if (!node.isDiskHeld) node.sync()
      this.flush()
      const isBusy = ({ isUp, isFlushDue, isDiskHeld, disk }: GroupNode<Machine>): boolean =>
        isUp && (isFlushDue || (!isDiskHeld && disk.pendingWrites > 0))
      if (this.packets.length === 0 && !this.all.some(isBusy)) return
      this.deliverAll(loses)
    }
    throw new Error('the group does not come to rest')
  }

  /** Ticks all nodes, and settles after each tick. */
  run(ticks = 1, loses?: DropFilter): void {
    for (let i = 0; i < ticks; i++) {
      for (const node of this.nodes.values()) node.tick()
      this.settle(loses)
    }
  }

  /** Like `run`, but ticks only `ids`. */
  runOnly(ids: readonly string[], ticks = 1): void {
    for (let i = 0; i < ticks; i++) {
      for (const id of ids) this.node(id).tick()
      this.settle()
    }
  }

  /** Ticks until there is exactly one leader. Given `id`, ticks only that node until it leads. */
  elect(id?: string): string {
    for (let ticks = 0; ticks < ELECTION_TICKS_MAX; ticks++) {
      const leaders = this.leaders()
      const [leader] = id === undefined && leaders.length > 1 ? [] : leaders.filter((each) => each === (id ?? each))
      if (leader !== undefined) return leader
      if (id === undefined) this.run()
      else this.runOnly([id])
    }
    throw new Error('no leader was elected')
  }

  propose(id: string, ...commands: string[]): number[] {
    const requests = commands.map((command) => {
      this.proposed.add(command)
      return this.#track((done) => {
        this.node(id).driver.propose(utf8Encode(command), done)
      })
    })
    if (this.options.autoSettle === true) this.settle()
    return requests
  }

  read(id: string): number {
    return this.#track((done) => {
      this.node(id).driver.read(new Uint8Array(0), done)
    })
  }

  control(id: string, control: Control): number {
    const request = this.#track((done) => {
      this.node(id).driver.control(control, done)
    })
    if (this.options.autoSettle === true) this.settle()
    return request
  }

  #track(submit: (done: (outcome: ProposalOutcome | ReadOutcome | ControlOutcome) => void) => void): number {
    const request = ++this.#requests
    submit((outcome) => {
      assert(!this.outcomes.has(request), 'a request has one outcome')
      this.outcomes.set(request, 'reply' in outcome ? { ...outcome, reply: utf8Decode(outcome.reply) ?? '?' } : outcome)
    })
    return request
  }
}

const reportedMember = (id: string, voter: boolean): ReportedMember => ({
  id,
  name: id,
  address: `memory:${id}`,
  voter,
})
