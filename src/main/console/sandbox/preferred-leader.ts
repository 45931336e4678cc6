/**
 * Leadership goes to the member that is preferred. Elections alone do not see to that: whoever was up first may have
 * won the first one.
 */
import type { ClusterMoment } from '../../../core/observation'
import { derive, leaderOf } from '../../../core/observe'
import type { Cluster } from './cluster'
import { SANDBOX_LIMITS } from './limits'
import { electable, preferredLeader } from './rollout-rules'

/** Who is to lead rather than others, by what is remembered: whoever leads may still run with something else. */
export const preferredIn = ({ file }: Cluster): readonly string[] => file.options?.prefer ?? []

/**
 * Once somebody leads and the first choice answers, and again where that came to nothing, as it may on a busy machine;
 * at last once more, to the first that answers then.
 */
export async function handToPreferred(cluster: Cluster, isWanted = () => true): Promise<void> {
  const endMs = performance.now() + SANDBOX_LIMITS.preferredLeadTimeoutMs
  while (preferredIn(cluster).length > 0) {
    const moment = await cluster.observeAnew()
    if (cluster.phase !== 'running' || !isWanted()) return
    const isLast = performance.now() >= endMs
    if ((await isHanded(cluster, moment, isLast)) || isLast) return
    await new Promise((resolve) => setTimeout(resolve, SANDBOX_LIMITS.leaderSearchEveryMs))
  }
}

async function isHanded(cluster: Cluster, moment: ClusterMoment, isLast: boolean): Promise<boolean> {
  const derivation = derive(moment, moment.atMs)
  const leader = leaderOf(derivation)
  const [first] = electable(derivation, preferredIn(cluster))
  const to = preferredLeader(derivation, preferredIn(cluster))
  if (!isLast && (leader === null || to === null || to !== first)) return false
  return to === null || to === leader || (await cluster.control({ kind: 'transfer-leadership', to })).ok
}
