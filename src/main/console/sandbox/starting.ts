/** Gives the members of a cluster their keys and starts them, host by host: no host waits for another. */
import type { SandboxState } from '../../../contract/sandbox'
import { fail, ok, type Result } from '../../../core/base'
import { isOutOfReach, type Host } from '../hosts'
import { orAfter } from '../time/or-after'
import { hostsOf, memberFolder } from './cluster-file'
import { closeSigningKeys, findAuthority, makeCredentials } from './credentials'
import { SANDBOX_LIMITS } from './limits'
import type { LifeCode, Node } from './node'
import type { OwnedCluster } from './owner'

export const isUnreached = (result: Result<null>): boolean => !result.ok && isOutOfReach(result.error.code)

export async function startMembers(
  cluster: OwnedCluster & Pick<SandboxState, 'phase'>,
  nodes: readonly Node[],
): Promise<readonly Result<null, LifeCode>[]> {
  const {
    file,
    options: { home, hostOf, log },
  } = cluster
  // Members that run would not know a new authority.
  const keepsKeys =
    nodes.some(({ isUnseen, state }) => isUnseen || state === 'running') && (await findAuthority(home)) === null
  const certify: typeof makeCredentials = keepsKeys ? () => Promise.resolve(ok(null)) : makeCredentials
  const own = await certify(home, file.clusterId, [])
  if (!own.ok) return [own]
  const startOn = async (host: Host): Promise<readonly Result<null, LifeCode>[]> => {
    const folders = file.nodes.filter((each) => hostOf(each) === host).map((each) => memberFolder(file, each, hostOf))
    const proven = await certify(home, file.clusterId, folders)
    for (const open of await closeSigningKeys(home, folders))
      log.warn(`Others could read the key file ${open}. If somebody may have copied it, create the cluster again.`)
    // Nodes whose host is out of reach are tried again by themselves, and those that may run already are taken up.
    const here = nodes.filter((node) => folders.some(({ nodeId }) => nodeId === node.nodeId))
    const mayStart = proven.ok || isUnreached(proven) || here.some(({ isUnseen }) => isUnseen)
    return mayStart && ['starting', 'running'].includes(cluster.phase)
      ? Promise.all(here.map((node) => node.start()))
      : [proven]
  }
  const ranAlready = nodes.every(({ isUnseen }) => isUnseen)
  const started = await Promise.all(
    hostsOf(file, hostOf).map(async (host) => {
      const starting = startOn(host)
      // A host that drops all packets must not keep a running cluster from being changed.
      const isSilent =
        ranAlready &&
        (await orAfter(starting, SANDBOX_LIMITS.takeUpTimeoutMs, null)) === null &&
        host.route?.connectedAtMs === -Infinity
      return isSilent ? [fail('unreachable', `${host.name} has not answered yet.`)] : starting
    }),
  )
  return started.flat()
}
