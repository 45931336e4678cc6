/** Takes a run further that has stopped with something left to do, without the user. Its state stays until it moves. */
import { PLAN_LIFETIME_MS, type Explanation, type Run } from '#contract/plans'
import type { ClusterView } from '#contract/clusters'
import { t } from '#core/base'
import { STEP_TIMEOUT_MS, type Execution } from './execution'
import { isLingeringStop } from './pending-commands'
import { rivalsIn, undoSteps } from './rollback'
import type { Runner } from './runner'
import { leads } from './successors'
import { memberName, OperationError, type Step } from './verb'

const PROBE_TIMEOUT_MS = 5_000
/** How much longer than its timeout an accepted command is given, at most. */
const LATE_EFFECT_MS_MAX = 120_000
/** After this, a host that has not returned is taken to have lost its commands. Only for a run that was closed. */
const ABANDONED_WATCH_MS = 24 * 3_600_000

const UNAIDED = t`The console resumed the operation automatically.`

const CONSOLE_EXITED: Explanation = { message: t`The console exited during the operation.` }

/** True if a console has taken the run further by itself. */
export const isUnaided = ({ results }: Run): boolean => results.some(({ en }) => en === UNAIDED.en)

const isDone = (execution: Execution, step: Step<unknown> | undefined): Promise<boolean> =>
  execution.attempt((context) => step?.isDone?.(context) ?? false, PROBE_TIMEOUT_MS)

/** Makes one try. `ageMs` is the time since the run stopped. Throws if a member gives no answer. */
export async function recover(runner: Runner, run: Run, ageMs: number): Promise<void> {
  const { execution } = runner
  const { pending, progress, record } = execution
  const { state, failure, recovery } = run
  pending.cancelAll()
  const isQuiet = (await pending.remaining()).length === 0
  pending.flush()
  // A user whose own undo was refused decides what comes next.
  const mayBeFinished = state === 'halted' && run.canUndo && progress.rollbackCause !== null
  if (recovery === 'watch' && !mayBeFinished) {
    if (isQuiet || (!run.canContinue && ageMs > ABANDONED_WATCH_MS))
      record({ type: 'state', state: state === 'unknown' && isQuiet ? 'failed' : state, failure })
    return
  }
  const view = await execution.attempt((context) => context.observe(), STEP_TIMEOUT_MS)
  if (!hasWitness(execution, view)) return
  const begin = (next: 'running' | 'rolling-back', cause: Explanation | null): void => {
    if (!isUnaided(run)) record({ type: 'reported', result: UNAIDED })
    record({ type: 'state', state: next, failure: cause, recovery: next === 'running' ? 'continue' : 'undo' })
  }
  const isUnattended = state === 'interrupted' || ageMs > PLAN_LIFETIME_MS
  const unpassed = recovery === 'continue' && isUnattended ? await unpassedPoint(execution, view) : null
  if (unpassed !== null) {
    // A stop may still be on its way.
    if (!isQuiet) return
    record({ type: 'step', index: unpassed, status: 'rejected' })
  } else if (
    recovery === 'continue' ? await mayContinue(execution, run, view, ageMs) : await hasEngineFinished(execution, view)
  ) {
    begin('running', null)
    await runner.reconcile()
    // Long afterwards, no further member is restarted unasked.
    return runner.forward({ endsAtSafePoint: ageMs > PLAN_LIFETIME_MS })
  }
  if (unpassed === null && recovery !== 'undo') return
  const isFirstTry = state === 'interrupted' || unpassed !== null
  if (isFirstTry) begin('rolling-back', failure ?? CONSOLE_EXITED)
  const obstacle = await undoSteps(execution, view.moment)
  const isOver = obstacle === null ? (await pending.remaining()).length === 0 : obstacle.isUnsafe
  if (!isOver && !isFirstTry && progress.isPaused === (state === 'halted')) return
  record({
    type: 'state',
    state: 'rolling-back',
    failure: progress.rollbackCause,
    recovery: obstacle?.isUnsafe ? 'watch' : 'undo',
  })
  await runner.endRollback(obstacle)
}

/** The paused member alone cannot tell whether it has been replaced. */
function hasWitness({ progress, session }: Execution, { moment }: ClusterView): boolean {
  const pausedId = progress.isPaused ? progress.plan.steps[progress.pauseIndex]?.memberId : null
  const others = moment.observations.filter(({ nodeId }) => !pausedId || nodeId !== session.ownId(pausedId))
  return moment.expected.length === 1 || others.some(({ reachability }) => reachability === 'ok')
}

/** True if the member that the run has paused leads, and the cluster accepts writes. */
function isServing({ progress, session }: Execution, { moment, derivation }: ClusterView): boolean {
  const pausedId = progress.plan.steps[progress.pauseIndex]?.memberId
  const observation = pausedId
    ? moment.observations.find(({ nodeId }) => nodeId === session.ownId(pausedId))
    : undefined
  return derivation.writes === 'accepted' && observation?.reachability === 'ok' && observation.groups.some(leads)
}

/**
 * The index of a point of no return that was journaled but has had no effect, if writes go on where they were: it was
 * never sent, or somebody has ended the pause by hand. To continue would pause them again, unasked.
 */
async function unpassedPoint(execution: Execution, view: ClusterView): Promise<number | null> {
  const { procedure, progress } = execution
  const index = procedure.steps.findIndex((step, i) => i >= progress.pauseIndex && step.isPointOfNoReturn)
  const pause = procedure.steps[progress.pauseIndex]
  // An engine that pauses and resumes by itself may still be at work.
  if (!progress.isPaused || pause?.resumesWrites || index < 0 || progress.isDone(index)) return null
  if (!isServing(execution, view) || rivalsIn(execution, view.moment).length > 0) return null
  return (await isDone(execution, pause)) || (await isDone(execution, procedure.steps[index])) ? null : index
}

/** True if the candidate was promoted while the run could not roll back, as sentinels do with a demoted primary. */
async function hasEngineFinished(execution: Execution, { moment }: ClusterView): Promise<boolean> {
  const { procedure, progress, record } = execution
  const index = procedure.steps.findIndex((step, i) => i >= progress.rollbackLimit && step.isPointOfNoReturn)
  const rivals = rivalsIn(execution, moment)
  // Only a leader that has stepped down was replaced because of the run.
  const hasSteppedDown = moment.observations.some(
    ({ nodeId, groups }) =>
      nodeId === progress.plan.steps[progress.pauseIndex]?.memberId &&
      groups.some(({ leaderId }) => leaderId === rivals[0]),
  )
  if (!progress.isPaused || rivals.length !== 1 || !hasSteppedDown) return false
  if (!(await isDone(execution, procedure.steps[index]).catch(() => false))) return false
  record({ type: 'step', index, status: 'done' })
  return true
}

/** A restart names no candidate, but its hand-over has steps on one. */
function isIntended({ procedure: { steps }, progress: { plan, pauseIndex } }: Execution, memberId: string): boolean {
  if (plan.candidate !== null) return plan.candidate.memberId === memberId
  const end = steps.findIndex((step, i) => i >= pauseIndex && step.resumesWrites)
  const handOver = steps.slice(pauseIndex, end + 1)
  const promotions = handOver.filter(({ promotes }) => promotes)
  return (
    end === pauseIndex || (promotions.length > 0 ? promotions : handOver).some((step) => step.memberId === memberId)
  )
}

/** Ends the recovery if the run cannot go on. */
async function mayContinue(execution: Execution, run: Run, view: ClusterView, ageMs: number): Promise<boolean> {
  const { procedure, progress, pending, session, record } = execution
  const left = procedure.steps.filter((step, i) => !step.participation && !progress.isDone(i))
  const step = (progress.isPaused ? left.find(({ isOptional }) => !isOptional) : undefined) ?? left[0]
  const isOwnPause = progress.isPaused && !(step?.pausesWrites && step.resumesWrites)
  const blocking = await pending.remaining(
    (each) => !isOwnPause || (!isLingeringStop(each) && (each.isUndo || each.memberId === step?.memberId)),
  )
  const giveUp = (failure: Run['failure']): false => {
    record({ type: 'state', state: 'running', failure: null })
    const state = isOwnPause ? 'halted' : 'failed'
    record({ type: 'state', state, failure, ...(progress.hasPendingCommands && { recovery: 'watch' }) })
    return false
  }
  if (!isOwnPause && blocking.length > 0) return false
  const { pauseIndex, rollbackLimit } = progress
  // The steps after a promotion point the members at the promoted one.
  const hasPromoted =
    pauseIndex >= rollbackLimit &&
    procedure.steps.some((each, i) => i > pauseIndex && each.isPointOfNoReturn && progress.isDone(i))
  const rivals = isOwnPause || hasPromoted || step === undefined ? rivalsIn(execution, view.moment) : []
  const returned = hasPromoted && isServing(execution, view) ? procedure.steps[pauseIndex]?.memberId : null
  const leaderId = rivals[0] ?? returned
  if (leaderId && !rivals.some((id) => isIntended(execution, id))) {
    const name = memberName(session.snapshot, leaderId)
    return giveUp({ message: t`${name} has become the leader instead.` })
  }
  try {
    if (step === undefined || (await isDone(execution, step))) return true
  } catch (error) {
    if (error instanceof OperationError && ageMs > LATE_EFFECT_MS_MAX) return giveUp(session.explain(error))
    throw error
  }
  if (blocking.length > 0) return false
  // With writes going on, the engine's own change is not requested a second time.
  if (!isOwnPause && step.isPointOfNoReturn) {
    if (ageMs < Math.min(step.timeoutMs ?? STEP_TIMEOUT_MS, LATE_EFFECT_MS_MAX)) return false
    const never = t`"${step.title}" has not taken effect.`
    return giveUp({ ...run.failure, message: never })
  }
  // A lock has ended with its session. While the pause holds, the run starts again there.
  const isHeld = isOwnPause && !hasPromoted && view.derivation.writes === 'refused'
  const lock = isHeld
    ? procedure.steps.find(({ lapses }, i) => lapses && i > pauseIndex && progress.isDone(i))
    : undefined
  return !(await execution.attempt((context) => procedure.guard?.(context, lock ?? step), STEP_TIMEOUT_MS))
}
