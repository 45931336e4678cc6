/**
 * The driver's options, request outcomes and statistics.
 *
 * The driver runs a replication protocol (the machine) on storage and a transport. A turn is one batch of inputs, whose
 * effects are handled together. A lineage names a group's history between forced recoveries; positions are comparable
 * only within one.
 */
import type { Failure, Random } from '#core/base'
import type {
  UnmetReason,
  Effects,
  FrameRefusal,
  LeadershipTerm,
  MachineEvent,
  MachineStatus,
  ProposalRefusal,
  Protocol,
  ProtocolMachine,
  Reconfiguration,
  SnapshotHead,
  Freshness,
  Timing,
} from '../../core/machine'
import type { ReportedMember } from '#core/observation'
import type { StateMachine } from '../../core/statemachine'
import type { RecoveredRecord, Storage, StorageFailureCode, Transport } from '../ports'
import type { DriverLimits } from './limits'

export interface DriverOptions<Machine extends ProtocolMachine = ProtocolMachine> {
  readonly protocol: Protocol<Machine>
  readonly groupId: string
  readonly nodeId: string
  /** The members the group was created with, itself included. */
  readonly members: readonly ReportedMember[]
  readonly timing: Timing
  readonly random: Random
  readonly storage: Storage
  readonly transport: Transport
  /** Unused by leaderless protocols, which hold their own state. */
  readonly stateMachine: StateMachine
  /** The wall clock in whole milliseconds. Leaderless protocols need it. */
  readonly wallMs?: () => number
  /** A monotonic clock, to limit a turn's time for replies. Without it, only their bytes are limited. */
  readonly nowMs?: () => number
  /** The records recovered from storage, in log order. Iterated once, during construction. */
  readonly recovered: Iterable<RecoveredRecord>
  /**
   * Asks the owner to call `flush()` at the end of the current turn of the event loop (setImmediate in a process, an
   * event in a simulator). Called at most once between two flushes, from within any input or storage completion.
   */
  readonly requestFlush: () => void
  /** Role, term, leader or members changed, or another member broke the protocol. */
  readonly onEvent?: (event: MachineEvent) => void
  /** Called in each turn with work that prevents quiescence. */
  readonly onBusy?: (() => void) | undefined
  /** Forwards the machine's request to the configuration group. Results return through `Driver.setConfiguration`. */
  readonly onReconfigure?: (request: Reconfiguration) => void
  /** For observers: called for each applied command, in log order, before the proposer's callback. */
  readonly onApply?: (index: number, command: Uint8Array, reply: Uint8Array) => void
  /**
   * The storage failed. The driver has stopped permanently, has completed all pending requests, and must be discarded.
   */
  readonly onStopped?: (failure: Failure<StorageFailureCode>) => void
  /**
   * A snapshot at `index` has replaced the state: a received one, or the local one at start before anything is applied.
   */
  readonly onRestored?: (index: number) => void
  /**
   * The lineage of session positions, which changes with each forced recovery, and a monotonic clock. By default the
   * lineage is `groupId`, and staleness is unknown.
   */
  readonly levels?: { readonly lineage: () => string; readonly nowMs: () => number }
  readonly limits?: Partial<DriverLimits>
}

/** The requested consistency level or position could not be provided. The request had no effect. */
interface Unmet {
  readonly kind: 'unmet'
  readonly why: UnmetReason
}

/** A reply carries the state's position and staleness if the request named a consistency level. */
export type ProposalOutcome =
  | { readonly kind: 'applied'; readonly reply: Uint8Array; readonly freshness?: Freshness }
  | Unmet
  /** Nothing was appended: the command is over `commandBytesMax`. */
  | { readonly kind: 'too-large' }
  | ProposalRefusal

/** Called before the outcome, possibly several times, with a reply that holds if the execution of `term` commits. */
export type OnTentative = (reply: Uint8Array, term: LeadershipTerm) => void

export type ReadOutcome =
  | { readonly kind: 'answered'; readonly reply: Uint8Array; readonly freshness?: Freshness }
  | Unmet
  | { readonly kind: 'not-leader'; readonly leaderId: string | null }
  | { readonly kind: 'busy' }
  /**
   * Leadership was lost or the node stopped before the read was safe, or the client disconnected. It is safe to retry
   * elsewhere.
   */
  | { readonly kind: 'dropped'; readonly why: 'leadership-lost' | 'stopped' | 'client-gone' }

export interface PeerTraffic {
  /** Messages since the start, by the protocol's message kind. Zero counts are omitted. */
  readonly sent: Readonly<Record<string, number>>
  readonly received: Readonly<Record<string, number>>
  readonly bytesSent: number
  readonly bytesReceived: number
  /** Frames from this peer that did not decode. */
  readonly malformed: number
  /** Frames from this peer that were rejected for their content, by reason. Zero counts are omitted. */
  readonly refused: Readonly<Partial<Record<FrameRefusal, number>>>
}

/** Counters since the start, except for the last two fields. */
export interface SnapshotStatistics {
  readonly taken: number
  /** How often a snapshot's last chunk was sent to another member. */
  readonly sent: number
  readonly installed: number
  /** Received snapshots that failed verification. */
  readonly refused: number
  /** Bytes of state. */
  readonly bytesWritten: number
  readonly bytesSent: number
  /** Snapshots that are being written or queued. */
  readonly inFlight: number
  /** The newest durable one. */
  readonly newest: SnapshotHead | null
}

export interface DriverStatistics {
  readonly proposals: {
    readonly applied: number
    readonly refused: number
    readonly unknown: number
    readonly waiting: number
  }
  readonly reads: { readonly answered: number; readonly refused: number; readonly waiting: number }
  readonly entriesApplied: number
  /** Tentative executions that were committed, and that were rolled back. */
  readonly tentative: { readonly confirmed: number; readonly undone: number }
  readonly appends: number
  readonly peers: Readonly<Record<string, PeerTraffic>>
  /** Frames from nodes that are not members. */
  readonly nonMemberFrames: number
  readonly snapshots: SnapshotStatistics
  readonly stopped: Failure<StorageFailureCode> | null
}

export interface DriverStatus extends MachineStatus {
  /** Of the newest durable snapshot; 0 for none. */
  readonly snapshotIndex: number
  readonly members: readonly ReportedMember[]
  readonly stateHash: string
}

/** The effects of one turn on the state, which may have to wait for a snapshot installation. */
export type StateStep = Pick<Effects, 'install' | 'apply' | 'checkpoint'>
