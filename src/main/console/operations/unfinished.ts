/** Adds to an observation the run that holds its cluster up, so that summary, alerts and history have it. Pure. */
import { isRunning, needsDecision, pauseRollsBack, type Run } from '#contract/plans'
import type { NodeObservation, UnfinishedOperation } from '#core/observation'

/** How far a run in progress may exceed the budget of its pause. A rollback may have to start a server. */
const OVERDUE_MS = 10_000

const isOverdue = ({ plan, pausedSinceMs }: Run, nowMs: number): boolean =>
  pausedSinceMs !== null && pauseRollsBack(plan) && nowMs - pausedSinceMs > (plan.pause?.budgetMs ?? 0) + OVERDUE_MS

function nextOf(run: Run): UnfinishedOperation['next'] {
  if (isRunning(run)) return 'wait'
  if (run.recovery === undefined || run.recovery === 'watch') return 'decide'
  return run.isWatched ? `auto-${run.recovery}` : run.recovery
}

export function withUnfinishedRun(observation: NodeObservation, run: Run | null): NodeObservation {
  // The outage is not the run's doing, and its next step is still a failover.
  if (run === null || run.awaitsOnlyFence) return observation
  if (!(isRunning(run) ? isOverdue(run, observation.atMs) : needsDecision(run))) return observation
  const state = run.state === 'unknown' ? 'unknown' : run.pausedSinceMs === null ? 'stopped' : 'paused'
  return { ...observation, operation: { id: run.plan.id, verb: run.plan.verb, state, next: nextOf(run) } }
}
