/**
 * The interface that every protocol implements, modelled on etcd-io/raft with asynchronous storage writes.
 *
 * A machine is synchronous and deterministic. In each _turn_, the driver feeds it a batch of inputs, then calls `drain`
 * for the effects to execute. Its output is opaque bytes (_frames_ for other members, _records_ for its own disk), so
 * one driver runs any protocol.
 *
 * A _token_ is a positive safe integer by which the driver identifies a proposal, read or control request. The machine
 * returns each token exactly once, with the outcome.
 */
import type { Random, Result } from '#core/base'
import type { Alarm, GroupObservation, ReportedMember } from '#core/observation'
import type { Control, ControlOutcome } from './control'
import type { LogRecord, RecordLocation, RecordReader, RecoveredRecord } from './records'
import type { FrameRefusal } from './refusals'
import type { ReceivedSnapshot, SnapshotHead, SnapshotSource } from './snapshot'
import type { LeaderlessResponse, LeaderlessRequest, LeaderlessState } from './leaderless-requests'

export type ProtocolName = 'raft' | 'paxos' | 'pbft' | 'primary-backup' | 'chain' | 'quorum' | 'multi-primary'

export interface Timing {
  /** Duration of one tick. Used only for leases, and to report silence and lag in `describe()`. */
  readonly tickMs: number
  /** An election (a view change) starts after `electionTicks` to `2 * electionTicks - 1` ticks of silence. */
  readonly electionTicks: number
  readonly heartbeatTicks: number
}

export interface MachineLimits {
  /** Size of one command. With `appendBytesMax`, it bounds the frame size. */
  readonly commandBytesMax: number
  readonly readsWaitingMax: number
  /** Size of the entries in one message or log record. A single entry may exceed it. */
  readonly appendBytesMax: number
  readonly inflightMessagesMax: number
  readonly inflightBytesMax: number
  /** Size of the leader's uncommitted commands. Below the limit, one more command of any size is accepted. */
  readonly uncommittedBytesMax: number
  /** Size of the applied entries cached in memory. Older ones are read back from storage. */
  readonly logWindowBytesMax: number
  /** Size of the committed entries applied in one turn, before messages are handled again. */
  readonly applyBytesMax: number
  /** Entries retained before a snapshot's index, so that a slightly lagging member needs no snapshot. */
  readonly trailingEntriesMax: number
  /** One chunk of a snapshot on the wire and on disk. */
  readonly snapshotChunkBytes: number
  /** Larger snapshots from other members are refused. */
  readonly snapshotBytesMax: number
}

export interface MachineConfig {
  readonly groupId: string
  readonly nodeId: string
  /** The initial members, including this node. A configuration in the log or in a snapshot overrides them. */
  readonly members: readonly ReportedMember[]
  readonly timing: Timing
  /** Also generates values that must be unguessable, so real processes pass a cryptographically secure source. */
  readonly random: Random
  readonly storage: RecordReader
  readonly snapshots: SnapshotSource
  readonly limits: MachineLimits
  /** The wall clock. Only leaderless protocols read it. */
  readonly wallMs?: (() => number) | undefined
}

/** A protocol with its options. It creates a machine from a node's storage. */
export interface Protocol<Machine extends ProtocolMachine = ProtocolMachine> {
  readonly name: ProtocolName
  /**
   * True: snapshots are taken only when the machine sets `checkpoint`. Otherwise the driver also takes them at its own
   * thresholds.
   */
  readonly takesCheckpoints?: boolean
  recover(config: MachineConfig): MachineRecovery<Machine>
}

/** Rebuilds a machine at startup. Receives all stored records and snapshots, in write order. */
export interface MachineRecovery<Machine extends ProtocolMachine = ProtocolMachine> {
  /** A leaderless protocol owns its state, which the driver uses instead of the state machine. */
  readonly state?: LeaderlessState
  /** A record that this machine persisted earlier. */
  record(record: RecoveredRecord): Result<undefined, 'corrupt'>
  /** A complete snapshot, either taken locally or received. */
  snapshot(head: SnapshotHead): Result<undefined, 'corrupt'>
  /** Returns the machine. The driver restores the latest snapshot before it applies any entry. */
  finish(): Result<Machine, 'corrupt'>
}

export interface Frame {
  readonly to: string
  /** The message kind, for metrics and visualisation. */
  readonly kind: string
  readonly bytes: Uint8Array
}

/** One durable write. Writes are made durable in the order given. */
export interface Persist {
  readonly records: readonly LogRecord[]
  /** To be sent only once this write and all before it are durable. */
  readonly thenSend: readonly Frame[]
  /** Opaque handle for this write, passed back to `located` and `persisted`. */
  readonly completion: unknown
}

/** A decided command, in the order in which all members apply them. Several may share one index (a batch). */
export interface Committed {
  readonly index: number
  /** Null if the index holds nothing for the state machine (a no-op or a membership change). */
  readonly command: Uint8Array | null
  /** Token of the local proposal that this completes; 0 if none. */
  readonly token: number
}

/**
 * Commands that may be executed before they commit (Castro and Liskov 1999, section 5.1.2). Everything before `index`
 * is committed and executed. Optional: a driver whose state machine cannot roll back waits for the commit.
 */
export interface Tentative {
  readonly index: number
  /** The view in which they are expected to commit. It is part of the reply to the client. */
  readonly term: LeadershipTerm
  /** In execution order, without no-ops. The tokens are returned only when the commands commit. */
  readonly commands: readonly { readonly command: Uint8Array; readonly token: number }[]
}

export type ProposalRefusal =
  /** Nothing was appended: retry at `leaderId`. If that is null, wait and retry at any member. */
  | { readonly kind: 'not-leader'; readonly leaderId: string | null }
  /** Nothing was appended because a limit was reached. Retry later. */
  | { readonly kind: 'busy' }
  /** Appended or forwarded, but this node does not know the outcome. A retry is safe only within a session. */
  | { readonly kind: 'unknown'; readonly why: 'leadership-lost' | 'stopped' | 'timed-out' }

export interface RefusedProposal {
  readonly token: number
  readonly refusal: ProposalRefusal
}

export interface SafeReads {
  /** The reads may be served from a state that has applied at least this index. */
  readonly index: number
  readonly tokens: readonly number[]
}

export type ReadAdmission =
  | { readonly kind: 'waiting' }
  | { readonly kind: 'busy' }
  | { readonly kind: 'not-leader'; readonly leaderId: string | null }

export type LeadershipTerm = number

export type MachineEvent =
  | { readonly kind: 'role-changed'; readonly role: string; readonly term: LeadershipTerm; readonly why: string }
  /** Term, ballot round or view. */
  | { readonly kind: 'term-changed'; readonly term: LeadershipTerm }
  | { readonly kind: 'leader-changed'; readonly leaderId: string | null; readonly term: LeadershipTerm }
  | { readonly kind: 'members-changed'; readonly members: readonly ReportedMember[]; readonly index: number }
  /** This node was removed from the group, and stays out unless it is added again. */
  | { readonly kind: 'removed'; readonly index: number }
  /**
   * According to the leader, this node lost data: it acknowledged entries up to `index`, but its log ends earlier. The
   * driver alerts the operator. The node keeps running, because no message from a peer may terminate it.
   */
  | { readonly kind: 'forgot'; readonly index: number; readonly lastIndex: number }
  /**
   * Another member violated the protocol. `what`: a description. `proof`: evidence that anyone with the group's public
   * keys can verify; absent if it is only this node's claim. `refusal`: why the member's frame was dropped.
   */
  | {
      readonly kind: 'misbehaviour'
      readonly nodeId: string
      readonly what: string
      readonly refusal?: FrameRefusal
      readonly proof?: Uint8Array
    }

/**
 * A compare-and-set on the configuration group: store `next` if it holds `expected` (null: nothing yet). The request
 * may be lost, duplicated or long delayed.
 */
export interface Reconfiguration {
  readonly expected: Uint8Array | null
  readonly next: Uint8Array
}

/** What the driver must do at the end of a turn, in this order. */
export interface Effects {
  readonly persist: Persist | null
  readonly send: readonly Frame[]
  readonly reconfigure?: Reconfiguration | null
  /**
   * True: roll back the tentative execution. Otherwise the next commands in `apply` are the tentative ones, now
   * committed.
   */
  readonly undoTentative?: boolean
  /** A snapshot to install before `apply`. This turn's entries follow it. */
  readonly install: ReceivedSnapshot | null
  readonly apply: readonly Committed[]
  /** True: take a snapshot after the last entry of `apply`. The protocol needs a checkpoint at exactly that index. */
  readonly checkpoint: boolean
  readonly refused: readonly RefusedProposal[]
  /** Outcomes of requests to a leaderless protocol. */
  readonly answers?: readonly LeaderlessResponse[]
  readonly safeReads: readonly SafeReads[]
  /** Tokens of reads that this node will never be able to serve. */
  readonly droppedReads: readonly number[]
  readonly controls: readonly { readonly token: number; readonly outcome: ControlOutcome }[]
  readonly events: readonly MachineEvent[]
  /** Executed last, so that this turn's snapshots and replies see only committed state. At most one is outstanding. */
  readonly tentative?: Tentative | null
}

export interface MachineStatus {
  readonly role: string
  readonly isLeader: boolean
  readonly term: LeadershipTerm
  readonly leaderId: string | null
  /** The first entry that the log still holds. */
  readonly firstIndex: number
  readonly lastIndex: number
  /** Term of the last entry. Absent if the protocol does not compare logs by it. */
  readonly lastTerm?: LeadershipTerm
  /** The highest term in which any entry of the log was proposed. Absent if the protocol has no use for it. */
  readonly highestTerm?: number
  readonly persistedIndex: number
  readonly committedIndex: number
  readonly appliedIndex: number
}

/** One log entry, for display next to the other members' logs. */
export interface LogEntryView {
  readonly index: number
  readonly term: LeadershipTerm
  /** Protocol-specific: command, no-op, members, batch. */
  readonly kind: string
  /** Null if the entry has no command, or this member lacks its data. */
  readonly command: Uint8Array | null
}

export interface ProtocolMachine {
  tick(): void
  /** Returns the message kind, for metrics, or null if malformed. The machine may retain views of `bytes`. */
  receive(from: string, bytes: Uint8Array): string | null
  /** Every token is returned in `apply` or `refused`. On shutdown, the driver completes those still outstanding. */
  propose(commands: readonly Uint8Array[], tokens: readonly number[]): void
  /**
   * Starts a linearizable read. Unless it is refused at once, `token` is returned in `safeReads` or `droppedReads`.
   * `here`: a follower requests a read index from the leader instead of redirecting the client.
   */
  read(token: number, here?: boolean): ReadAdmission
  /**
   * Replaces `propose` and `read` in leaderless protocols. Returns false if busy; otherwise the token is returned in
   * `answers`.
   */
  request?(request: LeaderlessRequest): boolean
  control(token: number, control: Control): void
  /** Delivers a configuration that the configuration group committed. It may be stale. */
  receiveConfiguration?(configuration: Uint8Array): void
  /**
   * Hints that a member's process has exited, which saves waiting for a timeout. The hint may be wrong, late or
   * repeated.
   */
  gone?(memberId: string): void
  /** True: an idle group may quiesce, which slows all members' ticks. Never true if ticks measure a lease. */
  readonly mayQuiesce?: boolean
  /** Reports the storage locations of a queued write's records, in order. Called before `persisted`. */
  located(completion: unknown, locations: readonly RecordLocation[]): void
  /** The write and all before it are durable. */
  persisted(completion: unknown): void
  /** All of `apply` up to `index` is applied. */
  applied(index: number): void
  /** Returns the protocol's metadata for a snapshot at the applied `index`. `state` is only for computing a digest. */
  snapshotMeta(index: number, state: Uint8Array): Uint8Array
  /** True for a witness: applied entries leave no state, its snapshots are empty, and it serves no reads. */
  readonly isStateless?: boolean
  /** A local snapshot is durable. The log may be compacted, retaining `trailingEntriesMax` entries. */
  snapshotDurable(head: SnapshotHead): void
  /** The snapshot from `install` is durable, and the state has been restored from it. */
  installed(head: SnapshotHead): void
  /**
   * The snapshot from `install` does not match its header. The state is unchanged, and the machine may request another.
   * A machine that implements this must emit nothing to apply while an install is pending.
   */
  installRefused?(head: SnapshotHead): void
  /** Hard state (terms, votes, promises) to rewrite after the next snapshot, because older records are then freed. */
  hardRecords(): readonly LogRecord[]
  /** The oldest record that is still needed, or null. Everything before it may be freed. */
  oldestNeeded(): RecordLocation | null
  /** True if `drain` would return any effect. */
  readonly hasEffects: boolean
  /** Returns the effects of all inputs since the last call. The driver must execute all of them. */
  drain(): Effects
  /** The members as this node now knows them. */
  readonly members: readonly ReportedMember[]
  status(): MachineStatus
  describe(): GroupObservation
  /** Problems with this member's input that the operator should see. */
  alarms?(): readonly Alarm[]
  /** Returns the entries in [from, to) that are still in memory or storage. */
  entries(from: number, to: number): readonly LogEntryView[]
}
