/** Why a plan is not applied, or a run not continued, undone or cancelled. Pure. */
import type { Refusal } from '#contract/operations'
import { isRunning, needsDecision, type Explanation, type Plan, type Run } from '#contract/plans'
import type { JournalHeader } from './journal'
import { text } from './verb'

const PLAN_AGAIN = text('Make a new plan.', '请重新生成计划。')

export const EXPIRED: Refusal = {
  code: 'expired',
  message: text('The plan has expired: it is older than 15 minutes.', '计划已过期：生成已超过 15 分钟。'),
  advice: PLAN_AGAIN,
}
export const ALREADY_APPLIED: Refusal = {
  code: 'already-applied',
  message: text('The plan was already applied, and a plan runs once.', '此计划已执行过，每个计划只能执行一次。'),
  advice: PLAN_AGAIN,
}
export const SETTINGS_CHANGED: Refusal = {
  code: 'cluster-changed',
  message: text(
    'The host commands or logins have changed since the plan was made.',
    '生成计划之后，主机命令或登录账号已更改。',
  ),
  advice: PLAN_AGAIN,
}
const NOT_REPRODUCIBLE: Refusal = {
  code: 'wrong-state',
  message: text(
    'The steps of this plan cannot be restored: another version of Quorate made it, or its files are damaged.',
    '无法恢复此计划的步骤：它由其他版本的 Quorate 生成，或其文件已损坏。',
  ),
  advice: text(
    'Check the cluster, cancel the operation if it has started, and make a new plan.',
    '请检查集群；如操作已开始则将其取消，然后重新生成计划。',
  ),
}
const FOREIGN = {
  file: text(
    'Another server made this plan, and its --file is a path on that server. It cannot run here.',
    '此计划由另一台服务器生成，其 --file 是那台服务器上的路径，无法在此运行。',
  ),
  'host-commands': text(
    'Another server made this plan, with host commands that differ from those of this server.',
    '此计划由另一台服务器生成，其主机命令与此服务器的不同。',
  ),
}
export const notRestorable = ({ foreign }: JournalHeader): Refusal =>
  foreign === undefined
    ? NOT_REPRODUCIBLE
    : {
        code: 'wrong-state',
        message: FOREIGN[foreign],
        advice: text(
          'Cancel the operation if it has started, and make a new plan on this server.',
          '如操作已开始则将其取消，然后在此服务器上重新生成计划。',
        ),
      }
export const SUPERSEDED: Explanation = {
  message: text('A group is being recovered by force.', '正在强制恢复一个组。'),
  advice: text(
    'Check the shards afterwards: the move resumes, or is rolled back.',
    '之后请检查分片：迁移会继续或被回滚。',
  ),
}
export const FAILOVER_COMES_FIRST: Explanation = {
  message: text('It was cancelled for a failover.', '为执行故障转移，此操作已被取消。'),
  advice: text('Plan it again once the cluster has a leader.', '请在集群有领导者后重新生成计划。'),
}
const YIELDING_VERBS = ['rejoin', 'reinitialize', 'start', 'stop', 'restart']

/**
 * A move that waits for a lost group must not block that group's recovery, nor a repair a failover. A run that has
 * paused writes may be promoting a member itself.
 */
export const yieldsTo = (run: Run, nextVerb: string): boolean =>
  isRunning(run) &&
  (nextVerb === 'failover'
    ? YIELDING_VERBS.includes(run.plan.verb) && run.pausedSinceMs === null
    : nextVerb === 'recover' && run.plan.verb === 'reshard')

export const INSPECTION_TIMED_OUT: Refusal = {
  code: 'conditions-not-met',
  message: text('There was no response in time.', '未在限定时间内收到响应。'),
}

export const STARTING: Explanation = {
  message: text('Another operation is starting on this cluster.', '此集群上有另一个操作正在启动。'),
  advice: text('Wait until it has finished.', '请等待其完成。'),
}

export const noSuchVerb = (verb: string, offered: readonly string[]): Refusal => ({
  code: 'bad-argument',
  message: text(`This cluster has no verb ${verb}.`, `此集群没有操作 ${verb}。`),
  advice: text(`Its verbs: ${offered.join(', ')}.`, `可用的操作：${offered.join('、')}。`),
})

export const confirmationNeeded = (name: string): Refusal => ({
  code: 'confirmation-needed',
  message: text(
    `${name} is marked critical, and this operation pauses writes or can lose data.`,
    `${name} 已标记为关键集群，而此操作会暂停写入或可能丢失数据。`,
  ),
  advice: text("Confirm it with the cluster's name: --confirm NAME.", '请输入集群名称以确认（--confirm 名称）。'),
})

export const wrongConfirmation = (name: string): Refusal => ({
  code: 'confirmation-needed',
  message: text(
    `This plan is for ${name}, and another name was confirmed.`,
    `此计划针对 ${name}，但确认的是其他名称。`,
  ),
  advice: text('Check that it is the plan that you mean.', '请确认这是你要执行的计划。'),
})

export function conditionsNotMet(plan: Plan): Refusal {
  const blocking = plan.conditions.find(({ status, isWaived }) => status !== 'met' && !isWaived)
  return {
    code: blocking?.code === 'operate-mode' ? 'read-only' : 'conditions-not-met',
    message: text('A condition is not met.', '有条件未满足。'),
    ...blocking?.reason,
    plan,
  }
}

export const NO_OTHER_OPERATION = 'no-other-operation'
export type Busy = Explanation & { readonly canWaive?: true }

/** Returns why the latest run of a cluster keeps one of `nextVerb` from starting, or null. */
export function whyBlocking(run: Run | null, nextVerb: string): Busy | null {
  if (run === null || !(isRunning(run) || needsDecision(run)) || yieldsTo(run, nextVerb)) return null
  const { id, verb } = run.plan
  if (isRunning(run))
    return {
      ...STARTING,
      message: text(`Operation ${id} (${verb}) is in progress.`, `操作 ${id}（${verb}）正在进行。`),
    }
  const message =
    run.state === 'unknown'
      ? text(
          `What operation ${id} (${verb}) has sent may still take effect.`,
          `操作 ${id}（${verb}）发出的命令仍可能生效。`,
        )
      : text(`Operation ${id} (${verb}) stopped half way.`, `操作 ${id}（${verb}）中途停止。`)
  if (nextVerb === 'failover') {
    const advice = text(
      `See quorate operations show ${id}. To give it up and fail over: --waive ${NO_OTHER_OPERATION}`,
      `请查看 quorate operations show ${id}。如要放弃它并执行故障转移：--waive ${NO_OTHER_OPERATION}`,
    )
    return { message, advice, canWaive: true }
  }
  const advice = text(
    `Continue, undo or cancel it first: quorate operations show ${id}`,
    `请先继续、撤销或取消它：quorate operations show ${id}`,
  )
  return { message, advice }
}

/** Explains why a run is not in the state that a request needs. `run` is null if the plan was not applied. */
export function wrongState(run: Run | null): Refusal {
  const refusal = (explanation: Explanation): Refusal => ({ code: 'wrong-state', ...explanation })
  if (run === null) return refusal({ message: text('This plan has not been applied.', '此计划尚未执行。') })
  if (isRunning(run)) return refusal({ ...STARTING, message: text('The operation is in progress.', '操作正在进行。') })
  const { undo } = run.plan
  if (run.state === 'done')
    return refusal({
      message: text('The operation is done.', '操作已完成。'),
      advice: text(`Nothing, unless you want to reverse it. ${undo.en}`, `无需处理，除非要恢复原状。${undo['zh-CN']}`),
    })
  if (!run.canContinue) return refusal({ message: text('The operation is over.', '操作已结束。'), advice: PLAN_AGAIN })
  return refusal({
    message: text('The operation is past its point of no return.', '操作已越过不可回退点。'),
    advice: text(
      `Continue it: quorate operations continue ${run.plan.id}`,
      `请继续执行：quorate operations continue ${run.plan.id}`,
    ),
  })
}

export const ADDITIONS_CHANGED: Refusal = {
  code: 'cluster-changed',
  message: text(
    'The functions or routes that take part in this operation have changed since the plan was made.',
    '生成计划之后，参与此操作的函数或路由已发生变化。',
  ),
  advice: text('Make a new plan.', '请重新生成计划。'),
}
