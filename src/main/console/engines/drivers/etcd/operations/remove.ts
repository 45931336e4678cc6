/** The verb `remove`. A leader hands over first: its removal would stop writes until an election. */
import type { Refusal } from '#contract/operations'
import { text, type Procedure, type Verb } from '#console/operations/verb'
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
      title: text(`Remove ${member.name}`, `移除 ${member.name}`),
      command: `etcdctl member remove ${member.id}`,
      isPointOfNoReturn: true,
      send: (context) => changeMembership(context, rest, 'memberRemove', { ID: decimalId(member.id) }),
      isDone: async (context) => isGone(await listMembers(context, rest)),
    },
    {
      id: 'forget',
      memberId: null,
      title: text(`Wait until no voter lists ${member.name}`, `等待所有投票成员不再列出 ${member.name}`),
      command: '',
      isDone: async (context) =>
        (await Promise.all(witnesses.map(({ id }) => context.control(id).members()))).every(isGone),
    },
  ]
}

export const REMOVE: Verb<EtcdControl, Ranking> = {
  id: 'remove',
  title: text('Remove member', '移除成员'),
  description: text(
    'Removes a member from the cluster. A leader hands over first.',
    '从集群中移除一个成员。领导者会先移交领导权。',
  ),
  risk: 'pauses-writes',
  inputs: { member: 'required' },
  inspect: rankVoters,
  plan(cluster, request, ranking): Procedure<EtcdControl> | Refusal {
    const [member, leader] = [memberOf(cluster, request.member), leaderOf(cluster)]
    const [{ name }, rest] = [member, without(votersOf(cluster), member)]
    const successor = bestOf(rest, ranking)
    if (successor === undefined)
      return noCandidate(
        text(`${name} is the only voter.`, `${name} 是唯一的投票成员。`),
        text('Add another first.', '请先添加另一个成员。'),
      )
    if (leader === undefined) return LEADERLESS
    const relief = member.id === leader.id ? handOver(cluster, request, leader, successor) : null
    const bystanders = without(rest, relief === null ? leader : successor)
    const majorityRemains = {
      code: 'majority-remains',
      text: text('A majority of the remaining voters is caught up', '剩余投票成员中的多数已追上'),
      timeoutMs: CHECK_TIMEOUT_MS,
      check: (context) => whyTooFew(context, rest, majorityOf(rest.length)),
    } satisfies EtcdCondition
    const after = toleratedBy(rest.length, rest.filter(({ id }) => ranking.includes(id)).length)
    const fragile = text('Afterwards the cluster tolerates no failure.', '此后集群将无法容忍任何故障。')
    const exits = text(
      `The process of ${name} exits, and cannot rejoin with its data. Disable its service, and take its address out of the clients.`,
      `${name} 的进程将退出，且无法带着原有数据重新加入。请停用其服务，并从客户端配置中删除它的地址。`,
    )
    return {
      ...(relief && { candidate: relief.candidate, pause: relief.pause }),
      summary: relief
        ? text(
            `${name} hands over to ${successor.name}, and is removed.`,
            `${name} 将移交给 ${successor.name}，随后被移除。`,
          )
        : text(`${name} is removed.`, `将移除 ${name}。`),
      risk: relief ? 'pauses-writes' : 'none',
      tolerates: { during: after, after },
      undo: text(
        'It cannot be undone. To bring the host back, empty its data directory, and add it as a new member.',
        '无法撤销。如需让该主机重新加入，请清空其数据目录，再将其作为新成员添加。',
      ),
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
