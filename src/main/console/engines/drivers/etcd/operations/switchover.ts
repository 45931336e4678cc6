/** The verb `switchover`, and the hand-over with which other verbs relieve the leader. Raft itself loses no write. */
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { present } from '#core/base'
import {
  OperationError,
  text,
  type ClusterSnapshot,
  type Procedure,
  type Verb,
  type VerbRequest,
} from '#console/operations/verb'
import { decimalId, NO_LEADER } from '../protocol'
import type { EtcdControl } from './control'
import {
  awaited,
  bestOf,
  bystandersRespond,
  catchUp,
  CHECK_TIMEOUT_MS,
  LEADERLESS,
  leaderOf,
  noCandidate,
  permitted,
  rankVoters,
  votersOf,
  whyBehind,
  without,
  type EtcdCondition,
  type EtcdStep,
  type Member,
  type Ranking,
} from './members'

const EXPECTED_PAUSE_MS = 100
/** The leader gives a transfer up after one election timeout, which is 1 s by default. */
const TRANSFER_TIMEOUT_MS = 7_000

export interface HandOver extends Required<Pick<Procedure<EtcdControl>, 'candidate' | 'pause' | 'warnings' | 'guard'>> {
  readonly condition: EtcdCondition
  readonly steps: readonly EtcdStep[]
}

const changedLeader = (name: string): Explanation => ({
  message: text(`Another member has replaced ${name} as the leader.`, `另一个成员已取代 ${name} 成为领导者。`),
  advice: text('Check the cluster, and make a new plan.', '请检查集群，然后重新生成计划。'),
})

const transfer = (leader: Member, candidate: Member): EtcdStep => ({
  id: 'transfer',
  memberId: leader.id,
  title: text(`Transfer the leadership to ${candidate.name}`, `将领导权移交给 ${candidate.name}`),
  command: `etcdctl move-leader ${candidate.id}`,
  pausesWrites: true,
  resumesWrites: true,
  isPointOfNoReturn: true,
  timeoutMs: 3 * TRANSFER_TIMEOUT_MS,
  async send(context) {
    const control = context.control(leader.id)
    try {
      await control.send('moveLeader', { targetID: decimalId(candidate.id) }, TRANSFER_TIMEOUT_MS)
    } catch (error) {
      if (error instanceof OperationError) throw error
      await control.catchUp()
      if ((await control.status()).leader !== leader.id) throw error
      const message = text(
        `${candidate.name} did not take over, and ${leader.name} still leads.`,
        `${candidate.name} 未能接任，${leader.name} 仍是领导者。`,
      )
      const advice = text('Check its log, or choose another member.', '请检查其日志，或选择其他成员。')
      throw new OperationError({ message, advice }, { hadNoEffect: true })
    }
  },
  async isDone(context) {
    const { leader: current } = await context.control(candidate.id).status()
    if (![leader.id, candidate.id, NO_LEADER].includes(current)) throw new OperationError(changedLeader(leader.name))
    return current === candidate.id
  },
})

export function handOver(cluster: ClusterSnapshot, request: VerbRequest, leader: Member, candidate: Member): HandOver {
  const followers = [leader, ...awaited(without(votersOf(cluster), leader, candidate), request)]
  const why = text(
    `Of the voters that follow, ${candidate.name} was the first to confirm that it is caught up.`,
    `在跟随的投票成员中，${candidate.name} 最先确认自己已追上。`,
  )
  return {
    candidate: { memberId: candidate.id, why: request.to === undefined ? why : null },
    pause: { expectedMs: EXPECTED_PAUSE_MS },
    warnings: [
      text(
        'A write that arrives during the transfer fails or times out, and its client must retry it.',
        '移交期间到达的写入会失败或超时，客户端需要重试。',
      ),
    ],
    condition: {
      code: 'candidate-ready',
      text: text(
        `${candidate.name} votes, and has applied all that is committed`,
        `${candidate.name} 是投票成员，且已应用所有已提交的条目`,
      ),
      timeoutMs: CHECK_TIMEOUT_MS,
      check: (context) =>
        candidate.voter
          ? whyBehind(context, candidate)
          : {
              message: text(
                `${candidate.name} is a learner, and cannot lead.`,
                `${candidate.name} 是学习者，不能担任领导者。`,
              ),
              advice: text(
                'Promote it first, or choose a voter with --to.',
                '请先提升它，或用 --to 选择一个投票成员。',
              ),
            },
    },
    steps: [
      catchUp(candidate),
      transfer(leader, candidate),
      {
        id: 'settle',
        memberId: null,
        title: text(`Wait until the others follow ${candidate.name}`, `等待其他成员跟随 ${candidate.name}`),
        command: '',
        isSafePoint: true,
        async isDone(context) {
          await context.control(candidate.id).catchUp()
          const statuses = await Promise.all(followers.map(({ id }) => context.control(id).status()))
          return statuses.every((status) => status.leader === candidate.id)
        },
      },
    ],
    async guard(context, { id }) {
      if (id !== 'transfer') return null
      const { leader: current } = await context.control(leader.id).status()
      return current === leader.id ? whyBehind(context, candidate) : changedLeader(leader.name)
    },
  }
}

const FIXED_BUDGET = text(
  'etcd cannot end the pause early: if the transfer fails, writes pause for one election timeout, whatever --max-pause says.',
  'etcd 无法提前结束暂停：如果移交失败，无论 --max-pause 如何设置，写入都会暂停一个选举超时。',
)

export const SWITCHOVER: Verb<EtcdControl, Ranking> = {
  id: 'switchover',
  title: text('Switch over', '主备切换'),
  description: text(
    'Makes another voter the leader, without losing a write.',
    '让另一个投票成员成为领导者，且不丢失任何写入。',
  ),
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
  whyNot: (cluster) =>
    votersOf(cluster).length > 1
      ? null
      : {
          message: text('There is only one voter.', '只有一个投票成员。'),
          advice: text('Add one first.', '请先添加成员。'),
        },
  inspect: async (context, cluster, { to }) => (to === undefined ? rankVoters(context, cluster) : []),
  plan(cluster, request, ranking): Procedure<EtcdControl> | Refusal {
    const leader = leaderOf(cluster)
    if (leader === undefined) return LEADERLESS
    if (request.to === leader.id)
      return noCandidate(
        text(`${leader.name} is already the leader.`, `${leader.name} 已经是领导者。`),
        text('Choose a follower with --to, or leave it out.', '请用 --to 选择一个跟随者，或省略该选项。'),
      )
    const followers = without(votersOf(cluster), leader)
    const chosen = cluster.moment.expected.find(({ id }) => id === request.to) ?? bestOf(followers, ranking)
    const candidate = present(chosen, 'there are two voters')
    const { condition, warnings, ...procedure } = handOver(cluster, request, leader, candidate)
    const { canLose } = cluster.derivation.margin
    return {
      ...procedure,
      summary: text(
        `${candidate.name} becomes the leader, and ${leader.name} follows it.`,
        `${candidate.name} 将成为领导者，${leader.name} 将跟随它。`,
      ),
      tolerates: { during: canLose, after: canLose },
      undo: text(`Switch over to ${leader.name} again.`, `再切换回 ${leader.name} 即可。`),
      warnings: request.maxPauseMs === undefined ? warnings : [...warnings, FIXED_BUDGET],
      conditions: [condition, permitted(leader), bystandersRespond(without(followers, candidate))],
    }
  },
}
