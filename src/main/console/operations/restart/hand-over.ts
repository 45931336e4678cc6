/** Embeds the engine's switchover in a restart, so that a leader is stopped only after it has handed over. */
import { isDeepStrictEqual } from 'node:util'
import type { Explanation } from '#contract/plans'
import { errorText, fromJson, present, t, TextError, toJson } from '#core/base'
import { knownOr } from '#core/observation'
import { retry } from '../../platform/time/wait'
import {
  memberName,
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Context,
  type Procedure,
  type Step,
  type Verb,
  type VerbRequest,
} from '../verb'
import { successorConditions } from '../stalled-members'
import { groupsLedBy } from './readiness'

/** Members need a moment to notice that the one restarted before is back. */
const READY_TIMEOUT_MS = 60_000
/** A cluster takes a moment to settle after the previous step. */
export const SETTLING = { timeoutMs: 20_000, intervalMs: 200 }

/**
 * Returns the request for the member's switchover, or null if it needs none. Groups that come and go with the workload,
 * such as streams, elect their own leaders.
 */
export function handOverRequest(
  { moment }: Pick<ClusterSnapshot, 'moment'>,
  memberId: string,
  { waive, maxPauseMs }: VerbRequest,
): VerbRequest | null {
  const group = groupsLedBy(moment, memberId).find(
    ({ kind = 'data', members }) =>
      ['data', 'shard', 'meta'].includes(kind) && knownOr(members, moment.expected).length > 1,
  )
  if (group === undefined) return null
  return { waive, ...(maxPauseMs && { maxPauseMs }), ...(group.kind === 'shard' && { group: group.groupId }) }
}

interface Embedding {
  readonly cluster: ClusterSnapshot
  /** The leader. */
  readonly memberId: string
  readonly prefix: string
  readonly request: VerbRequest
}

export interface HandOver<Control> extends Procedure<Control> {
  readonly guard: NonNullable<Procedure<Control>['guard']>
}

/**
 * Gives the steps ids and journal keys of their own, and precedes them with a wait for the conditions. The restarts
 * before it outdate facts such as process ids, so that wait inspects again. The commands must stay as planned.
 */
export function embed<Control>(
  verb: Switchover<Control>,
  planned: Procedure<Control>,
  { cluster, memberId, prefix, request }: Embedding,
): HandOver<Control> {
  const [name, factsKey] = [memberName(cluster, memberId), `${prefix}facts`]
  const pinned = { ...request, ...(planned.candidate && { to: planned.candidate.memberId }) }
  const commandsOf = ({ steps }: Procedure<Control>): string[] =>
    steps.map((step) => JSON.stringify([step.id, step.memberId, step.command])).sort()
  let latest = { facts: '', procedure: planned }
  function procedureOf(facts: string): Procedure<Control> {
    if (facts === latest.facts) return latest.procedure
    const procedure = verb.plan(cluster, pinned, (fromJson(facts) as [unknown])[0])
    if ('code' in procedure) throw new OperationError(procedure)
    if (!isDeepStrictEqual(commandsOf(procedure), commandsOf(planned)))
      throw new TextError(t`The switchover would need different steps from those in the plan.`)
    latest = { facts, procedure }
    return procedure
  }
  /** Calls `work` with a step as it is now, and with the journal keys of this hand-over. */
  const using =
    <Value>(
      id: string,
      work: (step: Step<Control>, context: Context<Control>, procedure: Procedure<Control>) => Value,
    ) =>
    (context: Context<Control>): Value => {
      const procedure = procedureOf(context.recall(factsKey) ?? latest.facts)
      const scoped: Context<Control> = {
        ...context,
        remember: (key, value) => context.remember(`${prefix}.${key}`, value),
        recall: (key) => context.recall(`${prefix}.${key}`),
      }
      return work(
        present(
          procedure.steps.find((step) => step.id === id),
          'its steps are as planned',
        ),
        scoped,
        procedure,
      )
    }
  const steps = planned.steps.map((step): Step<Control> => ({
    ...step,
    id: prefix + step.id,
    ...(step.isDone && { isDone: using(step.id, async (now, context) => (await now.isDone?.(context)) ?? false) }),
    ...(step.send && { send: using(step.id, async (now, context) => now.send?.(context)) }),
    ...(step.undo && { undo: using(step.id, async (now, context) => now.undo?.(context)) }),
  }))
  async function prepare(context: Context<Control>, now: ClusterSnapshot['moment']): Promise<string> {
    const facts = toJson([(await verb.inspect?.(context, cluster, pinned)) ?? null])
    const asked = [
      ...procedureOf(facts).conditions,
      ...successorConditions('switchover', planned, now, request),
    ].filter(({ code, canWaive }) => !(canWaive && request.waive.includes(code)))
    const reason = await firstReason(asked, context)
    if (reason !== null) throw new OperationError(reason)
    return facts
  }
  const ready: Step<Control> = {
    id: `${prefix}ready`,
    memberId,
    title: t`Wait until ${name} can hand over leadership`,
    command: '',
    timeoutMs: READY_TIMEOUT_MS,
    async isDone(context) {
      const view = await context.observe()
      if (handOverRequest(view, memberId, request) === null) throw new OperationError(leaderChanged(name))
      // A plain Error is retried, and quoted if the step times out.
      const facts = await prepare(context, view.moment).catch((error: unknown) => {
        throw new TextError(errorText(error))
      })
      context.remember(factsKey, facts)
      return true
    },
  }
  return {
    ...planned,
    conditions: [...planned.conditions, ...successorConditions('switchover', planned, cluster.moment, request)],
    steps: [ready, ...steps],
    async guard(context, step) {
      const id = planned.steps[steps.indexOf(step)]?.id
      if (id === undefined) return null
      return (await using(id, (now, scoped, procedure) => procedure.guard?.(scoped, now))(context)) ?? null
    },
  }
}

export const leaderChanged = (name: string): Explanation => ({
  message: t`The role of ${name} has changed since the plan was made.`,
  advice: t`Check the cluster, and restart the remaining members one by one.`,
})

/** Declares the stop of a member that first hands over, if `handOver` is given. */
export function stopAfter<Control>(
  handOver: Pick<Procedure<Control>, 'candidate'> | null,
  stop: Step<Control>,
): Step<Control> {
  const { memberId } = stop
  if (handOver === null || memberId === null) return stop
  return {
    ...stop,
    effects: [{ kind: 'stops', memberId, successors: { [memberId]: handOver.candidate?.memberId ?? null } }],
  }
}

/** Null once the member leads nothing that it would have to hand over. */
export async function whyStillLeading<Control>(
  context: Context<Control>,
  memberId: string,
): Promise<Explanation | null> {
  const leads = (view: Pick<ClusterSnapshot, 'moment'>): boolean =>
    handOverRequest(view, memberId, { waive: [] }) !== null
  const view = await retry(() => context.observe(), leads, { ...SETTLING, signal: context.signal })
  return leads(view) ? leaderChanged(memberName(view, memberId)) : null
}

export async function firstReason<Control>(
  conditions: readonly Condition<Control>[],
  context: Context<Control>,
): Promise<Explanation | null> {
  const checks = conditions.map(async (each) => each.check(context))
  // One that is unknown, and so may be waived, must not hide one that is not met.
  const reasons = await Promise.all(checks.map((check) => check.catch(() => null)))
  return reasons.find((reason) => reason !== null) ?? Promise.all(checks).then(() => null)
}

/** Several hand-overs have conditions with the same code. Each becomes one, which holds if all of them do. */
export function mergeConditions<Control>(conditions: readonly Condition<Control>[]): Condition<Control>[] {
  return conditions.flatMap((condition, index) => {
    const same = conditions.filter(({ code }) => code === condition.code)
    if (conditions.findIndex(({ code }) => code === condition.code) < index) return []
    return { ...condition, check: (context) => firstReason(same, context) }
  })
}

export type Switchover<Control> = Pick<Verb<Control>, 'whyNot' | 'inspect' | 'plan'>
