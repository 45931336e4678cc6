/** Undoes the steps of a run since its last safe point, last first. */
import type { Explanation } from '#contract/plans'
import { isDown, type ClusterMoment } from '#core/observation'
import { sleep } from '../platform/time/wait'
import { POLL_INTERVAL_MS, STEP_TIMEOUT_MS, type Execution } from './execution'
import { isLingeringStop, reachabilityOf, type PendingCommand } from './pending-commands'
import { AttemptTimeout } from './session'
import { successorsOf } from './successors'
import { joined, remedy, t, TextError } from '#core/base'
import { memberName, OperationError, type Step } from './verb'
import type { Waiting } from './waiting'

export interface Obstacle {
  /** Null if only a command that can still act is in the way. */
  readonly explanation: Explanation | null
  /** No further try may be made unasked: the evidence may be out of sight by then. */
  readonly isUnsafe: boolean
}

class UnsafeUndo extends OperationError {}

/** The members that have taken over from the one that the run has paused. */
export function rivalsIn({ progress, session }: Execution, now: ClusterMoment): string[] {
  const memberId = progress.plan.steps[progress.pauseIndex]?.memberId
  return memberId ? successorsOf(memberId, session.snapshot.moment, now) : []
}

function assertNoRival(execution: Execution, step: Step<unknown>): void {
  const { pauseIndex, rollbackLimit, plan } = execution.progress
  const pause = pauseIndex >= rollbackLimit ? plan.steps[pauseIndex] : undefined
  if (pause === undefined || pause.resumesWrites || step.memberId !== pause.memberId) return
  const [rival] = rivalsIn(execution, execution.session.cluster.view().moment)
  if (rival === undefined) return
  const [name, former] = [rival, step.memberId ?? ''].map((id) => memberName(execution.session.snapshot, id))
  throw new UnsafeUndo({
    message: t`${String(name)} has been promoted, so ${String(former)} would become a second primary.`,
    advice:
      rival === plan.candidate?.memberId
        ? t`Continue the operation instead${remedy.by('operations', 'continue', plan.id)}`
        : t`Check that the other members follow ${String(name)}, and cancel the operation.`,
  })
}

/** Tries until the step's timeout, or once. Returns false if a command of the step can still act. */
async function undo(
  execution: Execution,
  step: Step<unknown>,
  index: number,
  isOnce: boolean,
  waiting?: Waiting,
): Promise<boolean> {
  const { session, pending } = execution
  const timeoutMs = step.timeoutMs ?? STEP_TIMEOUT_MS
  let endMs = performance.now() + timeoutMs
  const renew = (): number => {
    endMs = performance.now() + timeoutMs
    return timeoutMs
  }
  const isOwn = ({ stepIndex, isUndo }: PendingCommand): boolean => stepIndex === index && !isUndo
  // Writes may be paused, so a lost request to the member does not hold up the next try, as a script on its host does.
  const isEarlierTry = (each: PendingCommand): boolean =>
    each.stepIndex === index && each.isUndo && !['session', 'request'].includes(each.kind) && !isLingeringStop(each)
  for (let repeats = 0; ;) {
    // Only an undo that began after the end of the step's commands is final. An earlier one still resumes writes.
    const isFinal = (await pending.remaining(isOwn)).length === 0
    if (step.undo === undefined) return isFinal
    // A user who asks for the undo may just have repaired the cluster, so only the verb's fresh check counts then.
    if (isOnce || execution.progress.rollbackCause !== null) assertNoRival(execution, step)
    const tracking = pending.track({ stepIndex: index, isUndo: true })
    const over = new AbortController()
    let exit: Explanation | null = null
    void waiting?.watchUndo(step, tracking, over.signal).then((cause) => {
      exit = cause
      if (cause !== null) session.expire()
    })
    try {
      const acting = await pending.remaining(isEarlierTry)
      if (acting.length > 0) throw new TextError(pending.describe(acting))
      await execution.attempt((context) => step.undo?.(context), endMs - performance.now(), tracking, renew)
      if (isFinal || repeats++ > 0 || (await pending.remaining(isOwn)).length > 0) return isFinal
    } catch (error) {
      if (step.memberId !== null) session.close(step.memberId)
      if (exit) throw new OperationError(exit, { hadNoEffect: true })
      if (error instanceof OperationError)
        throw error.hadNoEffect || tracking.hasFailedStart ? error : new UnsafeUndo(error.explanation)
      if (isOnce || execution.isDetached || performance.now() + 2 * POLL_INTERVAL_MS.usual >= endMs) throw error
      await sleep(POLL_INTERVAL_MS.usual)
    } finally {
      over.abort()
    }
  }
}

/**
 * Returns null once all is undone. A step that is stuck holds up the earlier ones of its member, and while writes are
 * paused all before the pause; a lost candidate must not keep the leader paused. `seen` is the poll before an
 * unattended try, which spares silent members and tries each step once.
 */
export async function undoSteps(
  execution: Execution,
  seen?: ClusterMoment,
  waiting?: Waiting,
): Promise<Obstacle | null> {
  const { progress, session, procedure, pending, record } = execution
  const stuck = new Set<string | null>()
  let obstacle: Obstacle | null = null
  for (const [index, step] of [...procedure.steps.entries()].slice(progress.rollbackLimit).reverse()) {
    const isSent = progress.sent.has(index) || progress.provisional.has(index)
    if (step.participation || (!isSent && !progress.isDone(index))) continue
    if (stuck.has(step.memberId) || (progress.isPaused && index < progress.pauseIndex)) continue
    const reachability = seen && step.memberId !== null ? reachabilityOf(seen, session.ownId(step.memberId)) : 'ok'
    try {
      // A late stop begins another pause.
      if (progress.provisional.has(index) && step.stopsMember && isDown(reachability))
        record({ type: 'step', index, status: 'sent' })
      if (isSent && step.undo && reachability === 'timeout' && step.host === undefined) {
        assertNoRival(execution, step)
        throw new AttemptTimeout()
      }
      await session.fence.commit()
      const isFinal = !isSent || (await undo(execution, step, index, seen !== undefined, waiting))
      pending.flush()
      if (isFinal || !progress.provisional.has(index))
        record({
          type: 'step',
          index,
          status: 'undone',
          ...(!isFinal && { isProvisional: true }),
          ...(!(isSent && step.undo) && { isKept: true }),
        })
      if (isFinal) continue
      obstacle ??= { explanation: null, isUnsafe: false }
    } catch (error) {
      const { message, advice } = session.explain(error)
      const what = t`Undoing "${step.title}" failed.`
      const explanation = { message: joined(what, message), ...(advice && { advice }) }
      if (error instanceof OperationError) return { explanation, isUnsafe: error instanceof UnsafeUndo }
      obstacle ??= { explanation, isUnsafe: false }
    }
    stuck.add(step.memberId)
  }
  return obstacle
}
