/**
 * Provides the moment on which decisions about a cluster are based. An election or one late response is no reason to
 * refuse a change or declare members lost.
 */
import type { ClusterMoment } from '#core/observation'
import { derive } from '#core/observe'
import type { Cluster } from './cluster'
import { isUnresponsive } from './cluster-state'
import { MANAGED_LIMITS } from './limits'
import { retry } from '../platform/time/wait'

/** Polls the members, and repeats for a while if the problem may be transient. */
export function stableMoment(cluster: Cluster): Promise<ClusterMoment> {
  const isUnstable = (moment: ClusterMoment): boolean => {
    const { state, margin } = derive(moment, moment.atMs)
    const isElecting = state === 'no-quorum' && margin.answering >= margin.needed
    const isLate = moment.observations.some(
      (each) => isUnresponsive(each) && cluster.node(each.nodeId)?.state === 'running',
    )
    return isElecting || isLate
  }
  return retry(() => cluster.refresh(), isUnstable, {
    timeoutMs: MANAGED_LIMITS.steadyTimeoutMs,
    intervalMs: MANAGED_LIMITS.leaderSearchEveryMs,
  })
}
