/** The operator of a store gives a member whose disk is damaged an empty one, under the same name. */
import type { Cluster } from '../cluster'
import type { SimulatedNode } from '../node'

export function refill(cluster: Cluster, node: SimulatedNode): void {
  cluster.crash(node, 'its disk is replaced')
  node.disk.wipe()
  node.isRotten = false
  node.isDamaged = false
  node.refills++
  cluster.trace.did('refill')
  if (node.downBy === 0) cluster.start(node)
}

/** Looks for members that do not start, once in each election timeout. */
export function refillRotten(cluster: Cluster): void {
  const { electionTicks, tickMs } = cluster.plan.timing
  for (const node of cluster.nodes) if (node.isRotten) refill(cluster, node)
  cluster.call(cluster.nowMs + electionTicks * tickMs, () => {
    refillRotten(cluster)
  })
}
