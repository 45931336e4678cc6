/**
 * Types of the Raft core (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014; Ongaro's
 * thesis for PreVote, CheckQuorum, ReadIndex, membership and leadership transfer). Indexes and terms are safe integers
 * that start at 1; 0 precedes the log. Messages are in messages.ts.
 *
 * A _token_ is the number that identifies a pending local request. A _turn_ is one batch of inputs, after which their
 * effects are executed.
 */
import type { Random } from '#core/base'
import type { Entry, LogReader } from '../log'
import type {
  Control,
  ControlOutcome,
  MachineEvent,
  MachineLimits,
  ReceivedSnapshot,
  RefusedProposal,
  SafeReads,
  SnapshotHead,
  SnapshotSource,
} from '../machine'
import type { ReportedMember } from '#core/observation'
import type { Configuration } from './configuration'
import type { Message } from './messages'
import type { RaftOptions } from './options'

export type { ReadAdmission, SafeReads } from '../machine'
export type { Entry, EntryKind } from '../log'

/** Persistent state other than the log. `commit` is a hint: a lower bound of the commit index. */
export interface HardState {
  readonly term: number
  readonly vote: string | null
  readonly commit: number
}

/** The point after which a log starts: a snapshot's last included index and term, and its configuration. */
export interface LogBase {
  readonly index: number
  readonly term: number
  readonly configuration: Configuration
}

export interface Outgoing {
  readonly to: string
  readonly message: Message
}

/** Identifies a write by the term, the vote and the last entry (`index`, `logTerm`) when it was issued. */
export interface WriteCompletion {
  readonly term: number
  readonly vote: string | null
  readonly index: number
  readonly logTerm: number
}

/** One durable write. Writes are made durable in the order given: hard state, base, entries. */
export interface PersistEffect {
  readonly hardState: HardState | null
  /** Resets the log to start after this base. Entries stored earlier become invalid. */
  readonly base: LogBase | null
  /** Consecutive entries. They replace all stored entries from the first one's index on. */
  readonly entries: readonly Entry[]
  /** To be sent only once this write and all before it are durable. */
  readonly thenSend: readonly Outgoing[]
  /** To be passed back as a `persisted` input once this write and all before it are durable. */
  readonly completion: WriteCompletion
}

export type RaftEvent =
  | Extract<
      MachineEvent,
      { kind: 'term-changed' | 'leader-changed' | 'members-changed' | 'removed' | 'forgot' | 'misbehaviour' }
    >
  | { readonly kind: 'role-changed'; readonly role: RaftRole; readonly term: number; readonly why: string }

/** A forwarded proposal, with the index and term that the leader assigned to it. */
export interface PlacedProposal {
  readonly token: number
  /** The tick at which it was sent to the leader. */
  readonly sentAtTick: number
  readonly index: number
  readonly term: number
}

/** What the caller must do at the end of a turn: start the write, then send, then install, then apply. */
export interface Effects {
  readonly persist: PersistEffect | null
  readonly send: readonly Outgoing[]
  /** A snapshot to persist and restore, confirmed by `installed`. Nothing is applied until then. */
  readonly install: ReceivedSnapshot | null
  readonly apply: readonly Entry[]
  readonly safeReads: readonly SafeReads[]
  /** Tokens of reads that cannot be served because leadership was lost. */
  readonly droppedReads: readonly number[]
  readonly placed: readonly PlacedProposal[]
  /** Forwarded proposals that were rejected, or whose outcome is unknown. */
  readonly refused: readonly RefusedProposal[]
  readonly controls: readonly { readonly token: number; readonly outcome: ControlOutcome }[]
  readonly events: readonly RaftEvent[]
}

export type RaftInput =
  | { readonly kind: 'tick' }
  /** A hint that a member's process has exited. */
  | { readonly kind: 'gone'; readonly memberId: string }
  | { readonly kind: 'message'; readonly from: string; readonly message: Message }
  | { readonly kind: 'persisted'; readonly completion: WriteCompletion }
  | { readonly kind: 'applied'; readonly index: number }
  /** A local snapshot is durable. */
  | { readonly kind: 'snapshot-durable'; readonly index: number }
  /** The snapshot of `install` is durable and the state restored from it. */
  | { readonly kind: 'installed'; readonly head: SnapshotHead }
  /** The snapshot of `install` did not match its header. The state is unchanged. */
  | { readonly kind: 'install-refused' }
  | { readonly kind: 'control'; readonly token: number; readonly control: Control }

export type ProposeResult =
  /** The first `accepted` commands were appended from `firstIndex` on. The rest hit the uncommitted-bytes limit. */
  | { readonly kind: 'appended'; readonly firstIndex: number; readonly term: number; readonly accepted: number }
  /** Forwarded to the leader. Each token is returned in `placed` or `refused`. */
  | { readonly kind: 'forwarded' }
  /** Nothing was appended: a leadership transfer is in progress, or too much is pending. */
  | { readonly kind: 'busy' }
  | { readonly kind: 'not-leader'; readonly leaderId: string | null }

export type RaftRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader'

export interface RaftConfig {
  readonly groupId: string
  readonly nodeId: string
  /** The initial members. A configuration in the log or its base overrides them. */
  readonly members: readonly ReportedMember[]
  readonly electionTicks: number
  readonly heartbeatTicks: number
  readonly tickMs: number
  readonly random: Random
  readonly reader: LogReader
  readonly snapshots: SnapshotSource
  readonly limits: Omit<MachineLimits, 'commandBytesMax'>
  readonly options: RaftOptions
}

/** The state recovered from storage at startup. */
export interface RecoveredLog {
  readonly hardState: HardState
  /** Null if the log starts at index 1, with the initial members. */
  readonly base: LogBase | null
  /** Index of the snapshot that the state machine was restored from; 0 if none. */
  readonly appliedIndex: number
  /** The first entry in storage: base + 1, or earlier if trailing entries were retained. */
  readonly firstIndex: number
  /**
   * The terms of the log as runs: each starts at `index` and lasts until the next. The first covers `firstIndex - 1`.
   */
  readonly terms: readonly { readonly index: number; readonly term: number }[]
  /** The configurations in the log, oldest first. */
  readonly configurations: readonly { readonly index: number; readonly configuration: Configuration }[]
  readonly lastIndex: number
}
