/** Handlers of contract/shards.ts. */
import type { shardsContract } from '#contract/shards'
import type { Result } from '#core/base'
import type { Handlers } from '#wire/handlers'
import { planRecovery, planShards, shardsState, type ManagedClusters } from '..'
import type { ManagedHandlersOptions } from '../handlers'

export function shardHandlers({ managed, commandsOf }: ManagedHandlersOptions): Handlers<typeof shardsContract> {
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
    'shards.change': async ({ clusterId, change }, { caller }) =>
      (await commandsOf(caller)).changeShards(clusterId, change),
  }
}
