/** Brings the list of clusters in line with the folders that a starting console has found. */
import path from 'node:path'
import type { Sandbox } from './sandbox'
import { sandboxInfo, type SandboxHandlersOptions } from './sandbox-handlers'

interface Options extends Pick<SandboxHandlersOptions, 'registry' | 'sandbox' | 'notices' | 'onCreated'> {
  /** The cluster is listed, stopped and without members, until its folder can be read. */
  readonly onUnread: (clusterId: string) => void
}

export function listSandboxes(
  found: Awaited<ReturnType<Sandbox['load']>>,
  { registry, sandbox, notices, onCreated, onUnread }: Options,
): void {
  for (const file of found.files) {
    registry.add(sandboxInfo(file))
    onCreated(file.clusterId)
    registry.pause(file.clusterId, sandbox.cluster(file.clusterId)?.phase !== 'starting')
  }
  for (const { directory, reason } of found.unreadable)
    notices.raise(`sandbox-unreadable-${path.basename(directory)}`, 'warning', 'notice.sandbox-unreadable', {
      directory,
      reason,
    })
  for (const { id } of registry.list()) {
    if (sandbox.has(id) || registry.recordOf(id) !== null) continue
    // A cluster whose folder is gone has nothing left to show; one that cannot be read keeps its name and its place.
    if (found.unreadable.some(({ directory }) => [id, 'sandboxes'].includes(path.basename(directory)))) {
      registry.pause(id, true)
      onUnread(id)
    } else registry.remove(id)
  }
}
