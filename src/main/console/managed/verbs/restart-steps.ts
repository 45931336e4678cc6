/** The steps that restart one member of a managed cluster. */
import { AGENT_LIMITS } from '#contract/agent'
import { fail, joined, ok, present, t, textOf, type Text } from '#core/base'
import { derive, messageText } from '#core/observe'
import { supported } from '#managed/core/protocols'
import type { Step } from '../../operations/verb'
import type { Cluster } from '../cluster'
import { MANAGED_LIMITS } from '../limits'
import { statusOf } from './observed'
import { CHANGE_TIMEOUT_MS, observing, orFail, runOn } from './steps'
import type { RunLock, Target } from './target'
import { STATE_NAMES } from '../process-texts'

/** A member replays its log before it is ready. */
const RESTART_TIMEOUT_MS = 10 * 60_000
const RETRY_HINT = t`Then request the change again.`
const STOPPED = fail(
  'wrong-state',
  t`The cluster was stopped in the meantime.`,
  t`The change takes effect on all members when the cluster is started.`,
)

/** What the restarts bring to the members. A member that has it by its turn, or has no process, is skipped. */
export type Rollout = 'options' | 'upgrade'

const isSkipped = (cluster: Cluster, nodeId: string, rollout: Rollout | undefined): boolean =>
  rollout !== undefined && !(rollout === 'options' ? cluster.outdated() : cluster.upgradeCandidates).includes(nodeId)

function summaryOf(cluster: Cluster): Text {
  const moment = cluster.moment()
  return messageText(derive(moment, moment.atMs).sentence)
}

const awaitTurn = (target: Target, nodeId: string, rollout: Rollout): Step<RunLock> => ({
  id: `await-${nodeId}`,
  memberId: nodeId,
  title: t`Wait until the cluster can run without ${nodeId}`,
  command: '',
  timeoutMs: CHANGE_TIMEOUT_MS,
  isDone: observing(target, (run) => async (forMs) => {
    const cluster = target.cluster()
    await cluster.refresh()
    if (cluster.phase !== 'running') return STOPPED
    const state = cluster.node(nodeId)?.state
    if (isSkipped(cluster, nodeId, rollout) || (state === 'running' && statusOf(cluster, nodeId)().isSpared))
      return ok(true)
    run.mark(nodeId, state === 'running' ? 'awaiting-quorum' : 'awaiting-member')
    const timeoutMs = MANAGED_LIMITS.rolloutSpareTimeoutMs
    if (forMs < timeoutMs) return ok(false)
    const why =
      state === 'running'
        ? t`after ${timeoutMs / 1000} s, the cluster still could not run without that member. ${summaryOf(cluster)}`
        : t`it is ${state === undefined ? t.context('process')`gone` : STATE_NAMES[state]}.`
    return fail(
      'would-lose-quorum',
      t`${nodeId} was not restarted: ${why}`,
      t`Bring back the members that are not responding. ${RETRY_HINT}`,
    )
  }),
})

const catchUp = (target: Target, nodeId: string, rollout: Rollout | undefined): Step<RunLock> => ({
  id: `catch-up-${nodeId}`,
  memberId: nodeId,
  title: t.context('managed')`Wait until ${nodeId} has caught up`,
  command: '',
  isSafePoint: true,
  timeoutMs: CHANGE_TIMEOUT_MS,
  isDone: observing(target, (run) => {
    const cluster = target.cluster()
    const status = statusOf(cluster, nodeId)
    const wasRestarted = run.details.members?.[nodeId] === 'restarting'
    const isLater = rollout !== undefined && !wasRestarted && cluster.node(nodeId)?.state !== 'running'
    run.mark(nodeId, isLater ? 'later' : 'catching-up')
    return async (forMs) => {
      await cluster.refresh()
      if (cluster.phase !== 'running') return STOPPED
      if (isLater) return ok(true)
      const [isCaughtUp, timeoutMs] = [status().isCaughtUp(), MANAGED_LIMITS.rolloutCatchUpTimeoutMs]
      if (isCaughtUp) run.mark(nodeId, 'done')
      if (isCaughtUp || forMs < timeoutMs) return ok(isCaughtUp)
      return fail(
        'unknown-outcome',
        t`${nodeId} was restarted and has not caught up within ${timeoutMs / 1000} s. ${summaryOf(cluster)}`,
        t`Check the member’s status and network links. ${RETRY_HINT}`,
      )
    }
  }),
})

export function restartSteps(
  target: Target,
  nodeId: string,
  { rollout, handsOver }: { readonly rollout: Rollout | undefined; readonly handsOver: boolean },
): Step<RunLock>[] {
  const [{ cluster }, pidKey] = [target, `pid-${nodeId}`]
  const node = () => present(cluster().node(nodeId), `${nodeId} is a member`)
  const pid = (): string => String(node().describe().pid)
  const leads = (): boolean => statusOf(cluster(), nodeId)().leads
  const handOver = (): Promise<void> => {
    runOn(target).mark(nodeId, 'handing-over')
    return statusOf(cluster(), nodeId)().transferLeadership()
  }
  let hasTried = false
  const handOverStep: Step<RunLock> = {
    id: `hand-over-${nodeId}`,
    memberId: nodeId,
    title: t`Transfer leadership away from ${nodeId}`,
    command: 'transfer-leadership',
    pausesWrites: true,
    resumesWrites: true,
    // A rollout has no budget: it waits until the protocol gives the transfer up.
    ...(rollout && { isPointOfNoReturn: true }),
    timeoutMs: 3 * AGENT_LIMITS.controlTimeoutMs,
    // A rollout goes on whatever the outcome, since an election may return leadership to the same member.
    isDone: async () => !leads() || hasTried || isSkipped(cluster(), nodeId, rollout),
    send: async () => {
      await handOver()
      hasTried = rollout !== undefined
    },
  }
  const restartStep: Step<RunLock> = {
    id: `restart-${nodeId}`,
    memberId: nodeId,
    title: t`Restart ${nodeId}`,
    command: `stop ${nodeId}\nstart ${nodeId}`,
    stopsMember: true,
    isPointOfNoReturn: true,
    timeoutMs: RESTART_TIMEOUT_MS,
    isDone: async (context) => {
      const before = context.recall(pidKey)
      return before === undefined
        ? isSkipped(cluster(), nodeId, rollout)
        : node().state === 'running' && before !== pid()
    },
    send: async (context) => {
      const run = runOn(target)
      context.remember(pidKey, pid())
      // It may have won an election since the plan was made.
      if (leads() && !hasTried && (rollout ?? supported(cluster().protocol, 'transfer-leadership').ok)) await handOver()
      run.mark(nodeId, 'restarting')
      const restarted = await cluster().restartRunning(node())
      if (cluster().phase !== 'running') orFail(run, STOPPED)
      if (restarted.ok) return
      const message = textOf(restarted.error, 'message')
      const hint = textOf(restarted.error, 'hint') ?? t`Start the member from the process list.`
      orFail(run, fail('start-failed', t`${nodeId} did not start again: ${message}`, joined(hint, RETRY_HINT)))
    },
  }
  return [
    ...(rollout ? [awaitTurn(target, nodeId, rollout)] : []),
    ...(handsOver ? [handOverStep] : []),
    restartStep,
    catchUp(target, nodeId, rollout),
  ]
}
