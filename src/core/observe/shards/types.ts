/** What is derived for a sharded cluster. It is plain data, so that a simulated moment can be drawn like a real one. */
import type {
  Measured,
  Move,
  MoveProgress,
  Role,
  SagaBrief,
  SagaCounts,
  ShardTable,
  SlotRanges,
} from '../../observation'

/**
 * going: takes writes · lost: too few members answer · leaderless: enough answer, and agree on no leader · empty: has
 * no slots, and is being founded or ends.
 */
export type ShardCondition = 'going' | 'lost' | 'leaderless' | 'starting' | 'stopped' | 'unknown' | 'empty'

export interface GroupStanding {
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

export interface ShardGroup extends GroupStanding {
  readonly id: number
  readonly slots: SlotRanges
  readonly slotCount: number
  readonly isLeaving: boolean
  /** By the word of the member that has applied most. */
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
  /** The groups that said yes and hold keys for it, with the first of those keys. */
  readonly holders: readonly { readonly group: number; readonly keys: readonly string[]; readonly keyCount: number }[]
  /** Console clock. A member that has restarted counts from its start. */
  readonly sinceAtMs: number
  readonly forMs: number
  readonly waitsFor: readonly number[]
  /** The groups of `waitsFor` take no writes. If false, it waits for a coordinator that runs. */
  readonly isBlocked: boolean
}

export interface ShardSaga extends SagaBrief {
  /** The group that keeps its log. */
  readonly group: number
}

export interface ShardsDerivation {
  /** The newest table that any member told, with that member and the time of its word. */
  readonly table: ShardTable
  readonly by: string
  readonly atMs: number
  /** No member has confirmed the table lately. */
  readonly isStale: boolean
  /** How many slots a group should have at most. */
  readonly bound: number
  readonly configuration: GroupStanding
  readonly groups: readonly ShardGroup[]
  readonly moves: readonly ShardMove[]
  /** Oldest first. */
  readonly inDoubt: readonly TransactionInDoubt[]
  /** At least this many are in doubt: members name only the oldest. */
  readonly inDoubtCount: number
  /** The longest of the last waits that the groups saw end. Null if none saw one. */
  readonly lastWaitedMs: number | null
  /** Unfinished ones first. */
  readonly sagas: readonly ShardSaga[]
  /** How many more the members count, and do not name. */
  readonly sagasLeftOut: SagaCounts
}
