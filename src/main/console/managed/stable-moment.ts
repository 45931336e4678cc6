/**
 * Provides the moment on which decisions about a cluster are based. An election or one late response is no reason to
 * refuse a change or declare members lost.
 */
import type { ClusterMoment } from '../../../core/observation'
import { derive } from '../../../core/observe'
import type { Cluster } from './cluster'
import { isUnresponsive } from './cluster-state'
import { MANAGED_LIMITS } from './limits'

/** Polls the members, and repeats for a while if the problem may be transient. */
export async function stableMoment(cluster: Cluster): Promise<ClusterMoment> {
  const endMs = performance.now() + MANAGED_LIMITS.steadyTimeoutMs
  for (;;) {
    const moment = await cluster.refresh()
    const { state, margin } = derive(moment, moment.atMs)
    const isElecting = state === 'no-quorum' && margin.answering >= margin.needed
    const isLate = moment.observations.some(
      (each) => isUnresponsive(each) && cluster.node(each.nodeId)?.state === 'running',
    )
    if (!(isElecting || isLate) || performance.now() >= endMs) return moment
    await new Promise((resolve) => setTimeout(resolve, MANAGED_LIMITS.leaderSearchEveryMs))
  }
}
