/** Why a plan is not applied, or a run not continued, undone or cancelled. Pure. */
import type { Refusal } from '#contract/operations'
import { isRunning, isSatisfied, needsDecision, type Explanation, type Plan, type Run } from '#contract/plans'
import { bySurface, joined, listed, remedy, t } from '#core/base'
import type { Writes } from '#core/observation'
import type { JournalHeader } from './journal'

const PLAN_AGAIN = t`Make a new plan.`

export const EXPIRED: Refusal = {
  code: 'expired',
  message: t`The plan has expired: it is older than 15 minutes.`,
  advice: PLAN_AGAIN,
}
export const ALREADY_APPLIED: Refusal = {
  code: 'already-applied',
  message: t`The plan was already applied, and a plan can run only once.`,
  advice: PLAN_AGAIN,
}
export const SETTINGS_CHANGED: Refusal = {
  code: 'cluster-changed',
  message: t`The host commands or logins have changed since the plan was made.`,
  advice: PLAN_AGAIN,
}
const NOT_REPRODUCIBLE: Refusal = {
  code: 'wrong-state',
  message: t`The steps of this plan cannot be restored: another version of Quorate made it, or its files are damaged.`,
  advice: t`Check the cluster, cancel the operation if it has started, and make a new plan.`,
}
const FOREIGN = {
  file: bySurface(
    t`This plan was made on another server, and its --file is a path on that server. It cannot run here.`,
    t`This plan was made on another server, and refers to a file on that server. It cannot run here.`,
  ),
  'host-commands': t`This plan was made on another server, whose host commands differ from this server’s.`,
}
export const notRestorable = ({ foreign }: JournalHeader): Refusal =>
  foreign === undefined
    ? NOT_REPRODUCIBLE
    : {
        code: 'wrong-state',
        message: FOREIGN[foreign],
        advice: t`Cancel the operation if it has started, and make a new plan on this server.`,
      }
export const SUPERSEDED: Explanation = {
  message: t`A forced recovery of a group is in progress.`,
  advice: t`Check the shards afterwards: the move will either resume or be rolled back.`,
}
const FAILOVER_COMES_FIRST: Explanation = {
  message: t`The operation was cancelled to allow a failover.`,
  advice: t`Plan the operation again once the cluster has a leader.`,
}
const START_COMES_FIRST: Explanation = {
  message: t`The operation was cancelled so that a member could be started while writes were stopped.`,
  advice: t`Plan the operation again once the cluster accepts writes.`,
}
const YIELDING_VERBS = ['rejoin', 'reinitialize', 'start', 'stop', 'restart', 'set']

/** True while the step in progress sends nothing, as when a restarted member is catching up. */
const onlyWaits = ({ plan, steps, state }: Run): boolean =>
  state === 'running' && plan.steps[steps.findIndex((status) => status !== 'done')]?.command === ''

/**
 * A move that waits for a lost group must not block that group's recovery, nor a repair a failover. While writes are
 * stopped, a run may be waiting for the very leader that a start would bring back. A run that has paused writes may be
 * promoting a member itself.
 */
export function yieldsTo(run: Run, nextVerb: string, writes: Writes): boolean {
  const { verb } = run.plan
  if (!isRunning(run)) return false
  if (nextVerb === 'recover') return verb === 'reshard'
  if (run.pausedSinceMs !== null) return false
  // A retirement may wait minutes for a dead member's connection to time out.
  if (verb === 'remove') return nextVerb === 'failover'
  const isRepair = YIELDING_VERBS.includes(verb) || (verb === 'add' && run.plan.input.address !== undefined)
  const isStranded = (isRepair || verb === 'rolling-restart') && writes === 'refused' && onlyWaits(run)
  return nextVerb === 'failover' ? isRepair || isStranded : nextVerb === 'start' && isStranded
}

/** Why a run has ended, by the verb to which it yielded. Such a run is rolled back first. */
export const CANCELLED_FOR: Readonly<Record<string, Explanation>> = {
  failover: FAILOVER_COMES_FIRST,
  start: START_COMES_FIRST,
}

export const INSPECTION_TIMED_OUT: Refusal = {
  code: 'conditions-not-met',
  message: t`No response was received in time.`,
}

export const STARTING: Explanation = {
  message: t`Another operation is starting on this cluster.`,
  advice: t`Wait until that operation has finished.`,
}

export const noSuchVerb = (verb: string, offered: readonly string[]): Refusal => ({
  code: 'bad-argument',
  message: t`This cluster does not support the operation ${verb}.`,
  advice: t`Supported operations: ${listed(offered)}.`,
})

export const confirmationNeeded = (name: string): Refusal => ({
  code: 'confirmation-needed',
  message: t`${name} is marked critical, and this operation pauses writes or can lose data.`,
  advice: bySurface(
    t`Confirm the operation with the cluster's name: --confirm NAME.`,
    t`Confirm the operation with the cluster's name.`,
  ),
})

export const wrongConfirmation = (name: string): Refusal => ({
  code: 'confirmation-needed',
  message: t`This plan is for ${name}, but you confirmed a different name.`,
  advice: t`Check that this is the plan that you meant to apply.`,
})

export function conditionsNotMet(plan: Plan): Refusal {
  const blocking = plan.conditions.find((each) => !isSatisfied(each))
  return {
    code: blocking?.code === 'operate-mode' ? 'read-only' : 'conditions-not-met',
    message: t`One of the plan’s conditions is not met.`,
    ...blocking?.reason,
    plan,
  }
}

export const NO_OTHER_OPERATION = 'no-other-operation'
export type Busy = Explanation & { readonly canWaive?: true }

/** Returns why the latest run of a cluster keeps one of `nextVerb` from starting, or null. */
export function whyBlocking(run: Run | null, nextVerb: string, writes: Writes): Busy | null {
  if (run === null || !(isRunning(run) || needsDecision(run)) || yieldsTo(run, nextVerb, writes)) return null
  // A late stop of the old primary only helps the next failover.
  if (run.awaitsOnlyFence && nextVerb === 'failover') return null
  const { id, verb } = run.plan
  if (isRunning(run)) return { ...STARTING, message: t`Operation ${id} (${verb}) is in progress.` }
  const message =
    run.state === 'unknown'
      ? t`Commands sent by operation ${id} (${verb}) may still take effect.`
      : t`Operation ${id} (${verb}) stopped partway.`
  if (nextVerb === 'failover') {
    const advice = joined(
      bySurface(t`See quorate operations show ${id}.`, t`See the Operations tab.`),
      t`To abandon that operation and fail over, skip this check: ${remedy.waive(NO_OTHER_OPERATION)}`,
    )
    return { message, advice, canWaive: true }
  }
  const advice = t`Continue, undo or cancel that operation first${remedy.by('operations', 'show', id)}`
  return { message, advice }
}

/** Explains why a run is not in the state that a request needs. `run` is null if the plan was not applied. */
export function wrongState(run: Run | null): Refusal {
  const refusal = (explanation: Explanation): Refusal => ({ code: 'wrong-state', ...explanation })
  if (run === null) return refusal({ message: t`This plan has not been applied.` })
  if (isRunning(run)) return refusal({ ...STARTING, message: t`The operation is in progress.` })
  const { undo } = run.plan
  if (run.state === 'done')
    return refusal({
      message: t`The operation is done.`,
      advice: t`No action is needed, unless you want to reverse the operation. ${undo}`,
    })
  if (!run.canContinue) return refusal({ message: t`The operation has already ended.`, advice: PLAN_AGAIN })
  return refusal({
    message: t`The operation is past its point of no return.`,
    advice: t`Continue the operation${remedy.by('operations', 'continue', run.plan.id)}`,
  })
}

export const ADDITIONS_CHANGED: Refusal = {
  code: 'cluster-changed',
  message: t`The functions or routes that take part in this operation have changed since the plan was made.`,
  advice: t`Make a new plan.`,
}
