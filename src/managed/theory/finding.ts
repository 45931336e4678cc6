/** The result of one check on one run of a theory scenario. It is plain data, so a worker can post it. */
import type { Translations } from '#core/base'
import type { Operation } from '../core/checker'

/** `kept`: the check passed. `broken`: it failed. `undecided`: the run gave too little evidence. */
export type Outcome = 'kept' | 'broken' | 'undecided'

export interface Step {
  /** Null if the step has no time. */
  readonly atMs: number | null
  readonly text: Translations
}

/** The minimal evidence for an outcome. `marked` is the `index` of the offending operation. */
export type Reason =
  | { readonly kind: 'history'; readonly operations: readonly Operation[]; readonly marked: number | null }
  | { readonly kind: 'trace'; readonly steps: readonly Step[] }

export interface Finding {
  /** The name of the checker. */
  readonly check: string
  /** The index of the checked cluster, among those that the scenario runs side by side. */
  readonly side: number
  readonly outcome: Outcome
  /** The outcome in a word or two: "inconsistent". */
  readonly label: Translations
  /** A clause for the verdict's sentence: no capital, no full stop. */
  readonly clause: Translations
  readonly reason: Reason | null
}
