/**
 * What the members of a sharded cluster report about slots, moves, transactions and sagas. Observations are recorded,
 * so they contain keys but no values.
 */

/** Slots as ascending ranges, such as `0-41,300`. Empty for none. */
export type SlotRanges = string

/** A data group. Ids start at 1 and are never reused. */
export interface ShardEntry {
  readonly id: number
  readonly slots: SlotRanges
  /** Increases whenever a move of the group completes or is rolled back. */
  readonly version: number
  /** The initial members of the group. */
  readonly founders: readonly string[]
  /** Its members as its leader last reported them, including learners. */
  readonly members: readonly string[]
  /** The desired voters. The leader reconfigures the group until it has these. */
  readonly wanted: readonly string[]
  /** The member that should lead while it is caught up. */
  readonly preferredLeader: string
  /** The group is removed once it has no slots. */
  readonly isLeaving: boolean
}

/**
 * Why a move was rolled back. `too-fast`: keys changed faster than they were copied. `differs`: the copy did not match
 * its source.
 */
export type MoveFailure = 'cancelled' | 'no-space' | 'too-fast' | 'differs' | 'group-lost'

export interface Move {
  /** Never reused. */
  readonly id: number
  readonly slots: SlotRanges
  readonly from: number
  readonly to: number
  /**
   * `ending`: the target owns the slots, and the source has yet to drop them. `taking-back`, `taken-back`: rolling
   * back, rolled back.
   */
  readonly state: 'waiting' | 'moving' | 'ending' | 'done' | 'taking-back' | 'taken-back'
  readonly failure: MoveFailure | null
}

/** The operator's latest request. */
export interface TablePlan {
  /** 0 for the first table. Increases with every plan, and when a plan is resumed. */
  readonly id: number
  readonly kind: 'create' | 'add' | 'remove' | 'move' | 'balance' | 'undo'
  /** The group that the plan adds, and the one that it removes. Null if it adds or removes no group. */
  readonly added: number | null
  readonly removed: number | null
}

/** Which group owns which slots: one record in the configuration group. */
export interface ShardTable {
  /** Increases with every change. */
  readonly version: number
  readonly commit: 'two-phase' | 'three-phase'
  readonly nextGroupId: number
  readonly nextMoveId: number
  readonly groups: readonly ShardEntry[]
  readonly plan: TablePlan
  /** The moves of the latest plan, including finished ones. */
  readonly moves: readonly Move[]
}

/** The progress of a move, as reported by the member that executes it. */
export interface MoveProgress {
  readonly id: number
  readonly copiedBytes: number
  readonly totalBytes: number
  /**
   * What blocks the move: a group that does not respond, or a transaction that locks keys in the slots. Null while it
   * progresses.
   */
  readonly waitsFor: { readonly group: number } | { readonly transaction: string } | null
}

/** The most transactions and sagas that an observation lists per group, and the limits for their keys. */
export const REPORTED_TRANSACTION_LIMITS = {
  countMax: 16,
  keysMax: 8,
  keyCharactersMax: 128,
  /**
   * The size of both together, as JSON. With the maximum number of groups, that is less than half of the longest line
   * that a console reads.
   */
  bytesMax: 12 * 1024,
  /** Keys are truncated to this if `bytesMax` is exceeded. Any one transaction and any one saga then fit together. */
  shortKeyCharactersMax: 12,
} as const

/** A transaction that locks keys of the reporting group and has no outcome there yet. */
export interface PreparedTransactionSummary {
  readonly id: string
  readonly coordinator: number
  /** All participating groups. */
  readonly groups: readonly number[]
  /** Its first keys in this group, and their total number. */
  readonly keys: readonly string[]
  readonly keyCount: number
  /** How long this member has known of the transaction, by its monotonic clock. */
  readonly forMs: number
}

export interface SagaStepSummary {
  /** The keys that it writes. */
  readonly keys: readonly string[]
  readonly group: number
  readonly state: 'waiting' | 'doing' | 'done' | 'failed' | 'undoing' | 'undone'
}

/** A saga whose log the reporting group stores. */
export interface SagaSummary {
  readonly id: string
  readonly state: 'running' | 'turning-back' | 'done' | 'undone'
  readonly steps: readonly SagaStepSummary[]
  /** Why it is being compensated. `mismatch`: a precondition of the failed step did not hold. */
  readonly failure: 'mismatch' | 'limit-reached' | null
  /** What blocks the current step. `key`: a precondition of its `undo` does not hold. */
  readonly waitsFor: { readonly group: number } | { readonly transaction: string } | { readonly key: string } | null
  /** How long it has run, or ran, as far as this member saw. */
  readonly forMs: number
}

/** Only the last few finished sagas are counted. */
export interface SagaCounts {
  readonly unfinished: number
  readonly finished: number
}

/** What a member reports about a data group. */
export interface ShardObservation {
  /** The slots that the group owns, according to this member. */
  readonly slots: SlotRanges
  readonly keys: number
  /** The size of keys and values. */
  readonly bytes: number
  /** The recent rate of commands that this member applied. Omitted until it has been measured. */
  readonly writesPerSecond?: number
  /** The oldest transactions that have been prepared for longer than a commit takes, and their total number. */
  readonly prepared: readonly PreparedTransactionSummary[]
  readonly preparedCount: number
  /** How long the most recently finished of those waited. Null if this member saw none. */
  readonly lastWaitedMs: number | null
  /** Unfinished sagas first, then the last finished ones. */
  readonly sagas: readonly SagaSummary[]
  /** How many sagas do not fit in `sagas`. Omitted if all do. */
  readonly sagasLeftOut?: SagaCounts
}

/** What a member reports about the configuration group of a sharded cluster. Only its leader reports `progress`. */
export interface PlacementObservation {
  readonly table: ShardTable
  readonly progress: readonly MoveProgress[]
}
