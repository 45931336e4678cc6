/** Handlers of contract/shards.ts. */
import type { ShardChange, ShardsPlan, shardsContract } from '../../../../contract/shards'
import type { Result } from '../../../../core/base'
import type { Handlers } from '../../../../wire/handlers'
import { changeShards, planRecovery, planShards, shardsState, type ManagedClusters } from '..'
import type { ManagedHandlersOptions } from '../handlers'
import { consoleEvent } from '../../clusters'

const affectedGroup = (change: ShardChange, { added }: ShardsPlan): number =>
  change.kind === 'remove' ? change.group : change.kind === 'move' ? change.to : (added[0]?.group ?? 0)

export function shardHandlers({ managed, nowMs, onEvent }: ManagedHandlersOptions): Handlers<typeof shardsContract> {
  const withCluster = <Value, Code extends string>(
    clusterId: string,
    work: (cluster: NonNullable<ReturnType<ManagedClusters['cluster']>>) => Promise<Result<Value, Code>>,
  ) => {
    const cluster = managed.cluster(clusterId)
    return cluster === undefined ? managed.notManaged(clusterId) : work(cluster)
  }
  return {
    'shards.state': ({ clusterId }) => withCluster(clusterId, shardsState),
    'shards.losses': ({ clusterId }) => withCluster(clusterId, planRecovery),
    'shards.plan': ({ clusterId, change }) => withCluster(clusterId, (cluster) => planShards(cluster, change)),
    'shards.change': async ({ clusterId, change }) => {
      const started = await withCluster(clusterId, (cluster) => changeShards(cluster, change))
      if (!started.ok) return started
      const { slots, replicas } = started.value
      onEvent(
        consoleEvent(
          'operation-shards-changed',
          `event.shards-${change.kind}`,
          { atMs: nowMs(), clusterId },
          { group: affectedGroup(change, started.value), slots, replicas: replicas.length },
        ),
      )
      return started
    },
  }
}
