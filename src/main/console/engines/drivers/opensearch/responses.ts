/** The requests of a poll, each with the schema of its response. `filter_path` omits whatever is empty. */
import * as v from 'valibot'
import { truncate } from '#core/base'

export interface Request<Value> {
  readonly path: string
  readonly schema: v.GenericSchema<unknown, Value>
}
export type ResponseTo<Of extends Request<unknown>> = v.InferOutput<Of['schema']>

/** `fields` are separated by white space. */
export const request = <Value>(path: string, fields: string, schema: Request<Value>['schema']): Request<Value> => ({
  path: `${path}${path.includes('?') ? '&' : '?'}filter_path=${fields.trim().replace(/\s+/g, ',')}`,
  schema,
})

const under = (prefix: string, fields: string): string => fields.replace(/\S+/g, `${prefix}.$&`)

const TEXT_CHARACTERS_MAX = 400
export const line = v.pipe(
  v.string(),
  v.transform((text) => truncate(text, TEXT_CHARACTERS_MAX).replace(/\p{Cc}+/gu, ' ')),
)
const text = v.optional(line)
const integer = v.pipe(v.number(), v.safeInteger())
const figure = v.fallback(v.optional(v.pipe(v.number(), v.minValue(0))), undefined)
const part = <Entries extends v.ObjectEntries>(entries: Entries) => v.optional(v.object(entries))
export const listOf = <Item extends v.GenericSchema>(item: Item) => v.optional(v.array(item), [])
export const byName = <Item extends v.GenericSchema>(item: Item) => v.optional(v.record(v.string(), item), {})

export type Settings = Readonly<Record<string, string>>

const leavesOf = (value: unknown, name: string): [string, string][] =>
  typeof value !== 'object' || value === null || Array.isArray(value) || name.length > TEXT_CHARACTERS_MAX
    ? [[name.slice(1), String(value)]]
    : Object.entries(value).flatMap(([key, each]) => leavesOf(each, `${name}.${key}`))

/** Under dotted names. A response mixes those with nested objects. */
const settings = v.pipe(
  v.optional(v.unknown(), {}),
  v.transform((value): Settings => Object.fromEntries(leavesOf(value, ''))),
)

export const ROOT = request(
  '/',
  'tagline version.number version.distribution version.build_flavor',
  v.object({ tagline: text, version: v.object({ number: line, distribution: text, build_flavor: text }) }),
)

const nodeInfo = (path: string) =>
  request(
    path,
    under('nodes.*', 'name version roles http.publish_address'),
    v.object({
      nodes: byName(
        v.object({ name: line, version: text, roles: listOf(line), http: part({ publish_address: line }) }),
      ),
    }),
  )
export const SELF = nodeInfo('/_nodes/_local/http')
/** The node asks all others over the transport, and omits those that do not respond in time. */
export const PEERS = nodeInfo('/_nodes/_all/http?timeout=3s')
export type NodeInfo = ResponseTo<typeof SELF>['nodes'][string]

/** Frozen and warm nodes fill their disks with a cache, by design. */
export const holdsShards = ({ roles }: NodeInfo): boolean => roles.some((role) => /^data(?!_frozen)/.test(role))

const blocks = byName(v.object({ description: v.optional(line, ''), levels: listOf(line) }))
export type Blocks = v.InferOutput<typeof blocks>

/** What can differ between two nodes that have applied the same cluster state. Unknown metrics are ignored. */
export const HEAD = request(
  '/_cluster/state/version,master_node,cluster_manager_node,blocks?local=true',
  'cluster_name cluster_uuid version state_uuid master_node cluster_manager_node blocks.global',
  v.pipe(
    v.object({
      cluster_name: line,
      cluster_uuid: text,
      version: integer,
      state_uuid: line,
      master_node: v.nullish(line),
      cluster_manager_node: v.nullish(line),
      blocks: part({ global: blocks }),
    }),
    v.transform((head) => ({ ...head, managerId: head.cluster_manager_node ?? head.master_node ?? null })),
  ),
)
export type Head = ResponseTo<typeof HEAD>

const copy = v.object({
  state: line,
  primary: v.boolean(),
  searchOnly: v.optional(v.boolean()),
  node: v.nullish(line),
  recovery_source: part({ type: line }),
  unassigned_info: part({ reason: line, details: text, allocation_status: text }),
})
export type Copy = v.InferOutput<typeof copy>

export const STATE = request(
  '/_cluster/state/version,nodes,metadata,routing_table,blocks?local=true',
  `state_uuid blocks.indices metadata.cluster_coordination ${under('nodes.*', 'name transport_address attributes')}
  ${under('metadata.indices.*', 'state system primary_terms rollover_info.*.time')}
  ${under('metadata.indices.*.settings.index', 'write translog.durability lifecycle.name store.type store.snapshot.partial plugins')}
  ${under('routing_table.indices.*.shards.*', 'state primary searchOnly node recovery_source.type unassigned_info')}`,
  v.object({
    state_uuid: line,
    nodes: byName(v.object({ name: line, transport_address: text, attributes: byName(line) })),
    blocks: part({ indices: byName(blocks) }),
    metadata: part({
      cluster_coordination: part({
        term: integer,
        // An applied state is committed, but the manager's own copy keeps the earlier last_committed_config.
        last_accepted_config: listOf(line),
        voting_config_exclusions: listOf(v.object({ node_id: line, node_name: line })),
      }),
      indices: byName(
        v.object({
          state: text,
          system: v.optional(v.boolean()),
          primary_terms: byName(integer),
          rollover_info: v.optional(v.unknown()),
          settings,
        }),
      ),
    }),
    routing_table: part({ indices: byName(v.object({ shards: byName(v.array(copy)) })) }),
  }),
)

const nodeStats = (nodes: string) =>
  request(
    `/_nodes/${nodes}/stats/indices,fs,jvm,process,thread_pool,breaker,script,indexing_pressure/indexing,search,store?level=shards&timeout=10s`,
    under(
      'nodes.*',
      `timestamp indices.indexing.index_total indices.indexing.index_failed indices.indexing.index_time_in_millis
      indices.search.query_total indices.shards.*.*.seq_no
      fs.data.total_in_bytes fs.data.available_in_bytes jvm.mem.heap_used_percent process.open_file_descriptors
      indices.store.size_in_bytes thread_pool.write indexing_pressure.memory.total thread_pool.search.rejected
      thread_pool.get.rejected script.compilation_limit_triggered
      breakers.*.tripped indices.search.scroll_current process.max_file_descriptors jvm.gc.collectors.*.collection_time_in_millis`,
    ),
    v.object({
      nodes: byName(
        v.object({
          timestamp: figure,
          indices: part({
            indexing: part({ index_total: figure, index_failed: figure, index_time_in_millis: figure }),
            store: part({ size_in_bytes: integer }),
            search: part({ query_total: figure, scroll_current: figure }),
            shards: byName(
              v.array(byName(v.object({ seq_no: v.object({ max_seq_no: integer, global_checkpoint: integer }) }))),
            ),
          }),
          fs: part({ data: listOf(v.object({ total_in_bytes: figure, available_in_bytes: figure })) }),
          jvm: part({
            mem: part({ heap_used_percent: figure }),
            gc: part({ collectors: byName(v.object({ collection_time_in_millis: figure })) }),
          }),
          process: part({ open_file_descriptors: figure, max_file_descriptors: figure }),
          thread_pool: part({
            write: part({ queue: figure, rejected: figure }),
            search: part({ rejected: figure }),
            get: part({ rejected: figure }),
          }),
          script: part({ compilation_limit_triggered: figure }),
          breakers: v.optional(v.record(v.string(), v.object({ tripped: figure }))),
          indexing_pressure: part({
            memory: part({ total: part({ coordinating_rejections: figure, primary_rejections: figure }) }),
          }),
        }),
      ),
    }),
  )
export const [OWN_STATS, ALL_STATS] = [nodeStats('_local'), nodeStats('_all')]
export type NodeStats = ResponseTo<typeof OWN_STATS>['nodes'][string]

/** `defaults` include the node's own file. The cluster manager serves the others. */
export const settingsRequest = (fields: string) =>
  request(
    '/_cluster/settings?include_defaults=true',
    fields,
    v.pipe(
      v.object({ defaults: settings, persistent: settings, transient: settings }),
      v.transform((all) => ({ ...all, effective: { ...all.defaults, ...all.persistent, ...all.transient } })),
    ),
  )
export const SHARD_LIMIT = 'cluster.max_shards_per_node'
export const SCROLL_LIMIT = 'search.max_open_scroll_context'
export const ALLOCATION_SETTINGS = settingsRequest(`*.cluster.routing.allocation *.${SHARD_LIMIT} *.${SCROLL_LIMIT}`)
export const ALLOCATION = 'cluster.routing.allocation.enable'
export const AWARENESS = 'cluster.routing.allocation.awareness.attributes'

/** Returns the value of `ALLOCATION`, unless it allows everything. */
export const allocationLimit = ({ [ALLOCATION]: value = 'all' }: Settings): string | undefined =>
  /^all$/i.test(value) ? undefined : value

export const EXPLAIN = request(
  '/_cluster/allocation/explain',
  'allocate_explanation node_allocation_decisions.deciders',
  v.object({
    allocate_explanation: text,
    node_allocation_decisions: listOf(v.object({ deciders: listOf(v.object({ decider: line, explanation: line })) })),
  }),
)
