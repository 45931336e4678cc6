/** Reads and changes the shard table of a running cluster. */
import { bySurface, fail, ok, t, type Result } from '#core/base'
import type { NodeObservation, PlacementObservation } from '#core/observation'
import { placementIn } from '#core/observe'
import { encodeTableChange, GROUPS_MAX, type ShardNode, type TableChange } from '#managed/core/shards'
import type { ShardsState } from '#contract/shards'
import type { Cluster } from '../cluster'
import type { ControlCode } from '../control-requests'
import { MANAGED_LIMITS } from '../limits'
import { groupsIn, stateOf } from './groups'
import { retry } from '../../platform/time/wait'

export type TableCode = 'not-sharded' | 'no-table'

export const nodesOf = ({ file, options }: Cluster): readonly ShardNode[] =>
  file.nodes.map((node) => ({ id: node.nodeId, zone: options.zoneOf(file.clusterId, node) }))

export const sendChange = (cluster: Cluster, change: TableChange): Promise<Result<null, ControlCode>> =>
  cluster.sendToLeader({
    control: { kind: 'change-table', command: Buffer.from(encodeTableChange(change)).toString('base64') },
  })

/** Polls the members until `condition` holds or the timeout expires. Returns the last observations. */
export async function observeUntil(
  cluster: Cluster,
  withinMs: number,
  condition: (observations: readonly NodeObservation[]) => boolean,
): Promise<readonly NodeObservation[]> {
  const moment = await retry(
    () => cluster.refresh(),
    ({ observations }) => !condition(observations) && cluster.phase === 'running',
    { timeoutMs: withinMs, intervalMs: MANAGED_LIMITS.leaderSearchEveryMs },
  )
  return moment.observations
}

export const allGroupsHaveLeaders = (observations: readonly NodeObservation[]): boolean =>
  groupsIn(observations).every(({ leaderId }) => leaderId !== null)

/**
 * Waits briefly for all groups to have leaders: an election is no reason to refuse a change or declare members lost.
 */
export const stableObservations = (cluster: Cluster): Promise<readonly NodeObservation[]> =>
  observeUntil(cluster, MANAGED_LIMITS.steadyTimeoutMs, allGroupsHaveLeaders)

export function placementOf(
  { file, phase }: Cluster,
  observations: readonly NodeObservation[],
): Result<PlacementObservation, TableCode> {
  if (file.shards === undefined) {
    return fail(
      'not-sharded',
      bySurface(
        'This cluster was created without --shards, so it keeps its one group.',
        t`This cluster was created without shards, so it is limited to one group.`,
      ),
      bySurface(
        `Create a cluster with --shards (1 to ${GROUPS_MAX}), and copy the data there. With --shards 1 it can grow later.`,
        t`Create a cluster with 1 to ${GROUPS_MAX} shards, and copy the data there. A cluster with one shard can grow later.`,
      ),
    )
  }
  const placement = placementIn(observations)
  return placement === null
    ? fail(
        'no-table',
        t`No member is responding, so the slot table is unknown.`,
        phase === 'running' ? t`Bring a member back.` : t`Start the cluster.`,
      )
    : ok(placement)
}

export async function shardsState(cluster: Cluster): Promise<Result<ShardsState, TableCode>> {
  const { observations } = await cluster.refresh()
  const placement = placementOf(cluster, observations)
  return placement.ok ? ok(stateOf(observations, placement.value)) : placement
}
