/** The verb `rejoin`. The engine chooses the steps; here is what holds for all engines. */
import type { Refusal } from '../../../../contract/operations'
import type { Explanation } from '../../../../contract/plans'
import { retry } from '../../platform/time/wait'
import { mergeConditions } from '../restart/hand-over'
import { catchUp } from '../restart/member-steps'
import { observationOf } from '../restart/readiness'
import {
  joined,
  OperationError,
  text,
  type ClusterSnapshot,
  type Context,
  type Step,
  type Verb,
  type VerbRequest,
} from '../verb'
import type { Rejoin, RejoinPart, RepairHook } from './hook'
import { MANUAL_STEPS } from './host'
import { leaderFor, whyNotFollow } from './leader'
import { ownCommandsCondition } from './own-commands'
import { repairOf, whyNoCommands } from './request'
import { HOST_TIMEOUT_MS } from './steps'
import { sparedCondition } from './stop'

/** One slow poll is no change of leader. */
const SETTLING = { timeoutMs: 10_000, intervalMs: 200 }
/** It replays all that was written during its copy. */
const CATCH_UP_TIMEOUT_MS = 6 * 3_600_000
const DOWN_MS_MAX = 120_000

function rejoinOf(cluster: ClusterSnapshot, request: VerbRequest): Rejoin | Refusal {
  const repair = repairOf(cluster, request)
  if ('code' in repair) return repair
  const whyNot = whyNotFollow(cluster, repair.member.id, repair.leader)
  return whyNot === null ? (repair as Rejoin) : { code: 'conditions-not-met', ...whyNot }
}

async function whyLeaderChanged<Control>(
  context: Context<Control>,
  { member, leader }: Rejoin,
): Promise<Explanation | null> {
  const view = await context.observe()
  const leads = observationOf(view.moment, leader.id)?.groups.some(
    ({ role }) => role === 'leader' || role === 'primary',
  )
  // A member that is added again has another id.
  const isKnown = view.moment.expected.some(({ id }) => id === member.id)
  if (isKnown ? leaderFor(view, member.id)?.id === leader.id : leads) return whyNotFollow(view, member.id, leader)
  return {
    message: text(`${leader.name} is no longer the only leader.`, `${leader.name} 已不再是唯一的领导者。`),
    advice: text(
      `Once the cluster has one leader, plan the rejoin of ${member.name} again. What was saved stays.`,
      `待集群只有一个领导者后，请重新为 ${member.name} 生成重新加入的计划。已保存的内容会保留。`,
    ),
  }
}

function lastStep<Control>(repair: Rejoin, { whyStuck, hasCaughtUp }: RejoinPart<Control>): Step<Control> {
  const { cluster, member } = repair
  const step = catchUp<Control>(cluster, member.id, '')
  const advice = text(
    `Read the log of ${member.name}. If it cannot follow, rejoin it with --rebuild.`,
    `请查看 ${member.name} 的日志。若它无法跟随，请使用 --rebuild 重新加入。`,
  )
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
        const changed = await whyLeaderChanged(context, repair)
        if (changed) throw new Error(changed.message.en)
        const own = observationOf((await context.observe()).moment, member.id)
        if (!hasCaughtUp && own !== undefined && own.reachability !== 'ok')
          throw new Error(`${member.name} does not respond.`)
        failingSinceMs = Infinity
        return false
      } catch (error) {
        failingSinceMs = Math.min(failingSinceMs, performance.now())
        if (error instanceof OperationError || performance.now() - failingSinceMs < DOWN_MS_MAX) throw error
        const { message } = error as Error
        throw new OperationError({ message: text(message, message), advice })
      }
    },
  }
}

export const rejoinVerb = <Control>(engine: NonNullable<RepairHook<Control>['rejoin']>): Verb<Control> => ({
  id: 'rejoin',
  title: text('Rejoin', '重新加入'),
  description: text(
    'Saves the writes that only a member has, and makes it follow the leader: as it is, rewound, or rebuilt.',
    '保存仅该成员拥有的写入，再让它跟随领导者：直接跟随、回退，或重新复制。',
  ),
  risk: 'can-lose-data',
  inputs: { member: 'required', rebuild: 'optional', maxRate: 'optional', saveTo: 'optional', acceptLoss: 'optional' },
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
    const [{ member, leader }, { canLose }] = [repair, cluster.derivation.margin]
    const follows = observationOf(cluster.moment, member.id)?.groups.some(({ leaderId }) => leaderId === leader.id)
    const spared =
      follows && part.steps.some(({ stopsMember }) => stopsMember) ? sparedCondition<Control>(member) : null
    return {
      summary: part.summary,
      risk: part.loss ? 'can-lose-data' : 'none',
      ...(part.loss && { loss: part.loss }),
      tolerates: { during: canLose && canLose - Number(spared !== null), after: follows ? canLose : null },
      undo: text(
        `None after the point of no return. A run that ends before it leaves ${member.name} stopped, with its data.`,
        `越过不可回退点后无法撤销。在此之前结束的运行会让 ${member.name} 保持停止，数据不变。`,
      ),
      warnings: part.warnings ?? [],
      isPersistent: true,
      conditions: [
        {
          code: 'another-leads',
          text: text(`${leader.name} leads`, `${leader.name} 是领导者`),
          timeoutMs: HOST_TIMEOUT_MS,
          check: (context) => whyLeaderChanged(context, repair),
        },
        ownCommandsCondition(cluster, member.id),
        ...(spared ? [spared] : []),
        ...mergeConditions([part, ...part.steps].flatMap(({ conditions = [] }) => conditions)),
      ],
      // The wait can be cancelled, and no rollback goes back before it.
      steps: [
        ...part.steps.map((step): Step<Control> =>
          step === part.steps.at(-1) ? { ...step, isSafePoint: true } : step,
        ),
        lastStep(repair, part),
      ],
      guard: async (context, step) =>
        (await retry(() => whyLeaderChanged(context, repair), Boolean, { ...SETTLING, signal: context.signal })) ??
        (await (step.stopsMember && spared?.check(context))) ??
        (await part.guard?.(context, part.steps.find(({ id }) => id === step.id) ?? step)) ??
        null,
    }
  },
})
