/** Keeps the expected effects of an operation from raising alerts, and so from opening an incident. Pure. */
import { isRunning, type Run } from '#contract/plans'
import { sharedRule, type ClusterDerivation, type HealthIssue } from '#core/observe'
import { INCIDENT_LIMITS as LIMITS } from './limits'

/** A cluster's latest run, and when it last made progress. */
export interface RunProgress {
  readonly run: Run
  readonly changedAtMs: number
  /** The cluster has been seen to work since the run ended, so a later failure is not its effect. */
  readonly isSettled?: true
}

const isDisruptive = ({ risk, tolerates, steps, input }: Run['plan']): boolean =>
  (risk !== 'none' && input.session === undefined) ||
  tolerates.during !== tolerates.now ||
  steps.some(({ host }) => host !== undefined)

const isCurrent = ({ run, changedAtMs }: RunProgress, atMs: number): boolean =>
  isRunning(run)
    ? atMs - changedAtMs <= LIMITS.stepMs
    : ['done', 'rolled-back'].includes(run.state) && atMs - changedAtMs <= LIMITS.aftermathMs

const newlyFailedIds = (issues: readonly HealthIssue[], firingKeys: ReadonlySet<string>): string[] =>
  issues.flatMap(({ code, key, nodeId = '' }) => (code === 'node-failed' && !firingKeys.has(key) ? nodeId : []))

/** True if the run has just ended, and polls since then show accepted writes and no new failure. */
export const hasSettled = (
  progress: RunProgress,
  observations: readonly { readonly atMs: number }[],
  { atMs, issues, writes }: Pick<ClusterDerivation, 'atMs' | 'issues' | 'writes'>,
  firingKeys: ReadonlySet<string>,
): boolean =>
  !isRunning(progress.run) &&
  isCurrent(progress, atMs) &&
  writes === 'accepted' &&
  observations.every((each) => each.atMs > progress.changedAtMs) &&
  newlyFailedIds(issues, firingKeys).length === 0

/** True while a run moves the leadership on purpose, whatever else has failed. */
export const isHandingOver = (progress: RunProgress, atMs: number): boolean =>
  isCurrent(progress, atMs) && !progress.isSettled && progress.run.plan.verb === 'switchover'

/**
 * True if the run accounts for the cluster's state. It does not if it is a failover, disrupts nothing, is stuck, has
 * failed or is long over, or if a member fails that it has not touched, or after it has settled.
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
  return newlyFailedIds(issues, firingKeys).every((id) => !progress.isSettled && touched.includes(id))
}

/** Alerts that already fire are not suppressed. */
export const unexpectedIssues = (
  issues: readonly HealthIssue[],
  firingKeys: ReadonlySet<string>,
): readonly HealthIssue[] =>
  issues.filter(({ key, code }) => firingKeys.has(key) || sharedRule(code)?.isNeverSuppressed)
