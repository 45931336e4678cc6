/**
 * The port by which other domains take part in operations. A participant's steps are plain data, which is stored with
 * the plan: a run can be resumed whatever has been configured since, and a command never comes from a stored plan.
 */
import type { Plan, PlanStep, RunState, VerbInput } from '../../../contract/plans'
import type { ClusterSnapshot, Context, Procedure, Step } from './verb'

/**
 * - `before`, `after`: around the whole operation.
 * - `before-pause`, `after-pause`: around each write pause, outside its budget.
 * - `in-pause`: just before a pause's point of no return, within the budget. Where the engine pauses and commits in one
 *   command, that is just before the pause.
 * - `before-restart`, `after-restart`: from before a member stops until it has caught up.
 *
 * The three `after` positions also run after a failure, a cancellation or a rollback, if their span had begun. A run
 * that is continued repeats the steps around the span that it is in, so they must be safe to repeat.
 */
export const POSITIONS = [
  'before',
  'before-restart',
  'before-pause',
  'in-pause',
  'after-pause',
  'after-restart',
  'after',
] as const
export type Position = (typeof POSITIONS)[number]

export interface AddedStep extends Pick<PlanStep, 'title' | 'command' | 'host'> {
  /** Tells the participant what to run. */
  readonly id: string
  readonly at: Position
  /** With `before-restart` and `after-restart`: the member whose restart it surrounds. */
  readonly memberId?: string
  readonly timeoutMs: number
  /**
   * True: its failure rolls the operation back or, in an `after` position, ends it as failed. False: the failure is
   * only reported.
   */
  readonly isRequired: boolean
}

export interface PlannedOperation {
  readonly cluster: ClusterSnapshot
  readonly verb: string
  readonly input: VerbInput
  /** The new leader, if the plan names one. */
  readonly candidateId: string | null
  readonly pausesWrites: boolean
  /** The members that it stops and starts, in order. */
  readonly restartedIds: readonly string[]
}

export interface ParticipantContext extends Pick<Context<unknown>, 'observe' | 'report' | 'signal'> {
  readonly plan: Plan
  /** As it was when the plan was made. */
  readonly cluster: ClusterSnapshot
  /** The state in which the run is ending; null while it goes on. */
  readonly outcome: RunState | null
}

export interface Participant {
  /** Stored with plans. */
  readonly name: string
  /** Asked when a plan is made, and again when it is applied: a plan whose steps differ by then is refused. */
  steps(operation: PlannedOperation): readonly AddedStep[]
  /** Throws if the step fails; an OperationError gives the reason in both languages. */
  run(step: AddedStep, context: ParticipantContext): Promise<void>
}

export type Addition = AddedStep & { readonly participant: string }

/** An added step in its procedure. */
export interface Participation {
  readonly addition: Addition
  /** The ids of the first and the last of the verb's steps that it surrounds. */
  readonly span: readonly [string, string]
}

export const isClosing = ({ at }: AddedStep): boolean => at.startsWith('after')

export function additionsTo(
  { steps, candidate }: Procedure<unknown>,
  operation: Pick<PlannedOperation, 'cluster' | 'verb' | 'input'>,
  participants: readonly Participant[],
): Addition[] {
  const planned: PlannedOperation = {
    ...operation,
    candidateId: candidate?.memberId ?? null,
    pausesWrites: steps.some((step) => step.pausesWrites),
    restartedIds: [...new Set(steps.flatMap((step) => (step.stopsMember ? (step.memberId ?? []) : [])))],
  }
  return participants.flatMap((each) => each.steps(planned).map((step) => ({ ...step, participant: each.name })))
}

/** Returns the first and last index of each stretch of steps that a position refers to. */
function spansOf(steps: readonly Step<unknown>[], { at, memberId }: AddedStep): [number, number][] {
  if (at === 'before' || at === 'after') return steps.length === 0 ? [] : [[0, steps.length - 1]]
  const isPause = at.endsWith('pause')
  const spans: [number, number][] = []
  for (const [first, step] of steps.entries()) {
    const begins = isPause ? step.pausesWrites : step.stopsMember && step.memberId === memberId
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
