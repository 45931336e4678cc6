/**
 * Transfers leadership to the preferred member. Elections alone do not ensure this: the first member up may have won
 * the first one.
 */
import type { ClusterMoment } from '#core/observation'
import { derive, leaderOf } from '#core/observe'
import type { Cluster } from './cluster'
import { MANAGED_LIMITS } from './limits'
import { electable, preferredLeader } from './rollout-rules'
import { sleep } from '../platform/time/wait'

/** Returns the preferred leaders from the stored options. The current leader may still run with different options. */
export const preferredLeadersOf = ({ file }: Cluster): readonly string[] => file.options?.prefer ?? []

/**
 * Transfers leadership once there is a leader and the first choice responds, and retries on failure, which can happen
 * on a busy machine. The final attempt goes to the first preferred member that responds.
 */
export async function transferToPreferredLeader(cluster: Cluster, isWanted = () => true): Promise<void> {
  const endMs = performance.now() + MANAGED_LIMITS.preferredLeadTimeoutMs
  while (preferredLeadersOf(cluster).length > 0) {
    const moment = await cluster.refresh()
    if (cluster.phase !== 'running' || !isWanted()) return
    const isLast = performance.now() >= endMs
    if ((await tryTransfer(cluster, moment, isLast)) || isLast) return
    await sleep(MANAGED_LIMITS.leaderSearchEveryMs)
  }
}

async function tryTransfer(cluster: Cluster, moment: ClusterMoment, isLast: boolean): Promise<boolean> {
  const derivation = derive(moment, moment.atMs)
  const leader = leaderOf(derivation)
  const [first] = electable(derivation, preferredLeadersOf(cluster))
  const to = preferredLeader(derivation, preferredLeadersOf(cluster))
  if (!isLast && (leader === null || to === null || to !== first)) return false
  return to === null || to === leader || (await cluster.control({ kind: 'transfer-leadership', to })).ok
}
