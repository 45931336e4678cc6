/** The pages of Patroni's REST API, as far as they are used. Pure. */
import * as v from 'valibot'
import { isDialable } from '../admitted'
import { fitted, jsonOf } from '../json'
import { MEMBERS_MAX } from '../limits'
import { endpointAt } from '../membership'
import { POSTGRES } from '../postgres/description'
import { isOwnHost } from '../postgres/identity'
import { splitEndpoint } from '../transport'

const TEXT_CHARACTERS_MAX = 256
const SENDERS_MAX = 1_024
const DEFAULTS = { ttl: 30, loopWait: 10, maximumLag: 1_048_576, startTimeout: 300 } as const

const text = v.pipe(v.string(), v.maxLength(TEXT_CHARACTERS_MAX))
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const big = v.pipe(
  v.union([count, v.bigint()]),
  v.transform((value) => BigInt(value)),
  v.minValue(0n),
  v.maxValue(2n ** 64n - 1n),
)
const flag = v.nullish(v.boolean(), false)
/** Patroni keeps settings as the user wrote them. */
const written = v.fallback(v.pipe(v.union([text, v.number(), v.boolean()]), v.transform(String), v.toLowerCase()), '')
const switched = v.optional(
  v.pipe(
    written,
    v.transform((value) => ['true', 'on', 'yes', '1'].includes(value)),
  ),
  false,
)
const integer = (otherwise: number) =>
  v.optional(
    v.pipe(
      written,
      v.transform((value) => (/^-?\d{1,15}$/.test(value) ? Number(value) : otherwise)),
    ),
    '',
  )
/** Patroni takes any tag that is not empty for true, also the text "false". */
const tag = v.nullish(v.pipe(v.unknown(), v.transform(Boolean)))
const tags = v.nullish(
  v.object({ nofailover: tag, nosync: tag, nostream: tag, failover_priority: integer(1), sync_priority: integer(1) }),
  {},
)
export type Tags = v.InferOutput<typeof tags>

/** `/patroni`: the member's own word. `xlog` is missing while its PostgreSQL does not answer. */
const ownSchema = v.object({
  patroni: v.object({
    version: v.pipe(text, v.maxLength(32)),
    scope: text,
    name: v.nullish(v.pipe(text, v.nonEmpty())),
  }),
  state: text,
  role: text,
  database_system_identifier: v.nullish(text),
  server_version: v.nullish(count),
  timeline: v.nullish(big),
  xlog: v.nullish(
    v.object({
      location: v.nullish(big),
      received_location: v.nullish(big),
      replayed_location: v.nullish(big),
      paused: flag,
    }),
  ),
  replication: v.nullish(
    v.pipe(
      v.array(
        v.object({
          application_name: v.nullish(text, ''),
          state: v.nullish(text, ''),
          sync_state: v.nullish(text, ''),
        }),
      ),
      v.maxLength(SENDERS_MAX),
    ),
    [],
  ),
  /** In seconds since 1970, by the member's clock. */
  dcs_last_seen: v.nullish(v.number(), 0),
  /** Also said by a member that does not reach the store. */
  cluster_unlocked: flag,
  failsafe_mode_is_active: flag,
  pause: flag,
  pending_restart: flag,
  watchdog_failed: flag,
  scheduled_restart: v.nullish(v.object({ schedule: text })),
  /** From 3.0.4: "streaming" or "in archive recovery"; missing if the standby gets no WAL. */
  replication_state: v.nullish(text),
  tags,
})
export type Own = v.InferOutput<typeof ownSchema>

/** `/cluster`: the store, as this member reads it. */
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
        timeline: v.nullish(big),
        /** In bytes. */
        lag: v.fallback(v.nullish(big), null),
        tags,
      }),
    ),
    v.maxLength(MEMBERS_MAX),
  ),
  scheduled_switchover: v.nullish(v.object({ at: text, from: v.nullish(text), to: v.nullish(text) })),
})
export type Cluster = v.InferOutput<typeof clusterSchema>
export type Listed = Cluster['members'][number]

/** `/config` may hold passwords. Nothing else of it is kept. */
const settingsSchema = v.object({
  ttl: integer(DEFAULTS.ttl),
  loop_wait: integer(DEFAULTS.loopWait),
  maximum_lag_on_failover: integer(DEFAULTS.maximumLag),
  primary_start_timeout: integer(DEFAULTS.startTimeout),
  master_start_timeout: integer(DEFAULTS.startTimeout),
  synchronous_mode: v.optional(
    v.pipe(
      written,
      v.transform((value) => (value === 'quorum' ? value : v.parse(switched, value))),
    ),
    false,
  ),
  synchronous_mode_strict: switched,
  synchronous_node_count: integer(1),
  check_timeline: switched,
  failsafe_mode: switched,
  postgresql: v.nullish(
    v.object({
      parameters: v.nullish(
        v.object({ default_transaction_read_only: switched, synchronous_commit: v.optional(written, '') }),
        {},
      ),
    }),
    {},
  ),
})
export const DEFAULT_SETTINGS = v.parse(settingsSchema, {})
export type Settings = v.InferOutput<typeof settingsSchema>

/** `/history`: each timeline that has ended, with the position at which the next one forked from it. */
const historySchema = v.array(v.tuple([big, big]))
export type History = v.InferOutput<typeof historySchema>

const reader =
  <Schema extends v.GenericSchema>(schema: Schema) =>
  (page: string): v.InferOutput<Schema> =>
    fitted(schema, jsonOf(page))
export const [ownOf, clusterOf, settingsOf] = [reader(ownSchema), reader(clusterSchema), reader(settingsSchema)]
export const historyOf = reader(historySchema)

export const takesWrites = ({ xlog }: Own): boolean => typeof xlog?.location === 'bigint'

/** Where its WAL ends, as Patroni compares members in a leader race. Null while its PostgreSQL does not answer. */
export function walEndOf({ xlog }: Own): bigint | null {
  const [received, replayed] = [xlog?.received_location ?? null, xlog?.replayed_location ?? null]
  return xlog?.location ?? (received !== null && received > (replayed ?? 0n) ? received : replayed)
}

export const isAtLeast = ({ patroni }: Own, version: string): boolean =>
  patroni.version.localeCompare(version, 'en', { numeric: true }) >= 0

/** The word for the holder of the lock differs by version, and in a standby cluster. */
export const holderIn = ({ members }: Cluster): Listed | undefined =>
  members.find(({ role }) => ['leader', 'master', 'primary', 'standby_leader'].includes(role))

/** Null if the store holds no address of the member's REST API. */
export function apiOf({ api_url }: Listed): string | null {
  const [, scheme, host, port] =
    /^(https?):\/\/(\[[0-9a-fA-F:.%]+\]|[\w.-]+)(?::(\d{1,5}))?(?:\/|$)/.exec(api_url) ?? []
  return host === undefined ? null : endpointAt(host, port ?? (scheme === 'https' ? 443 : 80))
}

/**
 * Its `postgresql.connect_address`. Loopback there means the host of its REST API, and never the console's own machine.
 */
export function databaseOf(member: Listed, api: string): string | null {
  const [{ host, port }, apiHost] = [member, splitEndpoint(api).host]
  const address = host
    ? endpointAt(isOwnHost(host) && !isOwnHost(apiHost) ? apiHost : host, port ?? POSTGRES.defaultPort)
    : ''
  return isDialable(address) ? address : null
}
