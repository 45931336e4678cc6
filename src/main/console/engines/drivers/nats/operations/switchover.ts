/** The verb `switchover`: the leader of the meta group, a stream or a consumer steps down, and NATS elects another. */
import type { Refusal } from '#contract/operations'
import { listFirstNames } from '#core/base'
import { knownOr } from '#core/observation'
import {
  memberName,
  OperationError,
  text,
  type ClusterSnapshot,
  type Procedure,
  type Step,
  type Verb,
} from '#console/operations/verb'
import { memberIdFromName } from '#console/engines/polling/membership'
import { isVersionAtLeast } from '#console/engines/versions'
import { META } from '../raft-groups'
import {
  conditionsOf,
  controlOf,
  explainRejection,
  viewOf,
  whyNotReady,
  type Group,
  type NatsContext,
} from './conditions'
import type { NatsControl } from './control'
import { matchGroups, parseGroupId } from './group-name'

const EXPECTED_PAUSE_MS = 500
const PREFERRED_MIN_VERSION = '2.11'

function selectGroup(cluster: ClusterSnapshot, given: string): Group | Refusal {
  const reports = cluster.moment.observations.flatMap(({ groups }) => groups)
  const ids = [...new Set(reports.map(({ groupId }) => groupId))]
  const matches = matchGroups(ids, given)
  const name = matches.length === 1 ? parseGroupId(matches[0] ?? '') : null
  if (name === null) {
    const choices = listFirstNames(matches.length > 1 ? matches : ids)
    return {
      code: 'bad-argument',
      message:
        matches.length > 1
          ? text(`Several groups are called ${given}.`, `有多个组名为 ${given}。`)
          : text(`There is no group ${given}.`, `没有组 ${given}。`),
      advice: text(`Name one with --group: ${choices}.`, `请用 --group 指定其中之一：${choices}。`),
    }
  }
  const own = reports.filter(({ groupId }) => groupId === name.id)
  const [led, another] = own.filter(({ role }) => role === 'leader')
  const leaderId = led && another === undefined ? knownOr(led.leaderId, null) : null
  if (led === undefined || leaderId === null)
    return {
      code: 'no-candidate',
      message: text(`${name.id} has no single leader that responds.`, `${name.id} 没有唯一且有响应的领导者。`),
      advice: text(
        'Wait for the election, or bring a majority of its servers back.',
        '请等待选举完成，或恢复其多数服务器。',
      ),
    }
  if (led.peers.length === 0)
    return {
      code: 'no-candidate',
      message: text(`${name.id} has only one replica.`, `${name.id} 只有一个副本。`),
      advice: text('Give it more replicas first.', '请先为它增加副本。'),
    }
  return {
    ...name,
    leader: memberName(cluster, leaderId),
    followers: led.peers.map((peer) => peer.name ?? peer.id),
    unfit: own
      .flatMap(({ ineligible = [] }) => ineligible)
      .flatMap(({ memberId, reason, setting }) =>
        memberId !== leaderId && ['unhealthy', 'diverged', 'replay-stopped'].includes(reason)
          ? `${memberName(cluster, memberId)} (${setting})`
          : [],
      ),
    hasNamesake: ids.some((id) => id !== name.id && parseGroupId(id)?.subject === name.subject),
  }
}

function withPreferred(cluster: ClusterSnapshot, group: Group, memberId: string): Group | Refusal {
  const [preferred, { id, leader }, followers] = [memberName(cluster, memberId), group, group.followers.join(', ')]
  const { version = '' } = cluster.moment.observations.find(({ nodeId }) => nodeId === memberIdFromName(leader)) ?? {}
  if (!isVersionAtLeast(knownOr(version, ''), PREFERRED_MIN_VERSION))
    return {
      code: 'bad-argument',
      message: text(
        `Before ${PREFERRED_MIN_VERSION}, NATS chooses the successor itself.`,
        `${PREFERRED_MIN_VERSION} 之前的 NATS 只能自行选择继任者。`,
      ),
      advice: text('Leave out --to.', '请省略 --to。'),
    }
  if (group.followers.includes(preferred)) return { ...group, preferred }
  return {
    code: 'no-candidate',
    message:
      preferred === leader
        ? text(`${leader} already leads ${id}.`, `${leader} 已经是 ${id} 的领导者。`)
        : text(`${preferred} has no replica of ${id}.`, `${preferred} 上没有 ${id} 的副本。`),
    advice: text(`Choose one of ${followers} with --to.`, `请用 --to 从 ${followers} 中选择。`),
  }
}

const bodyOf = ({ preferred }: Group): string =>
  preferred === undefined ? '' : JSON.stringify({ placement: { preferred } })

/** Returns the follower that has taken over, or null. The others are asked only if the old leader does not respond. */
async function successorOf(context: NatsContext, group: Group): Promise<string | null> {
  const { leader, followers } = group
  const named = await viewOf(context, leader, group).then(
    (view) => followers.filter((name) => name === view?.leader),
    () => followers,
  )
  const views = await Promise.all(named.map((name) => viewOf(context, name, group).catch(() => undefined)))
  return named.find((name, i) => views[i]?.leader === name) ?? null
}

const stepsOf = (group: Group): Step<NatsControl>[] => [
  {
    id: 'step-down',
    memberId: memberIdFromName(group.leader),
    title: text(`Make ${group.leader} step down`, `让 ${group.leader} 卸任`),
    command: `PUB ${group.subject} ${bodyOf(group)}`.trim(),
    pausesWrites: true,
    resumesWrites: true,
    isPointOfNoReturn: true,
    advice: text(
      `Check the group. If ${group.leader} was elected again, make a new plan.`,
      `请检查该组。如果 ${group.leader} 再次当选，请重新生成计划。`,
    ),
    async send(context) {
      const control = controlOf(context, group.leader)
      const reply = await control.request(group.subject, bodyOf(group))
      if (reply === null || reply.error)
        throw new OperationError(explainRejection(group, control.user, reply), { hadNoEffect: true })
    },
    isDone: async (context) => (await successorOf(context, group)) !== null,
  },
  {
    id: 'settle',
    memberId: null,
    title: text('Confirm the new leader', '确认新的领导者'),
    command: '',
    isSafePoint: true,
    async isDone(context) {
      const successor = await successorOf(context, group)
      if (successor !== null && successor !== (group.preferred ?? successor))
        throw new OperationError({
          message: text(
            `NATS elected ${successor}, not ${group.preferred}.`,
            `NATS 选出的是 ${successor}，而不是 ${group.preferred}。`,
          ),
          advice: text(
            'The group has a leader. To move it, make a new plan.',
            '该组已有领导者。如需迁移，请重新生成计划。',
          ),
        })
      if (successor !== null)
        context.report(text(`${successor} leads ${group.id}.`, `${successor} 现在是 ${group.id} 的领导者。`))
      return successor !== null
    },
  },
]

const WARNINGS = {
  meta: text(
    'Meanwhile no stream or consumer can be created or changed. Messages keep flowing.',
    '在此期间无法创建或修改流和消费者，消息收发不受影响。',
  ),
  other: text(
    'Requests during the election fail, and clients must retry them. A message that is published without waiting for its acknowledgement may not be stored.',
    '选举期间的请求会失败，客户端需要重试。发布后不等待确认的消息可能不会被存储。',
  ),
  budget: text(
    'NATS cannot end the pause early: it lasts until a leader is elected, whatever --max-pause says.',
    'NATS 无法提前结束暂停：无论 --max-pause 如何设置，暂停都会持续到选出领导者为止。',
  ),
}

export const SWITCHOVER: Verb<NatsControl> = {
  id: 'switchover',
  title: text('Switch over', '主备切换'),
  description: text(
    'Makes the leader of the meta group, a stream or a consumer step down. NATS chooses its successor, unless you name one.',
    '让元数据组、某个流或某个消费者的领导者卸任。若未指定继任者，则由 NATS 选出。',
  ),
  risk: 'pauses-writes',
  inputs: { to: 'optional', group: 'optional', maxPauseMs: 'optional' },
  whyNot: ({ moment }) =>
    moment.expected.length > 1 ? null : { message: text('There is only one server.', '只有一台服务器。') },
  plan(cluster, request): Procedure<NatsControl> | Refusal {
    const selected = selectGroup(cluster, request.group ?? META)
    const group =
      'code' in selected || request.to === undefined ? selected : withPreferred(cluster, selected, request.to)
    if ('code' in group) return group
    const [{ id, leader }, followers, { canLose }] = [group, group.followers.join(', '), cluster.derivation.margin]
    return {
      ...(request.to !== undefined && { candidate: { memberId: request.to, why: null } }),
      summary:
        group.preferred !== undefined
          ? text(
              `${leader} hands ${id} over to ${group.preferred}.`,
              `${leader} 将把 ${id} 的领导权移交给 ${group.preferred}。`,
            )
          : text(
              `${leader} steps down as the leader of ${id}, and NATS elects one of ${followers}.`,
              `${leader} 将卸任 ${id} 的领导者，NATS 将从 ${followers} 中选出继任者。`,
            ),
      tolerates: { during: canLose, after: canLose },
      pause: { expectedMs: EXPECTED_PAUSE_MS },
      undo: text(
        'None is needed. A further switchover may elect any replica.',
        '无需撤销。再次切换可能选出任意一个副本。',
      ),
      warnings: [
        id === META ? WARNINGS.meta : WARNINGS.other,
        ...(request.maxPauseMs === undefined ? [] : [WARNINGS.budget]),
      ],
      conditions: conditionsOf(group),
      steps: stepsOf(group),
      guard: async (context, step) => (step.id === 'step-down' ? whyNotReady(context, group) : null),
    }
  },
}
