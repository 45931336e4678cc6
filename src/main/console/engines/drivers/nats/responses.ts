/** Schemas of the VARZ and JSZ responses, which are the same at the client port and the monitoring port. Pure. */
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
  connect_urls: listOf(name, ADDRESSES_MAX),
  /** `server_tags`, such as `az:eu-1a`. */
  tags: v.fallback(listOf(v.string()), []),
  mem: count,
  slow_consumers: count,
  connections: optionalMetric,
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

const cluster = v.object({ leader: v.optional(name, ''), replicas: listOf(replica, MEMBERS_MAX) })
export type Cluster = v.InferOutput<typeof cluster>

const consumer = v.object({
  name,
  cluster: v.nullish(cluster),
  config: v.nullish(v.object({ durable_name: v.optional(name) })),
})
const stream = v.object({
  name,
  cluster: v.nullish(cluster),
  state: v.object({ last_seq: int64, messages: int64OrZero, bytes: int64OrZero }),
  consumer_detail: listOf(consumer),
  config: v.nullish(
    v.object({
      storage: v.optional(name),
      discard: v.optional(name),
      sealed: v.optional(v.boolean(), false),
      mirror: v.nullish(v.object({})),
      num_replicas: v.optional(int64, 1),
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
  memory: int64OrZero,
  storage: int64OrZero,
  reserved_memory: int64OrZero,
  reserved_storage: int64OrZero,
  stream_detail: listOf(stream),
})
export type Account = v.InferOutput<typeof account>

export const jszSchema = v.object({
  config: v.object({ max_memory: int64, max_storage: int64 }),
  memory: int64,
  storage: int64,
  disabled: v.optional(v.boolean(), false),
  messages: optionalMetric,
  api: v.optional(v.object({ errors: optionalMetric })),
  meta_cluster: v.nullish(
    v.object({ ...cluster.entries, cluster_size: v.pipe(v.optional(count, 1), v.maxValue(MEMBERS_MAX)) }),
  ),
  account_details: listOf(account),
})
export type Jsz = v.InferOutput<typeof jszSchema>
