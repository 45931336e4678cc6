/** Issues credentials to a cluster's members and starts them. Each host proceeds independently. */
import type { ManagedClusterState } from '../../../contract/managed'
import { fail, ok, type Result } from '../../../core/base'
import { isHostAccessError, type Host } from '../hosts'
import { withTimeoutOr } from '../time/with-timeout'
import { hostsOf, memberFolder } from './cluster-file'
import { protectSigningKeys, findAuthority, ensureCredentials } from './credentials'
import { MANAGED_LIMITS } from './limits'
import type { LifecycleCode, Node } from './node'
import type { ClusterContext } from './dependencies'

export const failedOnHostAccess = (result: Result<null>): boolean => !result.ok && isHostAccessError(result.error.code)

export async function startMembers(
  cluster: ClusterContext & Pick<ManagedClusterState, 'phase'>,
  nodes: readonly Node[],
): Promise<readonly Result<null, LifecycleCode>[]> {
  const {
    file,
    options: { home, hostOf, log },
  } = cluster
  // Running members would not trust a new CA.
  const keepsKeys =
    nodes.some(({ isStateUnknown: isUnseen, state }) => isUnseen || state === 'running') &&
    (await findAuthority(home)) === null
  const certify: typeof ensureCredentials = keepsKeys ? () => Promise.resolve(ok(null)) : ensureCredentials
  const own = await certify(home, file.clusterId, [])
  if (!own.ok) return [own]
  const startOn = async (host: Host): Promise<readonly Result<null, LifecycleCode>[]> => {
    const folders = file.nodes.filter((each) => hostOf(each) === host).map((each) => memberFolder(file, each, hostOf))
    const credentials = await certify(home, file.clusterId, folders)
    for (const exposed of await protectSigningKeys(home, folders))
      log.warn(`Others could read the key file ${exposed}. If somebody may have copied it, create the cluster again.`)
    // Nodes on an unreachable host retry on their own, and those that may already be running are adopted.
    const hostNodes = nodes.filter((node) => folders.some(({ nodeId }) => nodeId === node.nodeId))
    const mayStart =
      credentials.ok || failedOnHostAccess(credentials) || hostNodes.some(({ isStateUnknown: isUnseen }) => isUnseen)
    return mayStart && ['starting', 'running'].includes(cluster.phase)
      ? Promise.all(hostNodes.map((node) => node.start()))
      : [credentials]
  }
  const wasRunning = nodes.every(({ isStateUnknown: isUnseen }) => isUnseen)
  const started = await Promise.all(
    hostsOf(file, hostOf).map(async (host) => {
      const starting = startOn(host)
      // A host that drops all packets must not block changes to a running cluster.
      const isUnresponsive =
        wasRunning &&
        (await withTimeoutOr(starting, MANAGED_LIMITS.takeUpTimeoutMs, null)) === null &&
        host.route?.connectedAtMs === -Infinity
      return isUnresponsive ? [fail('unreachable', `${host.name} has not answered yet.`)] : starting
    }),
  )
  return started.flat()
}
