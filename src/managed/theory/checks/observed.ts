/** The input of the theory scenarios' checks (one recorded simulation), and constructors for their results. */
import type { Operation } from '../../core/checker'
import type { ClusterMoment } from '#core/observation'
import type { ScriptedOperation, SimulationPlan, TraceEvent, Violation } from '../../sim'
import type { Finding, Reason, Step } from '../finding'
import type { Text } from '../text'

export interface ObservedRun {
  readonly plan: SimulationPlan
  readonly operations: readonly ScriptedOperation[]
  readonly events: readonly TraceEvent[]
  /** The members' observations at each `lookAtMs` that a check specifies. */
  readonly moments: ReadonlyMap<number, ClusterMoment>
  readonly violation: Violation | null
}

export type CheckResult = Pick<Finding, 'outcome' | 'clause' | 'reason'>

export const pass = (en: string, zh: string, reason: Reason | null = null): CheckResult => ({
  outcome: 'kept',
  clause: { en, zh },
  reason,
})
export const fail = (en: string, zh: string, reason: Reason | null): CheckResult => ({
  outcome: 'broken',
  clause: { en, zh },
  reason,
})
export const undecided = (en: string, zh: string): CheckResult => ({
  outcome: 'undecided',
  clause: { en, zh },
  reason: null,
})

export const history = (operations: readonly Operation[], marked: Operation | null = null): Reason => ({
  kind: 'history',
  operations: [...operations].sort((one, other) => one.index - other.index),
  marked: marked?.index ?? null,
})
export const trace = (steps: readonly Step[]): Reason => ({ kind: 'trace', steps })
export const step = (atMs: number, en: string, zh: string): Step => ({ atMs, text: { en, zh } })

/** The short labels of a check when it passes (`kept`) and when it fails (`broken`). */
export const labels = (
  passedEn: string,
  passedZh: string,
  failedEn: string,
  failedZh: string,
): Readonly<Record<'kept' | 'broken', Text>> => ({
  kept: { en: passedEn, zh: passedZh },
  broken: { en: failedEn, zh: failedZh },
})
