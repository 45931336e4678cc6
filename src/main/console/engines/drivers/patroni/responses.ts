/** Schemas of the Patroni REST API responses, limited to the fields that are used. Pure. */
import * as v from 'valibot'
import { joinHostPort } from '#core/base'
import { isDialable } from '../../polling/sanitize'
import { parseWithSchema, parseBoundedJson } from '../../polling/bounded-json'
import { MEMBERS_MAX } from '../../limits'
import { POSTGRES } from '../postgres/description'
import { isLocalHost } from '../postgres/identity'
import { CAPACITY_SETTINGS } from '../postgres/queries'
import { splitEndpoint } from '../../connection/transport'

const TEXT_CHARACTERS_MAX = 256
const SENDERS_MAX = 1_024
const DEFAULTS = { ttl: 30, loopWait: 10, maximumLag: 1_048_576, startTimeout: 300 } as const

const text = v.pipe(v.string(), v.maxLength(TEXT_CHARACTERS_MAX))
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const uint64 = v.pipe(
  v.union([count, v.bigint()]),
  v.transform((value) => BigInt(value)),
  v.minValue(0n),
  v.maxValue(2n ** 64n - 1n),
)
const flag = v.nullish(v.boolean(), false)
/** Patroni stores settings as the user wrote them. */
const rawSetting = v.fallback(
  v.pipe(v.union([text, v.number(), v.boolean()]), v.transform(String), v.toLowerCase()),
  '',
)
const booleanSetting = v.optional(
  v.pipe(
    rawSetting,
    v.transform((value) => ['true', 'on', 'yes', '1'].includes(value)),
  ),
  false,
)
const integer = (fallback: number) =>
  v.optional(
    v.pipe(
      rawSetting,
      v.transform((value) => (/^-?\d{1,15}$/.test(value) ? Number(value) : fallback)),
    ),
    '',
  )
/** Patroni treats any non-empty tag as true, even the string "false". */
const tag = v.nullish(v.pipe(v.unknown(), v.transform(Boolean)))
const tags = v.nullish(
  v.looseObject({
    nofailover: tag,
    nosync: tag,
    nostream: tag,
    noloadbalance: tag,
    failover_priority: integer(1),
    sync_priority: integer(1),
  }),
  {},
)
export type Tags = v.InferOutput<typeof tags>

/** `/patroni`: the member's own status. `xlog` is missing while its PostgreSQL does not respond. */
const memberStatusSchema = v.object({
  patroni: v.object({
    version: v.pipe(text, v.maxLength(32)),
    scope: text,
    name: v.nullish(v.pipe(text, v.nonEmpty())),
  }),
  state: text,
  role: text,
  database_system_identifier: v.nullish(text),
  server_version: v.nullish(count),
  postmaster_start_time: v.nullish(text),
  timeline: v.nullish(uint64),
  xlog: v.nullish(
    v.object({
      location: v.nullish(uint64),
      received_location: v.nullish(uint64),
      replayed_location: v.nullish(uint64),
      /** The commit time of the last replayed transaction. */
      replayed_timestamp: v.fallback(v.nullish(text), null),
      paused: flag,
    }),
  ),
  replication: v.nullish(
    v.pipe(
      v.array(
        v.object({
          application_name: v.nullish(text, ''),
          client_addr: v.fallback(v.nullish(text), null),
          state: v.nullish(text, ''),
          sync_state: v.nullish(text, ''),
        }),
      ),
      v.maxLength(SENDERS_MAX),
    ),
    [],
  ),
  /** In Unix seconds, by the member's clock. */
  dcs_last_seen: v.nullish(v.number(), 0),
  /** Also reported by a member that cannot reach the DCS. */
  cluster_unlocked: flag,
  failsafe_mode_is_active: flag,
  pause: flag,
  pending_restart: flag,
  /** By setting. Missing in older versions. */
  pending_restart_reason: v.optional(
    v.fallback(v.record(text, v.object({ old_value: rawSetting, new_value: rawSetting })), {}),
    {},
  ),
  watchdog_failed: flag,
  scheduled_restart: v.nullish(v.object({ schedule: text })),
  /** Since 3.0.4: "streaming" or "in archive recovery"; missing if the standby receives no WAL. */
  replication_state: v.nullish(text),
  tags,
})
export type MemberStatus = v.InferOutput<typeof memberStatusSchema>

/** `/cluster`: the DCS state as this member reads it. */
const clusterSchema = v.object({
  members: v.pipe(
    v.array(
      v.object({
        name: v.pipe(text, v.nonEmpty()),
        role: text,
        state: v.nullish(text, ''),
        api_url: v.nullish(text, ''),
        host: v.nullish(text),
        port: v.nullish(count),
        timeline: v.nullish(uint64),
        /** In bytes. */
        lag: v.fallback(v.nullish(uint64), null),
        tags,
      }),
    ),
    v.maxLength(MEMBERS_MAX),
  ),
  scheduled_switchover: v.nullish(v.object({ at: text, from: v.nullish(text), to: v.nullish(text) })),
})
export type Cluster = v.InferOutput<typeof clusterSchema>
export type ClusterMember = Cluster['members'][number]

/** `/config` may contain passwords, so no other fields are retained. */
const settingsSchema = v.object({
  ttl: integer(DEFAULTS.ttl),
  loop_wait: integer(DEFAULTS.loopWait),
  maximum_lag_on_failover: integer(DEFAULTS.maximumLag),
  primary_start_timeout: integer(DEFAULTS.startTimeout),
  master_start_timeout: integer(DEFAULTS.startTimeout),
  synchronous_mode: v.optional(
    v.pipe(
      rawSetting,
      v.transform((value) => (value === 'quorum' ? value : v.parse(booleanSetting, value))),
    ),
    false,
  ),
  synchronous_mode_strict: booleanSetting,
  synchronous_node_count: integer(1),
  check_timeline: booleanSetting,
  failsafe_mode: booleanSetting,
  /** The names of the permanent slots. */
  slots: v.optional(
    v.fallback(
      v.pipe(
        v.record(text, v.unknown()),
        v.transform((slots) => Object.keys(slots)),
      ),
      [],
    ),
    {},
  ),
  standby_cluster: v.fallback(
    v.nullish(v.object({ host: v.nullish(text), recovery_min_apply_delay: v.optional(rawSetting, '') })),
    null,
  ),
  postgresql: v.nullish(
    v.object({
      use_pg_rewind: booleanSetting,
      parameters: v.nullish(
        v.object({
          default_transaction_read_only: booleanSetting,
          synchronous_commit: v.optional(rawSetting, ''),
          ...v.entriesFromList(CAPACITY_SETTINGS, v.optional(rawSetting)),
        }),
        {},
      ),
    }),
    {},
  ),
})
export const DEFAULT_SETTINGS = v.parse(settingsSchema, {})
export type Settings = v.InferOutput<typeof settingsSchema>

/**
 * `/history`: each timeline that has ended, with the position at which the next one forked from it. A reason, the time
 * and the new leader may follow.
 */
const historySchema = v.array(v.tupleWithRest([uint64, uint64], v.fallback(text, '')))
export type History = v.InferOutput<typeof historySchema>

const parser =
  <Schema extends v.GenericSchema>(schema: Schema) =>
  (body: string): v.InferOutput<Schema> =>
    parseWithSchema(schema, parseBoundedJson(body))
export const [parseMemberStatus, parseCluster, parseSettings] = [
  parser(memberStatusSchema),
  parser(clusterSchema),
  parser(settingsSchema),
]
export const parseHistory = parser(historySchema)

export const acceptsWrites = ({ xlog }: MemberStatus): boolean => typeof xlog?.location === 'bigint'

/**
 * Returns the end of the member's WAL, as Patroni compares it in a leader race. Null while its PostgreSQL does not
 * respond.
 */
export function walEndOf({ xlog }: MemberStatus): bigint | null {
  const [received, replayed] = [xlog?.received_location ?? null, xlog?.replayed_location ?? null]
  return xlog?.location ?? (received !== null && received > (replayed ?? 0n) ? received : replayed)
}

/** The role name of the lock holder differs between versions, and in a standby cluster. */
export const lockHolderOf = ({ members }: Cluster): ClusterMember | undefined =>
  members.find(({ role }) => ['leader', 'master', 'primary', 'standby_leader'].includes(role))

/** Returns null if the DCS has no address for the member's REST API. */
export function apiEndpointOf({ api_url }: ClusterMember): string | null {
  const [, scheme, host, port] =
    /^(https?):\/\/(\[[0-9a-fA-F:.%]+\]|[\w.-]+)(?::(\d{1,5}))?(?:\/|$)/.exec(api_url) ?? []
  return host === undefined ? null : joinHostPort(host, port ?? (scheme === 'https' ? 443 : 80))
}

/**
 * Returns the member's `postgresql.connect_address`. Loopback there means the host of its REST API, never the console's
 * own machine.
 */
export function databaseEndpointOf(member: ClusterMember, api: string): string | null {
  const [{ host, port }, apiHost] = [member, splitEndpoint(api).host]
  const address = host
    ? joinHostPort(isLocalHost(host) && !isLocalHost(apiHost) ? apiHost : host, port ?? POSTGRES.defaultPort)
    : ''
  return isDialable(address) ? address : null
}
