/**
 * Rebuilds a damaged member under its own name, for protocols with static membership. A PBFT replica votes again only
 * in a view later than any it may have sent messages in (see core/pbft). An idle group never changes views, so the
 * console makes the primary hand over while the member waits for that.
 */
import { fail, ok, t } from '#core/base'
import { KEY_FILE } from '#trust/credentials'
import type { Cluster } from './cluster'
import type { ClusterFile } from './cluster-file'
import { CREDENTIALS_FILE, ensureMemberCredentials, SIGNING_KEY_FILE } from './credentials'
import type { MemberChangeResult } from './add-remove-member'
import { MANAGED_LIMITS } from './limits'
import { sleep } from '../platform/time/wait'

type FileNode = ClusterFile['nodes'][number]

/** Wipes the member's data and restarts it. Resolves once it is running; its observations report further progress. */
export async function rebuildInPlace(cluster: Cluster, nodeId: string): Promise<MemberChangeResult> {
  const { folder } = cluster.folder(nodeId)
  const keyFiles = [...(cluster.file.publicKeys ? [SIGNING_KEY_FILE] : []), CREDENTIALS_FILE, KEY_FILE]
  // Signing keys cannot be regenerated, but certificates can.
  const credentials = cluster.file.publicKeys
    ? ok(null)
    : await ensureMemberCredentials(cluster.options.home, cluster.file.clusterId, { nodeId, folder })
  if (!credentials.ok) return credentials
  for (const file of keyFiles) {
    const found = await folder.protect(file)
    if (!found.ok) return found
    if (found.value === 'missing')
      return fail(
        'wrong-state',
        t`${nodeId}’s keys were lost with its directory, and the other members need them to authenticate it.`,
        t`Restore the keys, or create another cluster.`,
      )
  }
  // Its log is gone: allow it to start empty and fetch the log from its peers.
  const markRebuilding = ({ lived: _, ...node }: FileNode): FileNode => ({ ...node, refills: true })
  cluster.updateFile({
    ...cluster.file,
    nodes: cluster.file.nodes.map((each) => (each.nodeId === nodeId ? markRebuilding(each) : each)),
  })
  // Written first: with an empty log and no mark, it would be mistaken for a new member that has signed nothing.
  const written = await cluster.options.write()
  if (!written.ok) return written
  const emptied = await folder.remove(keyFiles)
  if (!emptied.ok) return emptied
  void forceViewChangesForRebuild(cluster, nodeId)
  const started = await cluster.node(nodeId)?.start()
  return started?.ok === false ? started : ok({ nodeId })
}

export async function forceViewChangesForRebuild(cluster: Cluster, nodeId: string): Promise<void> {
  while (cluster.phase === 'running' && cluster.file.nodes.some((each) => each.nodeId === nodeId && each.refills)) {
    await cluster.refresh()
    // The next poll shows whether it worked.
    if (cluster.observation(nodeId)?.groups[0]?.refill === 'view')
      await cluster.control({ kind: 'transfer-leadership', to: null })
    await sleep(MANAGED_LIMITS.refillLookEveryMs)
  }
}
