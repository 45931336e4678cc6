/** The console itself: its version, status and settings. */
import * as v from 'valibot'
import { fail, ok, parseDuration, t, textOf, type Result } from '#core/base'
import { call, notForwarded, stream } from './define'
import { memberPort } from './fields'
import { parseSize } from './functions'
import type { HaStatus } from './ha'
import { saying } from './issues'
import { marked } from './marks'
import { METRICS_HOSTS } from './metrics'

export interface SystemNotice {
  readonly id: string
  readonly atMs: number
  readonly severity: 'info' | 'warning' | 'critical'
  /** A message key with parameters, translated by the UI. */
  readonly sentence: { readonly key: string; readonly parameters: Readonly<Record<string, string | number>> }
  readonly dismissible: boolean
}

export const isFault = ({ severity }: SystemNotice): boolean => severity !== 'info'

/** These have a cause and an advice of their own. Their notices' ids are `RULE` or `RULE:NAME`. */
const FAULT_RULES = ['config-invalid', 'function-failed', 'functions-unavailable', 'service-down']
export const ruleOfFault = (id: string): string | undefined => FAULT_RULES.find((rule) => rule === id.split(':')[0])

const SHARED_FAULT = 'shared:'
/** For a fault that all servers of a group find alike, so that only the active one sends its alert. */
export const sharedFaultId = (id: string): string => SHARED_FAULT + id
export const isSharedFault = (id: string): boolean => id.startsWith(SHARED_FAULT)

/** The name of a fault's kind in alerts, metrics and JSON. */
export const faultCode = ({ id, sentence }: SystemNotice): string =>
  ruleOfFault(id) ?? sentence.key.replace(/^notice\./, '').replaceAll('.', '-')

export interface SystemStatus {
  readonly version: string
  readonly transport: 'desktop' | 'loopback'
  readonly dataDirectory: string
  /** Null if history is not being recorded; a notice gives the reason. */
  readonly databaseBytes: number | null
  /** `system`: secrets can be stored, in the system's store, under a key file or under a passphrase. */
  readonly secretStore: 'system' | 'memory-only'
  /** The key file that protects them, if one does. */
  readonly keyFile?: string
  /** Omitted if there is none, and the system's store or an explicit key takes its place. */
  readonly passphrase?: 'unset' | 'locked' | 'unlocked'
  readonly startedAtMs: number
  /** The path of the configuration file, if the console has one. */
  readonly configFile?: string
  /** The settings that this file sets. */
  readonly declaredSettings?: readonly (keyof Settings)[]
  readonly notices: readonly SystemNotice[]
  /** Omitted without high availability. */
  readonly ha?: HaStatus
}

export const ZONE_CHARACTERS_MAX = 40
export const zoneName = marked(v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(ZONE_CHARACTERS_MAX)), 'text')

export const UPDATES_URL = /^(https:\/\/[!-~]{1,2000})?$/
/** An absolute path, because the console has its own working directory. */
export const NODE_FILE = /^((\/|[A-Za-z]:\\)\P{Cc}{1,4000})?$/u

/** A smaller size is a forgotten unit. */
export const isHistorySize = (text: string): boolean => text === '' || (parseSize(text) ?? 0) >= 1024 ** 2
export const HISTORY_SIZE_RULE = t`Specify a size of at least 1M, such as 500M or 20G.`

export const settingsSchema = v.object({
  theme: marked(v.picklist(['system', 'light', 'dark']), 'audited'),
  language: marked(v.picklist(['system', 'en', 'zh-CN']), 'audited'),
  /** Samples older than this are dropped. */
  retentionDays: marked(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(730)), 'audited'),
  /** Above this size, the oldest metrics are dropped. Empty: no limit. */
  historySize: v.optional(
    marked(v.pipe(v.string(), v.maxLength(32), v.check(isHistorySize, saying(HISTORY_SIZE_RULE))), 'audited'),
    '',
  ),
  pollIntervalMs: marked(v.pipe(v.number(), v.integer(), v.minValue(200), v.maxValue(60_000)), 'audited'),
  /** The interval was chosen. Otherwise the default one means `auto`, also where an earlier release has stored it. */
  isPollIntervalFixed: v.optional(marked(v.boolean(), 'audited'), false),
  notifications: marked(v.boolean(), 'audited'),
  /** Restarts the local clusters that were running when the window closed. */
  resumeSandboxes: marked(v.boolean(), 'audited'),
  /** The user-defined failure zone of each host, by host name. */
  zones: v.optional(v.record(v.pipe(v.string(), v.maxLength(1_024)), zoneName), {}),
  /** The URL of the update check. Empty: no check. */
  updatesUrl: v.optional(marked(v.pipe(v.string(), v.regex(UPDATES_URL)), 'address'), ''),
  /** The Node.js runtime for hosts that have none. Empty: it is downloaded. */
  nodeFile: v.optional(marked(v.pipe(v.string(), v.regex(NODE_FILE)), 'local'), ''),
  /** The listen address of the Prometheus endpoint. Null: no port is opened. */
  metrics: v.optional(
    v.nullable(marked(v.object({ host: v.picklist(METRICS_HOSTS), port: memberPort }), 'audited')),
    null,
  ),
  /** Quorate's own TLS refuses every key exchange that is not post-quantum. */
  requirePostQuantum: v.optional(marked(v.boolean(), 'audited'), false),
})
export type Settings = v.InferOutput<typeof settingsSchema>

const personalSchema = v.strictObject({
  theme: v.exactOptional(settingsSchema.entries.theme),
  language: v.exactOptional(settingsSchema.entries.language),
})
/** On a shared server, each signed-in user keeps these in the browser. */
export type PersonalSettings = v.InferOutput<typeof personalSchema>
export const isPersonal = (settings: unknown): settings is PersonalSettings => v.is(personalSchema, settings)

const AUTO_INTERVAL_MS = 500
type PollSettings = Pick<Settings, 'pollIntervalMs' | 'isPollIntervalFixed'>

export function parsePollInterval(text: string): Result<number | 'auto'> {
  if (text.trim().toLowerCase() === 'auto') return ok('auto')
  const parsed = parseDuration(text, { minMs: 200, maxMs: 60_000 })
  return parsed.ok
    ? parsed
    : fail('usage', textOf(parsed.error, 'message'), t`Specify auto, or a duration from 200ms to 1m.`)
}

export const pollSettings = (interval: number | 'auto'): PollSettings => ({
  pollIntervalMs: interval === 'auto' ? AUTO_INTERVAL_MS : interval,
  isPollIntervalFixed: interval !== 'auto',
})

/** With `auto`, a quiet cluster is polled less often. */
export const isPollIntervalAuto = ({ pollIntervalMs, isPollIntervalFixed }: PollSettings): boolean =>
  !isPollIntervalFixed && pollIntervalMs === AUTO_INTERVAL_MS

export const SETTINGS_DEFAULTS: Settings = {
  theme: 'system',
  language: 'system',
  retentionDays: 30,
  historySize: '',
  ...pollSettings('auto'),
  notifications: true,
  resumeSandboxes: true,
  zones: {},
  updatesUrl: '',
  nodeFile: '',
  metrics: null,
  requirePostQuantum: false,
}

/** The first flight of one end of a TLS handshake. */
interface Flight {
  readonly bytes: number
  readonly keyShareBytes: number
}

/**
 * A TLS handshake of the console with itself, with one key exchange group. `unsupported`: the runtime lacks the group.
 */
export type Handshake = { readonly group: string } & (
  | { readonly state: 'done'; readonly client: Flight; readonly server: Flight; readonly tookMs: number }
  | { readonly state: 'unsupported' }
  | { readonly state: 'failed'; readonly message: string }
)

/** Notices may name any cluster. */
const visibleStatus = (status: SystemStatus): SystemStatus => ({ ...status, notices: [] })

export const systemContract = notForwarded({
  'system.handshakes': call<readonly Handshake[]>('read', { scope: 'public' })(v.object({}), []),
  'system.status': call<SystemStatus>('read', { scope: visibleStatus })(v.object({}), []),
  'system.dismiss': call<null>('operate', { scope: 'console' })(
    v.object({ noticeId: marked(v.string(), 'audited') }),
    [],
  ),
  'system.settings': call<Settings>('read', { scope: (settings) => ({ ...settings, zones: {} }) })(v.object({}), []),
  'system.setSettings': call<Settings>('admin', { scope: 'console' })(v.partial(settingsSchema), [
    'post-quantum-unavailable',
  ]),
  'system.watch': stream<SystemStatus>('read', { scope: visibleStatus })(v.object({}), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
})
