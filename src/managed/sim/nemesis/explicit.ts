/** Injects the faults that are never generated from a seed, only listed explicitly in a plan. */
import type { Cluster } from '../cluster'
import type { FaultEvent, ExplicitFault } from '../plan'

const KINDS: readonly FaultEvent['kind'][] = [
  'lying-disk',
  'disk-loss',
  'memory-flip',
  'slow-disk',
  'lossy-link',
  'late',
] satisfies ExplicitFault['kind'][]

export const isExplicit = (fault: FaultEvent): fault is ExplicitFault => KINDS.includes(fault.kind)

/** Returns a function that undoes the fault, or null if it could not be injected. */
export function injectExplicit(cluster: Cluster, fault: ExplicitFault): (() => void) | null {
  if (fault.kind === 'late') {
    cluster.network.late.add(fault)
    return () => {
      cluster.network.late.delete(fault)
    }
  }
  const node = cluster.nodes.find(({ id }) => id === fault.node)
  if (node?.hasStarted !== true) return null
  if (fault.kind === 'lying-disk') return node.disk.fakeFlushes()
  if (fault.kind === 'slow-disk') {
    node.disk.slowerByMs += fault.byMs
    return () => void (node.disk.slowerByMs -= fault.byMs)
  }
  if (fault.kind === 'lossy-link') {
    cluster.network.lossy.add(fault)
    return () => void cluster.network.lossy.delete(fault)
  }
  if (fault.kind === 'disk-loss') {
    node.isGone = true
    cluster.crash(node, 'it stays down')
  } else if (node.application !== null) node.application.isFlippingNext = true
  return () => undefined
}
