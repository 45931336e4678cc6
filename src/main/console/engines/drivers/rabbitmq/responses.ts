/** The HTTP endpoints of a node, and the schemas of their responses. Pure. */
import * as v from 'valibot'
import { MEMBERS_MAX } from '../../limits'

export const QUEUES_MAX = 50_000
/** Limit for names of nodes, virtual hosts and queues. */
export const NAME_CHARACTERS_MAX = 255

/** The group ID of the metadata store. */
export const KHEPRI = 'Khepri'

export const PATHS = {
  // The node serves these locally.
  user: '/api/whoami',
  exchanges: '/api/exchanges?disable_stats=true&columns=name&page=1&page_size=1',
  alarms: '/api/health/checks/alarms',
  stoppedVhosts: '/api/health/checks/virtual-hosts',
  flags: '/api/feature-flags?columns=name,state',
  nodeLimit: '/api/health/checks/below-node-connection-limit',
  vhostLimits: '/api/vhost-limits',
  userLimits: '/api/user-limits',
  // These wait for every node, even one that hangs.
  overview: '/api/overview?disable_stats=true&columns=node,rabbitmq_version,cluster_name,object_totals',
  nodes:
    '/api/nodes?columns=name,running,being_drained,partitions,mem_alarm,disk_free_alarm,mem_used,mem_limit,disk_free,disk_free_limit,fd_used,fd_total,proc_used,proc_total,connection_created_details.rate',
  listeners: '/api/overview?columns=listeners',
  vhosts: '/api/vhosts?disable_stats=true&columns=name,cluster_state',
  queues:
    '/api/queues?disable_stats=true&columns=name,vhost,type,state,node,leader,members,online,durable,exclusive,auto_delete,slave_nodes,synchronised_slave_nodes' +
    ',policy,effective_policy_definition,arguments.x-overflow,arguments.x-max-length,arguments.x-max-length-bytes',
  statistics:
    '/api/queues?columns=name,vhost,members,online,effective_policy_definition,messages_ready,message_bytes_ready',
  critical: '/api/health/checks/node-is-quorum-critical',
  connections: '/api/connections?disable_stats=true&columns=node,vhost,user,name',
  /** Followed by VHOST/QUEUE. */
  queue: '/api/queues/',
  /** Followed by VHOST/QUEUE/status. */
  status: '/api/queues/quorum/',
  /** At the Prometheus port. */
  gauges: '/metrics/detailed?family=ra_metrics&family=queue_coarse_metrics&family=queue_consumer_count',
} as const
export const DELIVERY_COLUMNS =
  '?columns=consumers,messages_ready,messages_unacknowledged,message_stats.deliver_get,message_stats.ack'
export const ABANDONMENT_COLUMNS =
  '?columns=messages_ready,message_stats.deliver,message_stats.ack,message_stats.redeliver,message_stats.publish_details.rate'

const name = v.pipe(v.string(), v.maxLength(NAME_CHARACTERS_MAX))
const nodeName = v.pipe(name, v.nonEmpty())
const boundedArray = <Item extends v.GenericSchema>(item: Item, countMax = MEMBERS_MAX) =>
  v.pipe(v.array(item), v.maxLength(countMax))
/** A node that is down or has just started omits its metrics, or reports strings in their place. */
const optionalMetric = v.fallback(
  v.optional(v.pipe(v.union([v.number(), v.bigint()]), v.toNumber(), v.finite(), v.minValue(0))),
  undefined,
)
const flag = v.fallback(v.optional(v.boolean(), false), false)
const optionalName = v.fallback(v.optional(name), undefined)
const nodeOrNone = v.pipe(
  v.nullish(name, ''),
  v.transform((each) => each || null),
)
/** Some versions serialize an empty list as ''. */
const nodeNames = v.fallback(v.optional(boundedArray(nodeName), []), [])
/** Undefined if the response lacks it. An empty one may be serialized as a list. */
const definition = v.optional(
  v.fallback(
    v.object({ overflow: optionalName, 'max-length': optionalMetric, 'max-length-bytes': optionalMetric }),
    {},
  ),
)

const node = v.object({
  name: nodeName,
  running: v.boolean(),
  being_drained: flag,
  partitions: v.optional(boundedArray(name), []),
  mem_alarm: flag,
  disk_free_alarm: flag,
  mem_used: optionalMetric,
  mem_limit: optionalMetric,
  disk_free: optionalMetric,
  disk_free_limit: optionalMetric,
  fd_used: optionalMetric,
  fd_total: optionalMetric,
  proc_used: optionalMetric,
  proc_total: optionalMetric,
  connection_created_details: v.fallback(v.object({ rate: optionalMetric }), {}),
})
const listener = v.object({
  node: nodeName,
  protocol: name,
  port: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(65_535)),
  ip_address: optionalName,
  socket_opts: v.fallback(v.object({ ip: v.optional(name) }), {}),
})
const queue = v.object({
  name,
  vhost: name,
  type: v.nullish(name),
  state: optionalName,
  node: nodeOrNone,
  leader: nodeOrNone,
  members: v.nullish(boundedArray(nodeName), []),
  online: v.nullish(boundedArray(name), []),
  durable: flag,
  exclusive: flag,
  auto_delete: flag,
  slave_nodes: nodeNames,
  synchronised_slave_nodes: nodeNames,
  policy: optionalName,
  effective_policy_definition: definition,
  arguments: v.fallback(
    v.optional(
      v.object({ 'x-overflow': optionalName, 'x-max-length': optionalMetric, 'x-max-length-bytes': optionalMetric }),
      {},
    ),
    {},
  ),
})
const statistics = v.object({
  name,
  vhost: name,
  members: nodeNames,
  online: nodeNames,
  effective_policy_definition: definition,
  messages_ready: optionalMetric,
  message_bytes_ready: optionalMetric,
})

export const SCHEMAS = {
  overview: v.object({
    node: v.optional(nodeName),
    rabbitmq_version: name,
    cluster_name: optionalName,
    object_totals: v.fallback(v.object({ queues: optionalMetric, connections: optionalMetric }), {}),
  }),
  /** Before 3.9 the tags are a single string. */
  user: v.object({
    tags: v.union([
      v.array(v.string()),
      v.pipe(
        v.string(),
        v.transform((tags) => tags.split(',')),
      ),
    ]),
  }),
  exchanges: v.object({ total_count: v.number() }),
  alarms: v.object({
    alarms: v.optional(boundedArray(v.object({ resource: name, node: optionalName }), 4 * MEMBERS_MAX), []),
  }),
  stoppedVhosts: v.object({ 'virtual-hosts': v.optional(v.array(name), []) }),
  vhosts: v.array(v.object({ name, cluster_state: v.optional(v.record(name, name), {}) })),
  flags: v.array(v.object({ name, state: name })),
  nodes: boundedArray(node),
  listeners: v.object({ listeners: v.optional(boundedArray(listener, 32 * MEMBERS_MAX), []) }),
  nodeLimit: v.object({ status: name }),
  vhostLimits: v.array(
    v.object({
      vhost: name,
      value: v.fallback(v.object({ 'max-connections': optionalMetric, 'max-queues': optionalMetric }), {}),
    }),
  ),
  userLimits: v.array(v.object({ user: name, value: v.fallback(v.object({ 'max-connections': optionalMetric }), {}) })),
  connections: v.array(v.object({ node: optionalName, vhost: optionalName, user: optionalName, name: optionalName })),
  queue: v.object({
    consumers: optionalMetric,
    messages_ready: optionalMetric,
    messages_unacknowledged: optionalMetric,
    message_stats: v.fallback(
      v.object({
        deliver_get: optionalMetric,
        deliver: optionalMetric,
        redeliver: optionalMetric,
        ack: optionalMetric,
        publish_details: v.optional(v.object({ rate: optionalMetric })),
      }),
      {},
    ),
  }),
  queues: v.array(queue),
  statistics: v.array(statistics),
  critical: v.object({ queues: v.optional(v.array(v.object({ name, virtual_host: name })), []) }),
  status: boundedArray(v.object({ 'Node Name': nodeName, 'Raft State': optionalName, Membership: optionalName })),
} as const

export type ApiResponse<Name extends keyof typeof SCHEMAS> = v.InferOutput<(typeof SCHEMAS)[Name]>
export type Node = ApiResponse<'nodes'>[number]
export type Listener = ApiResponse<'listeners'>['listeners'][number]

export type ListedQueue = ApiResponse<'queues'>[number]
export type QueueStatistics = ApiResponse<'statistics'>[number]

/** A classic queue has its node as `leader`, and its mirrors as additional members. */
export type Queue = ListedQueue & { readonly groupId: string }

/** Virtual hosts and queues may have any character in their names. */
export const queueKey = ({ vhost, name }: Pick<ListedQueue, 'vhost' | 'name'>): string =>
  `${vhost.length} ${vhost}${name}`

export interface QueueList {
  readonly watched: readonly Queue[]
  /** The number of queues beyond the limit. */
  readonly leftOut: number
  /** The number of all queues, including those that are not watched. */
  readonly count: number
  readonly countByVhost: ReadonlyMap<string, number>
}

const isReplicated = ({ type }: ListedQueue): boolean => type === 'quorum' || type === 'stream'

/** Other classic queues are deleted with their connection or node, and their clients declare them again. */
const isPersistent = (queue: ListedQueue): boolean =>
  queue.durable && !queue.exclusive && (!queue.auto_delete || queue.state === 'down')

/** Before 3.13 the list has only the leader of a stream. */
function withMembers(queue: ListedQueue): ListedQueue {
  if (queue.type === 'quorum' || queue.members.length > 0 || queue.node === null) return queue
  const members = [queue.node, ...(queue.state === 'down' ? [] : queue.slave_nodes)]
  return { ...queue, leader: queue.node, members, online: queue.state === 'down' ? [] : members }
}

export function buildQueueList(all: ApiResponse<'queues'>): QueueList {
  const wanted = [
    ...all.filter(isReplicated),
    ...all.filter((queue) => queue.type === 'classic' && isPersistent(queue)),
  ]
    .map(withMembers)
    .filter(({ members }) => members.length > 0)
  const taken = new Set<string>([KHEPRI])
  const countByVhost = new Map<string, number>()
  for (const { vhost } of all) countByVhost.set(vhost, (countByVhost.get(vhost) ?? 0) + 1)
  return {
    count: all.length,
    countByVhost,
    leftOut: Math.max(0, wanted.length - QUEUES_MAX),
    watched: wanted.slice(0, QUEUES_MAX).map((each) => {
      const preferredId = each.vhost === '/' ? each.name : `${each.vhost}/${each.name}`
      // Both virtual host and queue names may contain a slash.
      const groupId = taken.has(preferredId) ? `${each.name} (${each.vhost})` : preferredId
      taken.add(groupId)
      return { ...each, groupId }
    }),
  }
}
