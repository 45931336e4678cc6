/** Reads the table of a running cluster, and changes it. */
import { fail, ok, type Result } from '../../../../core/base'
import type { NodeObservation, PlacementObservation } from '../../../../core/observation'
import { placementIn } from '../../../../core/observe'
import { encodeTableChange, GROUPS_MAX, type ShardNode, type TableChange } from '../../../../core/shards'
import type { ShardsState } from '../../../../contract/shards'
import type { Cluster } from '../cluster'
import type { ControlCode } from '../controls'
import { SANDBOX_LIMITS } from '../limits'
import { groupsIn, stateOf } from './groups'

export type TableCode = 'not-sharded' | 'no-table'

export const nodesOf = ({ file, options }: Cluster): readonly ShardNode[] =>
  file.nodes.map((node) => ({ id: node.nodeId, zone: options.zoneOf(file.clusterId, node) }))

export const sendChange = (cluster: Cluster, change: TableChange): Promise<Result<null, ControlCode>> =>
  cluster.askLeader({
    control: { kind: 'change-table', command: Buffer.from(encodeTableChange(change)).toString('base64') },
  })

/** Asks the members until `holds` or the time is over. Returns what they said last. */
export async function observeUntil(
  cluster: Cluster,
  withinMs: number,
  holds: (observations: readonly NodeObservation[]) => boolean,
): Promise<readonly NodeObservation[]> {
  const endMs = performance.now() + withinMs
  for (;;) {
    const { observations } = await cluster.observeAnew()
    if (holds(observations) || cluster.phase !== 'running' || performance.now() >= endMs) return observations
    await new Promise((resolve) => setTimeout(resolve, SANDBOX_LIMITS.leaderSearchEveryMs))
  }
}

export const areAllLed = (observations: readonly NodeObservation[]): boolean =>
  groupsIn(observations).every(({ leaderId }) => leaderId !== null)

/** An election is no reason to refuse a change, or to give members up. */
export const steadyWords = (cluster: Cluster): Promise<readonly NodeObservation[]> =>
  observeUntil(cluster, SANDBOX_LIMITS.steadyTimeoutMs, areAllLed)

export function placementOf(
  { file, phase }: Cluster,
  observations: readonly NodeObservation[],
): Result<PlacementObservation, TableCode> {
  if (file.shards === undefined) {
    return fail(
      'not-sharded',
      'This cluster was made without --shards, so it keeps its one group.',
      `Create a cluster with --shards (1 to ${GROUPS_MAX}), and copy the data there. With --shards 1 it can grow later.`,
    )
  }
  const placement = placementIn(observations)
  return placement === null
    ? fail(
        'no-table',
        'No member answers, so the table of slots is not known.',
        phase === 'running' ? 'Bring a member back.' : 'Start the cluster.',
      )
    : ok(placement)
}

export async function shardsState(cluster: Cluster): Promise<Result<ShardsState, TableCode>> {
  const { observations } = await cluster.observeAnew()
  const placement = placementOf(cluster, observations)
  return placement.ok ? ok(stateOf(observations, placement.value)) : placement
}
