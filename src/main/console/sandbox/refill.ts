/**
 * Where members are fixed, a damaged one comes back under its own name. A replica of PBFT votes again in a view after
 * all in which it may have spoken (src/core/pbft/refill.ts). In an idle group no view ends, so the console has the
 * primary hand over as long as the member waits for that.
 */
import { fail, ok } from '../../../core/base'
import { KEY_FILE } from '../../../runtime/trust'
import type { Cluster } from './cluster'
import type { ClusterFile } from './cluster-file'
import { CREDENTIALS_FILE, makeMemberCredentials, SIGNING_KEY_FILE } from './credentials'
import type { Changed } from './joining'
import { SANDBOX_LIMITS } from './limits'

type FileNode = ClusterFile['nodes'][number]

/** Answers once it runs; what it says of itself tells the rest. */
export async function refillInPlace(cluster: Cluster, nodeId: string): Promise<Changed> {
  const { folder } = cluster.folder(nodeId)
  const kept = [...(cluster.file.publicKeys ? [SIGNING_KEY_FILE] : []), CREDENTIALS_FILE, KEY_FILE]
  // Keys that sign cannot be made again; those that prove a name can.
  const proven = cluster.file.publicKeys
    ? ok(null)
    : await makeMemberCredentials(cluster.options.home, cluster.file.clusterId, { nodeId, folder })
  if (!proven.ok) return proven
  for (const file of kept) {
    const found = await folder.protect(file)
    if (!found.ok) return found
    if (found.value === 'missing')
      return fail(
        'wrong-state',
        `The keys of ${nodeId} are gone with its folder, and the others know it by them.`,
        'Put them back, or create another cluster.',
      )
  }
  // Its log is gone: it may start with none, and gets it from the others.
  const refilled = ({ lived: _, ...node }: FileNode): FileNode => ({ ...node, refills: true })
  cluster.remember({
    ...cluster.file,
    nodes: cluster.file.nodes.map((each) => (each.nodeId === nodeId ? refilled(each) : each)),
  })
  // First: with an empty log and without this it would pass for a new member, which has signed nothing.
  const written = await cluster.options.write()
  if (!written.ok) return written
  const emptied = await folder.remove(kept)
  if (!emptied.ok) return emptied
  void helpRefill(cluster, nodeId)
  const started = await cluster.node(nodeId)?.start()
  return started?.ok === false ? started : ok({ nodeId })
}

export async function helpRefill(cluster: Cluster, nodeId: string): Promise<void> {
  while (cluster.phase === 'running' && cluster.file.nodes.some((each) => each.nodeId === nodeId && each.refills)) {
    await cluster.observeAnew()
    // Whether it was done shows at the next look.
    if (cluster.observation(nodeId)?.groups[0]?.refill === 'view')
      await cluster.control({ kind: 'transfer-leadership', to: null })
    await new Promise((resolve) => setTimeout(resolve, SANDBOX_LIMITS.refillLookEveryMs))
  }
}
