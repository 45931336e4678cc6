/** Keeps the expected effects of an operation from raising alerts, and so from opening an incident. Pure. */
import { isRunning, type Run } from '../../../../contract/plans'
import { sharedRule, type HealthIssue } from '../../../../core/observe'
import { INCIDENT_LIMITS as LIMITS } from './limits'

/** A cluster's latest run, and when it last made progress. */
export interface RunProgress {
  readonly run: Run
  readonly changedAtMs: number
}

const isDisruptive = ({ risk, tolerates, steps, input }: Run['plan']): boolean =>
  (risk !== 'none' && input.session === undefined) ||
  tolerates.during !== tolerates.now ||
  steps.some(({ host }) => host !== undefined)

const isCurrent = ({ run, changedAtMs }: RunProgress, atMs: number): boolean =>
  isRunning(run)
    ? atMs - changedAtMs <= LIMITS.stepMs
    : ['done', 'rolled-back'].includes(run.state) && atMs - changedAtMs <= LIMITS.aftermathMs

/** True while a run moves the leadership on purpose, whatever else has failed. */
export const isHandingOver = (progress: RunProgress, atMs: number): boolean =>
  isCurrent(progress, atMs) && progress.run.plan.verb === 'switchover'

/**
 * True if the run accounts for the cluster's state. It does not if it is a failover, disrupts nothing, is stuck, has
 * failed or is long over, or if a member that it has not touched fails meanwhile.
 */
export function explainsIssues(
  progress: RunProgress,
  { atMs, issues }: { readonly atMs: number; readonly issues: readonly HealthIssue[] },
  firingKeys: ReadonlySet<string>,
): boolean {
  const { run } = progress
  if (!isCurrent(progress, atMs) || !isDisruptive(run.plan) || run.plan.verb === 'failover') return false
  const touched = run.plan.steps.flatMap(({ memberId }, i) =>
    memberId === null || run.steps[i] === 'pending' ? [] : memberId,
  )
  return !issues.some(
    ({ code, key, nodeId = '' }) => code === 'node-failed' && !touched.includes(nodeId) && !firingKeys.has(key),
  )
}

/** Alerts that already fire are not suppressed. */
export const unexpectedIssues = (
  issues: readonly HealthIssue[],
  firingKeys: ReadonlySet<string>,
): readonly HealthIssue[] =>
  issues.filter(({ key, code }) => firingKeys.has(key) || sharedRule(code)?.isNeverSuppressed)
