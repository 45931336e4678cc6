/**
 * Restarts members one at a time, the leader last. A restarted member runs this console's program, so it is upgraded.
 */
import type { Translations } from '#contract/engines'
import type { Explanation } from '#contract/plans'
import { hasConfigurationGroup, supported } from '#managed/core/protocols'
import { AGENT_LIMITS } from '#contract/agent'
import type { DirectPlan } from '../../operations/planner'
import { inTurn, RESTART_VERB, type MemberRestart } from '../../operations/restart/rolling'
import { text, type ClusterSnapshot, type Condition, type Procedure, type Step } from '../../operations/verb'
import type { Cluster } from '../cluster'
import { MANAGED_LIMITS } from '../limits'
import { preferredLeadersOf, transferToPreferredLeader } from '../preferred-leader'
import { checkNotNewer } from '../upgrade'
import { isVoter, leaderLast } from '../rollout-rules'
import { listOf, whyFailed } from './failures'
import { CONDITION_TIMEOUT_MS, electionTimeoutMs, holdsSoon, isResponding, statusOf } from './observed'
import { TRANSFER_PAUSE_MS } from './switchover'
import { restartSteps, type Rollout } from './restart-steps'
import { begin, runOn } from './steps'
import { locking, whyUnavailable, type ManagedVerb, type RunLock, type Target } from './target'

/** How long a member's turn waits for the others to be able to spare it. */
const SPARE_TIMEOUT_MS = 20_000

export interface RestartFacts {
  /** In the order of their restarts. */
  readonly nodeIds: readonly string[]
  /** Those that hand over first. */
  readonly leading: readonly string[]
  /** The one member of the plan, if it does not respond: its restart then costs no vote. */
  readonly down: string | null
  readonly outdated: readonly string[]
  /** Null if writes do not pause. */
  readonly pauseMs: number | null
  readonly hasPreferredLeader: boolean
  readonly rollout?: Rollout
}

export function inspectRestart(cluster: Cluster, nodeIds: readonly string[]): RestartFacts {
  const statuses = nodeIds.map((nodeId) => ({ nodeId, ...statusOf(cluster, nodeId)() }))
  const leaders = statuses.flatMap(({ nodeId, leads }) => (leads ? nodeId : []))
  const canTransfer = supported(cluster.protocol, 'transfer-leadership').ok
  // These wait until the others have noticed that the member is gone.
  const waitsForTimeout = hasConfigurationGroup(cluster.protocol) || (leaders.length > 0 && !canTransfer)
  const [first = '', second] = nodeIds
  return {
    nodeIds: leaderLast(nodeIds, statuses.find(({ comesLast }) => comesLast)?.nodeId ?? null),
    // A member of a sharded cluster gains groups while the others restart.
    leading: !canTransfer ? [] : cluster.file.shards === undefined || second === undefined ? leaders : nodeIds,
    down: second === undefined && !isResponding(cluster, first) ? first : null,
    outdated: cluster.upgradeCandidates.filter((each) => nodeIds.includes(each)),
    pauseMs: waitsForTimeout ? 2 * electionTimeoutMs(cluster) : leaders.length > 0 ? TRANSFER_PAUSE_MS : null,
    hasPreferredLeader: leaders.length > 0 && preferredLeadersOf(cluster).length > 0,
  }
}

const BRING_BACK = text('Bring back the members that are not responding.', '请先恢复无响应的成员。')

/** Polls until the members can be restarted, each on its own, without a loss of quorum. */
async function whyNotSpared(
  cluster: Cluster,
  nodeIds: readonly string[],
  { down }: RestartFacts,
  timeoutMs?: number,
): Promise<Explanation | null> {
  const isSpared = (nodeId: string): boolean =>
    statusOf(cluster, nodeId)().isSpared ||
    (nodeId === down && !isResponding(cluster, nodeId)) ||
    ['stopped', 'killed', 'failed'].includes(cluster.node(nodeId)?.state ?? '')
  if (await holdsSoon(cluster, () => nodeIds.every(isSpared), timeoutMs)) return null
  const names = listOf(nodeIds.filter((each) => !isSpared(each)))
  const isComplete = cluster.file.nodes.every(({ nodeId }) => isResponding(cluster, nodeId))
  return {
    message: text(`Writes would stop during a restart of ${names.en}.`, `重启 ${names['zh-CN']} 期间写入会停止。`),
    advice: isComplete
      ? text(
          'Heal cut links or add a voter. Or stop the cluster and start it again.',
          '请恢复被切断的链路或添加投票成员；也可以停止集群后再启动。',
        )
      : BRING_BACK,
  }
}

function conditionsOf(target: Target, facts: RestartFacts): Condition<RunLock>[] {
  const { nodeIds, down } = facts
  return [
    {
      code: 'members-ready',
      text: text('Each member to restart can start and catch up', '每个待重启的成员都能启动并追上进度'),
      timeoutMs: CONDITION_TIMEOUT_MS,
      check: async () => {
        const cluster = target.cluster()
        const damaged = nodeIds.find((each) => cluster.node(each)?.state === 'damaged')
        if (damaged !== undefined)
          return {
            message: text(`The log of ${damaged} is damaged.`, `${damaged} 的日志已损坏。`),
            advice: text('Rebuild it.', '请重建该成员。'),
          }
        const unknown = cluster.unknownStateError(nodeIds)
        if (unknown !== null) throw new Error(unknown.error.message)
        const statuses = nodeIds.flatMap((nodeId) =>
          nodeId === down ? [] : { nodeId, now: statusOf(cluster, nodeId) },
        )
        const behind = (): string[] => statuses.flatMap(({ nodeId, now }) => (now().isCaughtUp() ? [] : nodeId))
        if (await holdsSoon(cluster, () => behind().length === 0)) return whyFailed(checkNotNewer(cluster))
        const names = listOf(behind())
        return {
          message: text(`Not responding or not caught up: ${names.en}.`, `无响应或未追上进度：${names['zh-CN']}。`),
          advice: text('Check its process and its links.', '请检查其进程和链路。'),
        }
      },
    },
    {
      code: 'keeps-quorum',
      text: text('A quorum remains during each restart', '每次重启期间仍满足法定人数'),
      timeoutMs: CONDITION_TIMEOUT_MS,
      check: () => whyNotSpared(target.cluster(), nodeIds, facts),
    },
  ]
}

function restartOf(target: Target, nodeId: string, facts: RestartFacts): MemberRestart<RunLock> {
  const { rollout, leading } = facts
  return {
    steps: restartSteps(target, nodeId, { rollout, handsOver: leading.includes(nodeId) }),
    guard: async (_context, { stopsMember, pausesWrites }) =>
      (stopsMember ?? pausesWrites) ? whyNotSpared(target.cluster(), [nodeId], facts, SPARE_TIMEOUT_MS) : null,
  }
}

export function restartProcedure(
  target: Target,
  snapshot: ClusterSnapshot,
  facts: RestartFacts,
  summary: Translations,
): Procedure<RunLock> {
  const { nodeIds, down, pauseMs, hasPreferredLeader, rollout } = facts
  const { canLose } = snapshot.derivation.margin
  const costsVote = nodeIds.some((each) => each !== down && isVoter(snapshot.derivation, each))
  const { steps, guard } = inTurn(nodeIds.map((each) => restartOf(target, each, facts)))
  const preferredLeaderStep: Step<RunLock> = {
    id: 'preferred-leader',
    memberId: null,
    title: text('Return leadership to the preferred member', '将领导权交还给首选成员'),
    command: 'transfer-leadership',
    timeoutMs: MANAGED_LIMITS.preferredLeadTimeoutMs + 2 * AGENT_LIMITS.controlTimeoutMs,
    send: () => transferToPreferredLeader(target.cluster()),
  }
  return {
    summary,
    risk: pauseMs === null ? 'none' : 'pauses-writes',
    tolerates: { during: canLose === null ? null : canLose - Number(costsVote), after: down === null ? canLose : null },
    ...(pauseMs !== null && { pause: { expectedMs: pauseMs } }),
    undo: text(
      'A restart cannot be undone. A cancelled run stops after the current member.',
      '重启无法撤销。取消后，操作会在当前成员完成后停止。',
    ),
    ...(rollout && { isPersistent: true }),
    conditions: conditionsOf(target, facts),
    guard: async (context, step) => (await locking(snapshot)(context)) ?? guard(context, step),
    steps: [...steps, ...(hasPreferredLeader ? [preferredLeaderStep] : [])],
  }
}

export const restart = (target: Target): ManagedVerb<RestartFacts> => ({
  ...RESTART_VERB,
  description: text(
    'Restarts one member, or all in turn with the leader last.',
    '重启一个成员，或依次重启全部成员（领导者最后）。',
  ),
  whyNot: () => whyUnavailable(target.cluster()),
  inspect: (_context, { moment }, { member }) =>
    Promise.resolve(
      inspectRestart(target.cluster(), member === undefined ? moment.expected.map(({ id }) => id) : [member]),
    ),
  plan: (snapshot, _request, facts) => {
    const [names, outdated] = [listOf(facts.nodeIds), listOf(facts.outdated)]
    const upgrades = text(
      `This also upgrades ${outdated.en} to the binary of this console.`,
      `这也会将 ${outdated['zh-CN']} 升级到此控制台的可执行文件。`,
    )
    return {
      ...restartProcedure(target, snapshot, facts, text(`Restarts ${names.en}.`, `重启 ${names['zh-CN']}。`)),
      warnings: facts.outdated.length > 0 ? [upgrades] : [],
    }
  },
})

export const upgrade = (target: Target): ManagedVerb<RestartFacts> => ({
  id: 'upgrade',
  title: text('Upgrade', '升级'),
  description: text(
    'Restarts, in turn, the members that run an older binary than this console.',
    '依次重启可执行文件比此控制台旧的成员。',
  ),
  risk: 'pauses-writes',
  inputs: { maxPauseMs: 'optional' },
  whyNot: () => {
    const cluster = target.cluster()
    const whyNot = whyUnavailable(cluster) ?? whyFailed(checkNotNewer(cluster))
    if (whyNot !== null || cluster.upgradeCandidates.length > 0) return whyNot
    const unknown = cluster.unknownStateError()
    return unknown === null
      ? { message: text('No member runs an older binary.', '没有成员在运行旧的可执行文件。') }
      : whyFailed(unknown)
  },
  inspect: () => Promise.resolve(inspectRestart(target.cluster(), target.cluster().upgradeCandidates)),
  plan: (snapshot, _request, facts) => {
    const names = listOf(facts.nodeIds)
    const procedure = restartProcedure(
      target,
      snapshot,
      facts,
      text(`Upgrades ${names.en}.`, `升级 ${names['zh-CN']}。`),
    )
    const check: Step<RunLock> = {
      id: 'check',
      memberId: null,
      title: text('Check that no member runs a newer binary', '确认没有成员在运行更新的可执行文件'),
      command: '',
      send: async () => {
        begin(runOn(target), checkNotNewer(target.cluster()))
        target.events.upgrade()
      },
    }
    return facts.rollout ? { ...procedure, steps: [check, ...procedure.steps] } : procedure
  },
})

export const directUpgrade = (cluster: Cluster, nodeIds = cluster.upgradeCandidates): DirectPlan<RestartFacts> => ({
  verb: 'upgrade',
  input: {},
  facts: { ...inspectRestart(cluster, nodeIds), down: null, rollout: 'upgrade' },
})
