/** What a node process gives its driver, and what it gets back. */
import type { Failure, Random } from '#core/base'
import type {
  DemandRefusal,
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
  Standing,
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
  /** Not used for a store, which keeps its own state. */
  readonly stateMachine: StateMachine
  /** The wall clock in whole milliseconds. Stores need it. */
  readonly wallMs?: () => number
  /** A clock that never goes back, to end a turn whose replies take long. Left out: only their bytes end it. */
  readonly nowMs?: () => number
  /** All that the storage found at start, in the order written. Read once, during construction. */
  readonly recovered: Iterable<RecoveredRecord>
  /**
   * Asks the owner to call `flush()` at the end of the current turn of the event loop (setImmediate in a process, an
   * event in a simulator). Called at most once between two flushes, from within any input or storage completion.
   */
  readonly requestFlush: () => void
  /** Role, term, leader or members changed, or another member broke the protocol. */
  readonly onEvent?: (event: MachineEvent) => void
  /** Called in each turn that is a reason not to rest. */
  readonly onBusy?: (() => void) | undefined
  /** Takes the machine's requests to the configuration group. `Driver.told` brings the answers. */
  readonly onReconfigure?: (request: Reconfiguration) => void
  /**
   * A command was applied and gave this reply; for observers. Called in the order of the log, before the proposer hears
   * of it.
   */
  readonly onApply?: (index: number, command: Uint8Array, reply: Uint8Array) => void
  /** The storage failed: the driver has stopped for good, has answered everything it held, and must be thrown away. */
  readonly onStopped?: (failure: Failure<StorageFailureCode>) => void
  /**
   * The state was replaced by that of a snapshot as of `index`: one from another member, or at start before anything is
   * applied.
   */
  readonly onRestored?: (index: number) => void
  /**
   * The lineage of positions, and a clock that never goes back. Left out: the lineage is `groupId`, and the age of the
   * state is unknown.
   */
  readonly levels?: { readonly lineage: () => string; readonly nowMs: () => number }
  readonly limits?: Partial<DriverLimits>
}

/** Nothing was done about a request with a demand. */
interface Unmet {
  readonly kind: 'unmet'
  readonly why: DemandRefusal
}

/** An answer has a `standing` if its request had a demand. */
export type ProposalOutcome =
  | { readonly kind: 'applied'; readonly reply: Uint8Array; readonly standing?: Standing }
  | Unmet
  /** Nothing was appended: the command is over `commandBytesMax`. */
  | { readonly kind: 'too-large' }
  | ProposalRefusal

/**
 * Told before the outcome, perhaps more than once: the reply, if what was executed so far is decided as it was in
 * `term`.
 */
export type OnTentative = (reply: Uint8Array, term: LeadershipTerm) => void

export type ReadOutcome =
  | { readonly kind: 'answered'; readonly reply: Uint8Array; readonly standing?: Standing }
  | Unmet
  | { readonly kind: 'not-leader'; readonly leaderId: string | null }
  | { readonly kind: 'busy' }
  /**
   * Leadership was lost or the node stopped before the read was safe, or nobody waits for its answer. Reads change
   * nothing: ask again elsewhere.
   */
  | { readonly kind: 'dropped'; readonly why: 'leadership-lost' | 'stopped' | 'client-gone' }

export interface PeerTraffic {
  /** Messages since start, by kind, as the protocol names them. What never passed is absent. */
  readonly sent: Readonly<Record<string, number>>
  readonly received: Readonly<Record<string, number>>
  readonly bytesSent: number
  readonly bytesReceived: number
  /** Frames from this peer that did not decode. */
  readonly malformed: number
  /** Frames from this peer that were dropped for what they say, by reason. What never happened is absent. */
  readonly refused: Readonly<Partial<Record<FrameRefusal, number>>>
}

/** Since start, but for the last two. */
export interface SnapshotStatistics {
  readonly taken: number
  /** How often another member was given the last chunk of one. */
  readonly sent: number
  readonly installed: number
  /** From other members, and not the state that they said. */
  readonly refused: number
  /** Bytes of state. */
  readonly bytesWritten: number
  readonly bytesSent: number
  /** Being written, or waiting for it. */
  readonly underWay: number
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
  /** Executions before a decision that were decided so, and that were taken back. */
  readonly tentative: { readonly confirmed: number; readonly undone: number }
  readonly appends: number
  readonly peers: Readonly<Record<string, PeerTraffic>>
  /** Frames from nodes that are not members. */
  readonly strangers: number
  readonly snapshots: SnapshotStatistics
  readonly stopped: Failure<StorageFailureCode> | null
}

export interface DriverStatus extends MachineStatus {
  /** Of the newest durable snapshot; 0 for none. */
  readonly snapshotIndex: number
  readonly members: readonly ReportedMember[]
  readonly stateHash: string
}

/** What a turn gave for the state, where a snapshot has to be installed first. */
export type StateStep = Pick<Effects, 'install' | 'apply' | 'checkpoint'>
