/** The checks right before a step is sent, also before it is sent again. */
import { JOURNAL_FAILED, STEP_TIMEOUT_MS, type Execution } from './execution'
import { NO_FENCE } from './fence'
import type { Gate } from './gate'
import { topologyChange } from './preflight'
import { AttemptTimeout } from './session'
import { OperationError, type Context, type Step } from './verb'

/** If the other servers take longer to learn of a step, the cluster is checked again before it is sent. */
const CHECK_VALID_MS = 250
export const GATE_TIMEOUT_MS = 90_000

const changesTopology = (step: Step<unknown>): boolean =>
  (step.pausesWrites ?? step.isPointOfNoReturn ?? step.changesTopology) === true

/** Throws if leader, epoch or membership are not as the step expects. */
async function guard(execution: Execution, context: Context<unknown>, step: Step<unknown>): Promise<void> {
  const progress = execution.progress
  const isAsPlanned = !execution.procedure.steps.some((each, i) => changesTopology(each) && progress.mayBeInEffect(i))
  const change =
    (isAsPlanned && !progress.plan.isDirect
      ? topologyChange(execution.session.snapshot.moment, (await context.observe()).moment, progress.plan.input.group)
      : null) ?? (await execution.procedure.guard?.(context, step))
  if (change) throw new OperationError(change)
}

/** Checks the cluster, and records that the step is about to be sent. Throws if it must not be. */
export async function announce(
  execution: Execution,
  gate: Gate,
  step: Step<unknown>,
  index: number,
  throwIfStopped: () => void,
): Promise<void> {
  const progress = execution.progress
  const within = (timeoutMs: number): number => Math.min(timeoutMs, execution.budgetLeftMs())
  const check = async (): Promise<void> => {
    await execution.attempt((context) => guard(execution, context, step), within(STEP_TIMEOUT_MS))
    const whyNot = await execution.attempt(({ signal }) => gate.whyNotSend(step, signal), within(GATE_TIMEOUT_MS))
    if (whyNot !== null) throw new OperationError(whyNot)
  }
  await check()
  throwIfStopped()
  // The record of a point of no return lifts the budget, which must hold until the step is sent.
  const [checkedAtMs, budgetMs] = [performance.now(), execution.budgetLeftMs()]
  if (budgetMs <= 0) throw new AttemptTimeout()
  const [mustGoOn, wasSent] = [progress.isPaused || progress.isPastPointOfNoReturn, progress.mayBeInEffect(index)]
  try {
    if (!execution.record({ type: 'step', index, status: 'sent' }) && !mustGoOn)
      throw new OperationError(JOURNAL_FAILED)
    if (execution.session.fence === NO_FENCE) return
    await execution.session.fence.commit()
    if (performance.now() - checkedAtMs > CHECK_VALID_MS) await check()
    if (performance.now() - checkedAtMs >= budgetMs) throw new AttemptTimeout()
  } catch (error) {
    if (!wasSent) execution.record({ type: 'step', index, status: 'undone' })
    throw error
  }
}
