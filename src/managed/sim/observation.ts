/**
 * Builds the observation of a simulated cluster that the console's widgets display: each node's self-reported status,
 * and its links as the simulated network has them.
 */
import {
  unreachableObservation,
  unknown,
  type ClusterMoment,
  type LinkObservation,
  type NodeObservation,
} from '#core/observation'
import type { Cluster } from './cluster'
import type { SimulatedNode } from './node'

export const SIMULATED_CLUSTER = 'simulated'

export function momentOf(cluster: Cluster): ClusterMoment {
  const nodes = cluster.nodes.filter(
    (node) => !node.isSecondTwin && (node.hasStarted || node.index < cluster.plan.nodes),
  )
  return {
    clusterId: SIMULATED_CLUSTER,
    atMs: cluster.nowMs,
    expected: nodes.map(({ id }) => ({
      id,
      name: id,
      endpoint: id,
      voter: true,
      ...ifWitness(cluster, id, { witness: true }),
    })),
    observations: nodes.map((node) => observe(cluster, node)),
  }
}

const ifWitness = <Fields>({ configuration }: Cluster, id: string, fields: Fields): Fields | null =>
  configuration?.witnesses.includes(id) ? fields : null

function observe(cluster: Cluster, node: SimulatedNode): NodeObservation {
  const identity = {
    clusterId: SIMULATED_CLUSTER,
    nodeId: node.id,
    name: node.id,
    atMs: cluster.nowMs,
    source: { endpoint: node.id, path: 'simulated' as const },
  }
  if (!node.isUp || node.driver === null) {
    return node.hasDetectedCorruption
      ? unreachableObservation(identity, 'damaged', 'Its disk is damaged, and it does not start.')
      : unreachableObservation(identity, 'ended', 'Its process has ended.')
  }
  if (node.isPaused) return unreachableObservation(identity, 'timeout', 'It is paused.')
  return {
    ...identity,
    rttMs: unknown('not-measured'),
    reachability: 'ok',
    groups: [
      { ...node.driver.describe(), ...ifWitness(cluster, node.id, { role: 'witness' as const }) },
      ...(cluster.configuration?.describe(node) ?? []),
    ],
    links: linksOf(cluster, node),
    alarms: node.machine.alarms?.() ?? [],
    version: unknown('not-supported'),
    storage: {
      usedBytes: BigInt(node.disk.log.bytesUsed()),
      inUseBytes: unknown('not-supported'),
      quotaBytes: unknown('not-supported'),
    },
    extras: { applied: node.application?.order ?? 0, appliedHash: node.driver.state.hash() },
  }
}

function linksOf(cluster: Cluster, node: SimulatedNode): readonly LinkObservation[] {
  const none = unknown('not-measured')
  return cluster.nodes
    .filter((other) => !other.isSecondTwin && other !== node && other.hasStarted)
    .map((other) => ({
      peerId: other.id,
      connected: other.isUp && !cluster.network.isCut(node.id, other.id),
      rttMs: none,
      bytesPerSecond: none,
      messagesPerSecond: {},
      silentForMs: none,
    }))
}
