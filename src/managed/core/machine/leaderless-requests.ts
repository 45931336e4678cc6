/** Client requests to a member of a leaderless group, their outcomes, and its state for snapshots. */
import type { Result } from '#core/base'
import type { Level, PositionVector } from './levels'

export interface LeaderlessRequest {
  /** Identifies the request in its response. */
  readonly token: number
  readonly kind: 'command' | 'query'
  /** Encoded as defined in core/statemachine. */
  readonly bytes: Uint8Array
  /** The consistency level. */
  readonly level: Level
  /**
   * The writes that the reply must reflect, as a version vector; empty if any state will do. The client supplies it, so
   * it is untrusted.
   */
  readonly after: PositionVector
}

export type LeaderlessOutcome =
  /** Success. The client adds `vector` to its next `after`. `ageMs` bounds the reply's staleness; null if unknown. */
  | {
      readonly kind: 'answered'
      readonly reply: Uint8Array
      readonly vector: PositionVector
      readonly ageMs: number | null
    }
  /**
   * Rejected without effect. `not-yet`: the member is behind `after`, or too few peers respond. `level-refused`: the
   * cluster never provides that level. `other-lineage`: `after` names writes outside this cluster's history.
   */
  | { readonly kind: 'busy' | 'not-yet' | 'level-refused' | 'other-lineage' }
  /** The command was started, and may still take effect. */
  | { readonly kind: 'unknown' }

export interface LeaderlessResponse {
  readonly token: number
  readonly outcome: LeaderlessOutcome
}

export interface LeaderlessState {
  /** Serves a query from local memory only. Never throws. */
  query(query: Uint8Array): Uint8Array
  /** The state that results from all records written so far. */
  snapshot(): Uint8Array
  restore(snapshot: Uint8Array): Result<undefined, 'corrupt'>
  /** Covers only the data, so it is equal on members that have converged. */
  hash(): string
}
