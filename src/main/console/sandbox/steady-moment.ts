/**
 * What a decision about a cluster rests on. An election or one late answer is no reason to refuse a change, or to give
 * members up.
 */
import type { ClusterMoment } from '../../../core/observation'
import { derive } from '../../../core/observe'
import type { Cluster } from './cluster'
import { isSilent } from './cluster-state'
import { SANDBOX_LIMITS } from './limits'

/** Asks the members anew, and again for a while if what is wrong may pass by itself. */
export async function steadyMoment(cluster: Cluster): Promise<ClusterMoment> {
  const endMs = performance.now() + SANDBOX_LIMITS.steadyTimeoutMs
  for (;;) {
    const moment = await cluster.observeAnew()
    const { state, margin } = derive(moment, moment.atMs)
    const isElecting = state === 'no-quorum' && margin.answering >= margin.needed
    const isLate = moment.observations.some((each) => isSilent(each) && cluster.node(each.nodeId)?.state === 'running')
    if (!(isElecting || isLate) || performance.now() >= endMs) return moment
    await new Promise((resolve) => setTimeout(resolve, SANDBOX_LIMITS.leaderSearchEveryMs))
  }
}
