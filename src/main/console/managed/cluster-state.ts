/** Builds the cluster state shown in the window and the CLI. */
import { localize, t, type Text } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { optionsOf } from '#managed/core/protocols'
import type { ActiveFault, ManagedNode, ManagedClusterState } from '#contract/managed'
import type { Activity } from './activity'
import { formerHostsOf } from './cleanup'
import { CLIENT_KEY_FILE, CREDENTIALS_FILE } from './credentials'
import type { Node } from './node'
import { timingOf } from './node-config'
import type { ClusterContext } from './dependencies'

interface DescribableCluster extends ClusterContext, Pick<ManagedClusterState, 'phase'> {
  readonly operations: Activity
  observation(nodeId: string): NodeObservation | undefined
}

export const isUnresponsive = (observation: NodeObservation | undefined): boolean =>
  observation?.reachability === 'timeout' || observation?.reachability === 'tunnel-down'

/**
 * Marks an unresponsive remote member as unknown. A host that dies reports no process exits, so only a response proves
 * that the member is running.
 */
function withReachability(node: ManagedNode, last: NodeObservation | undefined): ManagedNode {
  if (node.host === undefined || node.state !== 'running' || !isUnresponsive(last)) return node
  const reason =
    last?.unreachedHost === undefined
      ? t`The member is not responding on ${node.host}.`
      : t`The member may still be running: ${last.unreachedHost} is unreachable.`
  return { ...node, state: 'unknown', ...localize({ reason }) }
}

/** Returns why a member of a stopped cluster may still be running, or null if its host confirmed the stop. */
export const unconfirmedStop = (
  { file, phase }: Pick<DescribableCluster, 'file' | 'phase'>,
  host: string | undefined,
): Text | null =>
  host !== undefined && phase === 'stopped' && file.unreached?.some(({ name }) => name === host)
    ? t`The member may still be running: ${host} was unreachable when the cluster was stopped.`
    : null

function withUnconfirmedStop(node: ManagedNode, cluster: DescribableCluster): ManagedNode {
  const reason = unconfirmedStop(cluster, node.host)
  return reason === null ? node : { ...node, state: 'unknown', ...localize({ reason }) }
}

export function describeCluster(
  cluster: DescribableCluster,
  nodes: readonly Node[],
  faults: readonly ActiveFault[],
): ManagedClusterState {
  const {
    file,
    phase,
    options: { home },
  } = cluster
  const { clusterId, protocol, options, clientKey, proofs = [] } = file
  const sshConfig = file.nodes.find(({ host }) => host?.config !== undefined)?.host?.config
  return {
    ...(sshConfig !== undefined && { sshConfig }),
    ...(file.recoveries !== undefined && { recoveries: file.recoveries }),
    ...(file.shards && {
      shards: { commit: file.shards.firstTable.commit },
      initialGroups: file.shards.firstTable.groups.length,
    }),
    ...(formerHostsOf(file).length > 0 && { formerHosts: formerHostsOf(file).map(({ name }) => name) }),
    clusterId,
    protocol,
    phase,
    nodes: nodes.map((node) =>
      withReachability(withUnconfirmedStop(node.describe(), cluster), cluster.observation(node.nodeId)),
    ),
    faults,
    credentialsFile: home.path(CREDENTIALS_FILE),
    options: optionsOf(protocol, options),
    timing: timingOf(file),
    operation: cluster.operations.operation,
    ...(proofs.length === 0 ? {} : { proven: proofs.map(({ nodeId }) => nodeId) }),
    ...(clientKey === undefined ? {} : { clientKeyFile: home.path(CLIENT_KEY_FILE) }),
  }
}
