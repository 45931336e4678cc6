/**
 * Rolling restart that applies new options or a new program version to a running cluster. A member restarts only while
 * the others have a quorum without it, and the next only after it has caught up. The remaining members are recomputed
 * before each step, so concurrent changes are taken into account.
 */
import * as v from 'valibot'
import type { Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import type { NodeObservation } from '../../../core/observation'
import { derive, leaderOf, renderMessage, type ClusterDerivation } from '../../../core/observe'
import type { ProtocolOptions } from '../../../core/protocols'
import { protocolOptions, managedNodeId } from '../../../contract/fields'
import type { MemberStep } from '../../../contract/managed-change'
import type { NodeProcessState, OptionsPlan, OptionsErrorCode } from '../../../contract/managed'
import type { OperationStep, OperationSpec } from './changes'
import { leadersIn, deriveStable, planOptions, quorumRefusal, type OptionsCode } from './options-plan'
import type { Cluster } from './cluster'
import { MANAGED_LIMITS } from './limits'
import type { LifecycleCode } from './node'
import { transferToPreferredLeader, preferredLeadersOf } from './preferred-leader'
import {
  keepsQuorumWithout,
  highestCommitted,
  hasCaughtUp,
  leaderLast,
  preferredLeader,
  type RestartStatus,
} from './rollout-rules'
import { restartInGroups } from './shards/leaders'

/** `nodeIds` lists the members to restart, in planned order. Empty if the cluster is stopped. */
export const rolloutSchema = v.object({ options: protocolOptions, nodeIds: v.array(managedNodeId) })

/** Returns the options rollout, which has begun once the options are saved. */
export function rolloutOperation(
  cluster: Cluster,
  data: v.InferOutput<typeof rolloutSchema>,
): OperationSpec<null, LifecycleCode> {
  return {
    kind: 'options',
    data,
    begin: () => cluster.saveOptions(data.options),
    steps: data.nodeIds.map((nodeId) => ({
      nodeId,
      from: 'waiting',
      run: restartStep(cluster, nodeId, () => cluster.outdated()),
    })),
  }
}

export const upgradeSchema = v.pick(rolloutSchema, ['nodeIds'])

/** Returns the upgrade operation. Restarted members run this console's program version. */
export function upgradeOperation(
  cluster: Cluster,
  data: v.InferOutput<typeof upgradeSchema>,
): OperationSpec<null, LifecycleCode> {
  return {
    kind: 'upgrade',
    data,
    begin: () => Promise.resolve(ok(null)),
    steps: data.nodeIds.map((nodeId) => ({
      nodeId,
      from: 'waiting',
      run: restartStep(cluster, nodeId, () => cluster.upgradeCandidates),
    })),
  }
}

/** Starts an options rollout. Resolves once the options are saved and any restarts have begun. */
export async function beginRollout(
  cluster: Cluster,
  requested: ProtocolOptions,
  isClosed: () => boolean,
): Promise<Result<OptionsPlan, OptionsCode>> {
  const { phase } = cluster
  const planned = await planOptions(cluster, requested)
  if (!planned.ok) return planned
  const { plan, options } = planned.value
  if (plan.refused !== null) return { ok: false, error: plan.refused }
  // The cluster may have changed while the members were polled.
  if (isClosed() || cluster.phase !== phase)
    return fail('wrong-state', 'The cluster has changed meanwhile.', 'Check its state and try again.')
  const begun = await cluster.operations.start(
    rolloutOperation(cluster, { options, nodeIds: plan.restarts.map(({ nodeId }) => nodeId) }),
  )
  return begun.ok ? ok(plan) : begun
}

/** A restart would downgrade a member that runs a newer program than this console. */
export function checkNotNewer(cluster: Cluster): Result<null, 'wrong-state'> {
  const [newer] = cluster.file.nodes.flatMap(({ nodeId }) => cluster.node(nodeId)?.newerBuild ?? [])
  return newer === undefined
    ? ok(null)
    : fail(
        'wrong-state',
        `Members run a newer Quorate than this console: ${newer}.`,
        'Update this console. To downgrade, stop the cluster and start it from here.',
      )
}

/** Starts an upgrade. Resolves when the first member is about to restart. */
export async function beginUpgrade(cluster: Cluster): Promise<Result<null, OptionsErrorCode | LifecycleCode>> {
  if (cluster.phase !== 'running')
    return cluster.notRunningError('Start it: its members then run the binary of this console.')
  const notNewer = checkNotNewer(cluster)
  if (!notNewer.ok) return notNewer
  const pendingNodes = cluster.upgradeCandidates
  if (pendingNodes.length === 0)
    return cluster.unknownStateError() ?? fail('nothing-to-do', 'All members already run the binary of this console.')
  const derivation = await deriveStable(cluster)
  const refused = quorumRefusal(pendingNodes, derivation)
  return refused === null
    ? cluster.operations.start(
        upgradeOperation(cluster, {
          nodeIds: [...leaderLast(pendingNodes, leadersIn(cluster, derivation)[0] ?? null)],
        }),
      )
    : { ok: false, error: refused }
}

const RETRY_HINT = 'Then request the change again.'
const clusterStoppedError = () =>
  fail(
    'wrong-state',
    'The cluster was stopped meanwhile.',
    'The change takes effect on all members when the cluster is started.',
  )

/** Returns the step that restarts one member. `pendingNodes` returns the members still to be restarted. */
function restartStep(cluster: Cluster, nodeId: string, pendingNodes: () => readonly string[]): OperationStep['run'] {
  /** Leadership is transferred only once, since an election may return it to the same member. */
  let hasTransferred = false
  const restartAt = restartStatusOf(cluster, nodeId)
  return async (at, forMs) => {
    const moment = await cluster.refresh()
    const derivation = derive(moment, moment.atMs)
    const [node, outdated, restart] = [cluster.node(nodeId), pendingNodes(), restartAt(moment.observations, derivation)]
    if (cluster.phase !== 'running') return clusterStoppedError()
    if (!outdated.includes(nodeId)) {
      if (at !== 'catching-up') return ok(node?.state === 'running' ? 'catching-up' : 'later')
      return catchUpResult(cluster, nodeId, forMs, derivation, restart.isCaughtUp(), outdated.length === 0)
    }
    if (restart.comesLast && outdated.length > 1) return ok('waiting')
    if (node?.state !== 'running' || !restart.isSpared) {
      if (forMs >= MANAGED_LIMITS.rolloutSpareTimeoutMs) return quorumRiskError(nodeId, node?.state ?? null, derivation)
      return ok(node?.state === 'running' ? 'awaiting-quorum' : 'awaiting-member')
    }
    if (restart.leads && !hasTransferred) {
      if (at !== 'handing-over') return ok('handing-over')
      hasTransferred = true
      await restart.transferLeadership()
    }
    if (at !== 'restarting') return ok('restarting')
    const restarted = await cluster.restartRunning(node)
    if (cluster.phase !== 'running') return clusterStoppedError()
    if (restarted.ok) return ok('catching-up')
    return fail(
      'start-failed',
      `${nodeId} did not start again: ${restarted.error.message}`,
      `${restarted.error.hint ?? 'Start it from the list of processes.'} ${RETRY_HINT}`,
    )
  }
}

/** Returns a function that evaluates one restart of a member at each moment. */
export function restartStatusOf(
  cluster: Cluster,
  nodeId: string,
): (observations: readonly NodeObservation[], derivation: ClusterDerivation) => RestartStatus {
  if (cluster.file.shards !== undefined) return restartInGroups(cluster, nodeId)
  let target: bigint | null = null
  return (observations, derivation) => ({
    comesLast: leaderOf(derivation) === nodeId,
    leads: leaderOf(derivation) === nodeId,
    isSpared: keepsQuorumWithout(derivation, nodeId),
    transferLeadership: () => transferAwayFrom(cluster, nodeId, derivation),
    isCaughtUp: () =>
      hasCaughtUp(cluster.observation(nodeId), leaderOf(derivation), (target ??= highestCommitted(observations))),
  })
}

async function transferAwayFrom(cluster: Cluster, nodeId: string, derivation: ClusterDerivation): Promise<void> {
  const to = preferredLeader(
    derivation,
    preferredLeadersOf(cluster).filter((each) => each !== nodeId),
  )
  const transferred = await cluster.control({ kind: 'transfer-leadership', to })
  if (to !== null && !transferred.ok && transferred.error.code === 'group-refused')
    await cluster.control({ kind: 'transfer-leadership', to: null })
}

async function catchUpResult(
  cluster: Cluster,
  nodeId: string,
  forMs: number,
  derivation: ClusterDerivation,
  isBack: boolean,
  isLast: boolean,
): Promise<Result<MemberStep>> {
  if (isBack) {
    // Only after all members are updated. The change succeeds even if the preferred member cannot lead.
    if (isLast) await transferToPreferredLeader(cluster)
    return ok('done')
  }
  if (forMs < MANAGED_LIMITS.rolloutCatchUpTimeoutMs) return ok('catching-up')
  return fail(
    'unknown-outcome',
    `${nodeId} was restarted and has not caught up within ${MANAGED_LIMITS.rolloutCatchUpTimeoutMs / 1000} s. ${renderMessage(derivation.sentence)}`,
    `Check its status and its links. ${RETRY_HINT}`,
  )
}

function quorumRiskError(nodeId: string, state: NodeProcessState | null, derivation: ClusterDerivation) {
  const why =
    state === 'running'
      ? `the cluster could not spare it for ${MANAGED_LIMITS.rolloutSpareTimeoutMs / 1000} s. ${renderMessage(derivation.sentence)}`
      : `it is ${state ?? 'gone'}.`
  return fail(
    'would-lose-quorum',
    `${nodeId} was not restarted: ${why}`,
    `Bring back the members that are not responding. ${RETRY_HINT}`,
  )
}
