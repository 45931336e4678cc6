/**
 * The simulated operator of a leaderless group rebuilds a damaged member from an empty disk, under the same name.
 *
 * `isDamaged` means that a disk is corrupt, detected or not, and `downBy` counts the faults that hold a node down.
 */
import type { Cluster } from '../cluster'
import type { SimulatedNode } from '../node'

export function rebuild(cluster: Cluster, node: SimulatedNode): void {
  cluster.crash(node, 'its disk is replaced')
  node.disk.wipe()
  node.hasDetectedCorruption = false
  node.isDamaged = false
  node.rebuilds++
  cluster.trace.cover('refill')
  if (node.downBy === 0) cluster.start(node)
}

/** Rebuilds the members that cannot start, once per election timeout. */
export function rebuildCorruptNodes(cluster: Cluster): void {
  const { electionTicks, tickMs } = cluster.plan.timing
  for (const node of cluster.nodes) if (node.hasDetectedCorruption) rebuild(cluster, node)
  cluster.call(cluster.nowMs + electionTicks * tickMs, () => {
    rebuildCorruptNodes(cluster)
  })
}
