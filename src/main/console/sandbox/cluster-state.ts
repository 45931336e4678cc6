/** A cluster as the window and the command line are told of it. */
import { optionsOf } from '../../../core/protocols'
import type { FaultInForce, SandboxState } from '../../../contract/sandbox'
import type { Cluster } from './cluster'
import { CLIENT_KEY_FILE, CREDENTIALS_FILE } from './credentials'
import type { Node } from './node'
import { timingOf } from './node-start'

export function describeCluster(cluster: Cluster, nodes: readonly Node[], faults: readonly FaultInForce[]): SandboxState {
  const { file, phase, options: { home } } = cluster
  const { clusterId, protocol, options, clientKey, proofs = [] } = file
  const sshConfig = file.nodes.find(({ host }) => host?.config !== undefined)?.host?.config
  return {
    ...(sshConfig !== undefined && { sshConfig }),
    clusterId, protocol, phase, nodes: nodes.map((node) => node.describe()), faults,
    credentialsFile: home.path(CREDENTIALS_FILE),
    options: optionsOf(protocol, options), timing: timingOf(file), operation: cluster.operations.operation,
    ...(proofs.length === 0 ? {} : { proven: proofs.map(({ nodeId }) => nodeId) }),
    ...(clientKey === undefined ? {} : { clientKeyFile: home.path(CLIENT_KEY_FILE) }),
  }
}
