/**
 * A proposer's volatile state for one ballot, from the start of phase 1 until it steps down.
 *
 * The _chosen index_ (`chosen`) is the slot up to which all values are known to be chosen. A _token_ is the number that
 * identifies a pending local request.
 */
import { Inflights } from '#core/base'
import type { Ballot } from './ballot'
import type { Configuration } from './configuration'
import type { DuplicateFilter } from './forwards'
import { PeerFlow } from './flow'
import { ReadRounds } from './reads'
import type { Accepted } from './types'

/** Progress of one acceptor's paginated report (phase 1b). */
export interface Report {
  /** Where the next page starts. */
  next: number
  isComplete: boolean
}

export interface Handover {
  readonly token: number
  readonly to: string
  /** `take-over` is sent once the target has caught up, or after half an election timeout. */
  isTakeOverSent: boolean
  readonly sinceTick: number
}

export interface MemberChangeInFlight {
  readonly token: number
  readonly configuration: Configuration
  /** The slot in which it was proposed; 0 while it waits for one. */
  slot: number
}

export class ProposerState {
  readonly ballot: Ballot
  /** Phase 1 covers all slots from this one on. */
  readonly from: number
  readonly sinceTick: number
  /** The ballot that was handed over to this one; 0 for none. */
  readonly released: Ballot
  readonly reports = new Map<string, Report>()
  /** Per slot that is not yet proposed: the value of the highest ballot that any acceptor reported. */
  readonly adopted = new Map<number, Accepted>()
  /** The highest chosen index reported in phase 1, and by which acceptor. */
  reportedChosen = 0
  reportedBy: string | null = null
  /** Phase 1 is complete and all reported choices are learnt, so phase 2 may run. */
  isLeading = false
  /** A quorum has promised: others should wait for it rather than campaign. */
  isPrepared = false
  /** The highest slot in which an earlier ballot may have chosen a value. */
  recoveredTo = 0
  nextSlot = 0
  /** The first slot of this ballot's phase 2. */
  startSlot = 0
  /** Replication progress, by peer. */
  readonly flows = new Map<string, PeerFlow>()
  readonly reads = new ReadRounds()
  /** The leadership transfer in progress, if any. Its `take-over` message makes the target run phase 1. */
  handover: Handover | null = null
  /** Once `take-over` has been sent, this ballot can never rely on a lease again. */
  hasForfeitedLease = false
  change: MemberChangeInFlight | null = null
  /** The tick at which each recent read confirmation round was sent. A lease is measured from it. */
  readonly roundTicks = new Map<number, number>()
  /** Duplicate filters for forwarded commands, by sender and incarnation. */
  readonly forwardFilters = new Map<string, DuplicateFilter>()

  constructor(ballot: Ballot, from: number, sinceTick: number, released: Ballot) {
    this.ballot = ballot
    this.from = from
    this.sinceTick = sinceTick
    this.released = released
  }

  /** True if an acceptor reported chosen slots at or after `nextSlot`. They must be learnt before proposing. */
  get isBehindReports(): boolean {
    return this.nextSlot <= this.reportedChosen
  }

  /** A majority of `configuration` has promised this ballot and reported all it has accepted. */
  isPreparedFor(configuration: Configuration): boolean {
    return configuration.isQuorum((id) => this.reports.get(id)?.isComplete ?? false)
  }

  /** Returns a peer's replication progress, creating it on first use. */
  flow(
    id: string,
    limits: { readonly inflightMessagesMax: number; readonly inflightBytesMax: number },
    tick: number,
  ): PeerFlow {
    let flow = this.flows.get(id)
    if (!flow) {
      flow = new PeerFlow(id, this.startSlot, new Inflights(limits.inflightMessagesMax, limits.inflightBytesMax))
      flow.progressTick = tick
      this.flows.set(id, flow)
    }
    return flow
  }
}
