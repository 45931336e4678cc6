/** Leaves no process and no file on the hosts, or tells on which of them something may be left. */
import { fail, ok, type Result } from '../../../core/base'
import { hasOutsideMarks, markFolderOf } from '../../../contract/agent'
import type { HostCode, Place } from '../hosts'
import { orAfter } from '../time/or-after'
import { homeOf, hostsOf, type ClusterFile, type HostOf, type Placed } from './cluster-file'
import { hostAt, placesOf } from './copies'
import { SANDBOX_LIMITS } from './limits'
import type { SandboxOptions } from './owner'

type Cleared = Result<null, HostCode>

const inTime = (name: string, work: Promise<Cleared>): Promise<Cleared> =>
  orAfter<Cleared>(work, SANDBOX_LIMITS.clearTimeoutMs, fail('unreachable', `${name} did not answer in time.`))

/** Hosts that still have a member which the cluster has let go. */
export const formerPlaces = ({ unreached = [], nodes }: ClusterFile): readonly Place[] =>
  unreached.filter(({ name }) => !nodes.some(({ host }) => host?.name === name))

/** Removes what a member left on its host. `file` no longer has the member. */
export async function clearMember(file: ClusterFile, member: Placed, hostOf: HostOf): Promise<Cleared> {
  const host = hostOf(member)
  const isLast = host.keepsAgents && !hostsOf(file, hostOf).includes(host)
  const own = `${file.clusterId}/${member.nodeId}`
  const gone = await host.folder(isLast ? file.clusterId : own).remove()
  if (gone.ok && isLast) await host.leave()
  else if (gone.ok && hasOutsideMarks(file)) return host.folder(markFolderOf(own)).remove()
  return gone
}

/**
 * Stops the members on other hosts, also those that this console has not found. Returns the hosts on which that failed.
 */
export async function stopOnHosts(
  file: ClusterFile,
  hostOf: HostOf,
): Promise<{ readonly unreached: readonly Place[]; readonly stopped: Cleared }> {
  const places = placesOf(file)
  const results = await Promise.all(
    places.map((place) =>
      inTime(place.name, hostAt(hostOf, place).stopAgents?.(file.clusterId) ?? Promise.resolve(ok(null))),
    ),
  )
  const unreached = places.filter((_, i) => results[i]?.ok === false)
  const failed = results.find((each) => !each.ok)
  const message = `Members on ${unreached.map(({ name }) => name).join(', ')} may still run. ${failed?.error.message}`
  return {
    unreached,
    stopped:
      failed === undefined
        ? ok(null)
        : fail(failed.error.code, message, 'Stop the cluster again once the host is back.'),
  }
}

/**
 * Removes the folders of a cluster on every host, then here. A host that is out of reach holds up no other one; the
 * cluster stays listed until it is back. A former host is tried too, but may be gone for good.
 */
export async function clearCluster(file: ClusterFile, { directory, hostOf }: SandboxOptions): Promise<Cleared> {
  const [removed] = await Promise.all([
    Promise.all(hostsOf(file, hostOf).map((host) => inTime(host.name, host.folder(file.clusterId).remove()))),
    ...formerPlaces(file).map((host) => inTime(host.name, clearMember(file, { nodeId: '', host }, hostOf))),
  ])
  return removed.find((each) => !each.ok) ?? homeOf(directory, file.clusterId).remove()
}
