/**
 * A Byzantine replica for fault injection: wraps a correct machine and tampers with its output. It signs only with its
 * own key, so it has just the powers that the fault model allows. The simulator and managed clusters both use it;
 * `behave` switches its behaviour at run time.
 */
import { toHex, type Random } from '#core/base'
import type {
  Control,
  Effects,
  Frame,
  LogEntryView,
  LogRecord,
  MachineStatus,
  ProtocolMachine,
  ReadAdmission,
  RecordLocation,
  Signer,
  SnapshotHead,
} from '../machine'
import type { GroupObservation, ReportedMember } from '#core/observation'
import { decodeBatch } from './batch'
import { decodeFrame } from './codec'
import { Group } from './group'
import { CommandReplayer } from './byzantine-replay'
import { doubleVotes, equivocate } from './byzantine-equivocation'
import { MarkerPredictor } from './byzantine-prediction'
import { forge } from './byzantine-forgery'
import { GenuineViewChanges, reuse } from './byzantine-reuse'
import { flipBit, type ByzantineTools } from './byzantine-tools'
import type { SignedMessage } from './types'

/**
 * - `equivocate`: sends different, validly signed batches, digests and votes to different replicas.
 * - `forge`: impersonates others, and alters certificates, states and batches.
 * - `silent`: sends nothing.
 * - `withhold`: drops some message kinds to some replicas.
 * - `replay`: resends old frames and commands.
 * - `garbage`: sends random or corrupted bytes.
 * - `reuse`: presents genuine signatures for the wrong view or sequence number.
 * - `starve`: ignores one client's commands, and is otherwise correct.
 * - `foresee`: predicts other replicas' read markers, and gets them ordered early.
 */
export type Behaviour =
  | 'honest'
  | 'equivocate'
  | 'forge'
  | 'silent'
  | 'withhold'
  | 'replay'
  | 'garbage'
  | 'reuse'
  | 'starve'
  | 'foresee'

export interface ByzantineOptions {
  readonly groupId: string
  readonly nodeId: string
  readonly members: readonly ReportedMember[]
  /** This node's signer, the same as the wrapped machine's. */
  readonly signer: Signer
  readonly random: Random
  /** Also fabricate client commands. Others can detect that only if clients sign theirs (`authenticate`). */
  readonly inventsCommands?: boolean
  /** Selects the commands that `starve` ignores. */
  readonly isStarved?: (command: Uint8Array) => boolean
}

const REMEMBERED_FRAMES = 128
const GARBAGE_BYTES_MAX = 200
/** Probabilities for the behaviours' random choices. */
const OFTEN = 0.5
const SELDOM = 0.2

export class ByzantineMachine implements ProtocolMachine {
  readonly #inner: ProtocolMachine
  readonly #tools: ByzantineTools
  /** Recent frames, for `replay`. */
  readonly #remembered: Frame[] = []
  #behaviour: Behaviour = 'honest'
  /** Additional frames to send at the next `drain`. */
  #extra: Frame[] = []
  /** Replica ids and message kinds. `withhold` drops a frame if both its receiver and its kind are listed. */
  #withheld = new Set<string>()
  readonly #echoed = new Set<string>()
  readonly #genuine = new GenuineViewChanges()
  readonly #isStarved: (command: Uint8Array) => boolean
  readonly #predictor = new MarkerPredictor()
  readonly #replayer = new CommandReplayer()

  constructor(inner: ProtocolMachine, options: ByzantineOptions) {
    this.#inner = inner
    const voters = options.members.filter((member) => member.voter).map((member) => member.id)
    const { inventsCommands = false, isStarved = () => false } = options
    this.#isStarved = isStarved
    this.#tools = {
      group: new Group(options.groupId, options.nodeId, voters, options.signer),
      random: options.random,
      inventsCommands,
      sendCounts: new Map(),
    }
  }

  get behaviour(): Behaviour {
    return this.#behaviour
  }

  behave(behaviour: Behaviour): void {
    this.#behaviour = behaviour
    this.#extra = []
    const { group, random } = this.#tools
    const others = group.replicas.filter((_, i) => i !== group.me)
    this.#withheld = new Set(others.filter(() => random.next() < OFTEN))
    for (const kind of [
      'pre-prepare',
      'prepare',
      'commit',
      'view-change',
      'new-view',
      'checkpoint',
      'batch',
      'entries',
    ]) {
      if (random.next() < OFTEN) this.#withheld.add(kind)
    }
  }

  /** Returns what this replica sends a client instead of `reply`; null for no reply. */
  tamperWithReply(reply: Uint8Array): Uint8Array | null {
    switch (this.#behaviour) {
      case 'honest':
      case 'reuse':
      case 'starve':
      case 'foresee':
      case 'replay':
        return reply
      case 'silent':
        return null
      case 'withhold':
        return this.#tools.random.next() < OFTEN ? null : reply
      case 'equivocate':
      case 'forge':
      case 'garbage':
        return reply.length === 0
          ? Uint8Array.of(this.#tools.random.integer(0, 256))
          : flipBit(reply, this.#tools.random)
    }
  }

  drain(): Effects {
    const effects = this.#inner.drain()
    const send = effects.send.flatMap((frame) => this.#tamper(frame))
    send.push(...this.#extra)
    this.#extra = []
    const persist = effects.persist && {
      ...effects.persist,
      thenSend: effects.persist.thenSend.flatMap((frame) => this.#tamper(frame)),
    }
    return { ...effects, send, persist }
  }

  /** Returns the frames to send in place of `frame`. */
  #tamper(frame: Frame): Frame[] {
    const { random } = this.#tools
    this.#remembered.push(frame)
    if (this.#remembered.length > REMEMBERED_FRAMES) this.#remembered.shift()
    switch (this.#behaviour) {
      case 'honest':
      case 'starve':
        return [frame]
      case 'silent':
        return []
      case 'withhold':
        return this.#withheld.has(frame.kind) && this.#withheld.has(frame.to) ? [] : [frame]
      case 'replay': {
        const old = this.#remembered[random.integer(0, this.#remembered.length)]
        const replayed = this.#replayer.replay(this.#tools, frame)
        if (!old || random.next() >= OFTEN) return [frame, ...replayed]
        return [frame, random.next() < OFTEN ? old : { ...old, to: frame.to }, ...replayed]
      }
      case 'garbage':
        if (random.next() < SELDOM) return [frame]
        return [{ ...frame, bytes: random.next() < OFTEN ? noise(random) : flipBit(frame.bytes, random) }]
      case 'forge':
        return forge(this.#tools, frame)
      case 'equivocate':
        return equivocate(this.#tools, frame)
      case 'reuse': {
        const decoded = this.#observe(frame.bytes)
        return decoded ? reuse(this.#tools, this.#genuine, frame, decoded.message) : [frame]
      }
      case 'foresee':
        return [frame, ...this.#predictor.inject(this.#tools, frame)]
    }
  }

  /** Decodes a frame, and records it for `reuse` if it is a view change. Null if it is malformed. */
  #observe(frame: Uint8Array): SignedMessage | null {
    const decoded = decodeFrame(frame)
    if (decoded) this.#genuine.record(decoded, frame)
    return decoded
  }

  /**
   * Records a message, and returns true if it is new. Otherwise two Byzantine replicas would echo each other forever.
   */
  #isFirst(from: string, signed: Uint8Array): boolean {
    const key = `${from} ${toHex(signed)}`
    if (this.#echoed.has(key)) return false
    if (this.#echoed.size >= REMEMBERED_FRAMES) this.#echoed.clear()
    this.#echoed.add(key)
    return true
  }

  receive(from: string, bytes: Uint8Array): string | null {
    if (this.#behaviour === 'equivocate') {
      const decoded = decodeFrame(bytes)
      if (decoded && this.#isFirst(from, decoded.signed)) this.#extra.push(...doubleVotes(this.#tools, from, decoded))
    }
    if (this.#behaviour === 'replay') this.#replayer.observe(this.#tools, bytes)
    if (this.#behaviour === 'foresee') this.#predictor.observe(this.#tools, bytes)
    if (this.#behaviour === 'replay' && this.#tools.random.next() < SELDOM) {
      this.#remembered.push({
        to: this.#tools.group.idOf(this.#tools.random.integer(0, this.#tools.group.replicas.length)),
        kind: 'replayed',
        bytes,
      })
    }
    if (this.#behaviour === 'reuse') this.#observe(bytes)
    if (this.#behaviour === 'starve') {
      const message = decodeFrame(bytes)?.message
      const items = message?.kind === 'request' ? decodeBatch(this.#tools.group, message.items) : null
      if (items?.some(({ data }) => this.#isStarved(data))) return 'request'
    }
    return this.#inner.receive(from, bytes)
  }

  get hasEffects(): boolean {
    return this.#extra.length > 0 || this.#inner.hasEffects
  }

  tick(): void {
    this.#inner.tick()
  }

  propose(commands: readonly Uint8Array[], tokens: readonly number[]): void {
    const isAdmitted = (_: unknown, i: number): boolean =>
      this.#behaviour !== 'starve' || !this.#isStarved(commands[i] as Uint8Array)
    this.#inner.propose(commands.filter(isAdmitted), tokens.filter(isAdmitted))
  }

  read(token: number): ReadAdmission {
    return this.#inner.read(token)
  }

  control(token: number, control: Control): void {
    this.#inner.control(token, control)
  }

  located(completion: unknown, locations: readonly RecordLocation[]): void {
    this.#inner.located(completion, locations)
  }

  persisted(completion: unknown): void {
    this.#inner.persisted(completion)
  }

  applied(index: number): void {
    this.#inner.applied(index)
  }

  snapshotMeta(index: number, state: Uint8Array): Uint8Array {
    return this.#inner.snapshotMeta(index, state)
  }

  snapshotDurable(head: SnapshotHead): void {
    this.#inner.snapshotDurable(head)
  }

  installed(head: SnapshotHead): void {
    this.#inner.installed(head)
  }

  installRefused(head: SnapshotHead): void {
    this.#inner.installRefused?.(head)
  }

  hardRecords(): readonly LogRecord[] {
    return this.#inner.hardRecords()
  }

  oldestNeeded(): RecordLocation | null {
    return this.#inner.oldestNeeded()
  }

  get members(): readonly ReportedMember[] {
    return this.#inner.members
  }

  status(): MachineStatus {
    return this.#inner.status()
  }

  describe(): GroupObservation {
    return this.#inner.describe()
  }

  entries(from: number, to: number): readonly LogEntryView[] {
    return this.#inner.entries(from, to)
  }
}

function noise(random: Random): Uint8Array {
  return Uint8Array.from({ length: random.integer(0, GARBAGE_BYTES_MAX) }, () => random.integer(0, 256))
}
