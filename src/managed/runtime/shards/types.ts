/**
 * The options and ports of a `ShardMember`, supplied by its owner: the agent or the simulator.
 *
 * A turn is one batch of a node's inputs, whose effects are handled together.
 */
import type { Failure, Random, Result } from '#core/base'
import type { MachineEvent, Protocol, Timing } from '../../core/machine'
import type { ReportedMember, ShardTable } from '#core/observation'
import type { CommitTimes, ConfigurationMachine, LedgerLimits, MoveLimits, ShardMachine } from '../../core/shards'
import type { SessionLimits } from '../../core/statemachine'
import type { Driver, DriverLimits, DriverOptions } from '../driver'
import type { StorageFailureCode } from '../ports'
import type { MemberLimits } from './limits'

export type GroupLog = Pick<DriverOptions, 'storage' | 'recovered'>

/**
 * The logs of the data groups. A log is retained until its group is removed, even after this process leaves the group:
 * it may rejoin, and must then remember its votes. The owner refuses to start if a log is missing. The member makes one
 * call at a time per group.
 */
export interface GroupLogs {
  /**
   * The logs that existed at start, opened. Each is stored with its founders (initial members), because the log need
   * not name them, and the table may not contain the group yet.
   */
  readonly found: ReadonlyMap<number, GroupLog & { readonly founders: readonly string[] }>
  /** Opens the existing log, or creates one. Never calls back synchronously. */
  open(group: number, founders: readonly string[], done: (opened: Result<GroupLog, StorageFailureCode>) => void): void
  close(group: number, done: () => void): void
  /** Deletes a log that is closed. */
  remove(group: number, done: () => void): void
}

export interface MemberOptions {
  readonly clusterId: string
  readonly nodeId: string
  /** The members that the configuration group was created with, itself included. */
  readonly members: readonly ReportedMember[]
  /** The table that the cluster was created with. */
  readonly firstTable: ShardTable
  readonly timing: Timing
  readonly random: Random
  /** A monotonic clock. */
  readonly nowMs: () => number
  /** A timer. It never fires synchronously, even for 0 ms. */
  readonly after: (ms: number, run: () => void) => void
  readonly protocol: (group: number) => Protocol
  /** The number of forced recoveries of a group. Default: 0. */
  readonly recoveries?: (group: number) => number
  readonly configurationLog: GroupLog
  readonly logs: GroupLogs
  /** `group` is the id of a group, or `CALLS`. The frame may be lost. */
  readonly send: (to: string, group: number, frame: Uint8Array, kind?: string) => void
  /** Asks the owner to call `flush(group)` at the end of the turn. It may come before `open` has returned. */
  readonly requestFlush: (group: number) => void
  /** Free bytes on the disk of the logs; null if that is not known. */
  readonly freeBytes?: () => number | null
  readonly limits?: Partial<DriverLimits>
  readonly memberLimits?: Partial<MemberLimits>
  readonly moveLimits?: Partial<MoveLimits>
  readonly commitTimes?: Partial<CommitTimes>
  /** These two must be the same on all members. */
  readonly sessionLimits?: Partial<SessionLimits>
  readonly ledgerLimits?: Partial<LedgerLimits>
  /** A log cannot be written or read. The member has stopped permanently. */
  readonly onStopped: (failure: Failure<StorageFailureCode>) => void
  /** Called whenever there is work that prevents quiescence. */
  readonly onBusy?: () => void
  readonly onEvent?: (event: MachineEvent, group: number) => void
  /** Called for group 0 too, which comes first. */
  readonly onOpened?: (group: number, driver: Driver, machine: ConfigurationMachine | ShardMachine) => void
  readonly onClosed?: (group: number) => void
  readonly onApply?: (group: number, index: number, command: Uint8Array, reply: Uint8Array) => void
  readonly onRestored?: (group: number, index: number) => void
}
