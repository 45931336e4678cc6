/**
 * A group of members of any protocol, for tests: the real machines under the real driver, with disks and a network in
 * memory. Nothing moves unless the test moves it.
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
export type Loses = (packet: Packet) => boolean

/** What a client is told. Replies are text. */
export type Outcome =
  | { readonly kind: 'applied' | 'answered'; readonly reply: string }
  | Exclude<ProposalOutcome | ReadOutcome, { readonly reply: Uint8Array }>
  | ControlOutcome

export interface GroupOptions<Machine extends ProtocolMachine> {
  readonly protocol: (id: string) => Protocol<Machine>
  /** The founders that vote. */
  readonly ids: readonly string[]
  /** Founders that do not vote. */
  readonly learners?: readonly string[]
  /** Those of `ids` that keep no data. */
  readonly witnesses?: readonly string[]
  /** Those of `ids` that may lie: no invariant is asked of them. */
  readonly liars?: readonly string[]
  readonly random?: Random
  readonly timing?: Partial<Timing>
  readonly limits?: Partial<DriverLimits>
  /** Disks give space back in pieces of this many records. */
  readonly recordsPerSegment?: number
  /** The group comes to rest after each proposal, control and snapshot. */
  readonly isPrompt?: boolean
  readonly invariants?: readonly Invariant<Machine>[]
  /** In place of the list of commands. */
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
  /** `settle` leaves its disk alone. */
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
    this.isByzantine = group.options.liars?.includes(id) === true
    this.protocol = group.options.protocol(id)
    this.disk = new MemoryDisk(group.options.recordsPerSegment)
    this.#open()
  }

  /** Of the last incarnation where the node is down. */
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

  /** Ends the turn, if there is anything to do. */
  flush(): void {
    if (!this.isUp || !(this.isFlushDue || this.machine.hasEffects)) return
    this.isFlushDue = false
    this.driver.flush()
    this.#group.check(this)
  }

  /** Makes the oldest writes durable; all of them without a number. */
  sync(writes?: number): void {
    if (!this.isUp || this.disk.pendingWrites === 0) return
    this.disk.sync(writes)
    this.#group.check(this)
  }

  /** Takes a snapshot of what is applied, as a protocol may ask for at any time. */
  snapshot(): void {
    const { appliedIndex, snapshotIndex } = this.driver.status()
    if (appliedIndex <= snapshotIndex) return
    this.#isSnapshotDue = true
    this.driver.flush()
    if (this.#group.options.isPrompt === true) this.#group.settle()
  }

  /** The process dies. Of what was not durable, the first `kept` records are on the disk. */
  crash(kept = 0): void {
    if (!this.isUp) return
    this.isUp = false
    this.isFlushDue = false
    this.disk.crash(Math.min(kept, this.disk.unsyncedRecords))
    // Its clients hear that the outcome is unknown.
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
  /** Messages under way, oldest first. */
  packets: Packet[] = []
  /** All messages since the start. */
  readonly sent: Packet[] = []
  /** Links that lose everything, as `a->b`. */
  readonly cut = new Set<string>()
  loses: Loses = () => false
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
    const founders = [
      ...options.ids.map((id): ReportedMember => ({
        ...claim(id, true),
        ...(options.witnesses?.includes(id) === true ? { witness: true } : {}),
      })),
      ...(options.learners ?? []).map((id) => claim(id, false)),
    ]
    for (const { id } of founders) this.nodes.set(id, new GroupNode(this, id, founders))
    const world = {
      nodes: this.all,
      wasProposed: (command: Uint8Array) => this.proposed.has(utf8Decode(command) ?? ''),
    }
    this.#checks = (options.invariants ?? []).map((invariant) => ({
      name: invariant.name,
      check: invariant.begin(world),
    }))
  }

  /** Starts a node that is to be added: it knows some voters, and that it is none itself. */
  join(id: string, known: readonly string[] = this.options.ids): GroupNode<Machine> {
    const node = new GroupNode(this, id, [...known.map((each) => claim(each, true)), claim(id, false)])
    this.nodes.set(id, node)
    return node
  }

  node(id: string): GroupNode<Machine> {
    return present(this.nodes.get(id), `there is a node ${id}`)
  }

  get all(): GroupNode<Machine>[] {
    return [...this.nodes.values()]
  }

  /** Those who believe that they lead, the newest first. */
  leaders(): string[] {
    const leading = this.all.filter((node) => node.isUp && node.machine.status().isLeader)
    return leading.sort((one, other) => other.machine.status().term - one.machine.status().term).map(({ id }) => id)
  }

  get leader(): GroupNode<Machine> {
    return this.node(present(this.leaders()[0], 'someone leads'))
  }

  /** Asks the invariants about a node that has done something. */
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
    // The receiver's memory is its own.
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

  /** Everything under way now arrives, and nothing that it leads to. */
  deliverAll(loses?: Loses): void {
    for (const packet of this.packets.splice(0)) this.deliver(packet, loses)
  }

  /** All turns end. */
  flush(): void {
    for (const node of this.nodes.values()) node.flush()
  }

  /** Delivers, writes and ends turns until nothing moves. */
  settle(loses?: Loses): void {
    for (let round = 0; round < SETTLE_ROUNDS_MAX; round++) {
      this.flush()
      for (const node of this.nodes.values()) if (!node.isDiskHeld) node.sync()
      this.flush()
      const isMoving = ({ isUp, isFlushDue, isDiskHeld, disk }: GroupNode<Machine>): boolean =>
        isUp && (isFlushDue || (!isDiskHeld && disk.pendingWrites > 0))
      if (this.packets.length === 0 && !this.all.some(isMoving)) return
      this.deliverAll(loses)
    }
    throw new Error('the group does not come to rest')
  }

  /** Time passes for all, and the group comes to rest after each tick. */
  run(ticks = 1, loses?: Loses): void {
    for (let i = 0; i < ticks; i++) {
      for (const node of this.nodes.values()) node.tick()
      this.settle(loses)
    }
  }

  /** Time passes for some only. */
  runOnly(ids: readonly string[], ticks = 1): void {
    for (let i = 0; i < ticks; i++) {
      for (const id of ids) this.node(id).tick()
      this.settle()
    }
  }

  /** Lets time pass until there is one leader; for `id` alone, until it leads. */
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
      return this.#ask((done) => {
        this.node(id).driver.propose(utf8Encode(command), done)
      })
    })
    if (this.options.isPrompt === true) this.settle()
    return requests
  }

  read(id: string): number {
    return this.#ask((done) => {
      this.node(id).driver.read(new Uint8Array(0), done)
    })
  }

  control(id: string, control: Control): number {
    const request = this.#ask((done) => {
      this.node(id).driver.control(control, done)
    })
    if (this.options.isPrompt === true) this.settle()
    return request
  }

  #ask(ask: (done: (outcome: ProposalOutcome | ReadOutcome | ControlOutcome) => void) => void): number {
    const request = ++this.#requests
    ask((outcome) => {
      assert(!this.outcomes.has(request), 'a request has one outcome')
      this.outcomes.set(request, 'reply' in outcome ? { ...outcome, reply: utf8Decode(outcome.reply) ?? '?' } : outcome)
    })
    return request
  }
}

const claim = (id: string, voter: boolean): ReportedMember => ({ id, name: id, address: `memory:${id}`, voter })
