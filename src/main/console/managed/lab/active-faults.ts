/** Active link, process and Byzantine faults, each with the id that removes it. Pure. */
import type { Fault, ActiveFault, ByzantineBehaviour, ManagedClusterState } from '#contract/managed'
import { faultWithoutNode } from './link-rules'

/** Fault id prefixes, followed by the node id. */
export const NODE_FAULT_PREFIX = 'node:'
export const BYZANTINE_FAULT_PREFIX = 'lie:'

export interface ActiveLinkFault extends ActiveFault {
  readonly fault: Fault
}

/** Returns the faults that remain after a node is removed. */
export function faultsWithout(faults: readonly ActiveLinkFault[], nodeId: string): readonly ActiveLinkFault[] {
  return faults.flatMap((each) => {
    const fault = faultWithoutNode(each.fault, nodeId)
    return fault === null ? [] : [{ ...each, fault }]
  })
}

export interface ActiveByzantineFault {
  readonly lie: ByzantineBehaviour
  readonly sinceMs: number
}

export function byzantineFaults(lies: ReadonlyMap<string, ActiveByzantineFault>): readonly ActiveFault[] {
  return [...lies].map(([nodeId, { lie, sinceMs }]) => ({
    id: `${BYZANTINE_FAULT_PREFIX}${nodeId}`,
    fault: { kind: 'lying', nodeId, lie },
    sinceMs,
  }))
}

type NodeStatus = Pick<ManagedClusterState['nodes'][number], 'nodeId' | 'state'> & { readonly sinceMs: number }

export function nodeFaults(nodes: readonly NodeStatus[]): readonly ActiveFault[] {
  return nodes.flatMap(({ nodeId, state, sinceMs }): ActiveFault[] =>
    state === 'paused' || state === 'killed' || state === 'stopped'
      ? [{ id: `${NODE_FAULT_PREFIX}${nodeId}`, fault: { kind: state, nodeId }, sinceMs }]
      : [],
  )
}
