/**
 * A member's part in one epoch. All of it is made anew with each configuration, so nothing that was said in an earlier
 * epoch counts.
 */
import { Inflights } from '#core/base'
import { ReadRounds } from '../../log'
import type { MachineConfig, MachineLimits, SnapshotHead } from '../../machine'
import type { ReportedMember, ReplicationRoute } from '#core/observation'
import { claimsOf, type Configuration, type Seat } from './configuration'

/** What a member knows of one to whom it sends entries. */
export class Receiver {
  readonly id: string
  readonly inflights: Inflights
  next: number
  attempt = 0
  /** Durable there and at all behind it. */
  stored = 0
  /** Durable there; null before its first answer. */
  own: number | null = null
  committedSent = 0
  /** Commits and reads wait for it. False only for a joiner that still catches up. */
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
  /** A joiner catches up in laps: to what was committed when the lap began. */
  lap: { readonly target: number; readonly startedAtTick: number }
}

export class Epoch {
  readonly configuration: Configuration
  readonly number: number
  readonly claims: readonly ReportedMember[]
  readonly first: string | null
  /** The member that learns first what is committed. It gives reads their index, and feeds the joiners. */
  readonly reader: string | null
  /** The member whose entries this one takes; null for the first. */
  readonly sender: string | null
  /** The other members of the configuration. */
  readonly others: readonly string[]
  /** The others without whom this member cannot do its part. */
  readonly partners: readonly string[]
  readonly isMember: boolean
  readonly isOnRoster: boolean
  /**
   * A member that has not restarted since the configuration was made. After a restart it no longer knows what it sent
   * or asked for.
   */
  readonly isSeated: boolean
  readonly leads: boolean
  readonly reads: boolean
  /** Those of the joiners come last. */
  readonly receivers: Receiver[]
  readonly joiners = new Map<string, Joiner>()
  /** The one joiner that counts. */
  joiner: Joiner | null = null
  /** The log is that of the first member up to here. */
  matched: number
  /** The last `stored` that was sent; null if the sender waits for one. */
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

  /** True if the member works in this epoch: in its seat, or to join. */
  get takesPart(): boolean {
    return this.isMember ? this.isSeated : this.isOnRoster
  }
}
