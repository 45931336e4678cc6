/** Runs one step forward: observes its effect, and sends it if that is missing. */
import { sleep } from '../platform/time/wait'
import { POLL_INTERVAL_MS, STEP_TIMEOUT_MS, type Execution } from './execution'
import type { Gate } from './gate'
import { isLingeringStop } from './pending-commands'
import { announce } from './send-checks'
import { AttemptTimeout } from './session'
import { describeFailure, type StepFailure } from './step-failure'
import { OperationError, type Step } from './verb'

/** Returns null once the step is done. */
export async function runStep(
  execution: Execution,
  gate: Gate,
  step: Step<unknown>,
  index: number,
  throwIfStopped: () => void,
): Promise<StepFailure | null> {
  const progress = execution.progress
  const timeoutMs = step.timeoutMs ?? STEP_TIMEOUT_MS
  let endMs = performance.now() + timeoutMs
  const leftMs = (): number => Math.min(endMs - performance.now(), execution.budgetLeftMs())
  const renew = (): number => {
    throwIfStopped()
    endMs = performance.now() + timeoutMs
    return leftMs()
  }
  let lastError: unknown = null
  let isSent = false
  const { pending } = execution
  const tracking = pending.track({ stepIndex: index, isUndo: false })
  /** Polls until `isDone` gives an answer that `accepts` takes. */
  const observe = async (accepts: (isDone: boolean) => boolean): Promise<boolean> => {
    for (;;) {
      throwIfStopped()
      if (leftMs() <= 0) throw new AttemptTimeout()
      try {
        const isDone = await execution.attempt((context) => step.isDone?.(context) ?? false, leftMs(), undefined, renew)
        if (accepts(isDone)) return isDone
      } catch (error) {
        if (error instanceof OperationError || error instanceof AttemptTimeout) throw error
        // The error of `send` says more than those of observing its effect.
        lastError = isSent ? (lastError ?? error) : error
      }
      await sleep(progress.isPaused ? POLL_INTERVAL_MS.paused : POLL_INTERVAL_MS.usual)
    }
  }
  try {
    // An earlier command must neither overtake this one, nor change what is observed.
    for (;;) {
      const acting = await pending.remaining(
        (each) =>
          !isLingeringStop(each) && (each.isUndo || (step.send !== undefined && each.memberId === step.memberId)),
      )
      if (acting.length === 0) break
      throwIfStopped()
      if (leftMs() <= 0) throw new AttemptTimeout()
      await sleep(POLL_INTERVAL_MS.usual)
    }
    if (!(await observe(() => true))) {
      await announce(execution, gate, step, index, throwIfStopped)
      ;[isSent, lastError, endMs] = [true, null, performance.now() + timeoutMs]
      execution.publish(index, 'before')
      try {
        await execution.attempt((context) => step.send?.(context), leftMs(), tracking, renew)
      } catch (error) {
        if (error instanceof OperationError || error instanceof AttemptTimeout || !step.isDone) throw error
        lastError = error
      }
      execution.publish(index, 'sent')
      if (step.isDone) await observe((isDone) => isDone)
    }
    pending.onDone(index)
    execution.record({ type: 'step', index, status: 'done' })
    execution.publish(index, 'after')
    return null
  } catch (error) {
    const isOverBudget = error instanceof AttemptTimeout && execution.budgetLeftMs() <= POLL_INTERVAL_MS.paused
    const isRejected = isSent && error instanceof OperationError && error.hadNoEffect
    execution.record({ type: 'step', index, status: isRejected ? 'rejected' : 'failed' })
    if (step.memberId !== null) execution.session.close(step.memberId)
    if (error instanceof OperationError)
      return {
        explanation: execution.session.explain(error),
        isFinal: isSent && !isRejected && !tracking.hasFailedStart,
        isDefinite: !error.explanation.mayPass,
      }
    const cause = error instanceof AttemptTimeout ? lastError : error
    const detail = cause === null ? undefined : execution.session.explain(cause).message
    return { explanation: describeFailure(execution, step, { isOverBudget, detail }), isUnknown: isSent }
  }
}
