/** The verb `switchover`, and the hand-over with which other verbs relieve the leader. Raft itself loses no write. */
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { bySurface, present, remedy, t } from '#core/base'
import {
  OperationError,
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
  message: t`Another member has replaced ${name} as the leader.`,
  advice: t`Check the cluster, and make a new plan.`,
})

const transfer = (leader: Member, candidate: Member): EtcdStep => ({
  id: 'transfer',
  memberId: leader.id,
  title: t`Transfer the leadership to ${candidate.name}`,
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
      const message = t`${candidate.name} did not take over, and ${leader.name} is still the leader.`
      const advice = t`Check the candidate’s log, or choose another member.`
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
  const why = t`${candidate.name} was the first voting follower to confirm that it is caught up.`
  return {
    candidate: { memberId: candidate.id, why: request.to === undefined ? why : null },
    pause: { expectedMs: EXPECTED_PAUSE_MS },
    warnings: [t`Any write that arrives during the transfer will fail or time out, and the client must retry it.`],
    condition: {
      code: 'candidate-ready',
      text: t`${candidate.name} is a voter, and has applied all committed entries`,
      timeoutMs: CHECK_TIMEOUT_MS,
      check: (context) =>
        candidate.voter
          ? whyBehind(context, candidate)
          : {
              message: t`${candidate.name} is a learner, and cannot lead.`,
              advice: t`Promote the learner first, or choose a voter with ${remedy.flag('--to')}.`,
            },
    },
    steps: [
      catchUp(candidate),
      transfer(leader, candidate),
      {
        id: 'settle',
        memberId: null,
        title: t`Wait until the others follow ${candidate.name}`,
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

const FIXED_BUDGET = t`etcd cannot end the pause early: if the transfer fails, writes will pause for one election timeout, regardless of ${remedy.flag('--max-pause')}.`

export const SWITCHOVER: Verb<EtcdControl, Ranking> = {
  id: 'switchover',
  title: t`Switch over`,
  description: t`Makes another voter the leader, without losing any writes.`,
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
  whyNot: (cluster) =>
    votersOf(cluster).length > 1
      ? null
      : { message: t`There is only one voter.`, advice: t.context('etcd')`Add another voter first.` },
  inspect: async (context, cluster, { to }) => (to === undefined ? rankVoters(context, cluster) : []),
  plan(cluster, request, ranking): Procedure<EtcdControl> | Refusal {
    const leader = leaderOf(cluster)
    if (leader === undefined) return LEADERLESS
    if (request.to === leader.id)
      return noCandidate(
        t`${leader.name} is already the leader.`,
        bySurface(
          t`Choose a follower with ${remedy.flag('--to')}, or omit that option.`,
          t`Under “Hand over to”, choose a follower or “Best candidate”.`,
        ),
      )
    const followers = without(votersOf(cluster), leader)
    const chosen = cluster.moment.expected.find(({ id }) => id === request.to) ?? bestOf(followers, ranking)
    const candidate = present(chosen, 'there are two voters')
    const { condition, warnings, ...procedure } = handOver(cluster, request, leader, candidate)
    const { canLose } = cluster.derivation.margin
    return {
      ...procedure,
      summary: t`${candidate.name} becomes the leader, and ${leader.name} follows it.`,
      tolerates: { during: canLose, after: canLose },
      undo: t`Switch back to ${leader.name}.`,
      warnings: request.maxPauseMs === undefined ? warnings : [...warnings, FIXED_BUDGET],
      conditions: [condition, permitted(leader), bystandersRespond(without(followers, candidate))],
    }
  },
}
