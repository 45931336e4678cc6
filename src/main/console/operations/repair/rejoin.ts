/** The verb `rejoin`. The engine chooses the steps; here is what holds for all engines. */
import type { Refusal } from '#contract/operations'
import type { Effect } from '../effects'
import { whyLeaderGone, whyNotFollow } from '../gate/leader'
import { firstReason, mergeConditions } from '../restart/hand-over'
import { catchUp } from '../restart/member-steps'
import { groupsLedBy, observationOf, responds } from '../restart/readiness'
import { asTranslations, errorText, joined, remedy, t, TextError } from '#core/base'
import { toleranceWith } from '../tolerance'
import { OperationError, type ClusterSnapshot, type Context, type Step, type Verb, type VerbRequest } from '../verb'
import type { Rejoin, RejoinPart, RepairHook } from './hook'
import { MANUAL_STEPS } from './host'
import { whyNoLeader } from './leader'
import { repairOf, whyNoCommands } from './request'
import { lastReports } from './start-role'
import { HOST_TIMEOUT_MS } from './steps'

/** It replays all that was written during its copy. */
const CATCH_UP_TIMEOUT_MS = 6 * 3_600_000
const DOWN_MS_MAX = 120_000

/** The gate's refusal comes first here, since an inspection already sends passwords to the member's host. */
function rejoinOf(cluster: ClusterSnapshot, request: VerbRequest): Rejoin | Refusal {
  const repair = repairOf(cluster, request)
  if ('code' in repair) return repair
  const { member, leader } = repair
  if (leader === null) return { code: 'conditions-not-met', ...whyNoLeader(cluster, member.id) }
  const whyNot = cluster.succession && whyNotFollow(cluster, member.id, leader.id)
  return whyNot ? { code: 'conditions-not-met', ...whyNot } : { ...repair, leader }
}

/** Undoes the stop of a replica, by the rules of `start`. A primary stays stopped, since another leads. */
async function startAgain<Control>(context: Context<Control>, start: Verb<Control>, repair: Rejoin): Promise<void> {
  const { cluster: planned, member } = repair
  const { moment, derivation } = await context.observe()
  if (responds(moment, member.id)) return
  const stays = t`${member.name} remains stopped.`
  const again = t`Plan the rejoin again.`
  if (groupsLedBy(planned.moment, member.id).length > 0) throw new OperationError({ message: stays, advice: again })
  const lastResponses = lastReports(planned).filter(({ nodeId }) => !responds(moment, nodeId))
  const cluster = { ...planned, moment, derivation, lastResponses }
  const request = { member: member.id, waive: [] }
  const procedure = start.plan(cluster, request, await start.inspect?.(context, cluster, request))
  const whyNot = 'code' in procedure ? procedure : await firstReason(procedure.conditions, context)
  if (whyNot !== null) throw new OperationError({ message: joined(stays, whyNot.message), advice: again })
  for (const step of 'code' in procedure ? [] : procedure.steps) await step.send?.(context)
}

function lastStep<Control>(repair: Rejoin, { whyStuck, hasCaughtUp }: RejoinPart<Control>): Step<Control> {
  const { cluster, member } = repair
  const step = catchUp<Control>(cluster, member.id, '')
  const advice = t`Read ${member.name}’s log. If the member cannot follow the leader, rejoin it with ${remedy.flag('--rebuild')}.`
  let failingSinceMs = Infinity
  return {
    ...step,
    timeoutMs: CATCH_UP_TIMEOUT_MS,
    advice,
    async isDone(context) {
      try {
        const reason = await whyStuck?.(context)
        if (reason) throw new OperationError(reason)
        if (await (hasCaughtUp ? hasCaughtUp(context) : step.isDone?.(context))) return true
        const view = await context.observe()
        const changed = whyLeaderGone(view, repair.leader.id)
        if (changed) throw new TextError(changed.message)
        const own = observationOf(view.moment, member.id)
        if (!hasCaughtUp && own !== undefined && own.reachability !== 'ok')
          throw new TextError(t`${member.name} is not responding.`)
        failingSinceMs = Infinity
        return false
      } catch (error) {
        failingSinceMs = Math.min(failingSinceMs, performance.now())
        if (error instanceof OperationError || performance.now() - failingSinceMs < DOWN_MS_MAX) throw error
        throw new OperationError({ message: asTranslations(errorText(error)), advice })
      }
    },
  }
}

export const rejoinVerb = <Control>(
  engine: NonNullable<RepairHook<Control>['rejoin']>,
  start: Verb<Control>,
): Verb<Control> => ({
  id: 'rejoin',
  title: t`Rejoin`,
  description: t`Saves a member’s unreplicated writes, and makes it follow the leader, rewinding or rebuilding it if needed.`,
  risk: 'can-lose-data',
  inputs: { member: 'required', rebuild: 'optional', maxRate: 'optional', saveTo: 'optional', acceptLoss: 'optional' },
  needsResolver: true,
  sendsPassword: true,
  inspectTimeoutMs: 2 * HOST_TIMEOUT_MS,
  whyNot(cluster) {
    const lacking = whyNoCommands(cluster)
    return engine.whyNot?.(cluster) ?? (lacking && { ...lacking, advice: joined(MANUAL_STEPS, lacking.advice) })
  },
  async inspect(context, cluster, request) {
    const repair = rejoinOf(cluster, request)
    return 'code' in repair ? null : engine.inspect(context, repair)
  },
  plan(cluster, request, facts) {
    const repair = rejoinOf(cluster, request)
    if ('code' in repair) return repair
    const part = engine.plan(repair, facts)
    if ('code' in part) return part
    const { member, leader } = repair
    const { canLose } = cluster.derivation.margin
    const follows = observationOf(cluster.moment, member.id)?.groups.some(({ leaderId }) => leaderId === leader.id)
    const isStopping = follows === true && part.steps.some(({ stopsMember }) => stopsMember)
    const steps = [
      ...part.steps.map((step): Step<Control> => ({
        ...step,
        ...(step.stopsMember && { undo: (context) => startAgain(context, start, repair) }),
        // The wait can be cancelled, and no rollback goes back before it.
        ...(step === part.steps.at(-1) && { isSafePoint: true }),
      })),
      lastStep(repair, part),
    ]
    const following: Effect = { kind: 'follows', memberId: member.id, leaderId: leader.id }
    const { delayedBy } = part
    const withDelay = (effect: Effect): Effect =>
      effect.kind === 'replaces-data' && delayedBy ? { ...effect, delayedBy } : effect
    return {
      summary: part.summary,
      risk: part.loss ? 'can-lose-data' : 'none',
      ...(part.loss && { loss: part.loss }),
      tolerates: {
        during: canLose && canLose - Number(isStopping),
        after: toleranceWith(cluster, member.id) ?? (follows ? canLose : null),
      },
      undo: t`Cannot be undone after the point of no return. Until then, a rollback leaves ${member.name}’s data in place, and restarts the member if it was running as a replica.`,
      warnings: part.warnings ?? [],
      isPersistent: true,
      conditions: mergeConditions([part, ...part.steps].flatMap(({ conditions = [] }) => conditions)),
      steps: steps.map((step) => ({ ...step, effects: [following, ...(step.effects ?? []).map(withDelay)] })),
      guard: async (context, step) =>
        (await part.guard?.(context, part.steps.find(({ id }) => id === step.id) ?? step)) ?? null,
    }
  },
})
