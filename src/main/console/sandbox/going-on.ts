/** What a console continues after it has started a cluster. */
import * as v from 'valibot'
import type { Cluster } from './cluster'
import { changeSchema, memberChange } from './membership'
import { handToPreferred } from './preferred-leader'
import { helpRefill } from './refill'
import { replacement, swapSchema } from './replacement'
import { rollout, rolloutSchema, upgrade, upgradeSchema } from './rollout'
import { watchedSchema, watching } from './shards/change'
import { nodeChange, nodeChangeSchema } from './shards/members'

/** An earlier console may have ended in the middle of something. */
export async function goOn(cluster: Cluster): Promise<void> {
  if (cluster.phase !== 'running') return
  for (const { nodeId, refills } of cluster.file.nodes) if (refills) void helpRefill(cluster, nodeId)
  void handToPreferred(
    cluster,
    () => cluster.operations.operation?.kind !== 'options' || cluster.operations.refusal === null,
  )
  await cluster.operations.resume((kind, data) => {
    const [nodes, watched] = [v.safeParse(nodeChangeSchema, data), v.safeParse(watchedSchema, data)]
    if (kind === 'shards') return watched.success ? watching(cluster, watched.output) : null
    if (cluster.file.shards !== undefined && ['add', 'remove', 'replace'].includes(kind))
      return nodes.success ? nodeChange(cluster, nodes.output, true) : null
    const [swap, options, upgraded, change] = [
      v.safeParse(swapSchema, data),
      v.safeParse(rolloutSchema, data),
      v.safeParse(upgradeSchema, data),
      v.safeParse(changeSchema, data),
    ]
    if (change.success && change.output.kind === kind) return memberChange(cluster, change.output, true)
    if (kind === 'upgrade' && upgraded.success) return upgrade(cluster, upgraded.output)
    if (kind === 'replace' && swap.success) return replacement(cluster, swap.output, true)
    return kind === 'options' && options.success ? rollout(cluster, options.output) : null
  })
}
