/** Starts the run of a direct call, and waits for the result that the call returns. */
import { fail, ok, t, type Result } from '#core/base'
import type { Operations } from '../operations'
import type { DirectRequest } from '../operations/planner'
import { waitUntil } from '../platform/time/wait'
import type { ActiveRun } from './activity'
import type { Cluster } from './cluster'
import { failureOf, hasProgress, kindOf } from './run-status'

const RETRY_HINT = t`Check the members. Repeat the operation if it did not complete.`
export const INTERRUPTED = fail('unknown-outcome', t`The console exited during this operation.`, RETRY_HINT)

export async function runDirectly(
  cluster: Cluster,
  operations: Operations,
  request: DirectRequest,
): Promise<Result<ActiveRun>> {
  const started = await operations.perform(cluster.file.clusterId, request)
  if (!started.ok) return started
  if ('refusal' in started.value) {
    const { code, message, advice } = started.value.refusal
    return fail(code === 'read-only' ? code : 'wrong-state', message, advice)
  }
  const { latest } = cluster.operations
  return latest?.run.plan.id === started.value.run.plan.id ? ok(latest) : INTERRUPTED
}

/** Resolves when the run ends, or earlier if the cluster's state shows the rest of it. */
export async function firstResult({ operations }: Cluster, active: ActiveRun): Promise<Result<unknown>> {
  const goesOn = (): boolean =>
    active.details.begun !== undefined && kindOf(active.run.plan) !== null && hasProgress(operations.operation)
  await waitUntil(() => active.isOver || goesOn(), { timeoutMs: Infinity, intervalMs: 5 })
  const { run, details } = active
  const failure = goesOn() ? null : failureOf(run, details)
  if (failure !== null) return { ok: false, error: failure }
  return details.begun ? ok(details.begun.value) : INTERRUPTED
}
