/** The verb `defragment`. A member serves no request while it rewrites its database, so they take turns. */
import type { Refusal } from '#contract/operations'
import { formatBytes } from '#core/observe'
import { text, type ClusterSnapshot, type Procedure, type Verb, type VerbRequest } from '#console/operations/verb'
import type { EtcdContext, EtcdControl } from './control'
import {
  bestOf,
  bystandersRespond,
  catchUp,
  CHECK_TIMEOUT_MS,
  LEADERLESS,
  leaderOf,
  learnerRefusal,
  majorityOf,
  memberOf,
  namesOf,
  permitted,
  rankVoters,
  toleratedBy,
  votersOf,
  whyBehind,
  whyLeading,
  whyTooFew,
  without,
  type EtcdCondition,
  type EtcdStep,
  type Member,
  type Ranking,
} from './members'
import { handOver } from './switchover'

export const REWRITE_TIMEOUT_MS = 30 * 60_000
/** A member applies what was committed while it was busy. */
const CATCH_UP_TIMEOUT_MS = 5 * 60_000
const EXPECTED_PAUSE_MS = 2_000

export const size = (bytes: bigint): string => formatBytes(Number(bytes))

/** No `isDone`: the size cannot tell a rewrite in progress from one that never began, so only the response counts. */
const defragment = ({ id, name }: Member, pausesWrites: boolean): EtcdStep => ({
  id: `defragment-${id}`,
  memberId: id,
  title: text(`Defragment ${name}`, `整理 ${name} 的碎片`),
  command: 'etcdctl defrag',
  ...(pausesWrites && { pausesWrites, resumesWrites: true }),
  isPointOfNoReturn: true,
  timeoutMs: REWRITE_TIMEOUT_MS,
  advice: text(
    `${name} may still be defragmenting. Do not stop it: read its log, and continue once it responds.`,
    `${name} 可能仍在整理碎片。请不要停止它：查看其日志，待它响应后再继续。`,
  ),
  async send(context) {
    const control = context.control(id)
    const before = size((await control.status()).dbSize)
    await control.send('defragment', {}, REWRITE_TIMEOUT_MS)
    const after = size((await control.status()).dbSize)
    context.report(
      text(`The database of ${name} went from ${before} to ${after}.`, `${name} 的数据库从 ${before} 变为 ${after}。`),
    )
  },
})

interface Scope {
  readonly leader: Member
  readonly ranking: Ranking
  /** Omitted: all voters that are caught up. */
  readonly member?: Member
  /** An alarm has stopped writes already, so they need no majority. */
  readonly areWritesStopped?: boolean
}

export interface Defragmentation extends Omit<Procedure<EtcdControl>, 'undo'> {
  /** In their order. */
  readonly members: readonly Member[]
}

/** Plans the followers one at a time, and then the leader, after a hand-over. */
export function defragmentation(
  cluster: ClusterSnapshot,
  request: VerbRequest,
  { leader, ranking, member, areWritesStopped = false }: Scope,
): Defragmentation {
  const voters = votersOf(cluster)
  const followers = without(voters, leader)
  const members = member ? [member] : [...followers.filter(({ id }) => ranking.includes(id)), leader]
  // With one or two voters, none can be spared.
  const pausesWrites = voters.length < 3
  const successor = !pausesWrites && members.some(({ id }) => id === leader.id) ? bestOf(followers, ranking) : undefined
  const relief = successor && handOver(cluster, request, leader, successor)
  const whyNeeded = async (context: EtcdContext, each: Member) =>
    pausesWrites || areWritesStopped ? null : whyTooFew(context, without(voters, each), majorityOf(voters.length))
  const forAll =
    (check: typeof whyBehind): EtcdCondition['check'] =>
    async (context) =>
      (await Promise.all(members.map((each) => check(context, each)))).find((reason) => reason !== null) ?? null
  const [names, leftOut] = [namesOf(members), member ? '' : namesOf(without(cluster.moment.expected, ...members))]
  const after = toleratedBy(voters.length, ranking.length)
  return {
    members,
    ...(relief && { candidate: relief.candidate, pause: relief.pause }),
    ...(pausesWrites && { pause: { expectedMs: EXPECTED_PAUSE_MS } }),
    summary: successor
      ? text(
          `Defragments ${names}. ${leader.name} hands over to ${successor.name} before its turn.`,
          `将整理 ${names} 的碎片。轮到 ${leader.name} 之前，它会先移交给 ${successor.name}。`,
        )
      : text(`Defragments ${names}.`, `将整理 ${names} 的碎片。`),
    risk: relief || pausesWrites ? 'pauses-writes' : 'none',
    tolerates: { during: after - 1, after },
    warnings: [
      pausesWrites
        ? text(
            'With fewer than three voters, writes wait for each defragmentation. That pause cannot be ended early.',
            '投票成员少于三个时，写入需要等待每次碎片整理完成，且该暂停无法提前结束。',
          )
        : text('A member serves no client while it is defragmented.', '成员在整理碎片期间不为任何客户端提供服务。'),
      text(
        'It needs free disk space for a copy of its data, and must not be stopped meanwhile.',
        '它需要足以容纳一份数据副本的磁盘空间，且在此期间不可被停止。',
      ),
      ...(relief?.warnings ?? []),
      ...(leftOut === ''
        ? []
        : [
            text(
              `Left out, as a learner or for not being caught up: ${leftOut}.`,
              `以下成员是学习者或尚未追上，不在此次范围内：${leftOut}。`,
            ),
          ]),
    ],
    conditions: [
      {
        code: 'member-ready',
        text: text('Each member to be defragmented is caught up', '要整理碎片的成员均已追上'),
        timeoutMs: CHECK_TIMEOUT_MS,
        check: forAll(whyBehind),
      },
      {
        code: 'member-can-be-spared',
        text: text('No other failure makes the member indispensable', '没有其他故障使该成员不可或缺'),
        timeoutMs: CHECK_TIMEOUT_MS,
        check: forAll(whyNeeded),
      },
      ...(relief ? [relief.condition] : []),
      permitted(leader),
      bystandersRespond(without(followers, ...members)),
    ],
    steps: members.flatMap((each) => [
      ...(each.id === leader.id ? (relief?.steps ?? []) : []),
      defragment(each, pausesWrites),
      { ...catchUp(each, `catch-up-${each.id}`), timeoutMs: CATCH_UP_TIMEOUT_MS, isSafePoint: true },
    ]),
    async guard(context, step) {
      const next = members.find(({ id }) => step.id === `defragment-${id}`)
      if (next === undefined) return relief?.guard(context, step) ?? null
      return (pausesWrites ? null : await whyLeading(context, next)) ?? whyNeeded(context, next)
    },
  }
}

export const DEFRAGMENT: Verb<EtcdControl, Ranking> = {
  id: 'defragment',
  title: text('Defragment', '整理碎片'),
  description: text(
    'Returns the free pages of the database to the disk, on one member or on all in turn.',
    '将数据库中的空闲页归还给磁盘，可针对一个成员，或依次针对全部成员。',
  ),
  risk: 'pauses-writes',
  inputs: { member: 'optional', all: 'optional' },
  inspect: rankVoters,
  plan(cluster, request, ranking): Procedure<EtcdControl> | Refusal {
    const [leader, member] = [
      leaderOf(cluster),
      request.member === undefined ? undefined : memberOf(cluster, request.member),
    ]
    if (member?.voter === false) return learnerRefusal(member)
    if (leader === undefined) return LEADERLESS
    return {
      ...defragmentation(cluster, request, { leader, ranking, ...(member && { member }) }),
      undo: text('None is needed: the data stays the same.', '无需撤销：数据保持不变。'),
    }
  },
}
