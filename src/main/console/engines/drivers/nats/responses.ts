/** Schemas of the monitoring responses, which are the same at the client port and the monitoring port. Pure. */
import * as v from 'valibot'
import { MEMBERS_MAX } from '../../limits'

export const GROUPS_MAX = 50_000
const NAME_CHARACTERS_MAX = 256
/** A server advertises one address per network interface. */
const ADDRESSES_MAX = 16 * MEMBERS_MAX

const name = v.pipe(v.string(), v.maxLength(NAME_CHARACTERS_MAX))
const int64 = v.pipe(
  v.union([v.bigint(), v.pipe(v.number(), v.safeInteger())]),
  v.transform((value) => BigInt(value)),
)
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
/** Absent in older versions. An unset limit is -1, or 2^64 - 1 for an account. */
const int64OrZero = v.optional(int64, 0)
const optionalMetric = v.fallback(v.optional(v.pipe(int64, v.transform(Number))), undefined)
/** Go omits many fields that have their zero value. */
const nameOrEmpty = v.optional(name, '')
const flag = v.optional(v.boolean(), false)
const numberOrZero = v.optional(v.pipe(v.union([v.number(), v.bigint()]), v.toNumber()), 0)
const freeText = v.pipe(
  v.optional(v.string(), ''),
  v.transform((text) => text.slice(0, 2 * NAME_CHARACTERS_MAX).replace(/\p{Cc}/gu, ' ')),
)
/** Go serializes an empty list as null, or omits it. */
const listOf = <Item extends v.GenericSchema>(item: Item, countMax = Infinity) =>
  v.nullish(v.pipe(v.array(item), v.maxLength(countMax)), [])

export const infoSchema = v.object({
  server_id: v.pipe(v.string(), v.regex(/^\w{1,64}$/)),
  auth_required: v.optional(v.boolean()),
  tls_required: v.optional(v.boolean()),
  tls_available: v.optional(v.boolean()),
})
export type ServerInfo = v.InferOutput<typeof infoSchema>

export const varzSchema = v.object({
  server_id: name,
  server_name: v.optional(name),
  version: name,
  system_account: v.optional(name),
  now: name,
  port: count,
  http_port: numberOrZero,
  https_port: numberOrZero,
  max_connections: numberOrZero,
  connect_urls: listOf(name, ADDRESSES_MAX),
  /** `server_tags`, such as `az:eu-1a`. */
  tags: v.fallback(listOf(v.string()), []),
  mem: count,
  slow_consumers: count,
  connections: optionalMetric,
  total_connections: optionalMetric,
  in_msgs: optionalMetric,
  out_msgs: optionalMetric,
  in_bytes: optionalMetric,
  /** The number of other servers in the cluster to which it currently has a route. */
  remotes: count,
  cluster: v.optional(v.object({ name: v.optional(name) })),
  gateway: v.optional(v.object({ name: v.optional(name) })),
  jetstream: v.optional(v.object({ config: v.optional(v.object({})) })),
})
export type Varz = v.InferOutput<typeof varzSchema>

const replica = v.object({
  name,
  peer: v.optional(name),
  current: v.boolean(),
  offline: v.optional(v.boolean()),
  lag: int64OrZero,
  /** Nanoseconds since it was last seen; 0 if it never was. */
  active: int64,
})
export type Replica = v.InferOutput<typeof replica>

const cluster = v.object({ leader: nameOrEmpty, raft_group: v.optional(name), replicas: listOf(replica, MEMBERS_MAX) })
export type Cluster = v.InferOutput<typeof cluster>

const consumer = v.object({
  name,
  cluster: v.nullish(cluster),
  config: v.nullish(
    v.object({
      durable_name: v.optional(name),
      replay_policy: v.optional(name),
      priority_policy: v.optional(name),
      max_ack_pending: numberOrZero,
      /** In nanoseconds. */
      ack_wait: numberOrZero,
    }),
  ),
  delivered: v.optional(v.object({ stream_seq: int64OrZero, last_active: nameOrEmpty }), {}),
  num_pending: numberOrZero,
  num_ack_pending: numberOrZero,
  num_redelivered: numberOrZero,
  num_waiting: numberOrZero,
  push_bound: flag,
  paused: flag,
})
export type Consumer = v.InferOutput<typeof consumer>

/** `active` is in nanoseconds since the last message or heartbeat; -1 if there was none. */
const origin = v.object({ name: nameOrEmpty, active: numberOrZero })
const stream = v.object({
  name,
  cluster: v.nullish(cluster),
  state: v.object({
    last_seq: int64,
    last_ts: nameOrEmpty,
    messages: int64OrZero,
    bytes: int64OrZero,
    consumer_count: optionalMetric,
  }),
  mirror: v.nullish(origin),
  sources: listOf(v.nullable(origin)),
  consumer_detail: listOf(consumer),
  config: v.nullish(
    v.object({
      storage: v.optional(name),
      discard: v.optional(name),
      retention: v.optional(name),
      max_age: numberOrZero,
      allow_msg_ttl: flag,
      sealed: flag,
      mirror: v.nullish(v.object({})),
      num_replicas: v.optional(int64, 1),
      max_consumers: optionalMetric,
      max_msgs: int64OrZero,
      max_bytes: int64OrZero,
      max_msgs_per_subject: int64OrZero,
    }),
  ),
})
export type Stream = v.InferOutput<typeof stream>

/** Usage is cluster-wide and counts each replica. The `reserved` fields are the account's limits. */
const account = v.object({
  name,
  id: nameOrEmpty,
  memory: int64OrZero,
  storage: int64OrZero,
  reserved_memory: int64OrZero,
  reserved_storage: int64OrZero,
  stream_detail: listOf(stream),
})
export type Account = v.InferOutput<typeof account>

export const jszSchema = v.object({
  now: nameOrEmpty,
  config: v.object({ max_memory: int64, max_storage: int64 }),
  memory: int64,
  storage: int64,
  /** The sum of the streams' `max_bytes`. */
  reserved_storage: optionalMetric,
  ha_assets: optionalMetric,
  limits: v.nullish(v.object({ max_ha_assets: optionalMetric })),
  disabled: flag,
  messages: optionalMetric,
  api: v.optional(v.object({ errors: optionalMetric })),
  meta_cluster: v.nullish(
    // Early versions lack the size.
    v.object({ ...cluster.entries, cluster_size: v.optional(v.pipe(count, v.maxValue(MEMBERS_MAX))) }),
  ),
  account_details: listOf(account),
})
export type Jsz = v.InferOutput<typeof jszSchema>

const raftNode = v.object({
  /** A peer id. */
  leader: nameOrEmpty,
  term: int64OrZero,
  quorum_needed: numberOrZero,
  /** The end of the log. */
  pindex: int64,
  committed: int64,
  applied: int64,
  ipq_proposal_len: numberOrZero,
  ipq_apply_len: numberOrZero,
})
export type RaftNode = v.InferOutput<typeof raftNode>
/** By account, then by the name of the Raft group. */
export const raftzSchema = v.record(name, v.record(name, raftNode))

/** A version that ignores `details` has only `error`. */
export const healthzSchema = v.object({
  status: name,
  error: freeText,
  errors: listOf(v.object({ account: nameOrEmpty, stream: nameOrEmpty, consumer: nameOrEmpty, error: freeText })),
})
export type Healthz = v.InferOutput<typeof healthzSchema>

export const connzSchema = v.object({
  connections: listOf(v.object({ cid: numberOrZero, ip: nameOrEmpty, name: freeText, reason: freeText })),
})
