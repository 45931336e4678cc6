/**
 * Messages, options and other types of Multi-Paxos. Slots are safe integers that start at 1; 0 precedes the log. A
 * _chosen index_ i means that every slot up to i is chosen and its value known.
 *
 * An _incarnation_ is a random number that identifies one start of a member's process. A _handover_ is a leadership
 * transfer.
 */
import type { SnapshotHead } from '../machine'
import type { ReportedMember } from '#core/observation'
import type { Ballot } from './ballot'

/** A `forwarded` command carries an id from the follower that forwarded it, so that the follower can reply. */
export type ValueKind = 'command' | 'no-op' | 'members' | 'forwarded'

/** What an acceptor holds in a slot. */
export interface Accepted {
  readonly slot: number
  /** The ballot in which it was accepted. */
  readonly ballot: Ballot
  /** The ballot in which this value was first proposed in this slot: with the slot, the value's identity. */
  readonly origin: Ballot
  readonly kind: ValueKind
  readonly data: Uint8Array
}

/** Phase 1a: for all slots from `from` on. */
export interface Prepare {
  readonly kind: 'prepare'
  readonly ballot: Ballot
  readonly from: number
  /** In a handover, the previous leader's ballot, whose lease ends with it; otherwise 0. */
  readonly released: Ballot
}

/** Phase 1b: one page of accepted values, starting at slot `from`. */
export interface Promise {
  readonly kind: 'promise'
  readonly ballot: Ballot
  readonly from: number
  /** The first slot of the next page; 0 if this is the last. */
  readonly next: number
  /** The sender's chosen index. Slots up to it are not reported, but can be learnt from the sender. */
  readonly chosen: number
  readonly entries: readonly Accepted[]
}

/** Phase 2a: consecutive slots. */
export interface Accept {
  readonly kind: 'accept'
  readonly ballot: Ballot
  /** The leader's chosen index. */
  readonly chosen: number
  readonly entries: readonly Accepted[]
}

/** Phase 2b: `from` to `to` are accepted in this ballot, and durable. */
export interface AcceptResponse {
  readonly kind: 'accepted'
  readonly ballot: Ballot
  readonly from: number
  readonly to: number
  /** The sender's chosen index. */
  readonly chosen: number
}

/** A nack: the sender has promised a higher ballot. */
export interface Refusal {
  readonly kind: 'refusal'
  /** The ballot of the refused message. */
  readonly ballot: Ballot
  readonly promised: Ballot
}

/** Sent between all members, for the ballot leader election. */
export interface Heartbeat {
  readonly kind: 'heartbeat'
  /** The sender's own ballot, if a quorum has promised it; otherwise 0. */
  readonly leads: Ballot
  readonly isQuorumConnected: boolean
  /** The sender recently heard from a quorum-connected leader. */
  readonly trustsLeader: boolean
  /** The sender recently heard from the receiver. */
  readonly hearsYou: boolean
  /** The ballot of the latest leader that the sender knows; 0 if none. */
  readonly leader: Ballot
  readonly chosen: number
  /** The highest slot in which the sender has accepted a value. */
  readonly last: number
}

/** The leader's chosen index, sent when there is no accept to carry it. */
export interface Chosen {
  readonly kind: 'chosen'
  readonly ballot: Ballot
  readonly chosen: number
}

/** Requests confirmation that no higher ballot has been promised. With lease reads, it also requests a lease. */
export interface Confirm {
  readonly kind: 'confirm'
  readonly ballot: Ballot
  readonly round: number
}

export interface Confirmed {
  readonly kind: 'confirmed'
  readonly ballot: Ballot
  readonly round: number
}

/** Requests the chosen values starting at slot `from`. */
export interface Learn {
  readonly kind: 'learn'
  readonly from: number
}

/** Chosen values, each with the ballot in which the sender accepted it. */
export interface Decided {
  readonly kind: 'decided'
  readonly entries: readonly Accepted[]
  readonly chosen: number
}

/** The response to `learn` if the requested slots were trimmed. */
export interface SnapshotOffer {
  readonly kind: 'snapshot-offer'
  readonly index: number
  readonly stateBytes: number
  readonly chunks: number
  readonly stateHash: string
  readonly meta: Uint8Array
}

export interface SnapshotRequest {
  readonly kind: 'snapshot-request'
  readonly index: number
  readonly chunk: number
}

export interface SnapshotChunk {
  readonly kind: 'snapshot-chunk'
  readonly index: number
  readonly chunk: number
  readonly data: Uint8Array
}

/** The leader of `ballot` has stopped proposing and asks the receiver to run phase 1. */
export interface TakeOver {
  readonly kind: 'take-over'
  readonly ballot: Ballot
}

/** Commands for the leader of `ballot`, identified by the sender's incarnation and consecutive sequence numbers. */
export interface Forward {
  readonly kind: 'forward'
  readonly ballot: Ballot
  readonly incarnation: number
  readonly sequence: number
  readonly commands: readonly Uint8Array[]
}

/** The leader did not propose the commands `sequence` to `sequence + count - 1`, and never will. */
export interface ForwardRefused {
  readonly kind: 'forward-refused'
  readonly incarnation: number
  readonly sequence: number
  readonly count: number
  readonly isBusy: boolean
}

/** A follower's request for a read index. */
export interface ReadRequest {
  readonly kind: 'read-request'
  readonly ballot: Ballot
  readonly incarnation: number
  readonly sequence: number
}

export interface ReadIndex {
  readonly kind: 'read-index'
  readonly incarnation: number
  readonly sequence: number
  /** False if the request was refused. */
  readonly isSafe: boolean
  readonly index: number
}

export type Message =
  | Prepare
  | Promise
  | Accept
  | AcceptResponse
  | Refusal
  | Heartbeat
  | Chosen
  | Confirm
  | Confirmed
  | Learn
  | Decided
  | SnapshotOffer
  | SnapshotRequest
  | SnapshotChunk
  | TakeOver
  | Forward
  | ForwardRefused
  | ReadRequest
  | ReadIndex
export type MessageKind = Message['kind']

export interface HardState {
  readonly promised: Ballot
  /** A lower bound: the values up to here are chosen and durable here. */
  readonly chosen: number
}

export interface PaxosOptions {
  /**
   * The pipeline window in slots (Paxos Made Moderately Complex, section 4.1). Slot i is proposed only when all slots
   * up to i - alpha are chosen, and a membership change chosen in slot i takes effect at i + alpha. It must be equal on
   * all members.
   */
  readonly alpha: number
  /** `quorum` confirms each read with a round trip. `lease` skips that while a lease holds, assuming bounded drift. */
  readonly reads: 'quorum' | 'lease'
  /** An acceptor that grants a lease refuses other ballots for this many of its ticks. */
  readonly leaseTicks: number
  /**
   * The leader stops using a lease this many ticks early. Safe while (leaseTicks - leaseDriftTicks) ticks of any member
   * last less than (leaseTicks - 1) ticks of any other, pauses included.
   */
  readonly leaseDriftTicks: number
  /** Followers forward proposals and reads to the leader, instead of redirecting the client. */
  readonly forwarding: boolean
  /** Resets exhausted ballots, like `RaftOptions.restartedTerm`. Null on every other start. */
  readonly restartedBallot: Ballot | null
  /** Recovers from permanent quorum loss. Null on every other start. */
  readonly forced: ForcedStart | null
  /** Record each turn's `PaxosFact`s for invariant checks. */
  readonly isWatched: boolean
}

/**
 * Forced recovery: the operator declares all but `survivors` lost. Values that no survivor has accepted are lost, even
 * if acknowledged. Use it on one member only. The lost members must never return with their old disks.
 */
export interface ForcedStart {
  /** All surviving nodes, including this one. Non-members join as learners, and are promoted automatically. */
  readonly survivors: readonly Pick<ReportedMember, 'id' | 'address'>[]
  /** This member's last slot, as the operator saw it. */
  readonly lastIndex: number
  readonly acceptDataLoss: true
}

export type PaxosRole = 'follower' | 'candidate' | 'leader' | 'learner'

/** A protocol event, for invariant checks. Recorded only if `isWatched` is set. */
export type PaxosFact =
  /** The promise is durable, and may be sent. */
  | { readonly kind: 'promised'; readonly ballot: Ballot }
  /** An accept of ballot `asked` was admitted. `promised` is the promise before it. */
  | { readonly kind: 'granted'; readonly asked: Ballot; readonly promised: Ballot }
  /** The acceptance is durable. `asked` is the ballot of the accept message. */
  | { readonly kind: 'accepted'; readonly asked: Ballot; readonly entry: Accepted }
  /** A prepare is sent. */
  | { readonly kind: 'asked'; readonly ballot: Ballot }
  /** Phase 1 is done: a quorum promised. */
  | { readonly kind: 'prepared'; readonly ballot: Ballot }
  | { readonly kind: 'proposed'; readonly ballot: Ballot; readonly entry: Accepted }
  /** Known to be chosen, in the order of slots. */
  | { readonly kind: 'chosen'; readonly entry: Accepted }
  /** A read round starts. Round 0 is served immediately under a lease. */
  | { readonly kind: 'read-begun'; readonly ballot: Ballot; readonly round: number }
  | { readonly kind: 'read-safe'; readonly ballot: Ballot; readonly round: number; readonly index: number }

/** A partially received snapshot. */
export interface IncomingSnapshot {
  readonly from: string
  readonly head: SnapshotHead
  readonly chunks: (Uint8Array | undefined)[]
  received: number
  bytes: number
  /** Chunks before this one have been requested. */
  nextToRequest: number
  /** The tick at which the offer or the last chunk arrived. */
  progressTick: number
}
