/** Transfers leadership. The protocol stops writes, brings the candidate level, and gives up by itself. */
import type { Translations } from '#contract/engines'
import type { Refusal } from '#contract/operations'
import type { NodeObservation } from '#core/observation'
import { CONFIGURATION_GROUP } from '#managed/core/shards'
import { rangesOf } from '#core/observation/slots'
import { stalledLast } from '../../operations/stalled-members'
import { text, type ClusterSnapshot, type Condition, type Procedure } from '../../operations/verb'
import type { DirectPlan } from '../../operations/planner'
import type { Cluster } from '../cluster'
import { mostUpToDateFirst } from '../leadership'
import { transferLeadership } from '../membership'
import { preferredLeadersOf } from '../preferred-leader'
import { hasCaughtUp, highestCommitted } from '../rollout-rules'
import { groupIn, groupsIn } from '../shards/groups'
import { orThrow } from './failures'
import { CONDITION_TIMEOUT_MS, currentLeader, electionTimeoutMs, holdsSoon } from './observed'
import { begin, runOn } from './steps'
import { locking, whyUnavailable, type ManagedVerb, type RunLock, type Target } from './target'

export const TRANSFER_PAUSE_MS = 100

interface Group {
  readonly leaderId: string | null
  /** The voters that hold data. */
  readonly electable: readonly string[]
  /** Of the members that respond. */
  readonly observations: readonly NodeObservation[]
}

/** `id` is undefined for a cluster with one group. */
function groupOf(cluster: Cluster, id: number | undefined): Group {
  const { observations } = cluster.moment()
  if (id !== undefined) {
    const group = groupIn(observations, id)
    return { ...group, electable: group.voters }
  }
  return {
    leaderId: currentLeader(cluster),
    electable: cluster.file.nodes.flatMap(({ nodeId, member }) => (member === 'voter' ? nodeId : [])),
    observations: observations.filter(({ reachability }) => reachability === 'ok'),
  }
}

interface Facts {
  /** Empty for a cluster with one group. */
  readonly groupIds: readonly number[]
  readonly leaderId: string | null
  /** Best first. */
  readonly candidates: readonly string[]
  readonly preferred: readonly string[]
  readonly electionTimeoutMs: number
  readonly isDirect?: true
}

/** Observations call group 0 `configuration`. */
const parseGroup = (group = 'configuration'): number =>
  group === 'configuration' ? CONFIGURATION_GROUP : /^\d+$/.test(group) ? Number(group) : NaN

function inspect(cluster: Cluster, id: number | undefined): Facts {
  const { leaderId, electable, observations } = groupOf(cluster, id)
  const preferred = preferredLeadersOf(cluster)
  const following = observations.filter(
    ({ nodeId, groups }) =>
      nodeId !== leaderId &&
      electable.includes(nodeId) &&
      groups[0]?.leaderId === leaderId &&
      cluster.divergence.lackedBy(nodeId) === undefined,
  )
  const byLog = mostUpToDateFirst(following).map(({ nodeId }) => nodeId)
  return {
    groupIds: id === undefined ? [] : groupsIn(cluster.moment().observations).map((each) => each.id),
    leaderId,
    candidates: [...new Set([...preferred.filter((each) => byLog.includes(each)), ...byLog])],
    preferred,
    electionTimeoutMs: electionTimeoutMs(cluster),
  }
}

function candidateReady(target: Target, id: number | undefined, to: string): Condition<RunLock> {
  const because = (message: Translations) => ({
    message,
    advice: text('Check it and its links, or choose another member.', '请检查该成员及其链路，或选择其他成员。'),
  })
  return {
    code: 'candidate-ready',
    text: text(`${to} may lead, responds and has caught up`, `${to} 可以担任领导者、有响应且已追上进度`),
    timeoutMs: CONDITION_TIMEOUT_MS,
    check: async () => {
      const cluster = target.cluster()
      await cluster.refresh()
      const { electable, observations } = groupOf(cluster, id)
      const candidateIn = (all: readonly NodeObservation[]) => all.find(({ nodeId }) => nodeId === to)
      if (!electable.includes(to))
        return because(text(`${to} is not a voter that holds the data.`, `${to} 不是保存数据的投票成员。`))
      if (candidateIn(observations) === undefined) return because(text(`${to} is not responding.`, `${to} 无响应。`))
      if (cluster.divergence.lackedBy(to) !== undefined)
        return because(text(`${to} holds writes that the others have lost.`, `${to} 持有其他成员已丢失的写入。`))
      const committed = highestCommitted(observations)
      const isLevel = await holdsSoon(cluster, () => {
        const now = groupOf(cluster, id)
        return hasCaughtUp(candidateIn(now.observations), now.leaderId, committed)
      })
      return isLevel
        ? null
        : because(text(`${to} lags, or is cut off from the leader.`, `${to} 存在复制延迟，或与领导者失去联系。`))
    },
  }
}

const TRANSFER = {
  id: 'transfer',
  pausesWrites: true,
  resumesWrites: true,
  isPointOfNoReturn: true,
  isSafePoint: true,
} as const

const ofGroup = (id: number | undefined): Translations =>
  id === undefined ? text('', '') : text(` of group ${id}`, `组 ${id} 的`)

const noCandidate = (message: Translations): Refusal => ({
  code: 'no-candidate',
  message,
  advice: text('Bring back the members that are not responding.', '请先恢复无响应的成员。'),
})

export function directTransfer(cluster: Cluster, to: string | null, group: number | undefined): DirectPlan<Facts> {
  const id = cluster.file.shards === undefined ? undefined : (group ?? CONFIGURATION_GROUP)
  return {
    verb: 'switchover',
    input: { ...(to !== null && { to }), ...(group !== undefined && { group: String(group) }) },
    facts: { ...inspect(cluster, id), isDirect: true },
  }
}

/** For a direct call, the group checks the candidate, or chooses one, and reports the outcome. */
function leftToGroup(
  target: Target,
  snapshot: ClusterSnapshot,
  {
    leaderId,
    to,
    id,
  }: { readonly leaderId: string | null; readonly to: string | null; readonly id: number | undefined },
): Procedure<RunLock> {
  const [{ canLose }, group] = [snapshot.derivation.margin, ofGroup(id)]
  const successor = to === null ? text('the most up-to-date voter', '日志最新的投票成员') : text(to, ` ${to}`)
  return {
    summary: text(
      `Transfers leadership${group.en} to ${successor.en}.`,
      `将${group['zh-CN']}领导权转移给${successor['zh-CN']}。`,
    ),
    ...(to !== null && { candidate: { memberId: to, why: null } }),
    tolerates: { during: canLose, after: canLose },
    pause: { expectedMs: TRANSFER_PAUSE_MS },
    undo: text('Transfer leadership again.', '再次转移领导权。'),
    conditions: [],
    guard: locking(snapshot),
    steps: [
      {
        ...TRANSFER,
        memberId: leaderId,
        title: text('Transfer leadership', '转移领导权'),
        command: `transfer-leadership ${to ?? ''}`.trim(),
        timeoutMs: 60_000,
        send: async () => begin(runOn(target), await transferLeadership(target.cluster(), to, id)),
      },
    ],
  }
}

export function switchover(target: Target): ManagedVerb<Facts> {
  const isSharded = target.cluster().file.shards !== undefined
  const groupIdOf = (group: string | undefined): number | undefined => (isSharded ? parseGroup(group) : undefined)
  return {
    id: 'switchover',
    title: text('Switch over', '主备切换'),
    description: text('Transfers leadership to another member.', '将领导权转移给另一个成员。'),
    risk: 'pauses-writes',
    inputs: { to: 'optional', ...(isSharded && { group: 'optional' }), maxPauseMs: 'optional' },
    whyNot: () => whyUnavailable(target.cluster(), 'transfer-leadership'),
    inspect: (_context, _snapshot, { group }) => Promise.resolve(inspect(target.cluster(), groupIdOf(group))),
    plan: (
      snapshot,
      request,
      { groupIds, leaderId, candidates, preferred, electionTimeoutMs: timeoutMs, isDirect },
    ) => {
      const id = groupIdOf(request.group)
      if (isDirect) return leftToGroup(target, snapshot, { leaderId, to: request.to ?? null, id })
      if (id !== undefined && !groupIds.includes(id))
        return {
          code: 'bad-argument',
          message: text(`There is no group ${request.group}.`, `没有组 ${request.group}。`),
          advice: text(`Its groups: ${rangesOf(groupIds)}.`, `现有的组：${rangesOf(groupIds)}。`),
        }
      if (leaderId === null) return noCandidate(text('There is no leader to hand over.', '当前没有可移交的领导者。'))
      const to =
        request.to ??
        stalledLast(
          snapshot.moment,
          candidates.map((each) => ({ id: each })),
        )[0]?.id
      if (to === undefined) return noCandidate(text('No other voter can take over.', '没有其他投票成员可以接任。'))
      if (to === leaderId)
        return {
          code: 'no-candidate',
          message: text(`${to} is already the leader.`, `${to} 已经是领导者。`),
          advice: text('Choose another member.', '请选择其他成员。'),
        }
      const why = preferred.includes(to)
        ? text('It is the first preferred leader that can take over.', '它是可以接任的首选领导者。')
        : text('No other voter has a more recent log.', '没有其他投票成员的日志比它更新。')
      const group = ofGroup(id)
      const { canLose } = snapshot.derivation.margin
      return {
        summary: text(
          `Transfers leadership${group.en} from ${leaderId} to ${to}.`,
          `将${group['zh-CN']}领导权从 ${leaderId} 转移给 ${to}。`,
        ),
        candidate: { memberId: to, why: request.to === undefined ? why : null },
        tolerates: { during: canLose, after: canLose },
        pause: { expectedMs: TRANSFER_PAUSE_MS },
        undo: text(`Switch over to ${leaderId}.`, `再切换回 ${leaderId}。`),
        warnings: [
          (preferred[0] ?? to) !== to &&
            text(
              `${preferred[0]} is the preferred leader, so it leads again after a start or a rolling restart.`,
              `${preferred[0]} 是首选领导者，集群启动或滚动重启后它会重新领导。`,
            ),
          (request.maxPauseMs ?? Infinity) < timeoutMs &&
            text(
              `A transfer cannot be recalled. If it stalls, writes pause for an election timeout, about ${timeoutMs} ms.`,
              `转移发出后无法撤回。如果停滞，写入会暂停一个选举超时，约 ${timeoutMs} ms。`,
            ),
        ].filter((each) => each !== false),
        conditions: [candidateReady(target, id, to)],
        guard: locking(snapshot),
        steps: [
          {
            ...TRANSFER,
            memberId: leaderId,
            title: text(`Transfer leadership to ${to}`, `将领导权转移给 ${to}`),
            command: `transfer-leadership ${to}`,
            timeoutMs: 20_000,
            advice: text('Check which member leads, then plan it again.', '请查看当前的领导者，然后重新生成计划。'),
            // Members report a change of their role by themselves, so no poll waits for a bystander.
            isDone: () => Promise.resolve(groupOf(target.cluster(), id).leaderId === to),
            send: async () => void orThrow(await transferLeadership(target.cluster(), to, id)),
          },
        ],
      }
    },
  }
}
