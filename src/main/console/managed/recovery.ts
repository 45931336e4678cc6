/**
 * Forced recovery of a cluster that has permanently lost its majority: the survivors form a new quorum, led by the one
 * with the most up-to-date log. It runs only on request, is checked against fresh observations, and returns its result
 * for the record.
 */
import { t, type Result } from '#core/base'
import { fail, ok } from '#core/base'
import { derive } from '#core/observe'
import { hasConfigurationGroup, supported } from '#managed/core/protocols'
import { AGENT_LIMITS } from '#contract/agent'
import type { RecoveryLosses } from '#contract/shards'
import type { Cluster } from './cluster'
import { mostUpToDateFirst, leadershipOrder, membersByLeader } from './leadership'
import { MANAGED_LIMITS } from './limits'
import type { MemberCode } from './add-remove-member'
import type { LifecycleCode } from './node'
import { observeLostGroups, recoverGroups } from './shards/recovery'
import { stableMoment } from './stable-moment'
import { waitUntil } from '../platform/time/wait'

export type RecoverCode = Exclude<MemberCode, 'too-many' | 'not-caught-up' | 'may-lose-writes'> | 'still-quorate'

export interface Recovered {
  /** The survivor. */
  readonly nodeId: string
  /** The members declared lost. */
  readonly lost: readonly string[]
  /** Present only for a sharded cluster. */
  readonly losses?: RecoveryLosses
}

interface Survivors {
  /** The one with the most up-to-date log. */
  readonly survivor: { readonly nodeId: string; readonly lastIndex: bigint }
  readonly remaining: readonly string[]
  readonly lost: readonly string[]
}

/** Polls the members of a cluster with one group, and returns those that a recovery keeps and loses. */
export async function findSurvivors(cluster: Cluster): Promise<Result<Survivors, 'still-quorate' | 'no-leader'>> {
  const moment = await stableMoment(cluster)
  const { state, configuration } = derive(moment, moment.atMs)
  if (state !== 'no-quorum') {
    return fail(
      'still-quorate',
      t`Cannot confirm that the majority is lost: either enough members are responding, or there is not enough monitoring data to tell.`,
      t`Use a normal membership change, or check again in a moment.`,
    )
  }
  // A witness has no data and cannot become a data member, so it is dropped with the lost members and a new one added
  // afterwards.
  const witnesses = new Set(cluster.file.nodes.flatMap(({ nodeId, member }) => (member === 'witness' ? [nodeId] : [])))
  const responding = moment.observations.filter(
    ({ nodeId, reachability, groups }) =>
      reachability === 'ok' && groups.length > 0 && !witnesses.has(nodeId) && cluster.node(nodeId)?.state === 'running',
  )
  // A learner may hold entries that no surviving voter has.
  const [survivor] = mostUpToDateFirst(responding)
  if (survivor === undefined)
    return fail('no-leader', t`No responding member can be used for recovery.`, t`Start one of the members first.`)
  if (configuration && !responding.some(({ nodeId }) => configuration.members.includes(nodeId))) {
    return fail(
      'no-leader',
      t`The responding members were excluded from the group earlier, and cannot continue on their own.`,
      t`Bring back ${configuration.members.join(' or ')}. Eventually consistent reads still return the other members’ data.`,
    )
  }
  const lost = cluster.file.nodes
    .map(({ nodeId }) => nodeId)
    .filter((nodeId) => !responding.some((each) => each.nodeId === nodeId))
  return ok({ survivor, remaining: responding.map(({ nodeId }) => nodeId), lost })
}

/** Polls the members, and returns why there is nothing to recover, or no way to. Changes nothing. */
export async function checkRecovery(cluster: Cluster): Promise<Result<unknown, RecoverCode>> {
  const recoverable = supported(cluster.protocol, 'recover')
  if (!recoverable.ok) return recoverable
  if (cluster.phase !== 'running')
    return cluster.notRunningError(t`Start the cluster first: all of its members may still be available.`)
  if (cluster.file.shards !== undefined) return observeLostGroups(cluster)
  return cluster.lost.length > 0 ? ok(null) : findSurvivors(cluster)
}

export async function recoverCluster(cluster: Cluster): Promise<Result<Recovered, RecoverCode>> {
  if (cluster.phase !== 'running') return cluster.notRunningError()
  if (cluster.file.shards !== undefined) {
    const losses = await recoverGroups(cluster)
    return losses.ok ? ok({ ...(await removeLostNodes(cluster)), losses: losses.value }) : losses
  }
  // An earlier console may have exited after forcing the survivor.
  if (cluster.lost.length > 0 && (await awaitLeaderWithout(cluster, cluster.lost)))
    return ok(await removeLostNodes(cluster))
  const found = await findSurvivors(cluster)
  if (!found.ok) return found
  const { survivor, remaining, lost } = found.value
  // Mark them first: with their old membership they could elect another leader if a later console started them.
  const written = await cluster.markLost(lost)
  const forced = !written.ok
    ? written
    : await forceNewMembership(cluster, survivor.nodeId, Number(survivor.lastIndex), remaining)
  if (!forced.ok) {
    await cluster.markLost([])
    return forced
  }
  // Retain the lost nodes until the group runs without them. If this fails, the operator can retry.
  if (!(await awaitLeaderWithout(cluster, lost))) {
    return fail(
      'unknown-outcome',
      t`${survivor.nodeId} was told to continue without the others, but the group has not recovered yet.`,
      t`Restore any cut links and make sure that all remaining members are responding. Then check again, and repeat the recovery if there is no leader.`,
    )
  }
  return ok(await removeLostNodes(cluster))
}

/** Removes the lost nodes. A folder that cannot be removed only wastes space, since its node is never started again. */
async function removeLostNodes(cluster: Cluster): Promise<Recovered> {
  const { lost } = cluster
  for (const nodeId of lost) await cluster.removeNode(nodeId)
  return { nodeId: leadershipOrder(cluster.moment().observations)[0] ?? '', lost }
}

/** Restarts a node with the remaining members as its forced membership. `lastIndex` is its last observed log index. */
async function forceNewMembership(
  cluster: Cluster,
  nodeId: string,
  lastIndex: number,
  remaining: readonly string[],
): Promise<Result<null, LifecycleCode | 'not-found'>> {
  const node = cluster.node(nodeId)
  if (!node) return fail('not-found', t`There is no node ${nodeId} in this cluster.`)
  const members = cluster.members.filter((each) => remaining.includes(each.nodeId))
  // Send them the new lineage before any log index is reused.
  for (const each of remaining) cluster.node(each)?.applyAddresses()
  const forced = await node.restartForced({ forced: { members, lastIndex } })
  if (forced.ok) cluster.divergence.markAuthoritative(nodeId)
  // Nothing was changed, so restart it normally.
  else await node.start()
  return forced
}

/** Waits for a leader whose membership excludes `lost`. Returns false if none emerges in time. */
async function awaitLeaderWithout(cluster: Cluster, lost: readonly string[]): Promise<boolean> {
  // Only the configuration group's voters were forced; the data group removes the lost members normally.
  if (hasConfigurationGroup(cluster.protocol))
    return (
      await cluster.control({
        kind: 'change-members',
        mode: 'auto',
        changes: lost.map((id) => ({ kind: 'remove', id })),
      })
    ).ok
  const isLed = (): boolean => {
    const members = membersByLeader(cluster.moment().observations)
    return members.size > 0 && !lost.some((nodeId) => members.has(nodeId))
  }
  await waitUntil(() => !mayElect(cluster, lost) || isLed(), {
    timeoutMs: AGENT_LIMITS.controlTimeoutMs,
    intervalMs: MANAGED_LIMITS.leaderSearchEveryMs,
  })
  return mayElect(cluster, lost) && isLed()
}

/** Returns false if no remaining member is running, or at least half of them are killed voters. */
function mayElect(cluster: Cluster, lost: readonly string[]): boolean {
  const remaining = cluster.file.nodes.filter(({ nodeId }) => !lost.includes(nodeId))
  const killed = remaining.filter(
    ({ nodeId, member }) => member === 'voter' && cluster.node(nodeId)?.state === 'killed',
  )
  return (
    2 * killed.length < remaining.length && remaining.some(({ nodeId }) => cluster.node(nodeId)?.state === 'running')
  )
}
