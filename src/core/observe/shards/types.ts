/** What is derived for a sharded cluster. It is plain data, so that a simulated moment can be drawn like a real one. */
import type {
  Measured,
  Move,
  MoveProgress,
  Role,
  SagaSummary,
  SagaCounts,
  ShardTable,
  SlotRanges,
} from '../../observation'

/**
 * The condition of a shard group.
 * - going: accepts writes.
 * - lost: too few members respond.
 * - leaderless: enough respond, but agree on no leader.
 * - empty: has no slots, and is being created or removed.
 */
export type ShardCondition = 'going' | 'lost' | 'leaderless' | 'starting' | 'stopped' | 'unknown' | 'empty'

export interface ShardGroupStatus {
  readonly state: ShardCondition
  readonly leaderId: string | null
  /** `canLose` is negative without a quorum. Null if the group is empty. */
  readonly margin: {
    readonly voters: number
    readonly answering: number
    readonly needed: number
    readonly canLose: number | null
  } | null
  readonly members: readonly {
    readonly nodeId: string
    readonly name: string
    readonly role: Measured<Role>
    readonly agrees: boolean
  }[]
}

export interface ShardGroup extends ShardGroupStatus {
  readonly id: number
  readonly slots: SlotRanges
  readonly slotCount: number
  readonly isLeaving: boolean
  /** As reported by the member that has applied the most. */
  readonly keys: Measured<number>
  readonly bytes: Measured<number>
  readonly writesPerSecond: Measured<number>
}

export interface ShardMove extends Move {
  readonly slotCount: number
  readonly copiedBytes: Measured<number>
  readonly totalBytes: Measured<number>
  /** Group 0 is the configuration group. */
  readonly waitsFor: MoveProgress['waitsFor']
}

export interface TransactionInDoubt {
  readonly id: string
  readonly coordinator: number
  readonly groups: readonly number[]
  /** The groups that voted yes and lock keys for it, with the first of those keys. */
  readonly holders: readonly { readonly group: number; readonly keys: readonly string[]; readonly keyCount: number }[]
  /** Console clock. A member that has restarted counts from its start. */
  readonly sinceAtMs: number
  readonly forMs: number
  readonly waitsFor: readonly number[]
  /** True if the groups in `waitsFor` accept no writes. Otherwise it waits for a running coordinator. */
  readonly isBlocked: boolean
}

export interface ShardSaga extends SagaSummary {
  /** The group that stores its log. */
  readonly group: number
}

export interface ShardsDerivation {
  /** The newest table that any member reported, with that member and the time of its report. */
  readonly table: ShardTable
  readonly by: string
  readonly atMs: number
  /** True if no member has confirmed the table recently. */
  readonly isStale: boolean
  /** How many slots a group should have at most. */
  readonly bound: number
  readonly configuration: ShardGroupStatus
  readonly groups: readonly ShardGroup[]
  readonly moves: readonly ShardMove[]
  /** Oldest first. */
  readonly inDoubt: readonly TransactionInDoubt[]
  /** A lower bound on the transactions in doubt. Members list only the oldest. */
  readonly inDoubtCount: number
  /** The longest of the groups' most recently finished waits. Null if no group saw one. */
  readonly lastWaitedMs: number | null
  /** Unfinished ones first. */
  readonly sagas: readonly ShardSaga[]
  /** How many more sagas the members count but do not list. */
  readonly sagasLeftOut: SagaCounts
}
