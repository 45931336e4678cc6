/**
 * Forced recovery of a sharded cluster. Each group that has lost its majority continues from its most up-to-date
 * member.
 */
import { fail, ok, present, t, textOf, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { placementIn } from '#core/observe'
import { CONFIGURATION_GROUP, groupOf } from '#managed/core/shards'
import { slotsIn } from '#core/observation/slots'
import type { PartialTransaction, RecoveryLosses } from '#contract/shards'
import type { Cluster } from '../cluster'
import { withRetries } from '../control-requests'
import { mostUpToDateFirst } from '../leadership'
import { MANAGED_LIMITS } from '../limits'
import type { LifecycleCode } from '../node'
import { respondingNodes, groupLabel, groupsIn, type ShardGroupState } from './groups'
import { groupReconciler } from './reconcile-groups'
import { observeUntil, placementOf, sendChange, stableObservations, type TableCode } from './table'

/** Returns the groups in which at most half of the voters respond. */
const groupsWithoutQuorum = (observations: readonly NodeObservation[]): readonly ShardGroupState[] =>
  groupsIn(observations).filter(
    ({ voters, leaderId }) =>
      leaderId === null &&
      2 * voters.filter((id) => respondingNodes(observations).includes(id)).length <= voters.length,
  )

/** Returns what a recovery would lose now. Pure. */
export function lossesIn(observations: readonly NodeObservation[]): RecoveryLosses {
  const [table, withoutQuorum] = [placementIn(observations)?.table, groupsWithoutQuorum(observations)]
  const groups = withoutQuorum.map(({ id, observations: words, members }) => ({
    group: id,
    survivor: mostUpToDateFirst(words)[0]?.nodeId ?? null,
    lost: members.filter((each) => !respondingNodes(observations).includes(each)),
    slots: slotsIn((table && groupOf(table, id)?.slots) ?? '').length,
  }))
  // The most up-to-date member represents each group.
  const shards = groupsIn(observations).flatMap(
    ({ observations }) =>
      observations.find(({ nodeId }) => nodeId === mostUpToDateFirst(observations)[0]?.nodeId)?.groups[0]?.shard ?? [],
  )
  const halfDone = new Map<string, PartialTransaction>()
  for (const { id, coordinator, groups: involved, keys, keyCount } of shards.flatMap(({ prepared }) => prepared)) {
    const known = halfDone.get(id) ?? { keys: [], keyCount: 0 }
    if (withoutQuorum.some((group) => group.id === coordinator || involved.includes(group.id)))
      halfDone.set(id, { id, groups: involved, keys: [...known.keys, ...keys], keyCount: known.keyCount + keyCount })
  }
  return {
    groups,
    halfDone: [...halfDone.values()],
    hasMore: shards.some(({ prepared, preparedCount }) => preparedCount > prepared.length),
  }
}

export async function planRecovery(cluster: Cluster): Promise<Result<RecoveryLosses, TableCode>> {
  const observations = cluster.file.shards === undefined ? [] : await stableObservations(cluster)
  const placement = placementOf(cluster, observations)
  return placement.ok ? ok(lossesIn(observations)) : placement
}

type Code = LifecycleCode | 'no-leader' | 'still-quorate' | 'wrong-state' | 'unknown-outcome'

/** Polls the members, and returns their observations if a group needs a recovery and one is possible. */
export async function observeLostGroups(cluster: Cluster): Promise<Result<readonly NodeObservation[], Code>> {
  const observations = await stableObservations(cluster)
  if (placementIn(observations) === null)
    return fail('no-leader', t`No responding member can be used for recovery.`, t`Start one of the members first.`)
  if (lossesIn(observations).groups.length === 0 && cluster.lost.length === 0) {
    return fail(
      'still-quorate',
      t`No group has lost its majority: enough members of each one are responding.`,
      t`Use a normal membership change, or restore the network links.`,
    )
  }
  return ok(observations)
}

/**
 * Recovers the groups and returns once all run without the lost nodes. An earlier console may already have forced some
 * of them.
 */
export async function recoverGroups(cluster: Cluster): Promise<Result<RecoveryLosses, Code>> {
  const observed = await observeLostGroups(cluster)
  if (!observed.ok) return observed
  const observations = observed.value
  const [losses, withoutQuorum] = [
    lossesIn(observations),
    groupsWithoutQuorum(observations).filter(({ observations }) => observations.length > 0),
  ]
  // An earlier console may have forced the configuration group and then stopped.
  const mayMissIds = cluster.lost.length > 0 || withoutQuorum.some(({ id }) => id === CONFIGURATION_GROUP)
  const lost = [...new Set([...cluster.lost, ...losses.groups.flatMap((group) => group.lost)])]
  const forced = await forceGroups(cluster, withoutQuorum, lost)
  if (!forced.ok) return forced
  const findLeaderless = (now: readonly NodeObservation[]): ShardGroupState | undefined =>
    groupsIn(now).find(({ id, leaderId }) => leaderId === null && withoutQuorum.some((group) => group.id === id))
  const stillLeaderless = findLeaderless(
    await observeUntil(cluster, MANAGED_LIMITS.groupsLedTimeoutMs, (now) => findLeaderless(now) === undefined),
  )
  if (stillLeaderless !== undefined)
    return fail(
      'unknown-outcome',
      t`${groupLabel(stillLeaderless.id)} was instructed to recover, but has no leader yet.`,
      t`Restore any cut links and make sure that all remaining members are responding. Then repeat the recovery.`,
    )
  const skipped = mayMissIds ? await withRetries(() => sendChange(cluster, { kind: 'skip-ids' })) : ok(null)
  if (!skipped.ok)
    return fail(
      'unknown-outcome',
      t`The recovered slot table is not accepting changes yet. ${textOf(skipped.error, 'message')}`,
      t`Make sure that all remaining members are responding. Then repeat the recovery.`,
    )
  const regroup = groupReconciler(cluster, { leaving: lost, isForced: true })
  for (let done = await regroup(); !done.ok || !done.value; done = await regroup()) if (!done.ok) return done
  await stableObservations(cluster)
  return ok(losses)
}

/**
 * Forces the groups. The lost nodes are durably marked first, because with their old membership they could elect other
 * leaders.
 */
async function forceGroups(
  cluster: Cluster,
  withoutQuorum: readonly ShardGroupState[],
  lost: readonly string[],
): Promise<Result<null, LifecycleCode>> {
  const { file, lost: before } = cluster
  const { firstTable, recoveries: known = [] } = present(file.shards, 'the cluster is sharded')
  const ids = withoutQuorum.map(({ id }) => id).filter((id) => id !== CONFIGURATION_GROUP)
  const isRemoved = (id: number): boolean => !groupsIn(cluster.moment().observations).some((group) => group.id === id)
  const recoveries = [
    ...known.filter(({ group }) => !ids.includes(group) && !isRemoved(group)),
    ...ids.map((id) => ({ group: id, count: (known.find(({ group }) => group === id)?.count ?? 0) + 1 })),
  ]
  cluster.updateFile({ ...file, shards: { firstTable, recoveries } })
  const written = await cluster.markLost(lost)
  // Send the new lineages before any log index is reused.
  for (const { nodeId } of written.ok ? file.nodes : []) cluster.node(nodeId)?.applyAddresses()
  const starts = withoutQuorum.flatMap(({ id, observations }) =>
    mostUpToDateFirst(observations)
      .slice(0, 1)
      .map(({ nodeId, lastIndex }) => ({
        nodeId,
        start: {
          group: id,
          lastIndex: Number(lastIndex),
          members: cluster.members.filter((each) =>
            observations.some((observation) => observation.nodeId === each.nodeId),
          ),
        },
      })),
  )
  for (const [at, nodeId] of [...new Set(starts.map((each) => each.nodeId))].entries()) {
    const [node, own] = [
      present(cluster.node(nodeId), 'a node that responds'),
      starts.flatMap((each) => (each.nodeId === nodeId ? [each.start] : [])),
    ]
    const forced = own.find(({ group }) => group === CONFIGURATION_GROUP) ?? null
    const started = written.ok
      ? await node.restartForced({
          forced,
          shards: { firstTable, recoveries, forced: own.filter((each) => each !== forced) },
        })
      : written
    if (started.ok) continue
    // Restart the node normally. If no group was forced yet, the lost nodes may still rejoin.
    await Promise.all([node.start(), at === 0 ? cluster.markLost(before) : null])
    return started
  }
  return written
}
