/** Removes a cluster's processes and files from its hosts, or reports the hosts where some may remain. */
import { fail, listed, ok, t, textOf, type Result } from '#core/base'
import { hasLogMarkFolder, logMarkFolderOf } from '#contract/agent'
import type { HostCode, HostSpec } from '../hosts'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { clusterFolder, hostsOf, type ClusterFile, type HostOf, type PlacedMember } from './cluster-file'
import { hostForSpec, remoteHostsOf } from './manifests'
import { MANAGED_LIMITS } from './limits'
import type { ManagedClustersOptions } from './dependencies'

type CleanupResult = Result<null, HostCode>

const withCleanupTimeout = (name: string, work: Promise<CleanupResult>): Promise<CleanupResult> =>
  withTimeoutOr<CleanupResult>(
    work,
    MANAGED_LIMITS.clearTimeoutMs,
    fail('unreachable', t`${name} did not respond in time.`),
  )

/** Returns the hosts that still hold a member removed from the cluster. */
export const formerHostsOf = ({ unreached = [], nodes }: ClusterFile): readonly HostSpec[] =>
  unreached.filter(({ name }) => !nodes.some(({ host }) => host?.name === name))

/** Removes a member's files from its host. `file` no longer lists the member. */
export async function cleanUpMember(file: ClusterFile, member: PlacedMember, hostOf: HostOf): Promise<CleanupResult> {
  const host = hostOf(member)
  const isLast = host.keepsAgents && !hostsOf(file, hostOf).includes(host)
  const memberPath = `${file.clusterId}/${member.nodeId}`
  const deleted = await host.folder(isLast ? file.clusterId : memberPath).remove()
  if (deleted.ok && isLast) await host.uninstall()
  else if (deleted.ok && hasLogMarkFolder(file)) return host.folder(logMarkFolderOf(memberPath)).remove()
  return deleted
}

/**
 * Stops the members on remote hosts, including those this console has not adopted. Returns the hosts where that failed.
 */
export async function stopOnHosts(
  file: ClusterFile,
  hostOf: HostOf,
): Promise<{ readonly unreached: readonly HostSpec[]; readonly stopped: CleanupResult }> {
  const specs = remoteHostsOf(file)
  const results = await Promise.all(
    specs.map((spec) =>
      withCleanupTimeout(
        spec.name,
        hostForSpec(hostOf, spec).stopAgents?.(file.clusterId) ?? Promise.resolve(ok(null)),
      ),
    ),
  )
  const unreached = specs.filter((_, i) => results[i]?.ok === false)
  const failed = results.find((each) => !each.ok)
  if (failed === undefined) return { unreached, stopped: ok(null) }
  const message = t`Members on ${listed(unreached.map(({ name }) => name))} may still be running. ${textOf(failed.error, 'message')}`
  return { unreached, stopped: fail(failed.error.code, message, t`Stop the cluster again once the host is back.`) }
}

/**
 * Removes a cluster's folders from every host, then locally. An unreachable host does not block the others, but the
 * cluster stays listed until it is back. Former hosts are cleaned up on a best-effort basis, since they may be gone
 * permanently.
 */
export async function cleanUpCluster(
  file: ClusterFile,
  { directory, hostOf }: ManagedClustersOptions,
): Promise<CleanupResult> {
  const [removed] = await Promise.all([
    Promise.all(
      hostsOf(file, hostOf).map((host) => withCleanupTimeout(host.name, host.folder(file.clusterId).remove())),
    ),
    ...formerHostsOf(file).map((host) =>
      withCleanupTimeout(host.name, cleanUpMember(file, { nodeId: '', host }, hostOf)),
    ),
  ])
  return removed.find((each) => !each.ok) ?? clusterFolder(directory, file.clusterId).remove()
}
