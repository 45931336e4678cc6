/** The pages of a node, and what is read from each. Pure. */
import * as v from 'valibot'
import { MEMBERS_MAX } from '../limits'

export const QUEUES_MAX = 50_000
/** Names of nodes, virtual hosts and queues. */
const NAME_CHARACTERS_MAX = 255

/** Only `overview`, `user`, `exchanges` and `alarms` are answered by the node alone. The others wait for every node, also for one that hangs. */
export const PATHS = {
  overview: '/api/overview?disable_stats=true&columns=node,rabbitmq_version,object_totals',
  user: '/api/whoami',
  exchanges: '/api/exchanges?disable_stats=true&columns=name&page=1&page_size=1',
  alarms: '/api/health/checks/local-alarms',
  nodes: '/api/nodes?columns=name,running,partitions,mem_used,mem_limit,disk_free,disk_free_limit,fd_used,fd_total',
  listeners: '/api/overview?columns=listeners',
  queues: '/api/queues?disable_stats=true&columns=name,vhost,type,leader,members,online',
  /** At the Prometheus port. */
  gauges: '/metrics/detailed?family=ra_metrics&family=queue_coarse_metrics',
} as const

const name = v.pipe(v.string(), v.maxLength(NAME_CHARACTERS_MAX))
const nodeName = v.pipe(name, v.nonEmpty())
const fewOf = <Item extends v.GenericSchema>(item: Item, countMax = MEMBERS_MAX) => v.pipe(v.array(item), v.maxLength(countMax))
/** A node that is down, or has just started, tells no figures or words in their place. */
const figure = v.fallback(v.optional(v.pipe(v.union([v.number(), v.bigint()]), v.toNumber(), v.finite(), v.minValue(0))), undefined)

const node = v.object({
  name: nodeName, running: v.boolean(), partitions: v.optional(fewOf(name), []),
  mem_used: figure, mem_limit: figure, disk_free: figure, disk_free_limit: figure, fd_used: figure, fd_total: figure,
})
const listener = v.object({
  node: nodeName, protocol: name, port: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(65_535)),
  socket_opts: v.fallback(v.object({ ip: v.optional(name) }), {}),
})
const queue = v.object({
  name, vhost: name, type: v.nullish(name), leader: v.pipe(v.nullish(name, ''), v.transform((leader) => leader || null)),
  members: v.nullish(fewOf(nodeName), []), online: v.nullish(fewOf(name), []),
})

export const SCHEMAS = {
  overview: v.object({ node: v.optional(nodeName), rabbitmq_version: name, object_totals: v.fallback(v.object({ queues: figure }), {}) }),
  /** Before 3.9 the tags are one text. */
  user: v.object({ tags: v.union([v.array(v.string()), v.pipe(v.string(), v.transform((tags) => tags.split(',')))]) }),
  exchanges: v.object({ total_count: v.number() }),
  alarms: v.object({ alarms: v.optional(fewOf(v.object({ resource: name })), []) }),
  nodes: fewOf(node),
  listeners: v.object({ listeners: v.optional(fewOf(listener, 32 * MEMBERS_MAX), []) }),
  queues: v.array(queue),
} as const

export type Told<Page extends keyof typeof SCHEMAS> = v.InferOutput<(typeof SCHEMAS)[Page]>
export type Node = Told<'nodes'>[number]
export type Listener = Told<'listeners'>['listeners'][number]

export type Queue = Told<'queues'>[number] & { readonly groupId: string }

export interface QueueList {
  readonly quorum: readonly Queue[]
  /** Quorum queues beyond the limit. */
  readonly leftOut: number
  /** Of all types. */
  readonly count: number
}

export function queueListOf(all: Told<'queues'>): QueueList {
  const quorum = all.filter(({ type }) => type === 'quorum')
  const taken = new Set<string>()
  return {
    count: all.length, leftOut: Math.max(0, quorum.length - QUEUES_MAX),
    quorum: quorum.slice(0, QUEUES_MAX).map((each) => {
      const usual = each.vhost === '/' ? each.name : `${each.vhost}/${each.name}`
      // Both kinds of names may hold a slash.
      const groupId = taken.has(usual) ? `${each.name} (${each.vhost})` : usual
      taken.add(groupId)
      return { ...each, groupId }
    }),
  }
}

/** What the member of one queue on this node last wrote down of itself. */
export interface Gauges {
  term?: bigint
  committed?: bigint
  applied?: bigint
  written?: bigint
  /** Only a node that leads the queue counts its messages. It may go on showing them for a while after that. */
  messages?: bigint
}

export interface GaugePage {
  readonly node: string | null
  /** Unlike the name of the cluster, it is the same on all nodes and never changes. */
  readonly clusterId: string | null
  /** By the text of the labels. */
  readonly byLabels: ReadonlyMap<string, Gauges>
}

const GAUGES: Readonly<Record<string, keyof Gauges>> = {
  raft_term_total: 'term', raft_log_commit_index: 'committed', raft_log_last_applied_index: 'applied', raft_log_last_written_index: 'written', queue_messages: 'messages',
}
/** RabbitMQ 3.10 does not escape quotes in labels, so no parser of the format can read these lines. The labels are compared as text. */
const GAUGE_LINE = new RegExp(`^rabbitmq_detailed_(${Object.keys(GAUGES).join('|')})\\{(.{1,1100})\\} (\\d{1,20})$`, 'gm')

export function gaugePageOf(text: string): GaugePage {
  const byLabels = new Map<string, Gauges>()
  for (const [, metric = '', labels = '', digits = ''] of text.matchAll(GAUGE_LINE)) {
    const [gauges, field] = [byLabels.get(labels), GAUGES[metric]]
    if (field === undefined) continue
    if (gauges !== undefined) gauges[field] = BigInt(digits)
    else if (byLabels.size < 4 * QUEUES_MAX) byLabels.set(labels, { [field]: BigInt(digits) })
  }
  const identity = /^rabbitmq_identity_info\{.{0,2000}/m.exec(text)?.[0] ?? ''
  const label = (key: string): string | null => new RegExp(`[{,]${key}="([^"]{1,${NAME_CHARACTERS_MAX}})"`).exec(identity)?.[1] ?? null
  return { node: label('rabbitmq_node'), clusterId: label('rabbitmq_cluster_permanent_id'), byLabels }
}

const escaped = (text: string): string => text.replace(/["\\]/g, '\\$&')

export const gaugesOf = ({ byLabels }: GaugePage, of: Queue): Gauges | undefined =>
  byLabels.get(`vhost="${of.vhost}",queue="${of.name}"`) ?? byLabels.get(`vhost="${escaped(of.vhost)}",queue="${escaped(of.name)}"`)
