/** Watches the cluster after a change, for evidence that writes fail or hang. */
import type { ClusterView } from '#contract/clusters'
import type { Explanation } from '#contract/plans'
import { t } from '#core/base'
import { soleLeaderOf } from '#core/observe'
import { PATIENCE_MS } from '#core/progress'
import { sleep } from '../../platform/time/wait'
import { responds } from '../restart/readiness'
import type { ClusterSnapshot, Context, Step } from '../verb'

const POLL_INTERVAL_MS = 250
/** A commit counts only if it was seen this long after the change, so that it began with the new values. */
const SETTLE_MS = 750
/** Beyond the time that the alerts take to call waiting commits hung, or errors a failure. */
const WATCH_MS_MAX = PATIENCE_MS.writes + 10_000

const FAILED_BEFORE_KEY = 'writes-failed-before'

const fails = ({ derivation: { writes } }: ClusterView): boolean => writes === 'refused' || writes === 'partial'

const lastCommitMs = ({ moment }: ClusterView): number =>
  Math.max(...moment.observations.map(({ progress }) => progress?.committedAtMs ?? -Infinity))

const hasObstacle = ({ moment }: ClusterView): boolean =>
  moment.observations.some(({ progress }) => progress?.hasObstacle)

/** For the first step. Writes that fail already are no evidence against the change, which may be their repair. */
export const notingWrites = <Control>(step: Step<Control>): Step<Control> => ({
  ...step,
  async send(context) {
    if (context.recall(FAILED_BEFORE_KEY) === undefined)
      context.remember(FAILED_BEFORE_KEY, String(fails(await context.observe())))
    await step.send?.(context)
  },
})

export const WRITES_FAIL: Explanation = {
  message: t`Writes began to fail or hang with the new values.`,
  advice: t`Find out why in the leader’s log and sessions before you plan this change again.`,
}

/**
 * Resolves to false once a commit has succeeded, or at once if nobody writes. True if writes keep failing under a
 * leader that responds: a dead one is no evidence against the change, and must be free to fail over.
 */
export async function haveWritesBegunToFail(context: Context<unknown>, planned: ClusterSnapshot): Promise<boolean> {
  if (context.recall(FAILED_BEFORE_KEY) === 'true') return false
  const first = await context.observe()
  const sinceMs = first.moment.atMs
  const wasWriting = lastCommitMs(first) > Math.max(planned.moment.atMs, sinceMs - PATIENCE_MS.doubt)
  let failsSinceMs = Infinity
  for (let view = first; ; view = await context.observe()) {
    const { atMs } = view.moment
    const leaderId = soleLeaderOf(view.derivation) ?? soleLeaderOf(first.derivation)
    if (leaderId && !responds(view.moment, leaderId)) return false
    failsSinceMs = fails(view) ? Math.min(failsSinceMs, atMs) : Infinity
    if (atMs - failsSinceMs >= PATIENCE_MS.confirmation) return true
    const isIdle = !wasWriting && !hasObstacle(view) && atMs - sinceMs >= SETTLE_MS
    const isOver = isIdle || lastCommitMs(view) > sinceMs + SETTLE_MS || atMs - sinceMs >= WATCH_MS_MAX
    if (isOver && !fails(view)) return false
    await sleep(POLL_INTERVAL_MS, context.signal)
    context.keepWaiting()
  }
}
