/** Parses the metrics from a node's Prometheus port. Pure. */
import { NAME_CHARACTERS_MAX, QUEUES_MAX, type Queue } from './responses'

/**
 * The gauges of one queue's member on this node. Before 4.2 they are up to 5 s old; since 4.2 they outlive a stopped
 * member.
 */
export interface Gauges {
  term?: bigint
  committed?: bigint
  applied?: bigint
  written?: bigint
  /** Since 4.2: the end of the log, including what is not on disk yet. */
  last?: bigint
  /** Of the last commit, rounded. */
  latencySeconds?: bigint
  /** Only the node that leads the queue counts its messages. It may keep reporting them for a while afterwards. */
  messages?: bigint
  ready?: bigint
  unacknowledged?: bigint
  consumers?: bigint
  /** Set if this node is the recorded leader and the queue's process is not running. */
  isStopped?: true
}

export interface GaugeScrape {
  readonly node: string | null
  /** Unlike the cluster name, this ID is the same on all nodes and never changes. */
  readonly clusterId: string | null
  /** Keyed by the raw label text, `vhost` first. */
  readonly byLabels: ReadonlyMap<string, Gauges>
  readonly khepri: Gauges | undefined
  /** Messages in the queues that this node leads. */
  readonly totals: { readonly ready: number; readonly unacknowledged: number }
}

const FIELDS: Readonly<Record<string, Exclude<keyof Gauges, 'isStopped'>>> = {
  raft_term_total: 'term',
  raft_log_commit_index: 'committed',
  raft_log_last_applied_index: 'applied',
  raft_log_last_written_index: 'written',
  raft_entry_commit_latency_seconds: 'latencySeconds',
  // The names since 4.2.
  raft_term: 'term',
  raft_commit_index: 'committed',
  raft_last_applied: 'applied',
  raft_last_written_index: 'written',
  raft_commit_latency_seconds: 'latencySeconds',
  raft_last_index: 'last',
  queue_consumers: 'consumers',
  queue_messages: 'messages',
  queue_messages_ready: 'ready',
  queue_messages_unacked: 'unacknowledged',
}
/**
 * RabbitMQ 3.10 does not escape quotes in labels, so a standard parser cannot read these lines. The labels are compared
 * as text.
 */
const GAUGE_LINE = new RegExp(
  `^rabbitmq_detailed_(${Object.keys(FIELDS).join('|')})\\{(.{1,1100})\\} (\\d{1,20})(\\.\\d{1,20}(?:e\\+?1?\\d)?)?$`,
  'gm',
)
const STOPPED_LINE = /^rabbitmq_detailed_queue_info\{(.{1,1100}),queue_type="\w{1,64}",membership="undefined"\}/gm
const QUEUE_FIRST = /^(queue=".*"),(vhost=".*")$/

export function parseGauges(text: string): GaugeScrape {
  const byLabels = new Map<string, Gauges>()
  const gaugesAt = (labels: string): Gauges => {
    const key = labels.replace(QUEUE_FIRST, '$2,$1')
    const gauges = byLabels.get(key) ?? {}
    if (byLabels.size < 4 * QUEUES_MAX) byLabels.set(key, gauges)
    return gauges
  }
  const totals = { ready: 0, unacknowledged: 0 }
  for (const [, metric = '', labels = '', digits = '', fraction] of text.matchAll(GAUGE_LINE)) {
    const field = FIELDS[metric]
    if (field === undefined) continue
    // Since 4.2 the values are Erlang floats: 62.0, or 1.0e3.
    const value = BigInt(fraction === undefined ? digits : Math.round(Number(digits + fraction)))
    gaugesAt(labels)[field] = value
    if (field === 'ready' || field === 'unacknowledged') totals[field] += Number(value)
  }
  for (const [, labels = ''] of text.matchAll(STOPPED_LINE)) gaugesAt(labels).isStopped = true
  const identity = /^rabbitmq_identity_info\{.{0,2000}/m.exec(text)?.[0] ?? ''
  const label = (key: string): string | null =>
    new RegExp(`[{,]${key}="([^"]{1,${NAME_CHARACTERS_MAX}})"`).exec(identity)?.[1] ?? null
  const khepri =
    byLabels.get('module="rabbit_khepri",ra_system="coordination"') ??
    byLabels.get('ra_system="coordination",module="rabbit_khepri"')
  return { node: label('rabbitmq_node'), clusterId: label('rabbitmq_cluster_permanent_id'), byLabels, khepri, totals }
}

const escaped = (text: string): string => text.replace(/["\\]/g, '\\$&')

export const queueGauges = ({ byLabels }: GaugeScrape, queue: Queue): Gauges | undefined =>
  byLabels.get(`vhost="${queue.vhost}",queue="${queue.name}"`) ??
  byLabels.get(`vhost="${escaped(queue.vhost)}",queue="${escaped(queue.name)}"`)
