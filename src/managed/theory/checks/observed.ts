/** What the checkers see of one simulated run, and how they answer. */
import type { Operation } from '../../core/checker'
import type { ClusterMoment } from '#core/observation'
import type { ScriptedOperation, SimulationPlan, TraceEvent, Violation } from '../../sim'
import type { Finding, Reason, Step } from '../finding'
import type { Text } from '../text'

export interface Observed {
  readonly plan: SimulationPlan
  readonly operations: readonly ScriptedOperation[]
  readonly events: readonly TraceEvent[]
  /** What the members said at the times that the checks name as `lookAtMs`. */
  readonly moments: ReadonlyMap<number, ClusterMoment>
  readonly violation: Violation | null
}

export type Judged = Pick<Finding, 'outcome' | 'clause' | 'reason'>

export const kept = (en: string, zh: string, reason: Reason | null = null): Judged => ({
  outcome: 'kept',
  clause: { en, zh },
  reason,
})
export const broken = (en: string, zh: string, reason: Reason | null): Judged => ({
  outcome: 'broken',
  clause: { en, zh },
  reason,
})
export const undecided = (en: string, zh: string): Judged => ({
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

/** What a checker's finding is called if it is kept, and if it is broken. */
export const labels = (
  keptEn: string,
  keptZh: string,
  brokenEn: string,
  brokenZh: string,
): Readonly<Record<'kept' | 'broken', Text>> => ({
  kept: { en: keptEn, zh: keptZh },
  broken: { en: brokenEn, zh: brokenZh },
})
