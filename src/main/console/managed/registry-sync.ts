/** Reconciles the cluster registry with the cluster folders found at startup. */
import path from 'node:path'
import type { ManagedClusters } from '.'
import { managedClusterInfo, type ManagedHandlersOptions } from './handlers'

interface Options extends Pick<ManagedHandlersOptions, 'registry' | 'managed' | 'notices' | 'onCreated'> {
  /** Called for a cluster whose folder is unreadable. It stays listed, as stopped and without members. */
  readonly onUnreadable: (clusterId: string) => void
}

export function registerManagedClusters(
  found: Awaited<ReturnType<ManagedClusters['load']>>,
  { registry, managed, notices, onCreated, onUnreadable }: Options,
): void {
  for (const file of found.files) {
    registry.add(managedClusterInfo(file))
    onCreated(file.clusterId)
    registry.pause(file.clusterId, managed.cluster(file.clusterId)?.phase !== 'starting')
  }
  for (const { directory, reason } of found.unreadable)
    notices.raise(`sandbox-unreadable-${path.basename(directory)}`, 'warning', 'notice.sandbox-unreadable', {
      directory,
      reason,
    })
  for (const { id } of registry.list()) {
    if (managed.has(id) || registry.recordOf(id) !== null) continue
    // A cluster whose folder is missing is removed. An unreadable one retains its name and position.
    if (found.unreadable.some(({ directory }) => [id, 'sandboxes'].includes(path.basename(directory)))) {
      registry.pause(id, true)
      onUnreadable(id)
    } else registry.remove(id)
  }
}
