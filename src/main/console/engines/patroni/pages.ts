/** The pages of Patroni's REST API, as far as they are used. Pure. */
import * as v from 'valibot'
import { fitted, jsonOf } from '../json'
import { MEMBERS_MAX } from '../limits'
import { endpointAt } from '../membership'

const TEXT_CHARACTERS_MAX = 256
const SENDERS_MAX = 1_024

const text = v.pipe(v.string(), v.maxLength(TEXT_CHARACTERS_MAX))
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const big = v.pipe(v.union([count, v.bigint()]), v.transform((value) => BigInt(value)), v.minValue(0n), v.maxValue(2n ** 64n - 1n))
const flag = v.nullish(v.boolean(), false)
/** Patroni keeps settings as the user wrote them. */
const written = v.fallback(v.pipe(v.union([text, v.number(), v.boolean()]), v.transform(String), v.toLowerCase()), '')
const switched = v.optional(v.pipe(written, v.transform((value) => ['true', 'on', 'yes', '1', 'quorum'].includes(value))), false)

/** `/patroni`: the member's own word. `xlog` is missing while its PostgreSQL does not answer. */
const ownSchema = v.object({
  patroni: v.object({ version: v.pipe(text, v.maxLength(32)), scope: text, name: v.nullish(v.pipe(text, v.nonEmpty())) }),
  state: text,
  role: text,
  database_system_identifier: v.nullish(text),
  server_version: v.nullish(count),
  timeline: v.nullish(big),
  xlog: v.nullish(v.object({ location: v.nullish(big), received_location: v.nullish(big), replayed_location: v.nullish(big), paused: flag })),
  replication: v.nullish(v.pipe(v.array(v.object({ application_name: v.nullish(text, ''), state: v.nullish(text, ''), sync_state: v.nullish(text, '') })), v.maxLength(SENDERS_MAX)), []),
  /** In seconds since 1970, by the member's clock. */
  dcs_last_seen: v.nullish(v.number(), 0),
  /** Also said by a member that does not reach the store. */
  cluster_unlocked: flag,
  failsafe_mode_is_active: flag,
  pause: flag,
  pending_restart: flag,
  watchdog_failed: flag,
  scheduled_restart: v.nullish(v.object({ schedule: text })),
  tags: v.nullish(v.object({ nofailover: switched })),
})
export type Own = v.InferOutput<typeof ownSchema>

/** `/cluster`: the store, as this member reads it. */
const clusterSchema = v.object({
  members: v.pipe(v.array(v.object({
    name: v.pipe(text, v.nonEmpty()), role: text, api_url: v.nullish(text, ''), host: v.nullish(text), port: v.nullish(count), timeline: v.nullish(big),
    /** In bytes. */
    lag: v.fallback(v.nullish(big), null),
    tags: v.nullish(v.object({ nofailover: switched, nosync: switched })),
  })), v.maxLength(MEMBERS_MAX)),
  scheduled_switchover: v.nullish(v.object({ at: text, from: v.nullish(text), to: v.nullish(text) })),
})
export type Cluster = v.InferOutput<typeof clusterSchema>
export type Listed = Cluster['members'][number]

/** `/config` may hold passwords. Nothing else of it is kept. */
const settingsSchema = v.object({ loop_wait: v.optional(written, ''), synchronous_mode: switched, synchronous_mode_strict: switched })
export type Settings = v.InferOutput<typeof settingsSchema>

const reader = <Schema extends v.GenericSchema>(schema: Schema) => (page: string): v.InferOutput<Schema> => fitted(schema, jsonOf(page))
export const [ownOf, clusterOf, settingsOf] = [reader(ownSchema), reader(clusterSchema), reader(settingsSchema)]

export const takesWrites = ({ xlog }: Own): boolean => typeof xlog?.location === 'bigint'

/** The word for the holder of the lock differs by version, and in a standby cluster. */
export const holderIn = ({ members }: Cluster): Listed | undefined => members.find(({ role }) => ['leader', 'master', 'primary', 'standby_leader'].includes(role))

/** Null if the store holds no address of the member's REST API. */
export function apiOf({ api_url }: Listed): string | null {
  const [, scheme, host, port] = /^(https?):\/\/(\[[0-9a-fA-F:.%]+\]|[\w.-]+)(?::(\d{1,5}))?(?:\/|$)/.exec(api_url) ?? []
  return host === undefined ? null : endpointAt(host, port ?? (scheme === 'https' ? 443 : 80))
}
