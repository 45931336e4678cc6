/** The plans of releases before 0.7. Their runs are shown, and can only be cancelled. Pure. */
import type { Explanation, Plan, Run } from '#contract/plans'
import { t } from '#core/base'
import type { PlanBasis } from './journal'

export const UNSUPPORTED: Explanation = {
  message: t`A release before 0.7 made this plan, so it can be neither continued nor undone.`,
  advice: t`Check the cluster, cancel the operation if it has started, and make a new plan.`,
}

/** No journal states its release. Plans have `expects` since 0.6, and attached clusters a `leadership` since 0.7. */
export const isUnsupported = ({ expects }: Plan, basis: PlanBasis | null): boolean =>
  expects === undefined || (basis !== null && !basis.snapshot.info.isManaged && basis.snapshot.leadership === undefined)

export const onlyCancellable = ({ recovery: _recovery, ...run }: Run): Run =>
  run.canContinue ? { ...run, failure: run.failure ?? UNSUPPORTED, canContinue: false, canUndo: false } : run
