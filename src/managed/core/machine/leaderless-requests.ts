/** Client requests to a member of a leaderless group (see store.ts), their outcomes, and its state for snapshots. */
import type { Result } from '#core/base'
import type { Level, PositionVector } from './levels'

export interface LeaderlessRequest {
  readonly token: number
  readonly kind: 'command' | 'query'
  /** Encoded as defined in core/statemachine. */
  readonly bytes: Uint8Array
  readonly level: Level
  /** The session's position; empty if any state will do. It comes from the client, and is untrusted. */
  readonly after: PositionVector
}

export type LeaderlessOutcome =
  /** `ageMs`: see `Freshness`. */
  | {
      readonly kind: 'answered'
      readonly reply: Uint8Array
      readonly vector: PositionVector
      readonly ageMs: number | null
    }
  /** Rejected without effect. */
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
