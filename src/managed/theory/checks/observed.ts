/** The input of the theory scenarios' checks (one recorded simulation), and constructors for their results. */
import type { Translations } from '#core/base'
import type { Operation } from '../../core/checker'
import type { ClusterMoment } from '#core/observation'
import type { ScriptedOperation, SimulationPlan, TraceEvent, Violation } from '../../sim'
import type { Finding, Reason, Step } from '../finding'

export interface ObservedRun {
  readonly plan: SimulationPlan
  readonly operations: readonly ScriptedOperation[]
  readonly events: readonly TraceEvent[]
  /** The members' observations at each `lookAtMs` that a check specifies. */
  readonly moments: ReadonlyMap<number, ClusterMoment>
  /** The invariant violation that ended the run; null if there was none. */
  readonly violation: Violation | null
}

/**
 * `outcome` is `kept` (passed), `broken` (failed) or `undecided` (too little evidence). `clause` is a phrase for the
 * verdict's sentence, and `reason` is the evidence.
 */
export type CheckResult = Pick<Finding, 'outcome' | 'clause' | 'reason'>

export const pass = (clause: Translations, reason: Reason | null = null): CheckResult => ({
  outcome: 'kept',
  clause,
  reason,
})
export const fail = (clause: Translations, reason: Reason | null): CheckResult => ({
  outcome: 'broken',
  clause,
  reason,
})
export const undecided = (clause: Translations): CheckResult => ({ outcome: 'undecided', clause, reason: null })

/** Evidence made of client operations. `marked` is the offending one. */
export const history = (operations: readonly Operation[], marked: Operation | null = null): Reason => ({
  kind: 'history',
  operations: [...operations].sort((one, other) => one.index - other.index),
  marked: marked?.index ?? null,
})
/** Evidence made of timed sentences. */
export const trace = (steps: readonly Step[]): Reason => ({ kind: 'trace', steps })
export const step = (atMs: number, text: Translations): Step => ({ atMs, text })

/** The short labels of a check when it passes (`kept`) and when it fails (`broken`). */
export const labels = (
  kept: Translations,
  broken: Translations,
): Readonly<Record<'kept' | 'broken', Translations>> => ({ kept, broken })
