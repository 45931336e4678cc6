/** The verb `switchover`: the leader of the meta group, a stream or a consumer steps down, and NATS elects another. */
import type { Refusal } from '#contract/operations'
import { bySurface, listFirstNames, remedy, t } from '#core/base'
import { knownOr } from '#core/observation'
import {
  memberName,
  OperationError,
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
      message: matches.length > 1 ? t`Several groups are called ${given}.` : t`There is no group named ${given}.`,
      advice: t`Specify a group with ${remedy.flag('--group')}: ${choices}.`,
    }
  }
  const own = reports.filter(({ groupId }) => groupId === name.id)
  const [led, another] = own.filter(({ role }) => role === 'leader')
  const leaderId = led && another === undefined ? knownOr(led.leaderId, null) : null
  if (led === undefined || leaderId === null)
    return {
      code: 'no-candidate',
      message: t`${name.id} does not have exactly one responding leader.`,
      advice: t`Wait for the election, or bring a majority of the group’s servers back.`,
    }
  if (led.peers.length === 0)
    return { code: 'no-candidate', message: t`${name.id} has only one replica.`, advice: t`Add more replicas first.` }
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
      message: t`Before version ${PREFERRED_MIN_VERSION}, NATS chooses the successor itself.`,
      advice: bySurface(t`Omit --to.`, t`Choose “Best candidate”.`),
    }
  if (group.followers.includes(preferred)) return { ...group, preferred }
  return {
    code: 'no-candidate',
    message:
      preferred === leader ? t`${leader} is already the leader of ${id}.` : t`${preferred} has no replica of ${id}.`,
    advice: t`Choose one of ${followers} with ${remedy.flag('--to')}.`,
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
    title: t`Make ${group.leader} step down`,
    command: `PUB ${group.subject} ${bodyOf(group)}`.trim(),
    pausesWrites: true,
    resumesWrites: true,
    isPointOfNoReturn: true,
    advice: t`Check the group. If ${group.leader} was elected again, make a new plan.`,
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
    title: t`Confirm the new leader`,
    command: '',
    isSafePoint: true,
    async isDone(context) {
      const successor = await successorOf(context, group)
      if (successor !== null && successor !== (group.preferred ?? successor))
        throw new OperationError({
          message: t`NATS elected ${successor}, not ${String(group.preferred)}.`,
          advice: t`The group has a leader. To change the leader, make a new plan.`,
        })
      if (successor !== null) context.report(t`${successor} is now the leader of ${group.id}.`)
      return successor !== null
    },
  },
]

const WARNINGS = {
  meta: t`During the election, no stream or consumer can be created or changed. Messages keep flowing.`,
  other: t`Requests sent during the election will fail, and clients must retry them. A message that is published without waiting for its acknowledgement may not be stored.`,
  budget: t`NATS cannot end the write pause early: it will last until a leader is elected, regardless of ${remedy.flag('--max-pause')}.`,
}

export const SWITCHOVER: Verb<NatsControl> = {
  id: 'switchover',
  title: t`Switch over`,
  description: t`Makes the leader of the meta group, a stream or a consumer step down. NATS chooses its successor, unless you name one.`,
  risk: 'pauses-writes',
  inputs: { to: 'optional', group: 'optional', maxPauseMs: 'optional' },
  whyNot: ({ moment }) => (moment.expected.length > 1 ? null : { message: t`There is only one server.` }),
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
          ? t`${leader} transfers leadership of ${id} to ${group.preferred}.`
          : t`${leader} steps down as the leader of ${id}, and NATS elects one of ${followers}.`,
      tolerates: { during: canLose, after: canLose },
      pause: { expectedMs: EXPECTED_PAUSE_MS },
      undo: t`No undo is needed. If you switch over again, any replica may be elected.`,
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
