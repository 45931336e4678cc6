/** Handlers of contract/shards.ts. */
import type { ShardChange, ShardsPlan, shardsContract } from '../../contract/shards'
import type { Result } from '../../core/base'
import type { Handlers } from '../../wire/handlers'
import { consoleEvent } from './events'
import { changeShards, planRecovery, planShards, shardsState, type Sandbox } from './sandbox'
import type { SandboxHandlersOptions } from './sandbox-handlers'

const groupIn = (change: ShardChange, { added }: ShardsPlan): number =>
  change.kind === 'remove' ? change.group : change.kind === 'move' ? change.to : (added[0]?.group ?? 0)

export function shardHandlers({ sandbox, nowMs, onEvent }: SandboxHandlersOptions): Handlers<typeof shardsContract> {
  const on = <Value, Code extends string>(
    clusterId: string,
    work: (cluster: NonNullable<ReturnType<Sandbox['cluster']>>) => Promise<Result<Value, Code>>,
  ) => {
    const cluster = sandbox.cluster(clusterId)
    return cluster === undefined ? sandbox.missing(clusterId) : work(cluster)
  }
  return {
    'shards.state': ({ clusterId }) => on(clusterId, shardsState),
    'shards.losses': ({ clusterId }) => on(clusterId, planRecovery),
    'shards.plan': ({ clusterId, change }) => on(clusterId, (cluster) => planShards(cluster, change)),
    'shards.change': async ({ clusterId, change }) => {
      const begun = await on(clusterId, (cluster) => changeShards(cluster, change))
      if (!begun.ok) return begun
      const { slots, replicas } = begun.value
      onEvent(
        consoleEvent(
          'operation-shards-changed',
          `event.shards-${change.kind}`,
          { atMs: nowMs(), clusterId },
          { group: groupIn(change, begun.value), slots, replicas: replicas.length },
        ),
      )
      return begun
    },
  }
}
