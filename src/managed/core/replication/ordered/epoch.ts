/**
 * A member's role and replication progress within one epoch. It is rebuilt for every configuration, so no
 * acknowledgement from an earlier epoch counts. The route `star` is primary-backup, and `line` is chain.
 */
import { Inflights } from '#core/base'
import { ReadRounds } from '../../log'
import type { MachineConfig, MachineLimits, SnapshotHead } from '../../machine'
import type { ReportedMember, ReplicationRoute } from '#core/observation'
import { claimsOf, type Configuration, type Seat } from './configuration'

/** Replication progress of a member that this one sends entries to. */
export class Receiver {
  readonly id: string
  readonly inflights: Inflights
  next: number
  attempt = 0
  /** The last index that is durable at the receiver and at all its successors. */
  stored = 0
  /** The last index that is durable at the receiver itself. Null before its first response. */
  own: number | null = null
  committedSent = 0
  /** Whether commits and reads wait for it. False only for a joiner that is still catching up. */
  counts = true
  snapshot: { readonly head: SnapshotHead; next: number; sentAtTick: number } | null = null

  constructor(id: string, next: number, limits: MachineLimits) {
    this.id = id
    this.next = next
    this.inflights = new Inflights(limits.inflightMessagesMax, limits.inflightBytesMax)
  }

  goOnAfter(index: number): void {
    this.next = Math.max(index, this.own ?? 0) + 1
    this.attempt++
    this.snapshot = null
    this.inflights.clear()
  }
}

export interface Joiner extends Seat {
  readonly receiver: Receiver
  /** A joiner catches up in rounds, each to the commit index at the start of the round. */
  lap: { readonly target: number; readonly startedAtTick: number }
}

export class Epoch {
  readonly configuration: Configuration
  readonly number: number
  readonly claims: readonly ReportedMember[]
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
  readonly isSeated: boolean
  readonly leads: boolean
  readonly reads: boolean
  /** Joiners come last. */
  readonly receivers: Receiver[]
  readonly joiners = new Map<string, Joiner>()
  /** The one joiner that commits and reads wait for. */
  joiner: Joiner | null = null
  /** The local log matches that of the primary or head up to this index. */
  matched: number
  /** The last acknowledgement (`stored`) sent. Null if another is due. */
  reported: { readonly index: number; readonly own: number } | null = null
  readonly rounds = new ReadRounds()
  /** The newest round that each member has confirmed. */
  readonly confirmed = new Map<string, number>()
  /** Ticks for which reads have waited without a confirmed round. */
  readsWaitedTicks = 0

  constructor(
    configuration: Configuration,
    self: { readonly config: MachineConfig; readonly route: ReplicationRoute; readonly life: number },
    committed: number,
  ) {
    const { nodeId, limits } = self.config
    const ids = configuration.members.map(({ id }) => id)
    const place = ids.indexOf(nodeId)
    const isLine = self.route === 'line'
    this.configuration = configuration
    this.number = configuration.epoch
    this.claims = claimsOf(configuration)
    this.first = ids[0] ?? null
    this.reader = ids.at(isLine ? -1 : 0) ?? null
    this.sender = place === 0 ? null : isLine ? (ids[place - 1] ?? this.reader) : this.first
    this.others = ids.filter((id) => id !== nodeId)
    this.isMember = place >= 0
    this.isOnRoster = configuration.roster.some(({ id }) => id === nodeId)
    this.isSeated = configuration.members[place]?.life === self.life
    this.leads = this.isSeated && place === 0
    this.reads = this.isSeated && this.reader === nodeId
    const sendsTo = this.isSeated && isLine ? ids.slice(place + 1, place + 2) : this.leads ? this.others : []
    this.partners = this.others.filter(
      (id) => this.reads || id === this.reader || id === this.sender || sendsTo.includes(id),
    )
    this.receivers = sendsTo.map((id) => new Receiver(id, committed + 1, limits))
    this.matched = committed
  }

  /** True if the member participates in this epoch, as an active member or as a joiner. */
  get takesPart(): boolean {
    return this.isMember ? this.isSeated : this.isOnRoster
  }
}
