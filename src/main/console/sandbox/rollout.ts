/**
 * New options, and a new version of the program, are brought to the members of a running cluster by restarting them one
 * at a time: a member only while the others keep their quorum without it, the next only once it is back and has caught
 * up. Which members are left is looked at anew before each step, so whatever happens to them meanwhile counts.
 */
import * as v from 'valibot'
import type { Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import type { NodeObservation } from '../../../core/observation'
import { derive, leaderOf, say, type ClusterDerivation } from '../../../core/observe'
import type { ProtocolOptions } from '../../../core/protocols'
import { protocolOptions, sandboxNodeId } from '../../../contract/fields'
import type { MemberStep } from '../../../contract/operations'
import type { NodeProcessState, OptionsPlan, OptionsRefusal } from '../../../contract/sandbox'
import type { Step, Work } from '../operations'
import { leadersIn, look, planOptions, quorumRefusal, type OptionsCode } from './change-options'
import type { Cluster } from './cluster'
import { SANDBOX_LIMITS } from './limits'
import type { LifeCode } from './node'
import { handToPreferred, preferredIn } from './preferred-leader'
import { canSpare, committedAmong, hasCaughtUp, leaderLast, preferredLeader, type Restart } from './rollout-rules'
import { restartInGroups } from './shards/leaders'

/** `nodeIds`: the members to restart, in the order planned; none if the cluster is stopped. */
export const rolloutSchema = v.object({ options: protocolOptions, nodeIds: v.array(sandboxNodeId) })

/** Begun once the options are on disk. */
export function rollout(cluster: Cluster, data: v.InferOutput<typeof rolloutSchema>): Work<null, LifeCode> {
  return {
    kind: 'options',
    data,
    begin: () => cluster.rememberOptions(data.options),
    steps: data.nodeIds.map((nodeId) => ({
      nodeId,
      from: 'waiting',
      run: restarting(cluster, nodeId, () => cluster.outdated()),
    })),
  }
}

export const upgradeSchema = v.pick(rolloutSchema, ['nodeIds'])

/** Members that are started from now on run the program of this console. */
export function upgrade(cluster: Cluster, data: v.InferOutput<typeof upgradeSchema>): Work<null, LifeCode> {
  return {
    kind: 'upgrade',
    data,
    begin: () => Promise.resolve(ok(null)),
    steps: data.nodeIds.map((nodeId) => ({
      nodeId,
      from: 'waiting',
      run: restarting(cluster, nodeId, () => cluster.onOtherProgram),
    })),
  }
}

/** Answers once the options are on disk, and the restarts, where there are any, have begun. */
export async function beginRollout(
  cluster: Cluster,
  wanted: ProtocolOptions,
  isClosed: () => boolean,
): Promise<Result<OptionsPlan, OptionsCode>> {
  const { phase } = cluster
  const planned = await planOptions(cluster, wanted)
  if (!planned.ok) return planned
  const { plan, options } = planned.value
  if (plan.refused !== null) return { ok: false, error: plan.refused }
  // Looking at the members took a moment.
  if (isClosed() || cluster.phase !== phase)
    return fail('wrong-state', 'The cluster has changed meanwhile.', 'Look at it and try again.')
  const begun = await cluster.operations.start(
    rollout(cluster, { options, nodeIds: plan.restarts.map(({ nodeId }) => nodeId) }),
  )
  return begun.ok ? ok(plan) : begun
}

/** Answers once the first member is about to be restarted. */
export async function beginUpgrade(cluster: Cluster): Promise<Result<null, OptionsRefusal | LifeCode>> {
  if (cluster.phase !== 'running')
    return cluster.notRunning('Start it: its members then run the program of this console.')
  const [newer] = cluster.file.nodes.flatMap(({ nodeId }) => cluster.node(nodeId)?.newerBuild ?? [])
  if (newer !== undefined)
    return fail(
      'wrong-state',
      `Members run a newer Quorate than this console: ${newer}.`,
      'Update this console. To go back, stop the cluster and start it from here.',
    )
  const due = cluster.onOtherProgram
  if (due.length === 0)
    return cluster.unseen() ?? fail('nothing-to-do', 'All members run the program of this console already.')
  const derivation = await look(cluster)
  const refused = quorumRefusal(due, derivation)
  return refused === null
    ? cluster.operations.start(
        upgrade(cluster, { nodeIds: [...leaderLast(due, leadersIn(cluster, derivation)[0] ?? null)] }),
      )
    : { ok: false, error: refused }
}

const GO_ON = 'Then ask for the change again.'
const stopped = () =>
  fail(
    'wrong-state',
    'The cluster was stopped meanwhile.',
    'The change is in force on all members when the cluster is started.',
  )

/** `due` returns the members that are still to be restarted. */
function restarting(cluster: Cluster, nodeId: string, due: () => readonly string[]): Step['run'] {
  /** An election may bring leadership back to the same member: it hands it on once. */
  let hasHandedOn = false
  const restartAt =
    cluster.file.shards === undefined ? restartInOneGroup(cluster, nodeId) : restartInGroups(cluster, nodeId)
  return async (at, forMs) => {
    const moment = await cluster.observeAnew()
    const derivation = derive(moment, moment.atMs)
    const [node, outdated, restart] = [cluster.node(nodeId), due(), restartAt(moment.observations, derivation)]
    if (cluster.phase !== 'running') return stopped()
    if (!outdated.includes(nodeId)) {
      if (at !== 'catching-up') return ok(node?.state === 'running' ? 'catching-up' : 'later')
      return caughtUp(cluster, nodeId, forMs, derivation, restart.isBack(), outdated.length === 0)
    }
    if (restart.comesLast && outdated.length > 1) return ok('waiting')
    if (node?.state !== 'running' || !restart.isSpared) {
      if (forMs >= SANDBOX_LIMITS.rolloutSpareTimeoutMs) return unspared(nodeId, node?.state ?? null, derivation)
      return ok(node?.state === 'running' ? 'awaiting-quorum' : 'awaiting-member')
    }
    if (restart.leads && !hasHandedOn) {
      if (at !== 'handing-over') return ok('handing-over')
      hasHandedOn = true
      await restart.handOn()
    }
    if (at !== 'restarting') return ok('restarting')
    const restarted = await cluster.restartRunning(node)
    if (cluster.phase !== 'running') return stopped()
    if (restarted.ok) return ok('catching-up')
    return fail(
      'start-failed',
      `${nodeId} did not start again: ${restarted.error.message}`,
      `${restarted.error.hint ?? 'Start it from the list of processes.'} ${GO_ON}`,
    )
  }
}

function restartInOneGroup(
  cluster: Cluster,
  nodeId: string,
): (observations: readonly NodeObservation[], derivation: ClusterDerivation) => Restart {
  let target: bigint | null = null
  return (observations, derivation) => ({
    comesLast: leaderOf(derivation) === nodeId,
    leads: leaderOf(derivation) === nodeId,
    isSpared: canSpare(derivation, nodeId),
    handOn: () => handOn(cluster, nodeId, derivation),
    isBack: () =>
      hasCaughtUp(cluster.observation(nodeId), leaderOf(derivation), (target ??= committedAmong(observations))),
  })
}

async function handOn(cluster: Cluster, nodeId: string, derivation: ClusterDerivation): Promise<void> {
  const to = preferredLeader(
    derivation,
    preferredIn(cluster).filter((each) => each !== nodeId),
  )
  const handed = await cluster.control({ kind: 'transfer-leadership', to })
  if (to !== null && !handed.ok && handed.error.code === 'group-refused')
    await cluster.control({ kind: 'transfer-leadership', to: null })
}

async function caughtUp(
  cluster: Cluster,
  nodeId: string,
  forMs: number,
  derivation: ClusterDerivation,
  isBack: boolean,
  isLast: boolean,
): Promise<Result<MemberStep>> {
  if (isBack) {
    // Once all members are as they are to be. The change is done even if the preferred one cannot lead.
    if (isLast) await handToPreferred(cluster)
    return ok('done')
  }
  if (forMs < SANDBOX_LIMITS.rolloutCatchUpTimeoutMs) return ok('catching-up')
  return fail(
    'unknown-outcome',
    `${nodeId} was restarted and has not caught up within ${SANDBOX_LIMITS.rolloutCatchUpTimeoutMs / 1000} s. ${say(derivation.sentence)}`,
    `Look at what it says, and at its links. ${GO_ON}`,
  )
}

function unspared(nodeId: string, state: NodeProcessState | null, derivation: ClusterDerivation) {
  const why =
    state === 'running'
      ? `the cluster could not spare it for ${SANDBOX_LIMITS.rolloutSpareTimeoutMs / 1000} s. ${say(derivation.sentence)}`
      : `it is ${state ?? 'gone'}.`
  return fail(
    'would-lose-quorum',
    `${nodeId} was not restarted: ${why}`,
    `Bring back the members that do not answer. ${GO_ON}`,
  )
}
