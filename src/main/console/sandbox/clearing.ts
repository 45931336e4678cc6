import { ok, type Result } from '../../../core/base'
import { isOutOfReach, type Folder, type Host, type HostCode } from '../hosts'
import { homeOf, hostsOf, type ClusterFile } from './cluster-file'
import type { SandboxOptions } from './owner'

interface Left {
  readonly host: Host
  readonly folder: Folder
  /** Null: other members of the cluster run there. */
  readonly clusterFolder: Folder | null
  readonly log: { warn(text: string): void }
}

/** Removes what a member left on its host. The group has let it go, so a host that is out of reach holds up nothing. */
export async function clearMember({ host, folder, clusterFolder, log }: Left): Promise<Result<null, HostCode>> {
  const gone = await folder.remove()
  if (!gone.ok && isOutOfReach(gone.error.code)) {
    log.warn(`${host.name} is out of reach: what was left there stays. Remove ${folder.path()} once it is back.`)
    return ok(null)
  }
  if (!gone.ok || !host.keepsAgents || clusterFolder === null) return gone
  const left = await clusterFolder.remove()
  await host.leave()
  return left
}

/** Removes the folders of a cluster on every host, then here. A host that is out of reach holds up no other one; the cluster stays listed until it is back. */
export async function clearCluster(file: ClusterFile, { directory, hostOf }: SandboxOptions): Promise<Result<null, HostCode>> {
  const removed = await Promise.all(hostsOf(file, hostOf).map((host) => host.folder(file.clusterId).remove()))
  return removed.find((each) => !each.ok) ?? homeOf(directory, file.clusterId).remove()
}
