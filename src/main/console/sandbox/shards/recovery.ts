/**
 * Forced recovery of a sharded cluster. Each group that has lost its majority goes on with the member that holds the
 * most.
 */
import { fail, ok, present, type Result } from '../../../../core/base'
import type { NodeObservation } from '../../../../core/observation'
import { placementIn } from '../../../../core/observe'
import { CONFIGURATION_GROUP, groupOf, slotsIn } from '../../../../core/shards'
import type { HalfDone, Losses } from '../../../../contract/shards'
import type { Cluster } from '../cluster'
import { patiently } from '../controls'
import { fullestFirst } from '../leadership'
import { SANDBOX_LIMITS } from '../limits'
import type { LifeCode } from '../node'
import { answeringIn, groupInWords, groupsIn, type Group } from './groups'
import { regrouping } from './regroup'
import { observeUntil, placementOf, sendChange, steadyWords, type TableCode } from './table'

/** Returns the groups of which at most half of the voters answer. */
const beatenIn = (observations: readonly NodeObservation[]): readonly Group[] =>
  groupsIn(observations).filter(
    ({ voters, leaderId }) =>
      leaderId === null && 2 * voters.filter((id) => answeringIn(observations).includes(id)).length <= voters.length,
  )

/** What a recovery would give up now. Pure. */
export function lossesIn(observations: readonly NodeObservation[]): Losses {
  const [table, beaten] = [placementIn(observations)?.table, beatenIn(observations)]
  const groups = beaten.map(({ id, words, members }) => ({
    group: id,
    survivor: fullestFirst(words)[0]?.nodeId ?? null,
    lost: members.filter((each) => !answeringIn(observations).includes(each)),
    slots: slotsIn((table && groupOf(table, id)?.slots) ?? '').length,
  }))
  // The member that holds the most speaks for each group.
  const shards = groupsIn(observations).flatMap(
    ({ words }) => words.find(({ nodeId }) => nodeId === fullestFirst(words)[0]?.nodeId)?.groups[0]?.shard ?? [],
  )
  const halfDone = new Map<string, HalfDone>()
  for (const { id, coordinator, groups: involved, keys, keyCount } of shards.flatMap(({ prepared }) => prepared)) {
    const known = halfDone.get(id) ?? { keys: [], keyCount: 0 }
    if (beaten.some((group) => group.id === coordinator || involved.includes(group.id)))
      halfDone.set(id, { id, groups: involved, keys: [...known.keys, ...keys], keyCount: known.keyCount + keyCount })
  }
  return {
    groups,
    halfDone: [...halfDone.values()],
    hasMore: shards.some(({ prepared, preparedCount }) => preparedCount > prepared.length),
  }
}

export async function planRecovery(cluster: Cluster): Promise<Result<Losses, TableCode>> {
  const observations = cluster.file.shards === undefined ? [] : await steadyWords(cluster)
  const placement = placementOf(cluster, observations)
  return placement.ok ? ok(lossesIn(observations)) : placement
}

type Code = LifeCode | 'no-leader' | 'still-quorate' | 'wrong-state' | 'unknown-outcome'

/**
 * An earlier console may have forced some of the groups. Returns once all groups go on without the nodes that were
 * given up.
 */
export async function recoverGroups(cluster: Cluster): Promise<Result<Losses, Code>> {
  const observations = await steadyWords(cluster)
  if (placementIn(observations) === null)
    return fail('no-leader', 'No member answers that could go on.', 'Start one of them first.')
  const [losses, beaten] = [lossesIn(observations), beatenIn(observations).filter(({ words }) => words.length > 0)]
  if (losses.groups.length === 0 && cluster.lost.length === 0) {
    return fail(
      'still-quorate',
      'No group has lost its majority: enough members of each one answer.',
      'Change the members in the ordinary way, or heal the links.',
    )
  }
  // An earlier console may have forced the configuration group, and got no further.
  const mayMissIds = cluster.lost.length > 0 || beaten.some(({ id }) => id === CONFIGURATION_GROUP)
  const lost = [...new Set([...cluster.lost, ...losses.groups.flatMap((group) => group.lost)])]
  const forced = await force(cluster, beaten, lost)
  if (!forced.ok) return forced
  const unled = (now: readonly NodeObservation[]): Group | undefined =>
    groupsIn(now).find(({ id, leaderId }) => leaderId === null && beaten.some((group) => group.id === id))
  const left = unled(await observeUntil(cluster, SANDBOX_LIMITS.groupsLedTimeoutMs, (now) => unled(now) === undefined))
  if (left !== undefined)
    return fail(
      'unknown-outcome',
      `${groupInWords(left.id)} was told to go on, and has no leader yet.`,
      'Heal cut links and let all that are left answer. Then repeat this.',
    )
  const skipped = mayMissIds ? await patiently(() => sendChange(cluster, { kind: 'skip-ids' })) : ok(null)
  if (!skipped.ok)
    return fail(
      'unknown-outcome',
      `The recovered table takes no changes yet. ${skipped.error.message}`,
      'Let all that are left answer. Then repeat this.',
    )
  const regroup = regrouping(cluster, { leaving: lost, isForced: true })
  for (let done = await regroup(); !done.ok || !done.value; done = await regroup()) if (!done.ok) return done
  await steadyWords(cluster)
  return ok(losses)
}

/** The lost nodes are given up on disk first: with their old members they could elect other leaders. */
async function force(
  cluster: Cluster,
  beaten: readonly Group[],
  lost: readonly string[],
): Promise<Result<null, LifeCode>> {
  const { file, lost: before } = cluster
  const { firstTable, recoveries: known = [] } = present(file.shards, 'the cluster is sharded')
  const ids = beaten.map(({ id }) => id).filter((id) => id !== CONFIGURATION_GROUP)
  const ended = (id: number): boolean => !groupsIn(cluster.moment().observations).some((group) => group.id === id)
  const recoveries = [
    ...known.filter(({ group }) => !ids.includes(group) && !ended(group)),
    ...ids.map((id) => ({ group: id, count: (known.find(({ group }) => group === id)?.count ?? 0) + 1 })),
  ]
  cluster.remember({ ...file, shards: { firstTable, recoveries } })
  const written = await cluster.giveUp(lost)
  // Tells the new lineages before any index is used again.
  for (const { nodeId } of written.ok ? file.nodes : []) cluster.node(nodeId)?.applyAddresses()
  const starts = beaten.flatMap(({ id, words }) =>
    fullestFirst(words)
      .slice(0, 1)
      .map(({ nodeId, lastIndex }) => ({
        nodeId,
        start: {
          group: id,
          lastIndex: Number(lastIndex),
          members: cluster.members.filter((each) => words.some((word) => word.nodeId === each.nodeId)),
        },
      })),
  )
  for (const [at, nodeId] of [...new Set(starts.map((each) => each.nodeId))].entries()) {
    const [node, own] = [
      present(cluster.node(nodeId), 'a node that answers'),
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
    // The node runs on as it was. If no group was forced yet, the others may come back.
    await Promise.all([node.start(), at === 0 ? cluster.giveUp(before) : null])
    return started
  }
  return written
}
