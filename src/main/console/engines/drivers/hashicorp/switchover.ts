/** The verb `switchover` of Consul, Nomad and Vault: one request to the leader. Raft loses no acknowledged write. */
import type { Translations } from '#contract/engines'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { knownOr, type ClusterMoment } from '#core/observation'
import { bystandersCondition, namesOf } from '#console/operations/members'
import { stalledLast } from '#console/operations/stalled-members'
import {
  memberName,
  OperationError,
  text,
  type ClusterSnapshot,
  type Condition,
  type Context,
  type Procedure,
  type Step,
  type Verb,
} from '#console/operations/verb'
import { MemberConnection } from '../../connection/member-connection'
import type { ControlConfig } from '../../engine'
import { Api } from './api'
import type { Product } from './describe'

/** A successor that is further behind would prolong the pause. */
const LAG_ENTRIES_MAX = 1_000n
const OBSERVE_TIMEOUT_MS = 10_000

export class Control {
  /** With the token for changes. */
  readonly operator: Api
  readonly monitor: Api
  readonly #connection: MemberConnection

  constructor(spec: Product, endpoint: string, access: ControlConfig) {
    this.#connection = new MemberConnection(endpoint, access)
    this.operator = new Api(spec, this.#connection)
    this.monitor = new Api(spec, this.#connection, access.monitoringAuth?.password ?? '')
  }

  close(): void {
    this.#connection.close()
  }
}

export interface Transfer {
  /** False if the engine elects the successor. */
  readonly namesSuccessor: boolean
  readonly expectedPauseMs: number
  /** What the token needs, as the object of "needs". */
  readonly privilege: Translations
  /** Default: PUT. */
  readonly method?: 'POST'
  whyNot?(cluster: ClusterSnapshot): Explanation | null
  /** The path of the request, after `/v1/`. */
  path(successorId: string): string
  isPermitted(control: Control): Promise<boolean>
  leads(control: Control): Promise<boolean>
}

interface Member {
  readonly id: string
  readonly name: string
}

const groupOf = ({ observations }: ClusterMoment, id: string) =>
  observations.find(({ nodeId }) => nodeId === id)?.groups[0]

/** Returns how many committed entries a voter has not applied; null unless it follows this leader. */
function lagOf(moment: ClusterMoment, leader: Member, { id }: Member): bigint | null {
  const [led, own] = [groupOf(moment, leader.id), groupOf(moment, id)]
  if (led?.role !== 'leader' || own?.role !== 'follower' || own.leaderId !== leader.id) return null
  const [committed, applied] = [knownOr(led.log.committed, null), knownOr(own.log.applied, null)]
  return committed && applied && committed.value - applied.value
}

const isReady = (moment: ClusterMoment, leader: Member, member: Member): boolean =>
  (lagOf(moment, leader, member) ?? Infinity) <= LAG_ENTRIES_MAX

const notReady = (names: string, leader: Member): Explanation => ({
  message: text(
    `Not following ${leader.name}, or too far behind: ${names}.`,
    `以下成员未跟随 ${leader.name}，或落后过多：${names}。`,
  ),
  advice: text('Bring them back, or wait until they have caught up.', '请先恢复这些成员，或等待它们追上。'),
})

function conditionsOf(
  transfer: Transfer,
  leader: Member,
  successors: readonly Member[],
  others: readonly Member[],
): Condition<Control>[] {
  const lagging = async (context: Context<Control>, members: readonly Member[]): Promise<Member[]> => {
    const { moment } = await context.observe()
    return members.filter((member) => !isReady(moment, leader, member))
  }
  return [
    {
      code: 'candidate-ready',
      text: text('A successor follows the leader, and has caught up', '继任者正在跟随领导者，且已追上'),
      timeoutMs: OBSERVE_TIMEOUT_MS,
      check: async (context) =>
        (await lagging(context, successors)).length < successors.length ? null : notReady(namesOf(successors), leader),
    },
    {
      code: 'privileges',
      text: text('The token may change the leader', '令牌有权更换领导者'),
      check: async (context) =>
        (await transfer.isPermitted(context.control(leader.id)))
          ? null
          : {
              message: text(
                `The operation needs ${transfer.privilege.en}.`,
                `该操作需要${transfer.privilege['zh-CN']}。`,
              ),
              advice: text(
                'Enter such a token in the Settings tab, or with: quorate cluster operator CLUSTER --token-file FILE',
                '请在“设置”页中输入这样的令牌，或运行：quorate cluster operator CLUSTER --token-file FILE',
              ),
            },
    },
    bystandersCondition((context) => lagging(context, others), {
      text: text('The other voters follow the leader', '其他投票成员正在跟随领导者'),
      timeoutMs: OBSERVE_TIMEOUT_MS,
      describe: (names) => notReady(names, leader).message,
    }),
  ]
}

function stepsOf(transfer: Transfer, leader: Member, successors: readonly Member[]): Step<Control>[] {
  const { method = 'PUT' } = transfer
  const path = transfer.path(successors[0]?.id ?? '')
  const hasTakenOver = async (context: Context<Control>, { id }: Member): Promise<true> => {
    if (await transfer.leads(context.control(id))) return true
    throw new Error('it does not lead')
  }
  return [
    {
      id: 'transfer',
      memberId: leader.id,
      title: text(`Make ${leader.name} hand over the leadership`, `让 ${leader.name} 移交领导权`),
      command: `${method} /v1/${path}`,
      pausesWrites: true,
      resumesWrites: true,
      isPointOfNoReturn: true,
      advice: text(
        `Check the cluster. If ${leader.name} was elected again, make a new plan.`,
        `请检查集群。如果 ${leader.name} 再次当选，请重新生成计划。`,
      ),
      async send(context) {
        const { operator } = context.control(leader.id)
        const response = await operator.send(method, path)
        if (response.status < 300) return
        const reason = operator.describe(response)
        // After a server error, the transfer may have begun.
        if (response.status >= 500) throw new Error(reason)
        const message = text(`${leader.name} refused: ${reason}.`, `${leader.name} 拒绝了请求：${reason}。`)
        throw new OperationError({ message }, { hadNoEffect: true })
      },
      // The old leader is asked first, because a successor that hangs would delay the request.
      isDone: async (context) =>
        !(await transfer.leads(context.control(leader.id)).catch(() => false)) &&
        Promise.any(successors.map((each) => hasTakenOver(context, each))).catch(() => false),
    },
    {
      id: 'settle',
      memberId: null,
      title: text(`Wait until ${leader.name} follows the new leader`, `等待 ${leader.name} 跟随新的领导者`),
      command: '',
      isSafePoint: true,
      async isDone(context) {
        const { moment } = await context.observe()
        const successor = successors.find((each) => lagOf(moment, each, leader) !== null)
        if (successor) context.report(text(`${successor.name} leads.`, `${successor.name} 现在是领导者。`))
        return successor !== undefined
      },
    },
  ]
}

const noCandidate = (message: Translations, advice: Translations): Refusal => ({
  code: 'no-candidate',
  message,
  advice,
})

const WARNINGS = {
  retry: text(
    'A request that arrives during the change may fail, and its client must retry it.',
    '切换期间到达的请求可能失败，客户端需要重试。',
  ),
  budget: text(
    'The pause cannot be ended early: it lasts until a leader is elected, whatever --max-pause says.',
    '暂停无法提前结束：无论 --max-pause 如何设置，暂停都会持续到选出领导者为止。',
  ),
}

/** The leader that the voters agree on, and its other voters. */
function rolesOf(cluster: ClusterSnapshot): { readonly leader: Member; readonly followers: Member[] } | null {
  const { moment, derivation } = cluster
  const [leading, another] = moment.observations.filter(({ groups }) => groups[0]?.role === 'leader')
  if (leading === undefined || another !== undefined || !['quorate', 'at-risk'].includes(derivation.state)) return null
  const followers = knownOr(leading.groups[0]?.members ?? moment.expected, moment.expected)
    .filter(({ id, voter }) => voter && id !== leading.nodeId)
    .map(({ id }) => ({ id, name: memberName(cluster, id) }))
  return { leader: { id: leading.nodeId, name: leading.name }, followers }
}

export const switchoverVerb = (transfer: Transfer): Verb<Control> => ({
  id: 'switchover',
  title: text('Switch over', '主备切换'),
  description: transfer.namesSuccessor
    ? text('Makes another voter the leader, without losing a write.', '让另一个投票成员成为领导者，且不丢失任何写入。')
    : text('Makes the leader step down. The voters elect its successor.', '让领导者卸任，由投票成员选出继任者。'),
  risk: 'pauses-writes',
  inputs: { ...(transfer.namesSuccessor && { to: 'optional' }), maxPauseMs: 'optional' },
  whyNot: (cluster) =>
    cluster.moment.expected.length > 1
      ? (transfer.whyNot?.(cluster) ?? null)
      : { message: text('There is only one server.', '只有一台服务器。') },
  plan(cluster, request): Procedure<Control> | Refusal {
    const { moment, derivation } = cluster
    const roles = rolesOf(cluster)
    if (roles === null)
      return noCandidate(
        text('There is no leader that a quorum confirms.', '没有经法定人数确认的领导者。'),
        text('Wait for the election, or bring a majority of the servers back.', '请等待选举完成，或恢复多数服务器。'),
      )
    const { leader, followers } = roles
    const distance = (member: Member): number => Number(lagOf(moment, leader, member) ?? Number.MAX_SAFE_INTEGER)
    const eligible = followers
      .filter(({ id }) => id === (request.to ?? id))
      .sort((one, other) => distance(one) - distance(other))
    const [best] = stalledLast(moment, eligible)
    if (best === undefined)
      return noCandidate(
        text('The successor must be a voter other than the leader.', '继任者必须是领导者以外的投票成员。'),
        text('Choose another member, or add a voter first.', '请选择其他成员，或先添加投票成员。'),
      )
    const successors = transfer.namesSuccessor ? [best] : eligible
    const [names, { canLose }] = [namesOf(successors), derivation.margin]
    const why = text(
      `No voter is closer to the leader than ${best.name}.`,
      `没有比 ${best.name} 更接近领导者的投票成员。`,
    )
    const hasAddress = ({ id }: Member): boolean =>
      moment.expected.some((each) => each.id === id && each.endpoint !== '')
    const others = transfer.namesSuccessor ? followers.filter((each) => each !== best) : followers
    return {
      summary: transfer.namesSuccessor
        ? text(
            `${names} becomes the leader, and ${leader.name} follows it.`,
            `${names} 将成为领导者，${leader.name} 将跟随它。`,
          )
        : text(
            `${leader.name} steps down, and one of ${names} is elected.`,
            `${leader.name} 将卸任，并从 ${names} 中选出继任者。`,
          ),
      ...(transfer.namesSuccessor && { candidate: { memberId: best.id, why: request.to === undefined ? why : null } }),
      tolerates: { during: canLose, after: canLose },
      pause: { expectedMs: transfer.expectedPauseMs },
      undo: transfer.namesSuccessor
        ? text(`Switch over to ${leader.name} again.`, `再切换回 ${leader.name} 即可。`)
        : text(
            'None is needed. A further switchover may elect any voter.',
            '无需撤销。再次切换可能选出任意一个投票成员。',
          ),
      warnings: [WARNINGS.retry, ...(request.maxPauseMs === undefined ? [] : [WARNINGS.budget])],
      conditions: conditionsOf(transfer, leader, successors, others),
      steps: stepsOf(transfer, leader, transfer.namesSuccessor ? successors : successors.filter(hasAddress)),
      // A follower would forward the request, and depose a leader that the plan does not name.
      guard: async (context, { id }) =>
        id !== 'transfer' || (await transfer.leads(context.control(leader.id)))
          ? null
          : {
              message: text(`${leader.name} is no longer the leader.`, `${leader.name} 已不再是领导者。`),
              advice: text('Check the cluster, and make a new plan.', '请检查集群，然后重新生成计划。'),
            },
    }
  },
})
