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
  readonly violation: Violation | null
}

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

export const history = (operations: readonly Operation[], marked: Operation | null = null): Reason => ({
  kind: 'history',
  operations: [...operations].sort((one, other) => one.index - other.index),
  marked: marked?.index ?? null,
})
export const trace = (steps: readonly Step[]): Reason => ({ kind: 'trace', steps })
export const step = (atMs: number, text: Translations): Step => ({ atMs, text })

/** The short labels of a check when it passes (`kept`) and when it fails (`broken`). */
export const labels = (
  kept: Translations,
  broken: Translations,
): Readonly<Record<'kept' | 'broken', Translations>> => ({ kept, broken })
