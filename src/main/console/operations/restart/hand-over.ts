/** Embeds the engine's switchover in a restart, so that a leader is stopped only after it has handed over. */
import type { Explanation } from '../../../../contract/plans'
import { knownOr } from '../../../../core/observation'
import {
  memberName,
  text,
  type ClusterSnapshot,
  type Condition,
  type Context,
  type Procedure,
  type Step,
  type Verb,
  type VerbRequest,
} from '../verb'
import { groupsLedBy } from './readiness'

/** Members need a moment to notice that the one restarted before is back. */
const READY_TIMEOUT_MS = 60_000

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

export interface HandOver<Control> extends Procedure<Control> {
  readonly guard: NonNullable<Procedure<Control>['guard']>
}

/** Gives the steps ids and journal keys of their own, and precedes them with a wait for the conditions. */
export function embed<Control>(
  switchover: Procedure<Control>,
  cluster: ClusterSnapshot,
  memberId: string,
  { prefix, request }: { readonly prefix: string; readonly request: VerbRequest },
): HandOver<Control> {
  const name = memberName(cluster, memberId)
  const scoped =
    <Value>(work: (context: Context<Control>) => Value) =>
    (context: Context<Control>): Value =>
      work({
        ...context,
        remember: (key, value) => context.remember(prefix + key, value),
        recall: (key) => context.recall(prefix + key),
      })
  const steps = switchover.steps.map((step): Step<Control> => {
    const { isDone, send, undo } = step
    return {
      ...step,
      id: prefix + step.id,
      ...(isDone && { isDone: scoped(isDone) }),
      ...(send && { send: scoped(send) }),
      ...(undo && { undo: scoped(undo) }),
    }
  })
  const asked = switchover.conditions.filter(({ code, canWaive }) => !(canWaive && request.waive.includes(code)))
  const ready: Step<Control> = {
    id: `${prefix}ready`,
    memberId,
    title: text(`Wait until ${name} can hand over`, `等待 ${name} 可以交接`),
    command: '',
    timeoutMs: READY_TIMEOUT_MS,
    async isDone(context) {
      // A plain Error is retried, and quoted if the step times out.
      const reason = await firstReason(asked, context).catch((error: Error) => {
        throw new Error(error.message)
      })
      if (reason !== null) throw new Error(reason.message.en)
      return true
    },
  }
  return {
    ...switchover,
    steps: [ready, ...steps],
    async guard(context, step) {
      const index = steps.indexOf(step)
      const original = switchover.steps[index]
      if (original === undefined) return null
      if (index === 0 && handOverRequest(await context.observe(), memberId, request) === null)
        return leaderChanged(name)
      return (await scoped((each) => switchover.guard?.(each, original))(context)) ?? null
    },
  }
}

export const leaderChanged = (name: string): Explanation => ({
  message: text(`The role of ${name} has changed since the plan was made.`, `生成计划之后，${name} 的角色已发生变化。`),
  advice: text(
    'Check the cluster, and restart the remaining members one by one.',
    '请检查集群，然后逐个重启其余成员。',
  ),
})

async function firstReason<Control>(
  conditions: readonly Condition<Control>[],
  context: Context<Control>,
): Promise<Explanation | null> {
  const reasons = await Promise.all(conditions.map(async (each) => each.check(context)))
  return reasons.find((reason) => reason !== null) ?? null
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
