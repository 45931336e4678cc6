/** The model checker's inputs (the bounds of a search and the adapter for a protocol) and its results. */
import type { Protocol, ProtocolMachine } from '../../core/machine'

export interface ExploreScope {
  /** Members, n1 to n<nodes>. */
  readonly nodes: number
  /** The highest term, ballot round or view to enter, counted from 1. */
  readonly termsMax: number
  readonly proposalsMax: number
  readonly crashesMax: number
  /** The number of heartbeat intervals that may pass, summed over all leaders. */
  readonly beatsMax: number
  /** The members that may campaign. Default: all. */
  readonly candidates?: readonly string[]
  /** The pairs of members that can communicate. Default: all. The second instance of a twin is n1', n2', ... */
  readonly links?: readonly (readonly [string, string])[]
  /**
   * Members that run as two instances with the same id and key. Each instance is a correct machine, but together they
   * equivocate like a Byzantine member (Bano and others, "Twins", 2020). The invariants do not apply to them.
   */
  readonly twins?: readonly string[]
  /** The search stops at this many states, and reports that it is incomplete. */
  readonly statesMax: number
}

/** A message to deliver to a machine. */
export interface InboundMessage {
  readonly from: string
  readonly bytes: Uint8Array
}

/** When a message becomes stale, so that the search can drop it. */
export interface Expiry {
  /** It is stale in any later term, ballot round or view than this one (counted from 1). */
  readonly epoch: number
  /** In that epoch itself, only a candidate handles it. */
  readonly isForCandidates: boolean
  /** In a later epoch it changes no state, but still gets a reply, which depends only on that epoch. */
  readonly getsReply: boolean
}

/** A binding statement, such as a vote. A member must never send two values with the same `about`. */
export interface Claim {
  readonly about: string
  readonly value: string
  /** Its term, ballot round or view, counted from 1. */
  readonly epoch: number
}

/** The inputs that are still possible. A fingerprint may omit state that matters only to the others. */
export interface PossibleInputs {
  readonly crash: boolean
  /** Heartbeat intervals may pass at a leader. */
  readonly beats: boolean
}

/**
 * State space reductions; `spent` drops stale messages. Tests disable them to check that they lose no state. See
 * docs/internals/exhaustive.md.
 */
export type Reduction = 'symmetry' | 'spent' | 'covering'

/** Adapts one protocol to the model checker. */
export interface Subject<Machine extends ProtocolMachine = ProtocolMachine> {
  readonly protocol: (nodeId: string) => Protocol<Machine>
  /**
   * Serialises all state that determines the machine's future behaviour, except timers. Every member id must pass
   * through `rename`.
   */
  readonly fingerprint: (machine: Machine, rename: (id: string) => string, ahead: PossibleInputs) => string
  /** Members are interchangeable and messages contain no member ids, so symmetry reduction is sound. */
  readonly isSymmetric: boolean
  readonly electionTicks: number
  /** Kinds of message that are always lost. */
  readonly lostKinds: readonly string[]
  /** Messages that a member must receive before each tick of its timeout in order to campaign. */
  readonly campaignMessages?: (ids: readonly string[], nodeId: string) => readonly InboundMessage[]
  /** Returns the reply that every peer gives to a pre-vote request. It is delivered before any other message. */
  readonly preVoteReply?: (kind: string, bytes: Uint8Array) => Uint8Array | null
  /** Ticks have no effects at a non-leader until its election timeout expires. */
  readonly isQuietUntilTimeout: boolean
  /** Whether leader stickiness still makes the member ignore candidates. The search ticks it until that ends. */
  readonly trustsLeader: (machine: Machine) => boolean
  /** Converts the `term` of a machine's status to a term, ballot round or view, counted from 1. */
  readonly epochOf: (term: number) => number
  /** When the message becomes stale; null if it never does. */
  readonly expiry: (kind: string, bytes: Uint8Array) => Expiry | null
  readonly claims: (kind: string, to: string, bytes: Uint8Array) => readonly Claim[]
  /** Whether to check Leader Completeness: a new leader has every committed entry. */
  readonly leaderIsComplete: boolean
  /** Whether to check Log Matching: logs that share an entry share all earlier ones. */
  readonly logsMatch: boolean
}

export interface Audit {
  /** The number of steps that were repeated after another history with the same fingerprint. */
  readonly compared: number
  /** Describes the first mismatch; null if there was none. */
  readonly difference: string | null
}

export interface ExploreResult {
  /** The cluster states visited, not counting those that were already covered when they were reached. */
  readonly states: number
  /** The steps that changed the state. */
  readonly transitions: number
  /** Distinct states of one node. */
  readonly nodeStates: number
  /** Distinct steps of one node, each of which ran on a real machine. */
  readonly nodeSteps: number
  readonly messages: number
  /** Every state within this many steps of the start was visited. 0 if a search by progress stopped early. */
  readonly depth: number
  readonly isComplete: boolean
  readonly renamings: number
  /**
   * Coverage: the number of states with an elected leader, a committed entry, a crash, and leaders in two terms. A
   * search that reached none of them proves little.
   */
  readonly met: {
    readonly elected: number
    readonly committed: number
    readonly crashed: number
    readonly secondTerm: number
  }
  readonly violation: ExploredViolation | null
  readonly audit: Audit | null
}

export interface ExploredViolation {
  readonly invariant: string
  readonly message: string
  /** The trace to the violation, one line for each step. It is a shortest one if the search was breadth first. */
  readonly path: readonly string[]
}

export interface ExploreOptions<Machine extends ProtocolMachine> {
  readonly subject: Subject<Machine>
  readonly scope: ExploreScope
  /** After the search, check on every step taken that fingerprints capture all relevant state. */
  readonly isAudited?: boolean
  readonly without?: readonly Reduction[]
  /** `breadth` (the default) finds a shortest trace. `progress` visits fewer states. */
  readonly order?: 'breadth' | 'progress'
  /** Called for every state, with the full fingerprints of its nodes under every permutation. */
  readonly onNodes?: (fingerprints: readonly string[]) => void
  /** Called periodically. Returning true stops the search. */
  readonly onProgress?: (states: number, depth: number) => boolean
}
