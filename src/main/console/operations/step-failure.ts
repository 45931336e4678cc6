/** How a step has failed, and the words for one that has not completed. */
import type { Explanation } from '#contract/plans'
import { joined, remedy, t, type Translations } from '#core/base'
import { formatDuration } from '#core/observe'
import type { Execution } from './execution'
import type { Step } from './verb'

export interface StepFailure {
  readonly explanation: Explanation
  /** The step was sent, and neither its effect nor its rejection was observed. */
  readonly isUnknown?: boolean
  /** The step was sent, and has failed for a reason that another try does not remove. */
  readonly isFinal?: boolean
  /** It is known why the step failed or was refused, and that will not pass by itself. */
  readonly isDefinite?: boolean
}

export function describeFailure(
  execution: Execution,
  { title, advice }: Pick<Step<unknown>, 'title' | 'advice'>,
  { isOverBudget, detail }: { readonly isOverBudget: boolean; readonly detail: Translations | undefined },
): Explanation {
  const budgetMs = execution.progress.plan.pause?.budgetMs ?? 0
  const budget = formatDuration(budgetMs)
  const what = isOverBudget
    ? t`The write pause exceeded its budget of ${budget} during the step "${title}".`
    : t`"${title}" did not complete.`
  const tryAgain =
    budgetMs === execution.procedure.pause?.capMs
      ? t`Check the members. Then plan the operation again at a quieter time, or raise the engine’s failure timeout, which limits the write pause.`
      : t`Check the members. Then plan the operation again at a quieter time, or allow a longer pause with ${remedy.flag('--max-pause')}.`
  const usual = isOverBudget ? tryAgain : t`Check the member and its log.`
  return { message: joined(what, detail), advice: advice ?? usual }
}
