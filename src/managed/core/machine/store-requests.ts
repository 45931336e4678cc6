/**
 * What a driver exchanges with a store beside frames and records: requests, their outcomes, and the state for
 * snapshots.
 */
import type { Result } from '#core/base'
import type { Level, PositionVector } from './levels'

export interface StoreRequest {
  readonly token: number
  readonly kind: 'command' | 'query'
  /** In the form of core/statemachine. */
  readonly bytes: Uint8Array
  readonly level: Level
  /** The position of the session; empty if any state will do. Its names and numbers are the client's word. */
  readonly after: PositionVector
}

export type StoreOutcome =
  /** `ageMs`: see `Standing`. */
  | {
      readonly kind: 'answered'
      readonly reply: Uint8Array
      readonly vector: PositionVector
      readonly ageMs: number | null
    }
  /** Nothing was done. */
  | { readonly kind: 'busy' | 'not-yet' | 'level-refused' | 'other-lineage' }
  /** The command was begun, and may show up later. */
  | { readonly kind: 'unknown' }

export interface StoreAnswer {
  readonly token: number
  readonly outcome: StoreOutcome
}

export interface StoreState {
  /** Answers a query from this member's memory alone. Total. */
  query(query: Uint8Array): Uint8Array
  /** All that the records written so far have brought about. */
  snapshot(): Uint8Array
  restore(snapshot: Uint8Array): Result<undefined, 'corrupt'>
  /** Of the data alone: equal on members that have converged. */
  hash(): string
}
