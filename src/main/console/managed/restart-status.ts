/** What the restart of a member means for a managed cluster. */
import type { NodeObservation } from '#core/observation'
import { leaderOf, type ClusterDerivation } from '#core/observe'
import type { Cluster } from './cluster'
import { preferredLeadersOf } from './preferred-leader'
import { keepsQuorumWithout, highestCommitted, hasCaughtUp, preferredLeader, type RestartStatus } from './rollout-rules'
import { restartInGroups } from './shards/leaders'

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
