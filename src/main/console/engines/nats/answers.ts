/** What is read from VARZ and JSZ. The client port and the monitoring port give the same records. Pure. */
import * as v from 'valibot'
import { MEMBERS_MAX } from '../limits'

export const GROUPS_MAX = 50_000
const NAME_CHARACTERS_MAX = 256
/** A server announces one for each of its network interfaces. */
const ADDRESSES_MAX = 16 * MEMBERS_MAX

const name = v.pipe(v.string(), v.maxLength(NAME_CHARACTERS_MAX))
const whole = v.pipe(
  v.union([v.bigint(), v.pipe(v.number(), v.safeInteger())]),
  v.transform((value) => BigInt(value)),
)
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
/** Absent in older versions. A limit that is not set is -1, or 2^64 - 1 for an account. */
const wholeOrZero = v.optional(whole, 0)
const figure = v.fallback(v.optional(v.pipe(whole, v.transform(Number))), undefined)
/** Go writes an empty list as null, or leaves it out. */
const listOf = <Item extends v.GenericSchema>(item: Item, countMax = Infinity) =>
  v.nullish(v.pipe(v.array(item), v.maxLength(countMax)), [])

export const infoSchema = v.object({
  server_id: v.pipe(v.string(), v.regex(/^\w{1,64}$/)),
  auth_required: v.optional(v.boolean()),
  tls_required: v.optional(v.boolean()),
  tls_available: v.optional(v.boolean()),
})
export type Info = v.InferOutput<typeof infoSchema>

export const varzSchema = v.object({
  server_id: name,
  server_name: v.optional(name),
  version: name,
  now: name,
  port: count,
  connect_urls: listOf(name, ADDRESSES_MAX),
  mem: count,
  slow_consumers: count,
  connections: figure,
  in_msgs: figure,
  out_msgs: figure,
  in_bytes: figure,
  /** Other servers of the cluster to which it has a route now. */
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
  lag: wholeOrZero,
  /** Nanoseconds since it was last heard; 0 if it never was. */
  active: whole,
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
  state: v.object({ last_seq: whole, messages: wholeOrZero, bytes: wholeOrZero }),
  consumer_detail: listOf(consumer),
  config: v.nullish(
    v.object({
      storage: v.optional(name),
      discard: v.optional(name),
      sealed: v.optional(v.boolean(), false),
      mirror: v.nullish(v.object({})),
      num_replicas: v.optional(whole, 1),
      max_msgs: wholeOrZero,
      max_bytes: wholeOrZero,
      max_msgs_per_subject: wholeOrZero,
    }),
  ),
})
export type Stream = v.InferOutput<typeof stream>

/** Usage is of the whole cluster, each replica counted. What is `reserved` is the account's limit. */
const account = v.object({
  name,
  memory: wholeOrZero,
  storage: wholeOrZero,
  reserved_memory: wholeOrZero,
  reserved_storage: wholeOrZero,
  stream_detail: listOf(stream),
})
export type Account = v.InferOutput<typeof account>

export const jszSchema = v.object({
  config: v.object({ max_memory: whole, max_storage: whole }),
  memory: whole,
  storage: whole,
  disabled: v.optional(v.boolean(), false),
  messages: figure,
  api: v.optional(v.object({ errors: figure })),
  meta_cluster: v.nullish(
    v.object({ ...cluster.entries, cluster_size: v.pipe(v.optional(count, 1), v.maxValue(MEMBERS_MAX)) }),
  ),
  account_details: listOf(account),
})
export type Jsz = v.InferOutput<typeof jszSchema>
