/** What the steps of managed clusters share: they report to the run in progress, and end with it. */
import { fail, t, type Result } from '#core/base'
import { CANCELLED } from '../../operations/execution'
import { OperationError, type Context } from '../../operations/verb'
import { sleep } from '../../platform/time/wait'
import type { ActiveRun } from '../activity'
import type { Poll } from '../add-remove-member'
import { MANAGED_LIMITS } from '../limits'
import { explain, REFUSALS } from './failures'
import type { RunLock, Target } from './target'

/** For a step that has shorter timeouts of its own, and fails with a reason. */
export const CHANGE_TIMEOUT_MS = 7 * 24 * 3_600_000

/** Throws outside a run. */
export function runOn({ cluster }: Target): ActiveRun {
  const { current } = cluster().operations
  if (current === null) throw new OperationError(CANCELLED)
  return current
}

export function orFail<Value>(run: ActiveRun, result: Result<Value>, hadNoEffect = false): Value {
  if (result.ok) return result.value
  run.report({ failure: result.error })
  throw new OperationError(explain(result.error), { hadNoEffect })
}

/** Takes the result of a change's first request, which a direct call returns. */
export function begin(run: ActiveRun, result: Result<unknown>): void {
  run.report({ begun: { value: orFail(run, result, !result.ok && REFUSALS.includes(result.error.code)) } })
}

/** Makes an `isDone` of a poll, which is opened at its first use. */
export function observing(target: Target, open: (run: ActiveRun) => Poll): () => Promise<boolean> {
  let opened: { readonly poll: Poll; readonly sinceMs: number } | undefined
  return async () => {
    const run = runOn(target)
    opened ??= { poll: open(run), sinceMs: performance.now() }
    return orFail(run, await opened.poll(performance.now() - opened.sinceMs))
  }
}

/** Repeats a poll that also sends requests, which are safe to repeat. */
export async function repeat(run: ActiveRun, { signal }: Context<RunLock>, poll: Poll): Promise<void> {
  for (const sinceMs = performance.now(); !run.isOver && !signal.aborted;) {
    if (orFail(run, await poll(performance.now() - sinceMs))) return
    await sleep(MANAGED_LIMITS.leaderSearchEveryMs, signal)
  }
  throw new OperationError(CANCELLED)
}

export const CLUSTER_CHANGED = fail(
  'wrong-state',
  t`The cluster has changed in the meantime.`,
  t`Check the cluster’s state and try again.`,
)
