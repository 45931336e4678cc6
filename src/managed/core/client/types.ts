import type { Demand, DemandRefusal, Position } from '../machine'
import type { Failed } from '../shards'

export interface Member {
  readonly nodeId: string
}

/** Sends operations to a cluster and says how each ended. */
export interface OperationClient {
  readonly nowMs: () => number
  /** True: every member takes writes, and there are no sessions to open. */
  readonly isLeaderless?: boolean
  /** Left out unless the cluster is sharded. */
  readonly shards?: object | undefined
  /** `done` of the operation is called exactly once, never before `run` returns. */
  run(operation: Operation): void
  /**
   * The member taken for the leader now; null where none is known, or none answers for the others. With shards: of the
   * group of `key`.
   */
  leader(key?: string): string | null
  /** Whom to ask from now on. */
  setMembers(members: readonly Member[]): void
  /** How many answers of each member contradicted what enough others said. A leader's word is not checked. */
  outvoted(): ReadonlyMap<string, number>
  /** Ends every operation, and closes the connections. */
  close(): void
}

/** Where the answer to a demand came from. */
export interface Source {
  /** The member that answered; where members may lie, those that said the same. */
  readonly by: readonly string[]
  /** Null where members may lie: no single word about a position is believed. */
  readonly position: Position | null
  /** How old the answer may be. Null if that is not known. */
  readonly ageMs: number | null
  /** The group that answered, if the cluster is sharded and one did. */
  readonly group?: number
}

/**
 * `member-down`, `not-leader`: of the one member that was to be asked. `locked`: a transaction held the key for the
 * whole time.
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
  | DemandRefusal

/** How an operation ended. */
export type Outcome =
  /** `repeated`: an earlier attempt went unanswered and may have taken effect before this one. */
  | { readonly kind: 'ok'; readonly reply: Uint8Array; readonly repeated: boolean; readonly source?: Source }
  /** It certainly had no effect. */
  | (Failed & { readonly code: FailureCode })
  /** It was sent, and no answer came: it may or may not have taken effect, or still may. */
  | { readonly kind: 'unknown'; readonly message: string }

export interface Operation {
  readonly kind: 'propose' | 'read' | 'look'
  readonly payload: Uint8Array
  /**
   * Sending it twice does no harm: a read, or a command that carries a session's sequence number, which the state
   * machine applies once. Anything else is sent again only while it certainly had no effect.
   */
  readonly repeatable: boolean
  /** Left out: strong, and the outcome names no source. */
  readonly demand?: Demand | undefined
  /** The only member to ask. Ignored where members may lie. */
  readonly member?: string | undefined
  /**
   * Where any member will do: operations with the same number go to the same member while it answers. Left out: to each
   * in turn.
   */
  readonly lane?: number | undefined
  readonly deadlineMs: number
  readonly done: (outcome: Outcome) => void
}
