/**
 * What the members of a sharded cluster say of slots, moves, transactions and sagas. Observations are recorded, so they
 * name keys and hold no values.
 */

/** Slots in rising ranges, as `0-41,300`. Empty for none. */
export type SlotRanges = string

/** A group that holds data. Ids begin at 1, and none is given twice. */
export interface ShardEntry {
  readonly id: number
  readonly slots: SlotRanges
  /** Rises whenever a move of the group ends, either way. */
  readonly version: number
  /** The members that the group was created with. */
  readonly founders: readonly string[]
  /** Its members as its leader last reported them, learners included. */
  readonly members: readonly string[]
  /** The voters that it is to have. Its leader changes the members until they are these. */
  readonly wanted: readonly string[]
  /** The member that is to lead while it is in step. */
  readonly preferredLeader: string
  /** The group ends once it has no slots. */
  readonly isLeaving: boolean
}

/**
 * Why a move was taken back. `too-fast`: keys changed faster than they were copied. `differs`: the copy was not equal
 * to its source.
 */
export type MoveFailure = 'cancelled' | 'no-space' | 'too-fast' | 'differs' | 'group-lost'

export interface Move {
  /** None is given twice. */
  readonly id: number
  readonly slots: SlotRanges
  readonly from: number
  readonly to: number
  /** `ending`: the target owns the slots, and the source has yet to forget them. */
  readonly state: 'waiting' | 'moving' | 'ending' | 'done' | 'taking-back' | 'taken-back'
  readonly failure: MoveFailure | null
}

/** What an operator asked for last. */
export interface TablePlan {
  /** 0 for the first table. It rises with every plan, and when a plan is continued. */
  readonly id: number
  readonly kind: 'create' | 'add' | 'remove' | 'move' | 'balance' | 'undo'
  /** The group that the plan adds, and the one that it removes. Null if it adds or removes no group. */
  readonly added: number | null
  readonly removed: number | null
}

/** Which group owns which slots: one record in the configuration group. */
export interface ShardTable {
  /** Rises with every change. */
  readonly version: number
  readonly commit: 'two-phase' | 'three-phase'
  readonly nextGroupId: number
  readonly nextMoveId: number
  readonly groups: readonly ShardEntry[]
  readonly plan: TablePlan
  /** The moves of the latest plan, the finished ones included. */
  readonly moves: readonly Move[]
}

/** How far a move is, by the word of the member that carries it out. */
export interface MoveProgress {
  readonly id: number
  readonly copiedBytes: number
  readonly totalBytes: number
  /** A group that does not answer, or a transaction that holds keys of the slots. Null while the move goes on. */
  readonly waitsFor: { readonly group: number } | { readonly transaction: string } | null
}

/** How many transactions and sagas an observation names at most for each group, and how much of their keys. */
export const TRANSACTIONS_TOLD = {
  countMax: 16,
  keysMax: 8,
  keyCharactersMax: 128,
  /** Of both together, as JSON. The most groups then take less than half of the longest line that a console reads. */
  bytesMax: 12 * 1024,
  /** Keys are cut to this where `bytesMax` is too little. Any one transaction and any one saga then fit together. */
  shortKeyCharactersMax: 12,
} as const

/** A transaction that holds keys of the reporting group and has no outcome there yet. */
export interface PreparedBrief {
  readonly id: string
  readonly coordinator: number
  /** All groups that take part. */
  readonly groups: readonly number[]
  /** The first of its keys in this group, and how many there are. */
  readonly keys: readonly string[]
  readonly keyCount: number
  /** How long this member has known of the transaction, by its monotonic clock. */
  readonly forMs: number
}

export interface SagaStepBrief {
  /** The keys that it writes. */
  readonly keys: readonly string[]
  readonly group: number
  readonly state: 'waiting' | 'doing' | 'done' | 'failed' | 'undoing' | 'undone'
}

/** A saga whose log the reporting group keeps. */
export interface SagaBrief {
  readonly id: string
  readonly state: 'running' | 'turning-back' | 'done' | 'undone'
  readonly steps: readonly SagaStepBrief[]
  /** Why it turned back. `mismatch`: an expectation of the failed step did not hold. */
  readonly failure: 'mismatch' | 'limit-reached' | null
  /** What keeps the step at hand from ending. `key`: an expectation of its `undo` does not hold. */
  readonly waitsFor: { readonly group: number } | { readonly transaction: string } | { readonly key: string } | null
  /** How long it has run, or ran, as far as this member saw. */
  readonly forMs: number
}

/** Of finished sagas only the last few count. */
export interface SagaCounts {
  readonly unfinished: number
  readonly finished: number
}

/** What a member says of a group that holds data. */
export interface ShardObservation {
  /** The slots that this member takes the group to own. */
  readonly slots: SlotRanges
  readonly keys: number
  /** Of keys and values. */
  readonly bytes: number
  /** Commands that this member applied lately. Left out until it has been measured. */
  readonly writesPerSecond?: number
  /** The oldest of the transactions that have been prepared for longer than a commit takes, and how many there are. */
  readonly prepared: readonly PreparedBrief[]
  readonly preparedCount: number
  /** How long the last of those waited that has ended. Null if this member saw none. */
  readonly lastWaitedMs: number | null
  /** Unfinished sagas first, then the last finished ones. */
  readonly sagas: readonly SagaBrief[]
  /** How many sagas `sagas` has no room for. Left out if it names all. */
  readonly sagasLeftOut?: SagaCounts
}

/** What a member says of the configuration group of a sharded cluster. Only its leader tells `progress`. */
export interface PlacementObservation {
  readonly table: ShardTable
  readonly progress: readonly MoveProgress[]
}
