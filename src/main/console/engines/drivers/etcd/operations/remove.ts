/** The verb `remove`. A leader hands over first: its removal would stop writes until an election. */
import type { Refusal } from '#contract/operations'
import { t } from '#core/base'
import type { Procedure, Verb } from '#console/operations/verb'
import { decimalId, type EtcdMember } from '../protocol'
import type { EtcdControl } from './control'
import {
  awaited,
  bestOf,
  bystandersRespond,
  changeMembership,
  CHECK_TIMEOUT_MS,
  LEADERLESS,
  leaderOf,
  listMembers,
  majorityOf,
  memberOf,
  noCandidate,
  permitted,
  rankVoters,
  toleratedBy,
  votersOf,
  whyLeading,
  whyTooFew,
  without,
  type EtcdCondition,
  type EtcdStep,
  type Member,
  type Ranking,
} from './members'
import { handOver } from './switchover'

function removalSteps(member: Member, rest: readonly Member[], witnesses: readonly Member[]): EtcdStep[] {
  const isGone = (list: readonly EtcdMember[]): boolean => list.every(({ ID }) => ID !== member.id)
  return [
    {
      id: 'remove',
      memberId: member.id,
      title: t`Remove ${member.name}`,
      command: `etcdctl member remove ${member.id}`,
      isPointOfNoReturn: true,
      blocksMember: true,
      send: (context) => changeMembership(context, rest, 'memberRemove', { ID: decimalId(member.id) }),
      isDone: async (context) => isGone(await listMembers(context, rest)),
    },
    {
      id: 'forget',
      memberId: null,
      title: t`Wait until ${member.name} is gone from every voter’s member list`,
      command: '',
      isDone: async (context) =>
        (await Promise.all(witnesses.map(({ id }) => context.control(id).members()))).every(isGone),
    },
  ]
}

export const REMOVE: Verb<EtcdControl, Ranking> = {
  id: 'remove',
  title: t`Remove member`,
  description: t`Removes a member from the cluster. If it is the leader, leadership is transferred first.`,
  risk: 'pauses-writes',
  inputs: { member: 'required' },
  inspect: rankVoters,
  plan(cluster, request, ranking): Procedure<EtcdControl> | Refusal {
    const [member, leader] = [memberOf(cluster, request.member), leaderOf(cluster)]
    const [{ name }, rest] = [member, without(votersOf(cluster), member)]
    const successor = bestOf(rest, ranking)
    if (successor === undefined) return noCandidate(t`${name} is the only voter.`, t`Add another voter first.`)
    if (leader === undefined) return LEADERLESS
    const relief = member.id === leader.id ? handOver(cluster, request, leader, successor) : null
    const bystanders = without(rest, relief === null ? leader : successor)
    const majorityRemains = {
      code: 'majority-remains',
      text: t`A majority of the remaining voters is caught up`,
      timeoutMs: CHECK_TIMEOUT_MS,
      check: (context) => whyTooFew(context, rest, majorityOf(rest.length)),
    } satisfies EtcdCondition
    const after = toleratedBy(rest.length, rest.filter(({ id }) => ranking.includes(id)).length)
    const fragile = t`After the removal, the cluster will not be able to tolerate any failure.`
    const exits = t`${name} will exit, and cannot rejoin with its existing data. Disable its service, and remove its address from your clients.`
    return {
      ...(relief && { candidate: relief.candidate, pause: relief.pause }),
      summary: relief ? t`Switch over to ${successor.name}, and remove ${name}.` : t`Remove ${name}.`,
      risk: relief ? 'pauses-writes' : 'none',
      tolerates: { during: after, after },
      undo: t`The removal cannot be undone. To bring the host back, empty its data directory, and add it as a new member.`,
      warnings: [...(relief?.warnings ?? []), exits, ...(member.voter && after === 0 ? [fragile] : [])],
      conditions: [
        ...(relief ? [relief.condition] : []),
        majorityRemains,
        permitted(leader),
        bystandersRespond(bystanders),
      ],
      steps: [...(relief?.steps ?? []), ...removalSteps(member, rest, awaited(bystanders, request))],
      guard: async (context, step) =>
        step.id === 'remove'
          ? ((relief && (await whyLeading(context, member))) ?? majorityRemains.check(context))
          : (relief?.guard(context, step) ?? null),
    }
  },
}
