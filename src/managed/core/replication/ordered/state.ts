/**
 * The state of a primary-backup or chain member, and the effects collected in the current turn. The other files in this
 * folder implement the protocol as functions over it.
 *
 * A _turn_ is one batch of inputs, after which their effects are executed. A separate Raft group, the _configuration
 * group_, decides the membership. An _epoch_ is the period of one configuration, like a Raft term. Its `first` member
 * is the primary or head. The _roster_ lists all configured nodes; a configuration's `members` are those that are in
 * sync. An _incarnation_ is a random number that identifies one start of a member's process. A _token_ is the number
 * that identifies a pending local request.
 */
import { LogAges, RemoteReads, type LogReader } from '../../log'
import {
  INDEX_HEADROOM,
  Ceiling,
  type Control,
  type ControlOutcome,
  type Frame,
  type MachineConfig,
  type MachineEvent,
  type ReceivedSnapshot,
  type Reconfiguration,
  type RefusedProposal,
  type SafeReads,
  type SnapshotHead,
} from '../../machine'
import type { ReplicationRoute } from '#core/observation'
import { initialConfiguration, type Configuration } from './configuration'
import { Epoch } from './epoch'
import { Journal } from './journal'
import { encodeMessage, type Message } from './messages'
import type { RecoveredState } from './records'

const INCARNATIONS = 2 ** 32
/** The timeout, in election timeouts, for anything that involves a disk or the configuration group. */
const LONG_TIMEOUT_FACTOR = 3

export interface Peer {
  lastContactTick: number
  /** When it last confirmed in this epoch that it receives this member's messages, or when the epoch began. */
  lastConfirmedTick: number
  /** Its process was reported to have exited, and it has sent nothing since. */
  hasExited: boolean
  /** Its last heartbeat; null before the first. */
  alive: Message<'alive'> | null
}

export class Output {
  readonly send: Frame[] = []
  readonly refused: RefusedProposal[] = []
  readonly safeReads: SafeReads[] = []
  readonly droppedReads: number[] = []
  readonly controls: { readonly token: number; readonly outcome: ControlOutcome }[] = []
  readonly events: MachineEvent[] = []
  install: ReceivedSnapshot | null = null
  reconfigure: Reconfiguration | null = null
}

export class OrderedState {
  readonly config: MachineConfig
  /** `star` for primary-backup, `line` for chain. */
  readonly route: ReplicationRoute
  readonly incarnation: number
  readonly longTimeoutTicks: number
  readonly log: Journal
  readonly ages = new LogAges()
  /** The highest log index accepted from peers. */
  readonly indexes: Ceiling
  readonly remoteReads: RemoteReads
  /** The other members on the roster. */
  peers = new Map<string, Peer>()
  /** The newest configuration received, the newest that is durable, and the epoch that the member is in. */
  received: Configuration
  durable: Configuration
  epoch: Epoch
  /** The tokens of this member's proposals by their index, and the bytes of their entries. */
  readonly proposals = new Map<number, number>()
  proposedBytes = 0
  /** The operator's request, until a configuration fulfils it. */
  pendingControl: { readonly token: number; readonly control: Control; readonly untilTick: number } | null = null
  /** Ticks for which this epoch has been unable to commit. */
  ticksUnableToCommit = 0
  /** When this member last proposed a configuration. */
  proposedAtTick = -Infinity
  #hasReportedLoss = false
  /** A partially received snapshot. */
  incoming: {
    readonly from: string
    readonly head: SnapshotHead
    readonly chunks: Uint8Array[]
    bytes: number
  } | null = null
  isInstalling = false
  ticks = 0
  out = new Output()

  constructor(config: MachineConfig, route: ReplicationRoute, recovered: RecoveredState, reader: LogReader) {
    this.config = config
    this.route = route
    this.incarnation = config.random.integer(1, INCARNATIONS)
    this.longTimeoutTicks = LONG_TIMEOUT_FACTOR * config.timing.electionTicks
    this.log = new Journal(recovered, reader, config.limits.logWindowBytesMax)
    this.indexes = new Ceiling(recovered.lastIndex, INDEX_HEADROOM)
    this.remoteReads = new RemoteReads(config.random)
    this.received = this.durable = recovered.configuration ?? initialConfiguration(config.members)
    this.epoch = new Epoch(this.durable, this, this.log.committed)
  }

  /** The last index that is durable here and known to match the log of the primary or head. */
  get durableMatch(): number {
    return this.epoch.isLeader ? this.log.persisted : Math.min(this.epoch.matched, this.log.persisted)
  }

  /** Until an entry of this epoch is committed, a member does not know how much earlier epochs have committed. */
  get knowsCommitted(): boolean {
    return this.log.term(this.log.committed) === this.epoch.number
  }

  /** The epoch cannot commit and no new one has arrived, so clients should try another member. */
  get isStranded(): boolean {
    return this.ticksUnableToCommit >= this.config.timing.electionTicks
  }

  get acceptsWrites(): boolean {
    return this.epoch.isLeader && !this.isStranded
  }

  /** The member to redirect clients to, or null if unknown. */
  get leaderId(): string | null {
    const { first, isLeader, number } = this.epoch
    return number === 0 || this.isStranded || (first === this.config.nodeId && !isLeader) ? null : first
  }

  /** A `candidate` is first in the configuration, but has restarted and needs a new epoch before it can lead. */
  get role(): 'leader' | 'candidate' | 'follower' | 'learner' {
    const { first, isLeader, isMember } = this.epoch
    if (first === this.config.nodeId) return isLeader ? 'leader' : 'candidate'
    return isMember ? 'follower' : 'learner'
  }

  send(to: string, message: Message, bytes = encodeMessage(message)): void {
    this.out.send.push({ to, kind: message.kind, bytes })
  }

  /** Reports, once, that this member lacks committed entries and no other member can supply them. */
  reportDataLoss(committed: number): void {
    if (!this.#hasReportedLoss)
      this.out.events.push({ kind: 'forgot', index: committed, lastIndex: this.log.lastIndex })
    this.#hasReportedLoss = true
  }

  /** Fails the pending proposals with an unknown outcome: their entries may or may not commit. */
  failProposals(): void {
    for (const token of this.proposals.values())
      this.out.refused.push({ token, refusal: { kind: 'unknown', why: 'leadership-lost' } })
    this.proposals.clear()
    this.proposedBytes = 0
  }
}
