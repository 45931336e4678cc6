/** The limits by which a cluster or a node turns requests away. Pure. */
import type { LimitFacts } from '#core/observation'
import type { ClusterState } from './cluster-state'
import { holdsShards, SCROLL_LIMIT, SHARD_LIMIT, type NodeInfo, type NodeStats, type Settings } from './responses'

const TOTAL_LIMIT = 'cluster.routing.allocation.total_shards_limit'
/** An index has a primary and a replica by default. */
const SHARDS_OF_NEW_INDEX = 2
/** The other circuit breakers stop only the query that asks too much. */
const SHARED_BREAKERS = ['parent', 'in_flight_requests', 'inflight_requests']

/** A node whose roles are unknown counts as a data node, so that the limit is never taken for lower than it is. */
export function shardLimitsOf(
  { nodes, copyCount }: ClusterState,
  settings: Settings,
  infos: Readonly<Record<string, NodeInfo>> = {},
): LimitFacts[] {
  const dataNodes = Object.keys(nodes).filter((id) => !infos[id] || holdsShards(infos[id])).length
  const shards = { of: 'indices', isClusterWide: true, used: copyCount, needed: SHARDS_OF_NEW_INDEX } as const
  return [
    { ...shards, setting: SHARD_LIMIT, max: dataNodes * Number(settings[SHARD_LIMIT]) },
    { ...shards, setting: TOTAL_LIMIT, max: Number(settings[TOTAL_LIMIT]) },
  ]
}

export const nodeLimitsOf = (
  { breakers, thread_pool, indices, process, script }: NodeStats,
  settings: Settings,
): LimitFacts[] => [
  ...SHARED_BREAKERS.map((scope): LimitFacts => ({
    of: 'requests',
    setting: 'circuit_breaking_exception',
    scope,
    rejections: breakers?.[scope]?.tripped,
  })),
  { of: 'reads', setting: 'thread_pool.search.queue_size', rejections: thread_pool?.search?.rejected },
  { of: 'reads', setting: 'thread_pool.get.queue_size', rejections: thread_pool?.get?.rejected },
  // Nothing tells whether the scripts were those of updates.
  { of: 'reads', setting: 'script.max_compilations_rate', rejections: script?.compilation_limit_triggered },
  { of: 'reads', setting: SCROLL_LIMIT, used: indices?.search?.scroll_current, max: Number(settings[SCROLL_LIMIT]) },
  {
    of: 'connections',
    setting: 'max_file_descriptors',
    used: process?.open_file_descriptors,
    max: process?.max_file_descriptors,
    raises: 'near',
  },
]
