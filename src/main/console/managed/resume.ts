/** Resumes interrupted work after a console has started a cluster. */
import * as v from 'valibot'
import type { Cluster } from './cluster'
import { memberChangeSchema, memberChangeOperation } from './membership'
import { transferToPreferredLeader } from './preferred-leader'
import { forceViewChangesForRebuild } from './rebuild'
import { replacementOperation, swapSchema } from './replacement'
import { rolloutOperation, rolloutSchema, upgradeOperation, upgradeSchema } from './rollout'
import { shardOperationSchema, shardOperation } from './shards/change'
import { nodeChangeOperation, nodeChangeSchema } from './shards/members'

/** Resumes whatever an earlier console left unfinished. */
export async function resumeInterrupted(cluster: Cluster): Promise<void> {
  if (cluster.phase !== 'running') return
  for (const { nodeId, refills } of cluster.file.nodes) if (refills) void forceViewChangesForRebuild(cluster, nodeId)
  void transferToPreferredLeader(
    cluster,
    () => cluster.operations.operation?.kind !== 'options' || cluster.operations.busyError === null,
  )
  await cluster.operations.resume((kind, data) => {
    const [nodes, watched] = [v.safeParse(nodeChangeSchema, data), v.safeParse(shardOperationSchema, data)]
    if (kind === 'shards') return watched.success ? shardOperation(cluster, watched.output) : null
    if (cluster.file.shards !== undefined && ['add', 'remove', 'replace'].includes(kind))
      return nodes.success ? nodeChangeOperation(cluster, nodes.output, true) : null
    const [swap, options, upgraded, change] = [
      v.safeParse(swapSchema, data),
      v.safeParse(rolloutSchema, data),
      v.safeParse(upgradeSchema, data),
      v.safeParse(memberChangeSchema, data),
    ]
    if (change.success && change.output.kind === kind) return memberChangeOperation(cluster, change.output, true)
    if (kind === 'upgrade' && upgraded.success) return upgradeOperation(cluster, upgraded.output)
    if (kind === 'replace' && swap.success) return replacementOperation(cluster, swap.output, true)
    return kind === 'options' && options.success ? rolloutOperation(cluster, options.output) : null
  })
}
