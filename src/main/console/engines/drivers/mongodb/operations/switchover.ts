/**
 * The verb `switchover`: the primary steps down once a majority holds all its writes, and a chosen secondary is
 * elected.
 */
import type { Translations } from '#contract/engines'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { knownOr } from '#core/observation'
import { leaderOf } from '#core/observe'
import { stalledLast } from '#console/operations/stalled-members'
import {
  memberName,
  text,
  type ClusterSnapshot,
  type Condition,
  type Procedure,
  type Verb,
} from '#console/operations/verb'
import { lagMsOf } from '../replication'
import { STATE } from '../responses'
import { SET_LOGIN, type MongoControl } from './control'
import { FROZEN_SECONDS, stepsOf, type Member, type MongoContext, type Roles } from './steps'
import { readTransactions, transactionWarning, type OpenTransactions } from './transactions'

const EXPECTED_PAUSE_MS = 1_000
/** Above the 10 s between the writes of an idle primary. */
const LAG_MS_MAX = 12_000
const ACTION = 'replSetStateChange'

const noCandidate = (message: Translations, advice: Translations): Refusal => ({
  code: 'no-candidate',
  message,
  advice,
})

/** Returns the responding members that may be primary: the highest priority first, then the least lag. */
function electableMembers({ moment, derivation }: ClusterSnapshot): Member[] {
  const lagOf = (id: string): number =>
    knownOr(derivation.lag.find(({ nodeId }) => nodeId === id)?.seconds ?? 0, Number.MAX_SAFE_INTEGER)
  return moment.observations
    .filter(({ groups }) => groups.some(({ role }) => role === 'leader' || role === 'follower'))
    .map(({ nodeId, name, extras }) => ({ id: nodeId, name, priority: Number(extras['priority']) }))
    .filter(({ priority }) => priority > 0)
    .sort((one, other) => other.priority - one.priority || lagOf(one.id) - lagOf(other.id))
}

function chooseRoles(cluster: ClusterSnapshot, to: string | undefined): Roles | Refusal {
  const members = electableMembers(cluster)
  const primary = members.find(({ id }) => id === leaderOf(cluster.derivation))
  if (primary === undefined)
    return noCandidate(
      text('There is no primary that responds.', '没有可响应的主节点。'),
      text('Wait for the election, or bring a majority of the voters back.', '请等待选举完成，或恢复多数投票成员。'),
    )
  const candidate = stalledLast(cluster.moment, members).find(({ id }) => id !== primary.id && id === (to ?? id))
  if (candidate !== undefined)
    return { primary, candidate, rivals: members.filter((each) => each !== primary && each !== candidate) }
  const name = memberName(cluster, to ?? '')
  return noCandidate(
    to === undefined
      ? text('No secondary can become primary.', '没有从节点可以成为主节点。')
      : to === primary.id
        ? text(`${name} is already the primary.`, `${name} 已经是主节点。`)
        : text(`${name} cannot become primary.`, `${name} 不能成为主节点。`),
    text(
      'It takes a responding secondary with a priority above 0. Arbiters, hidden and delayed members have none.',
      '需要一个有响应且优先级大于 0 的从节点。仲裁节点、隐藏成员和延迟成员不符合条件。',
    ),
  )
}

async function whyNotReady(context: MongoContext, { primary, candidate }: Roles): Promise<Explanation | null> {
  const [status, own] = await Promise.all([
    context.control(primary.id).status(),
    context.control(candidate.id).status(),
  ])
  if (status.myState !== STATE.primary)
    return {
      message: text(`${primary.name} is no longer the primary.`, `${primary.name} 已不再是主节点。`),
      advice: text('Check the cluster, and make a new plan.', '请检查集群，然后重新生成计划。'),
    }
  const seen = status.members.find(({ name, health }) => name === candidate.name && health === 1)
  const lagMs = seen?.state === STATE.secondary ? lagMsOf(status, seen) : undefined
  if (own.myState === STATE.secondary && own.term === status.term && (lagMs ?? Infinity) <= LAG_MS_MAX) return null
  return {
    message: text(
      `${candidate.name} does not follow ${primary.name}, or is too far behind.`,
      `${candidate.name} 没有跟随 ${primary.name}，或落后太多。`,
    ),
    advice: text('Wait until it has caught up, or choose another with --to.', '请等待它追上，或用 --to 选择其他成员。'),
  }
}

const conditionsOf = (roles: Roles): Condition<MongoControl>[] => [
  {
    code: 'candidate-ready',
    text: text(
      `${roles.candidate.name} is a secondary, and keeps up`,
      `${roles.candidate.name} 是从节点，且复制跟得上`,
    ),
    check: (context) => whyNotReady(context, roles),
  },
  {
    code: 'permitted',
    text: text(`The login for changes has the action ${ACTION}`, `用于变更的账号具有 ${ACTION} 操作权限`),
    async check(context) {
      const members = [roles.primary, roles.candidate, ...roles.rivals]
      const answers = await Promise.all(members.map(({ id }) => context.control(id).mayPerform(ACTION)))
      if (answers.every(Boolean)) return null
      return {
        message: text(`The user lacks the action ${ACTION}.`, `用户缺少 ${ACTION} 操作权限。`),
        advice: SET_LOGIN,
      }
    },
  },
]

function warningsOf({ primary, candidate, rivals }: Roles): Translations[] {
  const preferred = [primary, ...rivals].filter(({ priority }) => priority > candidate.priority)
  const names = preferred.map(({ name }) => name).join(', ')
  return [
    text(
      'Writes in progress fail, and clients must retry them. Once the primary has stepped down, the pause lasts until the election ends, whatever --max-pause says.',
      '进行中的写入会失败，客户端需要重试。主节点卸任后，无论 --max-pause 如何设置，暂停都会持续到选举结束。',
    ),
    ...(preferred.length === 0
      ? []
      : [
          text(
            `The priority of ${names} is higher, so ${candidate.name} is replaced after about ${FROZEN_SECONDS} s. To keep it, raise its priority with rs.reconfig().`,
            `${names} 的优先级更高，约 ${FROZEN_SECONDS} 秒后 ${candidate.name} 将被取代。如需保持，请用 rs.reconfig() 提高其优先级。`,
          ),
        ]),
  ]
}

export const SWITCHOVER: Verb<MongoControl, OpenTransactions | undefined> = {
  id: 'switchover',
  title: text('Switch over', '主备切换'),
  description: text(
    'Makes a secondary the primary, without losing an acknowledged write.',
    '让一个从节点成为主节点，且不丢失已确认的写入。',
  ),
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
  whyNot: ({ moment }) =>
    moment.expected.length > 1 ? null : { message: text('There is only one member.', '只有一个成员。') },
  async inspect(context, cluster, { to }) {
    const roles = chooseRoles(cluster, to)
    return 'code' in roles ? null : readTransactions(context.control(roles.primary.id))
  },
  plan(cluster, { to }, open = null): Procedure<MongoControl> | Refusal {
    const roles = chooseRoles(cluster, to)
    if ('code' in roles) return roles
    const [{ primary, candidate }, { canLose }] = [roles, cluster.derivation.margin]
    const why = text(
      `Of the secondaries with the highest priority, ${candidate.name} lags least.`,
      `在优先级最高的从节点中，${candidate.name} 的延迟最小。`,
    )
    return {
      summary: text(
        `${candidate.name} becomes the primary, and ${primary.name} a secondary.`,
        `${candidate.name} 将成为主节点，${primary.name} 将成为从节点。`,
      ),
      candidate: { memberId: candidate.id, why: to === undefined ? why : null },
      tolerates: { during: canLose, after: canLose },
      pause: { expectedMs: EXPECTED_PAUSE_MS },
      undo: text(`Switch over to ${primary.name} again.`, `再切换回 ${primary.name} 即可。`),
      warnings: [transactionWarning(primary.name, open) ?? [], warningsOf(roles)].flat(),
      conditions: conditionsOf(roles),
      steps: stepsOf(roles),
      guard: async (context, { id }) => (id === 'step-down' ? whyNotReady(context, roles) : null),
    }
  },
}
