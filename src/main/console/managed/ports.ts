/** Chooses the port of a new member. */
import { fail, ok, t, type Result, type Text } from '#core/base'
import { PORT_MAX } from '#contract/fields'
import type { HostCode } from '../hosts'
import type { ClusterFile, ClusterFileMember, HostOf, PlacedMember } from './cluster-file'

/** Matches 0.0.0.0 and :: in every notation that the system accepts, such as 0x0. */
const ALL_ADDRESSES = /^([0:]+ffff:)?(0x|[0.:])+(%.*)?$/i

/**
 * Returns any free port or, if the cluster has a fixed port, the first from there that none of its members uses on the
 * same host.
 * @param clusters all clusters of this console: a stopped member is not listening but still needs its port
 */
export async function choosePort(
  member: PlacedMember,
  cluster: Pick<ClusterFile, 'port' | 'nodes'>,
  clusters: readonly ClusterFile[],
  hostOf: HostOf,
): Promise<Result<number, HostCode>> {
  const host = hostOf(member)
  if (ALL_ADDRESSES.test(host.address))
    return fail(
      'start-failed',
      t`${host.address} is a wildcard for all addresses on ${host.name}.`,
      t`Specify the single address at which the other hosts reach this host.`,
    )
  if (cluster.port === undefined)
    return host.freePort(new Set([cluster, ...clusters].flatMap(({ nodes }) => nodes.map(({ port }) => port))))
  let { port } = cluster
  const hasPort = (each: ClusterFileMember): boolean => each.port === port && hostOf(each).address === host.address
  while (cluster.nodes.some(hasPort)) port += 1
  if (port > PORT_MAX)
    return fail(
      'port-in-use',
      t`No port above ${cluster.port} is available on ${host.name}.`,
      t`Choose a lower port, or another host.`,
    )
  const inUse = (owner: Text) =>
    fail(
      'port-in-use',
      t`Port ${port} on ${host.name} is in use by ${owner}.`,
      t`Free that port, or choose another port or host.`,
    )
  const other = clusters.find(({ nodes }) => nodes.some(hasPort))
  if (other !== undefined) return inUse(t`the cluster ${other.name}`)
  const held = await host.holdPort(port, true)
  // Running host daemons report every listen error as `port-in-use`; only the system's error name tells them apart.
  if (!held.ok)
    return held.error.message.includes('EADDRINUSE')
      ? inUse((await host.portOwner(port)) ?? t`an unidentified process`)
      : held
  await host.holdPort(port, false)
  return ok(port)
}
