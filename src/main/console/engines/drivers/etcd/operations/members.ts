/** The members as a plan sees them, the questions that all verbs ask them, and the conditions that they share. */
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { present } from '#core/base'
import { isUnknown, type ExpectedMember } from '#core/observation'
import { bystandersCondition, mayBystandersHang, noResponse } from '#console/operations/members'
import { stalledLast } from '#console/operations/stalled-members'
import {
  OperationError,
  text,
  type ClusterSnapshot,
  type Condition,
  type Step,
  type VerbRequest,
} from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { NO_LEADER, parseAlarm, type EtcdMember, type EtcdStatus, type RaisedAlarm } from '../protocol'
import { isRejection, Rejection, type EtcdContext, type EtcdControl } from './control'

export type Member = ExpectedMember
export type EtcdStep = Step<EtcdControl>
export type EtcdCondition = Condition<EtcdControl>

/** Allows for a login and two reads that each time out. */
export const CHECK_TIMEOUT_MS = 10_000
const UNTIL_ACCEPTED = { timeoutMs: 12_000, intervalMs: 250 }

export const namesOf = (members: readonly Member[]): string => members.map(({ name }) => name).join(', ')
export const without = (members: readonly Member[], ...excluded: readonly Member[]): Member[] =>
  members.filter(({ id }) => !excluded.some((each) => each.id === id))
export const votersOf = ({ moment }: ClusterSnapshot): Member[] => moment.expected.filter(({ voter }) => voter)
export const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1
export const memberOf = ({ moment }: ClusterSnapshot, id: string | undefined): Member =>
  present(
    moment.expected.find((each) => each.id === id),
    'the runner has resolved the member',
  )
export const toleratedBy = (voters: number, healthy = voters): number => healthy - majorityOf(voters)
export const alarmsOf = ({ errors }: EtcdStatus): RaisedAlarm[] => errors.flatMap((error) => parseAlarm(error) ?? [])
export const noCandidate = (message: Explanation['message'], advice: Explanation['message']): Refusal => ({
  code: 'no-candidate',
  message,
  advice,
})

export const LEADERLESS = noCandidate(
  text('No leader responds.', '没有领导者响应。'),
  text('Wait for the election, or bring a majority of the members back.', '请等待选举完成，或恢复多数成员。'),
)

export const learnerRefusal = ({ name }: Member): Refusal =>
  noCandidate(
    text(`${name} is a learner, and etcd rejects this request there.`, `${name} 是学习者，etcd 不接受对它的此类请求。`),
    text('Name a voter, or promote it first.', '请指定一个投票成员，或先提升它。'),
  )

/** Of the members that claim to lead, returns the one with the latest term. */
export function leaderOf({ moment }: ClusterSnapshot): Member | undefined {
  const [claim] = moment.observations
    .flatMap(({ nodeId, groups }) =>
      groups.flatMap(({ role, fence }) =>
        role === 'leader' ? { nodeId, term: isUnknown(fence) ? 0n : fence.value } : [],
      ),
    )
    .sort((a, b) => Number(b.term - a.term))
  return moment.expected.find(({ id }) => id === claim?.nodeId)
}

/** Returns the connection to the voter that leads now, without waiting for any that hang. */
export const findLeader = (context: EtcdContext, voters: readonly Member[]): Promise<EtcdControl> =>
  Promise.any(
    voters.map(async ({ id }) => {
      const control = context.control(id)
      if ((await control.status()).leader !== id) throw new Error('not the leader')
      return control
    }),
  ).catch(({ errors }: AggregateError) => {
    throw errors.find((error): error is Rejection => error instanceof Rejection) ?? new Error(LEADERLESS.message.en)
  })

/** Returns why a voter is not caught up, or null. Throws an OperationError if that is unknown. */
export async function whyBehind(context: EtcdContext, { id, name }: Member): Promise<Explanation | null> {
  const status = await (async () => context.control(id).status())().catch((error: unknown) => {
    if (error instanceof OperationError) throw error
    throw noResponse(name)
  })
  if (status.header.member_id !== id)
    return {
      message: text(`Another member responds at the address of ${name}.`, `${name} 的地址上响应的是另一个成员。`),
      advice: text(
        'Attach the cluster with the addresses of its members, not of a load balancer.',
        '请用各成员自己的地址接入集群，而不是负载均衡器的地址。',
      ),
    }
  if (alarmsOf(status).some(({ code, memberId }) => code === 'CORRUPT' && memberId === id))
    return {
      message: text(`${name} has the alarm CORRUPT.`, `${name} 有 CORRUPT 告警。`),
      advice: text('Remove it, and add a new member.', '请移除它，再添加新成员。'),
    }
  const catchUp = () =>
    context
      .control(id)
      .catchUp()
      .then(
        () => true,
        () => false,
      )
  if (status.leader !== NO_LEADER && (await catchUp())) return null
  return {
    message: text(
      `${name} does not catch up: it lags, or is cut off from the majority.`,
      `${name} 未能追上：它已落后，或与多数派隔离。`,
    ),
    advice: text('Check its disk and its links to the other members.', '请检查它的磁盘，以及它与其他成员之间的链路。'),
  }
}

export const isCaughtUp = (context: EtcdContext, member: Member): Promise<boolean> =>
  whyBehind(context, member).then(
    (reason) => reason === null,
    () => false,
  )

/** Returns those of the voters that are caught up. */
export async function caughtUp(context: EtcdContext, voters: readonly Member[]): Promise<Member[]> {
  const results = await Promise.all(voters.map((each) => isCaughtUp(context, each)))
  return voters.filter((_, i) => results[i])
}

/** The voters that were caught up when the plan was made, the fastest first. */
export type Ranking = readonly string[]

export async function rankVoters(context: EtcdContext, cluster: ClusterSnapshot): Promise<Ranking> {
  const ranking: Member[] = []
  await Promise.all(votersOf(cluster).map(async (each) => (await isCaughtUp(context, each)) && ranking.push(each)))
  return stalledLast(cluster.moment, ranking).map(({ id }) => id)
}

/** If none is caught up, it returns the first, for the conditions to reject. */
export const bestOf = (members: readonly Member[], ranking: Ranking): Member | undefined =>
  ranking.flatMap((id) => members.filter((each) => each.id === id))[0] ?? members[0]

/** Returns why fewer than `needed` of the voters are caught up, or null. */
export async function whyTooFew(
  context: EtcdContext,
  voters: readonly Member[],
  needed: number,
): Promise<Explanation | null> {
  const ready = await caughtUp(context, voters)
  if (ready.length >= needed) return null
  const missing = namesOf(without(voters, ...ready))
  return {
    message: text(
      `It needs ${needed} of ${namesOf(voters)}. Not responding, or behind: ${missing}.`,
      `${namesOf(voters)} 中需要有 ${needed} 个可用。以下成员没有响应或已落后：${missing}。`,
    ),
    advice: text('Bring them back, or remove them first.', '请先恢复或移除这些成员。'),
  }
}

/** Returns the bystanders whose state a step must observe. */
export const awaited = (bystanders: readonly Member[], request: VerbRequest): readonly Member[] =>
  mayBystandersHang(request) ? [] : bystanders

/**
 * Sends a change of the membership to the leader. etcd declines it until the members have been connected for 5 s, and
 * declines a promotion while the learner is behind. A declined change had no effect, so it is sent again.
 */
export async function changeMembership(
  context: EtcdContext,
  voters: readonly Member[],
  ...command: Parameters<EtcdControl['send']>
): Promise<void> {
  const attempt = async (): Promise<Rejection | null> => {
    try {
      await (await findLeader(context, voters)).send(...command)
      return null
    } catch (error) {
      if (isRejection(error, /unhealthy cluster|in sync with leader/)) return error
      throw error
    }
  }
  const rejection = await retry(attempt, (each) => each !== null, { ...UNTIL_ACCEPTED, signal: context.signal })
  if (rejection !== null) throw rejection
}

/** Returns the leader's list of members. */
export const listMembers = async (context: EtcdContext, voters: readonly Member[]): Promise<readonly EtcdMember[]> =>
  (await findLeader(context, voters)).members()

export const catchUp = (member: Member, id = 'catch-up'): EtcdStep => ({
  id,
  memberId: member.id,
  title: text(`Wait until ${member.name} has caught up`, `等待 ${member.name} 追上`),
  command: '',
  advice: text(`Check the disk and the links of ${member.name}.`, `请检查 ${member.name} 的磁盘和链路。`),
  isDone: (context) => isCaughtUp(context, member),
})

/** Listing the roles needs root in every version, and changes nothing. */
export const permitted = (leader: Member): EtcdCondition => ({
  code: 'privileges',
  text: text('The login for changes has the role root, if one is needed', '如有需要，用于变更的账号具有 root 角色'),
  check: (context) =>
    context
      .control(leader.id)
      .send('roleList')
      .then(
        () => null,
        (error: unknown) => {
          if (error instanceof Rejection) return error.explanation
          throw error
        },
      ),
})

export const bystandersRespond = (bystanders: readonly Member[]): EtcdCondition =>
  bystandersCondition(async (context) => without(bystanders, ...(await caughtUp(context, bystanders))), {
    text: text('The other voters respond, and are caught up', '其他投票成员均有响应且已追上'),
    timeoutMs: CHECK_TIMEOUT_MS,
    describe: (names) => text(`Not responding, or behind: ${names}.`, `以下成员没有响应或已落后：${names}。`),
  })

/** For a step that must not hit the leader. */
export async function whyLeading(context: EtcdContext, { id, name }: Member): Promise<Explanation | null> {
  if ((await context.control(id).status()).leader !== id) return null
  return {
    message: text(`${name} has become the leader meanwhile.`, `${name} 已在此期间成为领导者。`),
    advice: text('Check the cluster, and make a new plan.', '请检查集群，然后重新生成计划。'),
  }
}
