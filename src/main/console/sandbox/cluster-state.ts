/** A cluster as the window and the command line are told of it. */
import type { NodeObservation } from '../../../core/observation'
import { optionsOf } from '../../../core/protocols'
import type { FaultInForce, SandboxNode, SandboxState } from '../../../contract/sandbox'
import type { Runner } from '../operations'
import { formerPlaces } from './clearing'
import { CLIENT_KEY_FILE, CREDENTIALS_FILE } from './credentials'
import type { Node } from './node'
import { timingOf } from './node-start'
import type { OwnedCluster } from './owner'

interface Described extends OwnedCluster, Pick<SandboxState, 'phase'> {
  readonly operations: Runner
  observation(nodeId: string): NodeObservation | undefined
}

export const isSilent = (observation: NodeObservation | undefined): boolean =>
  observation?.reachability === 'timeout' || observation?.reachability === 'tunnel-down'

/**
 * A host that dies does not report that its processes have ended: only an answer shows that a member there still runs.
 */
function asHeard(node: SandboxNode, last: NodeObservation | undefined): SandboxNode {
  if (node.host === undefined || node.state !== 'running' || !isSilent(last)) return node
  const reason =
    last?.unreachedHost === undefined
      ? `It does not answer on ${node.host}.`
      : `It may still run: ${last.unreachedHost} is out of reach.`
  return { ...node, state: 'unknown', reason }
}

/** Returns why a member of a stopped cluster may still run; null if its host has confirmed the stop. */
export const unconfirmedStop = (
  { file, phase }: Pick<Described, 'file' | 'phase'>,
  host: string | undefined,
): string | null =>
  phase === 'stopped' && file.unreached?.some(({ name }) => name === host)
    ? `It may still run: ${host} was out of reach when the cluster was stopped.`
    : null

function asLeft(node: SandboxNode, cluster: Described): SandboxNode {
  const reason = unconfirmedStop(cluster, node.host)
  return reason === null ? node : { ...node, state: 'unknown', reason }
}

export function describeCluster(
  cluster: Described,
  nodes: readonly Node[],
  faults: readonly FaultInForce[],
): SandboxState {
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
    ...(file.shards && { shards: { commit: file.shards.firstTable.commit } }),
    ...(formerPlaces(file).length > 0 && { formerHosts: formerPlaces(file).map(({ name }) => name) }),
    clusterId,
    protocol,
    phase,
    nodes: nodes.map((node) => asHeard(asLeft(node.describe(), cluster), cluster.observation(node.nodeId))),
    faults,
    credentialsFile: home.path(CREDENTIALS_FILE),
    options: optionsOf(protocol, options),
    timing: timingOf(file),
    operation: cluster.operations.operation,
    ...(proofs.length === 0 ? {} : { proven: proofs.map(({ nodeId }) => nodeId) }),
    ...(clientKey === undefined ? {} : { clientKeyFile: home.path(CLIENT_KEY_FILE) }),
  }
}
