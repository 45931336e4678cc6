/**
 * A member's role and replication progress within one epoch. It is rebuilt for every configuration, so no
 * acknowledgement from an earlier epoch counts. The route `star` is primary-backup, and `line` is chain.
 *
 * An _epoch_ is the period of one configuration, like a Raft term. The _roster_ lists all configured nodes; a
 * configuration's `members` are those that are in sync. A _joiner_ is a node that is catching up to become a member;
 * once it is _required_, commits wait for it. An _incarnation_ is a random number that identifies one start of a
 * member's process.
 */
import { Inflights } from '#core/base'
import { ReadRounds } from '../../log'
import type { MachineConfig, MachineLimits, SnapshotHead } from '../../machine'
import type { ReportedMember, ReplicationRoute } from '#core/observation'
import { reportedMembersOf, type Configuration, type MemberIncarnation } from './configuration'

/** Replication progress of a member that this one sends entries to. */
export class Receiver {
  readonly id: string
  readonly inflights: Inflights
  next: number
  /** Incremented whenever `next` is reset, so that rejections of earlier messages are ignored. */
  attempt = 0
  /** The last index that is durable at the receiver and at all its successors. */
  stored = 0
  /** The last index that is durable at the receiver itself. Null before its first response. */
  own: number | null = null
  committedSent = 0
  /** Whether commits and reads wait for it. False only for a joiner that is still catching up. */
  isRequired = true
  snapshot: { readonly head: SnapshotHead; next: number; sentAtTick: number } | null = null

  constructor(id: string, next: number, limits: MachineLimits) {
    this.id = id
    this.next = next
    this.inflights = new Inflights(limits.inflightMessagesMax, limits.inflightBytesMax)
  }

  /** Discards what is in flight, and resumes sending after `index`, or after what the receiver is known to have. */
  resumeAfter(index: number): void {
    this.next = Math.max(index, this.own ?? 0) + 1
    this.attempt++
    this.snapshot = null
    this.inflights.clear()
  }
}

export interface Joiner extends MemberIncarnation {
  readonly receiver: Receiver
  /** A joiner catches up in rounds, each to the commit index at the start of the round. */
  round: { readonly target: number; readonly startedAtTick: number }
}

export class Epoch {
  readonly configuration: Configuration
  readonly number: number
  readonly reportedMembers: readonly ReportedMember[]
  /** The primary or head. */
  readonly first: string | null
  /**
   * The primary or the tail, which learns first what is committed. It provides read indexes and replicates to joiners.
   */
  readonly reader: string | null
  /** The member that sends entries to this one. Null for the primary or head. */
  readonly sender: string | null
  /** The other members of the configuration. */
  readonly others: readonly string[]
  /** The members that this one depends on directly. */
  readonly partners: readonly string[]
  readonly isMember: boolean
  readonly isOnRoster: boolean
  /**
   * The configuration lists this very incarnation. A restarted member is inactive, because it no longer knows which
   * entries and reconfiguration requests it sent.
   */
  readonly isActive: boolean
  readonly isLeader: boolean
  readonly isReader: boolean
  /** The nodes that this member sends entries to, with joiners last. */
  readonly receivers: Receiver[]
  readonly joiners = new Map<string, Joiner>()
  /** The one joiner that commits and reads wait for. */
  joiner: Joiner | null = null
  /** The local log matches that of the primary or head up to this index. */
  matched: number
  /** The last acknowledgement (`stored`) sent. Null if another is due. */
  lastAck: { readonly index: number; readonly own: number } | null = null
  /** Pending linearizable reads, batched in rounds that all members must confirm. */
  readonly rounds = new ReadRounds()
  /** The newest round that each member has confirmed. */
  readonly confirmed = new Map<string, number>()
  /** Ticks for which reads have waited without a confirmed round. */
  readsWaitedTicks = 0

  constructor(
    configuration: Configuration,
    self: { readonly config: MachineConfig; readonly route: ReplicationRoute; readonly incarnation: number },
    committed: number,
  ) {
    const { nodeId, limits } = self.config
    const ids = configuration.members.map(({ id }) => id)
    const position = ids.indexOf(nodeId)
    const isChain = self.route === 'line'
    this.configuration = configuration
    this.number = configuration.epoch
    this.reportedMembers = reportedMembersOf(configuration)
    this.first = ids[0] ?? null
    this.reader = ids.at(isChain ? -1 : 0) ?? null
    this.sender = position === 0 ? null : isChain ? (ids[position - 1] ?? this.reader) : this.first
    this.others = ids.filter((id) => id !== nodeId)
    this.isMember = position >= 0
    this.isOnRoster = configuration.roster.some(({ id }) => id === nodeId)
    this.isActive = configuration.members[position]?.incarnation === self.incarnation
    this.isLeader = this.isActive && position === 0
    this.isReader = this.isActive && this.reader === nodeId
    const sendsTo = this.isActive && isChain ? ids.slice(position + 1, position + 2) : this.isLeader ? this.others : []
    this.partners = this.others.filter(
      (id) => this.isReader || id === this.reader || id === this.sender || sendsTo.includes(id),
    )
    this.receivers = sendsTo.map((id) => new Receiver(id, committed + 1, limits))
    this.matched = committed
  }

  /** True if the member participates in this epoch, as an active member or as a joiner. */
  get isParticipating(): boolean {
    return this.isMember ? this.isActive : this.isOnRoster
  }
}
