/** What a checker says of one run. It survives the way out of a worker. */
import type { Operation } from '../core/checker'
import type { Text } from './text'

export type Outcome = 'kept' | 'broken' | 'undecided'

export interface Step {
  /** Null if the step has no time. */
  readonly atMs: number | null
  readonly text: Text
}

/** The smallest reason. `marked` is the `index` of the operation that cannot be. */
export type Reason =
  | { readonly kind: 'history'; readonly operations: readonly Operation[]; readonly marked: number | null }
  | { readonly kind: 'trace'; readonly steps: readonly Step[] }

export interface Finding {
  /** The name of the checker. */
  readonly check: string
  /** The index of the side that it judged. */
  readonly side: number
  readonly outcome: Outcome
  /** The outcome in a word or two: "inconsistent". */
  readonly label: Text
  /** A clause for the verdict's sentence: no capital, no full stop. */
  readonly clause: Text
  readonly reason: Reason | null
}
