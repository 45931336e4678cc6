/**
 * The port by which other domains take part in operations. A participant's steps are plain data, which is stored with
 * the plan: a run can be resumed whatever has been configured since, and a command never comes from a stored plan.
 */
import type { Translations } from '#core/base'
import type { Plan, RunState, VerbInput } from '#contract/plans'
import { isClosing, POSITIONS, type AddedStep, type Addition } from './added-step'
import { ofKind } from './effects'
import type { ClusterSnapshot, Condition, Context, Procedure, Step } from './verb'

export interface PlannedOperation {
  readonly cluster: ClusterSnapshot
  readonly verb: string
  readonly input: VerbInput
  /** The new leader, if the plan names one. */
  readonly candidateId: string | null
  readonly pausesWrites: boolean
  /** The members that it stops and starts, in order. */
  readonly restartedIds: readonly string[]
  /** The members that leave the cluster for good. */
  readonly retiredIds?: readonly string[]
  /** The members that it lets go down and come back with their host. */
  readonly rebootedIds: readonly string[]
}

export interface ParticipantContext extends Pick<
  Context<unknown>,
  'observe' | 'report' | 'signal' | 'remember' | 'recall'
> {
  readonly plan: Plan
  /** As it was when the plan was made. */
  readonly cluster: ClusterSnapshot
  /** The state in which the run is ending; null while it goes on. */
  readonly outcome: RunState | null
  /** When its latest write pause began; null before the first. */
  readonly pausedAtMs: number | null
}

export interface Participant {
  /** Stored with plans. */
  readonly name: string
  /** Asked when a plan is made, and again when it is applied: a plan whose steps differ by then is refused. */
  steps(operation: PlannedOperation): readonly AddedStep[]
  /** Awaited when a plan is made, before the others are asked. Never throws. */
  prepare?(operation: PlannedOperation): Promise<void>
  /** Checked like the verb's own. */
  conditions?(operation: PlannedOperation): readonly Condition<unknown>[]
  warnings?(operation: PlannedOperation): readonly Translations[]
  /** Throws if the step fails; an OperationError gives the reason in both languages. */
  run(step: AddedStep, context: ParticipantContext): Promise<void>
}

type Requested = Pick<PlannedOperation, 'cluster' | 'verb' | 'input'>

const retiredBy = ({ effects = [] }: Step<unknown>): string[] => ofKind(effects, 'retires').map((each) => each.memberId)

export const plannedOf = ({ steps, candidate }: Procedure<unknown>, operation: Requested): PlannedOperation => ({
  ...operation,
  candidateId: candidate?.memberId ?? null,
  pausesWrites: steps.some((step) => step.pausesWrites),
  restartedIds: [...new Set(steps.flatMap((step) => (step.stopsMember ? (step.memberId ?? []) : [])))],
  retiredIds: [...new Set(steps.flatMap(retiredBy))],
  rebootedIds: steps.flatMap(({ effects = [] }) => ofKind(effects, 'reboots').flatMap(({ memberIds }) => memberIds)),
})

export function additionsTo(
  procedure: Procedure<unknown>,
  operation: Requested,
  participants: readonly Participant[],
): Addition[] {
  const planned = plannedOf(procedure, operation)
  return participants.flatMap((each) => each.steps(planned).map((step) => ({ ...step, participant: each.name })))
}

/** Returns the procedure with the participants' conditions and warnings. */
export function withChecks(
  procedure: Procedure<unknown>,
  operation: Requested,
  participants: readonly Participant[],
): Procedure<unknown> {
  const planned = plannedOf(procedure, operation)
  return {
    ...procedure,
    conditions: [...procedure.conditions, ...participants.flatMap((each) => each.conditions?.(planned) ?? [])],
    warnings: [...(procedure.warnings ?? []), ...participants.flatMap((each) => each.warnings?.(planned) ?? [])],
  }
}

/** Returns the first and last index of each stretch of steps that a position refers to. */
function spansOf(steps: readonly Step<unknown>[], { at, memberId }: AddedStep): [number, number][] {
  if (at === 'before' || at === 'after') return steps.length === 0 ? [] : [[0, steps.length - 1]]
  const isPause = at.endsWith('pause')
  const takesOut = (step: Step<unknown>): boolean =>
    (step.stopsMember === true && step.memberId === memberId) || retiredBy(step).includes(memberId ?? '')
  const spans: [number, number][] = []
  for (const [first, step] of steps.entries()) {
    const begins = isPause ? step.pausesWrites : takesOut(step)
    if (!begins || first <= (spans.at(-1)?.[1] ?? -1)) continue
    const last = steps.findIndex((each, i) => i >= first && (isPause ? each.resumesWrites : each.isSafePoint))
    spans.push([first, last < 0 ? steps.length - 1 : last])
  }
  return spans
}

/** Returns the procedure with the added steps in their places. */
export function withAdditions(procedure: Procedure<unknown>, additions: readonly Addition[]): Procedure<unknown> {
  const { steps } = procedure
  const placed = additions
    .toSorted((a, b) => POSITIONS.indexOf(a.at) - POSITIONS.indexOf(b.at))
    .flatMap((addition) =>
      spansOf(steps, addition).map(([first, last]) => {
        const { participant, id, at, title, command, host, memberId = null, isRequired } = addition
        const commit = steps.findIndex((step, i) => i >= first && (step.isPointOfNoReturn ?? i === last))
        const index = isClosing(addition) ? last : at === 'in-pause' ? commit : first
        const step: Step<unknown> = {
          id: `${participant}.${id}.${at}.${index}`,
          memberId,
          title,
          command,
          ...(host !== undefined && { host }),
          onFailure: isRequired ? (isClosing(addition) ? 'fail' : 'stop') : 'continue',
          participation: { addition, span: [steps[first]?.id ?? '', steps[last]?.id ?? ''] },
        }
        return { step, index, isAfter: isClosing(addition) }
      }),
    )
  const beside = (index: number, isAfter: boolean): Step<unknown>[] =>
    placed.flatMap((each) => (each.index === index && each.isAfter === isAfter ? each.step : []))
  return { ...procedure, steps: steps.flatMap((step, i) => [...beside(i, false), step, ...beside(i, true)]) }
}
