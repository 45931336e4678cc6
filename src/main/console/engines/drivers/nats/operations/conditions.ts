/** What must hold before a leader steps down. NATS may elect any replica in its reach, so all of them must be fit. */
import type { Explanation } from '#contract/plans'
import { bystandersCondition } from '#console/operations/members'
import { OperationError, text, type Condition, type Context } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { memberIdFromName } from '#console/engines/polling/membership'
import { inactiveMsOf, type ReportedGroup } from '../raft-groups'
import type { NatsControl, Reply } from './control'
import type { GroupName } from './group-name'
import { ACCOUNT_SUBJECT, isDenied, readLogin } from './login'

export type NatsContext = Context<NatsControl>

export interface Group extends GroupName {
  /** The names of servers. */
  readonly leader: string
  readonly followers: readonly string[]
  /** The follower that NATS is asked to elect. */
  readonly preferred?: string
  /** Followers that cannot lead although they replicate, each with the reason. */
  readonly unfit: readonly string[]
  /** Another account has a group of the same name, which the same request would reach. */
  readonly hasNamesake: boolean
}

/** A leader hands over to no replica that it has not heard for three heartbeats. */
const OUT_OF_REACH_MS = 3_000
const CATCHING_UP = { timeoutMs: 2_000, intervalMs: 50 }
const CHECK_TIMEOUT_MS = 10_000

export const controlOf = (context: NatsContext, server: string): NatsControl =>
  context.control(memberIdFromName(server))
export const viewOf = async (
  context: NatsContext,
  server: string,
  group: GroupName,
): Promise<ReportedGroup | undefined> => controlOf(context, server).group(server, group)

/** `away`: the leader does not hear it. `silent`: the leader does, and the console does not. */
type State = 'current' | 'behind' | 'silent' | 'away'

/** Returns the names of the followers, by their state. Throws if the leader has changed. */
async function survey(context: NatsContext, group: Group): Promise<Record<State, string[]>> {
  const { leader, followers } = group
  const leaderView = async (): Promise<ReportedGroup> => {
    const view = await viewOf(context, leader, group)
    if (view?.leader === leader) return view
    throw new OperationError({
      message: text(`${leader} no longer leads ${group.id}.`, `${leader} 已不再是 ${group.id} 的领导者。`),
      advice: text('Check the cluster, and make a new plan.', '请检查集群，然后重新生成计划。'),
    })
  }
  const { lastSequence } = await leaderView()
  async function stateOf(name: string): Promise<State> {
    const own = await viewOf(context, name, group).catch(() => null)
    const replica = (await leaderView()).replicas.find((each) => each.name === name)
    if (!replica || replica.offline || replica.active === 0n || inactiveMsOf(replica) > OUT_OF_REACH_MS) return 'away'
    if (own === null) return 'silent'
    // Under load a healthy replica is often not `current`, so a stream is judged by its last message.
    const isCurrent = lastSequence === undefined ? replica.current : (own?.lastSequence ?? -1n) >= lastSequence
    return own?.leader === leader && isCurrent ? 'current' : 'behind'
  }
  const states = await Promise.all(
    followers.map((name) =>
      retry(
        () => stateOf(name),
        (state) => state === 'behind' || state === 'silent',
        CATCHING_UP,
      ),
    ),
  )
  const those = (state: State): string[] => followers.filter((_, i) => states[i] === state)
  return { current: those('current'), behind: those('behind'), silent: those('silent'), away: those('away') }
}

/** Returns why the leader must not step down now, or null. */
export async function whyNotReady(context: NatsContext, group: Group): Promise<Explanation | null> {
  if (group.unfit.length > 0)
    return {
      message: text(
        `NATS may choose a replica that cannot lead: ${group.unfit.join(', ')}.`,
        `NATS 可能选中无法担任领导者的副本：${group.unfit.join(', ')}。`,
      ),
      advice: text('Repair or stop it first.', '请先修复或停止它。'),
    }
  const { current, behind, silent, away } = await survey(context, group)
  const doubtful = [...behind, ...silent].join(', ')
  if (doubtful !== '')
    return {
      message: text(
        `NATS may choose a replica that is behind or does not respond: ${doubtful}.`,
        `NATS 可能选中已落后或没有响应的副本：${doubtful}。`,
      ),
      advice: text(
        'Check its links and its disk, and try again once it has caught up.',
        '请检查其链路和磁盘，待它追上后重试。',
      ),
    }
  if (group.preferred !== undefined && away.includes(group.preferred))
    return {
      message: text(
        `${group.leader} does not hear ${group.preferred}.`,
        `${group.leader} 收不到 ${group.preferred} 的响应。`,
      ),
      advice: text('Bring it back first, or choose another with --to.', '请先恢复它，或用 --to 另选一个。'),
    }
  if (current.length + 1 > away.length) return null
  return {
    message: text(`There is no majority without ${away.join(', ')}.`, `缺少 ${away.join(', ')} 就无法构成多数。`),
    advice: text('Bring them back first.', '请先恢复这些服务器。'),
  }
}

export function explainRejection(
  { id, account, subject }: GroupName,
  user: string | null,
  reply: Reply | null,
): Explanation {
  const [who, reason] = [user ?? 'anonymous', reply?.error?.description]
  if (reason !== undefined && !/not found|not enabled/.test(reason))
    return {
      message: text(`NATS rejects the request: ${reason}.`, `NATS 拒绝了该请求：${reason}。`),
      advice: text(
        'Check the servers and their logs, and make a new plan.',
        '请检查各服务器及其日志，然后重新生成计划。',
      ),
    }
  const grant = `permissions: { publish: ["${subject}"], subscribe: ["_INBOX.>"] }`
  return {
    message: text(
      `The user ${who} may not make the leader of ${id} step down.`,
      `用户 ${who} 无权让 ${id} 的领导者卸任。`,
    ),
    advice: text(
      `It needs a user of ${account === null ? 'the system account' : `the account ${account}`} with ${grant}. Set it with: quorate cluster operator`,
      `需要${account === null ? '系统账户' : `账户 ${account} `}中具有 ${grant} 的用户。请用 quorate cluster operator 设置。`,
    ),
  }
}

/** A permission that cannot be read shows in the first step, whose rejection changes nothing. */
async function whyDenied(context: NatsContext, group: Group): Promise<Explanation | null> {
  const control = controlOf(context, group.leader)
  const { system_account: systemAccount } = await control.varz()
  const login = await readLogin(control, systemAccount)
  if (login !== null) {
    const needed = group.account ?? systemAccount
    const isElsewhere = needed !== undefined && !login.account.includes(needed)
    return isElsewhere || isDenied(login, group.subject) ? explainRejection(group, control.user, null) : null
  }
  if (!group.hasNamesake) return null
  throw new OperationError({
    message: text(
      'Several accounts have a group of this name, and the account of the login for changes is unknown.',
      '多个账户都有同名的组，而用于变更的账号属于哪个账户无法确定。',
    ),
    advice: text(`Let it publish to ${ACCOUNT_SUBJECT}.`, `请允许它向 ${ACCOUNT_SUBJECT} 发布消息。`),
  })
}

export const conditionsOf = (group: Group): Condition<NatsControl>[] => [
  {
    code: 'candidate-ready',
    text: text('Every replica that NATS may choose is caught up', 'NATS 可能选中的每个副本都已追上'),
    timeoutMs: CHECK_TIMEOUT_MS,
    check: (context) => whyNotReady(context, group),
  },
  {
    code: 'privileges',
    text: text(
      'The login for changes lacks no permission that can be read',
      '就可读取的权限而言，用于变更的账号没有缺失',
    ),
    timeoutMs: CHECK_TIMEOUT_MS,
    check: (context) => whyDenied(context, group),
  },
  bystandersCondition(async (context) => (await survey(context, group)).away.map((name) => ({ name })), {
    text: text('The leader hears all replicas', '领导者能收到所有副本的响应'),
    timeoutMs: CHECK_TIMEOUT_MS,
  }),
]
