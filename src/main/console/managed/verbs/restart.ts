/**
 * Restarts members one at a time, the leader last. A restarted member runs this console's program, so it is upgraded.
 */
import { listed, t, TextError, textOf, type Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import { hasConfigurationGroup, supported } from '#managed/core/protocols'
import { AGENT_LIMITS } from '#contract/agent'
import type { DirectPlan } from '../../operations/planner'
import { inTurn, RESTART_VERB, type MemberRestart } from '../../operations/restart/rolling'
import type { ClusterSnapshot, Condition, Procedure, Step } from '../../operations/verb'
import type { Cluster } from '../cluster'
import { MANAGED_LIMITS } from '../limits'
import { preferredLeadersOf, transferToPreferredLeader } from '../preferred-leader'
import { checkNotNewer } from '../upgrade'
import { isVoter, leaderLast } from '../rollout-rules'
import { whyFailed } from './failures'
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

const BRING_BACK = t`Bring back the members that are not responding.`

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
  const names = listed(nodeIds.filter((each) => !isSpared(each)))
  const isComplete = cluster.file.nodes.every(({ nodeId }) => isResponding(cluster, nodeId))
  return {
    message: t`Writes would stop during a restart of ${names}.`,
    advice: isComplete
      ? t`Restore any cut links or add a voter. Alternatively, stop the whole cluster and start it again.`
      : BRING_BACK,
  }
}

function conditionsOf(target: Target, facts: RestartFacts): Condition<RunLock>[] {
  const { nodeIds, down } = facts
  return [
    {
      code: 'members-ready',
      text: t`Each member to be restarted can start and catch up`,
      timeoutMs: CONDITION_TIMEOUT_MS,
      check: async () => {
        const cluster = target.cluster()
        const damaged = nodeIds.find((each) => cluster.node(each)?.state === 'damaged')
        if (damaged !== undefined) return { message: t`${damaged}’s log is damaged.`, advice: t`Rebuild the member.` }
        const unknown = cluster.unknownStateError(nodeIds)
        if (unknown !== null) throw new TextError(textOf(unknown.error, 'message'))
        const statuses = nodeIds.flatMap((nodeId) =>
          nodeId === down ? [] : { nodeId, now: statusOf(cluster, nodeId) },
        )
        const behind = (): string[] => statuses.flatMap(({ nodeId, now }) => (now().isCaughtUp() ? [] : nodeId))
        if (await holdsSoon(cluster, () => behind().length === 0)) return whyFailed(checkNotNewer(cluster))
        const names = listed(behind())
        return {
          message: t`Not responding or not caught up: ${names}.`,
          advice: t`Check the member’s process and network links.`,
        }
      },
    },
    {
      code: 'keeps-quorum',
      text: t`Quorum holds during each restart`,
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
    title: t`Return leadership to the preferred member`,
    command: 'transfer-leadership',
    timeoutMs: MANAGED_LIMITS.preferredLeadTimeoutMs + 2 * AGENT_LIMITS.controlTimeoutMs,
    send: () => transferToPreferredLeader(target.cluster()),
  }
  return {
    summary,
    risk: pauseMs === null ? 'none' : 'pauses-writes',
    tolerates: { during: canLose === null ? null : canLose - Number(costsVote), after: down === null ? canLose : null },
    ...(pauseMs !== null && { pause: { expectedMs: pauseMs } }),
    undo: t`A restart cannot be undone. If you cancel the run, it will stop after the current member.`,
    ...(rollout && { isPersistent: true }),
    conditions: conditionsOf(target, facts),
    guard: async (context, step) => (await locking(snapshot)(context)) ?? guard(context, step),
    steps: [...steps, ...(hasPreferredLeader ? [preferredLeaderStep] : [])],
  }
}

export const restart = (target: Target): ManagedVerb<RestartFacts> => ({
  ...RESTART_VERB,
  description: t`Restarts one member, or all of them one at a time, with the leader last.`,
  whyNot: () => whyUnavailable(target.cluster()),
  inspect: (_context, { moment }, { member }) =>
    Promise.resolve(
      inspectRestart(target.cluster(), member === undefined ? moment.expected.map(({ id }) => id) : [member]),
    ),
  plan: (snapshot, _request, facts) => {
    const [names, outdated] = [listed(facts.nodeIds), listed(facts.outdated)]
    const upgrades = t`This also upgrades ${outdated} to this console’s binary.`
    return {
      ...restartProcedure(target, snapshot, facts, t`Restarts ${names}.`),
      warnings: facts.outdated.length > 0 ? [upgrades] : [],
    }
  },
})

export const upgrade = (target: Target): ManagedVerb<RestartFacts> => ({
  id: 'upgrade',
  title: t`Upgrade`,
  description: t`Restarts members that run an older binary than this console, one at a time.`,
  risk: 'pauses-writes',
  inputs: { maxPauseMs: 'optional' },
  whyNot: () => {
    const cluster = target.cluster()
    const whyNot = whyUnavailable(cluster) ?? whyFailed(checkNotNewer(cluster))
    if (whyNot !== null || cluster.upgradeCandidates.length > 0) return whyNot
    const unknown = cluster.unknownStateError()
    return unknown === null ? { message: t`No member runs an older binary.` } : whyFailed(unknown)
  },
  inspect: () => Promise.resolve(inspectRestart(target.cluster(), target.cluster().upgradeCandidates)),
  plan: (snapshot, _request, facts) => {
    const names = listed(facts.nodeIds)
    const procedure = restartProcedure(target, snapshot, facts, t`Upgrades ${names}.`)
    const check: Step<RunLock> = {
      id: 'check',
      memberId: null,
      title: t`Check that no member runs a newer binary`,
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
