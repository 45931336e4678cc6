/** The interface that all clients implement, with its operations and outcomes. */
import type { ConsistencyRequirement, UnmetReason, Position } from '../machine'
import type { Failed } from '../shards'

export interface Member {
  readonly nodeId: string
}

/** Sends operations to a cluster and reports their outcomes. */
export interface OperationClient {
  readonly nowMs: () => number
  /** True: every member takes writes, and there are no sessions to open. */
  readonly isLeaderless?: boolean
  /** Set only if the cluster is sharded. */
  readonly shards?: object | undefined
  /** `done` of the operation is called exactly once, never before `run` returns. */
  run(operation: Operation): void
  /**
   * The presumed leader; with shards, that of the group of `key`. Null if none is known, or the client uses no leader.
   */
  leader(key?: string): string | null
  /** Replaces the members that requests are sent to. */
  setMembers(members: readonly Member[]): void
  /** PBFT: how many replies of each member contradicted the accepted result. Empty for other protocols. */
  outvoted(): ReadonlyMap<string, number>
  /** Ends every operation, and closes the connections. */
  close(): void
}

/** The origin of the reply to a request with a consistency level. */
export interface Source {
  /** The member that replied; in PBFT, the members whose replies matched. */
  readonly by: readonly string[]
  /** Null in PBFT, where no single member's position is trusted. */
  readonly position: Position | null
  /** An upper bound on the reply's staleness; null if unknown. */
  readonly ageMs: number | null
  /** With shards: the group that replied, if it was a single one. */
  readonly group?: number
}

/**
 * `member-down` and `not-leader` refer to the member that the operation was pinned to. `locked`: a transaction held the
 * key until the deadline.
 */
export type FailureCode =
  | 'no-leader'
  | 'locked'
  | 'too-large'
  | 'busy'
  | 'closed'
  | 'refused'
  | 'member-down'
  | 'not-leader'
  | UnmetReason

/** How an operation ended. */
export type Outcome =
  /** `repeated`: an earlier attempt went unanswered and may have taken effect before this one. */
  | { readonly kind: 'ok'; readonly reply: Uint8Array; readonly repeated: boolean; readonly source?: Source }
  /** It certainly had no effect. */
  | (Failed & { readonly code: FailureCode })
  /** It was sent, and no answer came: it may or may not have taken effect, or still may. */
  | { readonly kind: 'unknown'; readonly message: string }

export interface Operation {
  /** `look` reads a member's local, possibly stale state. */
  readonly kind: 'propose' | 'read' | 'look'
  readonly payload: Uint8Array
  /**
   * Retrying is safe: it is a read, or a command with a sequence number that the state machine deduplicates. Any other
   * operation is retried only if it definitely had no effect.
   */
  readonly repeatable: boolean
  /** The consistency level and the session's position. Default: `strong`, and the outcome has no `source`. */
  readonly requirement?: ConsistencyRequirement | undefined
  /** Pins the operation to this member. Ignored in PBFT. */
  readonly member?: string | undefined
  /**
   * Affinity, if any member can serve it: operations with the same number go to the same member while that responds.
   * Default: round-robin.
   */
  readonly lane?: number | undefined
  readonly deadlineMs: number
  readonly done: (outcome: Outcome) => void
}
