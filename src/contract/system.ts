/** The console itself: what it is, how it fares, and its settings. */
import * as v from 'valibot'
import { call, stream } from './define'
import { memberPort } from './fields'
import { METRICS_HOSTS } from './metrics'

export interface SystemNotice {
  readonly id: string
  readonly atMs: number
  readonly severity: 'info' | 'warning' | 'critical'
  /** Message key with parameters, told by the screen. */
  readonly sentence: { readonly key: string; readonly parameters: Readonly<Record<string, string | number>> }
  readonly dismissible: boolean
}

export interface SystemStatus {
  readonly version: string
  readonly transport: 'desktop' | 'loopback'
  readonly dataDirectory: string
  /** null: history is not being recorded; a notice says why. */
  readonly databaseBytes: number | null
  readonly secretStore: 'system' | 'memory-only'
  readonly startedAtMs: number
  readonly notices: readonly SystemNotice[]
}

export const ZONE_CHARACTERS_MAX = 40
export const zoneName = v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(ZONE_CHARACTERS_MAX))

export const UPDATES_URL = /^(https:\/\/[!-~]{1,2000})?$/
/** A full path: the console has a working folder of its own. */
export const NODE_FILE = /^((\/|[A-Za-z]:\\)\P{Cc}{1,4000})?$/u

export const settingsSchema = v.object({
  theme: v.picklist(['system', 'light', 'dark']),
  language: v.picklist(['system', 'en', 'zh-CN']),
  /** Samples older than this are dropped. */
  retentionDays: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(730)),
  pollIntervalMs: v.pipe(v.number(), v.integer(), v.minValue(200), v.maxValue(60_000)),
  notifications: v.boolean(),
  /** Local clusters that ran when the window closed are started again. */
  resumeSandboxes: v.boolean(),
  /** By the name of a host: what it fails together with, as the user calls it. */
  zones: v.optional(v.record(v.pipe(v.string(), v.maxLength(1_024)), zoneName), {}),
  /** Where the newest version is announced. Empty: nobody is asked. */
  updatesUrl: v.optional(v.pipe(v.string(), v.regex(UPDATES_URL)), ''),
  /** The Node for hosts that have none. Empty: it is fetched. */
  nodeFile: v.optional(v.pipe(v.string(), v.regex(NODE_FILE)), ''),
  /** Where Prometheus may scrape the metrics. Null: no port is opened for them. */
  metrics: v.optional(v.nullable(v.object({ host: v.picklist(METRICS_HOSTS), port: memberPort })), null),
})
export type Settings = v.InferOutput<typeof settingsSchema>

export const SETTINGS_DEFAULTS: Settings = {
  theme: 'system',
  language: 'system',
  retentionDays: 30,
  pollIntervalMs: 500,
  notifications: true,
  resumeSandboxes: true,
  zones: {},
  updatesUrl: '',
  nodeFile: '',
  metrics: null,
}

/** The first flight of one end of a TLS handshake. */
interface Flight {
  readonly bytes: number
  readonly keyShareBytes: number
}

/**
 * A TLS handshake of the console with itself, with one group for the key exchange. `unsupported`: its runtime lacks the
 * group.
 */
export type Handshake = { readonly group: string } & (
  | { readonly state: 'done'; readonly client: Flight; readonly server: Flight; readonly tookMs: number }
  | { readonly state: 'unsupported' }
  | { readonly state: 'failed'; readonly message: string }
)

export const systemContract = {
  'system.handshakes': call<readonly Handshake[]>()(v.object({}), []),
  'system.status': call<SystemStatus>()(v.object({}), []),
  'system.dismiss': call<null>()(v.object({ noticeId: v.string() }), []),
  'system.settings': call<Settings>()(v.object({}), []),
  'system.setSettings': call<Settings>()(v.partial(settingsSchema), []),
  'system.watch': stream<SystemStatus>()(v.object({}), { policy: 'coalesce', itemsMax: 1 }),
} as const
