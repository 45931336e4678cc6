/** The faults that no seed draws. */
import type { Cluster } from '../cluster'
import type { FaultEvent, NamedFault } from '../plan'

const KINDS: readonly FaultEvent['kind'][] = [
  'lying-disk',
  'disk-loss',
  'memory-flip',
  'slow-disk',
  'lossy-link',
  'late',
] satisfies NamedFault['kind'][]

export const isNamed = (fault: FaultEvent): fault is NamedFault => KINDS.includes(fault.kind)

/** Returns what takes the fault back; null if it could not happen. */
export function bringAbout(cluster: Cluster, fault: NamedFault): (() => void) | null {
  if (fault.kind === 'late') {
    cluster.network.late.add(fault)
    return () => {
      cluster.network.late.delete(fault)
    }
  }
  const node = cluster.nodes.find(({ id }) => id === fault.node)
  if (node?.hasStarted !== true) return null
  if (fault.kind === 'lying-disk') return node.disk.lie()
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
