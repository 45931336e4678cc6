/** Service discovery: the names of clusters and services, their answers, and how those are published. */
import * as v from 'valibot'
import { fail, joinHostPort, ok, parseDuration, parseHostPort, t, type Result, type HostPort } from '#core/base'
import { SERVICE_ROLES, type Answer, type LagLimit, type ServiceRole } from '#core/observe'
import { call, stream, visibleEntries } from './define'
import { clusterId, groupId, PORT_MAX, timeMs } from './fields'
import { issueText, saying } from './issues'
import { marked } from './marks'

export const DNS_ZONE = 'quorate'
/** The kind of the event that records where a name points from now on. */
export const MOVE_EVENT = 'name-moved'
export const INSTANCES_MAX = 2_000
export const SERVICE_INSTANCES_MAX = 256

/** One DNS label. It is also safe in a path, a tag and a proxy's configuration. */
export const DNS_LABEL = /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/i
export const LABEL_RULE = t`Use 1 to 63 letters (a-z), digits or hyphens, with no hyphen at the start or end.`
const label = marked(v.pipe(v.string(), v.regex(DNS_LABEL, saying(LABEL_RULE)), v.toLowerCase()), 'audited')
export const serviceName = label
export const isServiceRole = (text: string): text is ServiceRole => SERVICE_ROLES.some((each) => each === text)
export const serviceTag = v.pipe(
  label,
  v.check((tag) => !isServiceRole(tag), saying(t`The names primary, replica and any are roles, not tags.`)),
)

const IPV4 = /^((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)\.){3}(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)$/
const HOST_NAME = /^(?=.{1,253}$)(\w[\w-]{0,62}\.)*[a-z][\w-]{0,62}$/i
const isIpAddress = (host: string): boolean => IPV4.test(host) || v.is(v.pipe(v.string(), v.ipv6()), host)

/** Parses NAME:PORT, IPv4:PORT or [IPv6]:PORT. Returns null for anything else, such as a socket path. */
export function parseServiceAddress(text: string): HostPort | null {
  const { host = '', port } = parseHostPort(text.toLowerCase()) ?? {}
  const isHost = isIpAddress(host) ? !host.includes('%') : HOST_NAME.test(host) && !text.startsWith('[')
  return isHost && port ? { host, port } : null
}

export const isUnspecifiedHost = (host: string): boolean => /^[0:.]+$/.test(host)

export const ADDRESS_RULE = t`Specify a host and a port, such as 10.0.0.5:8080.`
export const instanceAddress = marked(
  v.pipe(
    v.string(),
    v.rawTransform(({ dataset, addIssue, NEVER }) => {
      const parsed = parseServiceAddress(dataset.value)
      if (parsed !== null && !isUnspecifiedHost(parsed.host)) return joinHostPort(parsed.host, parsed.port)
      addIssue({ message: saying(ADDRESS_RULE) })
      return NEVER
    }),
  ),
  'text',
)

export const HTTP_URL_RULE = t`Specify an http:// or https:// address without a user name or password.`
export const httpUrl = marked(
  v.pipe(
    v.string(),
    v.maxLength(2_048),
    v.regex(/^https?:\/\/[^\s/?#@]+([/?][!-~]*)?$/i, saying(HTTP_URL_RULE)),
    v.url(saying(HTTP_URL_RULE)),
  ),
  'address',
)

export const CHECK_DEFAULTS = { intervalMs: 2_000, timeoutMs: 2_000, rise: 2, fall: 2 } as const
export const CHECK_DURATION = { minMs: 100, maxMs: 3_600_000 } as const
const checkMs = v.pipe(
  v.number(),
  v.integer(),
  v.minValue(CHECK_DURATION.minMs, saying(t`Specify at least 100 ms.`)),
  v.maxValue(CHECK_DURATION.maxMs, saying(t`Specify at most 1 h.`)),
)
const THRESHOLD_RULE = t`Specify a whole number from 1 to 100.`
export const checkThreshold = v.pipe(
  v.number(saying(THRESHOLD_RULE)),
  v.integer(saying(THRESHOLD_RULE)),
  v.minValue(1, saying(THRESHOLD_RULE)),
  v.maxValue(100, saying(THRESHOLD_RULE)),
)
/** `rise` successes in a row make a failing instance healthy, and `fall` failures the reverse. */
const probing = { intervalMs: checkMs, timeoutMs: checkMs, rise: checkThreshold, fall: checkThreshold }
const checkSchema = v.variant('kind', [
  v.object({ kind: marked(v.literal('none'), 'audited') }),
  v.object({ kind: marked(v.literal('ttl'), 'audited'), ttlMs: checkMs }),
  v.object({ kind: marked(v.literal('tcp'), 'audited'), address: marked(instanceAddress, 'address'), ...probing }),
  v.object({ kind: marked(v.literal('http'), 'audited'), url: httpUrl, ...probing }),
])
export type ServiceCheck = v.InferOutput<typeof checkSchema>

export const instanceSchema = v.object({
  name: serviceName,
  address: marked(instanceAddress, 'audited', 'address'),
  tags: v.pipe(v.array(serviceTag), v.maxLength(16, saying(t`Specify at most 16 tags.`))),
  check: checkSchema,
})
export type Instance = v.InferOutput<typeof instanceSchema>

/** An instance as the command line, the window, the API and the configuration file describe it. */
export interface InstanceDraft {
  readonly name: string
  readonly address: string
  readonly tags?: readonly string[] | undefined
  /** An HTTP address, `tcp://HOST:PORT`, `tcp` for the instance's own address, or `none`. */
  readonly check?: string | undefined
  readonly ttlMs?: number | undefined
  readonly intervalMs?: number | undefined
  readonly timeoutMs?: number | undefined
  readonly rise?: number | undefined
  readonly fall?: number | undefined
}

const FIELD_NAMES: Readonly<Record<string, string>> = {
  tags: 'tag',
  url: 'check',
  ttlMs: 'TTL',
  intervalMs: 'interval',
  timeoutMs: 'timeout',
}

/** Applies the defaults. A failure names the field, and never repeats a value. */
export function parseInstance(draft: InstanceDraft): Result<Instance, 'invalid-input'> {
  const { name, address, tags = [], check = 'tcp', ttlMs } = draft
  const given = (['intervalMs', 'timeoutMs', 'rise', 'fall'] as const).filter((key) => draft[key] !== undefined)
  if (ttlMs !== undefined && draft.check !== undefined)
    return fail(
      'invalid-input',
      t`An instance cannot have both a health check and a TTL.`,
      t`Specify only one of the two.`,
    )
  if ((ttlMs !== undefined || check === 'none') && given.length > 0)
    return fail(
      'invalid-input',
      t`Interval, timeout, rise and fall apply only to TCP and HTTP checks.`,
      t`Omit these settings.`,
    )
  const timing = { ...CHECK_DEFAULTS, ...Object.fromEntries(given.map((key) => [key, draft[key]])) }
  const tcp = /^tcp(?::\/\/(.*))?$/i.exec(check)
  const parsed = v.safeParse(instanceSchema, {
    name,
    address,
    tags: [...new Set(tags.map((each) => each.toLowerCase()))],
    check:
      ttlMs !== undefined
        ? { kind: 'ttl', ttlMs }
        : check === 'none'
          ? { kind: 'none' }
          : tcp
            ? { kind: 'tcp', address: tcp[1] ?? address, ...timing }
            : { kind: 'http', url: check, ...timing },
  })
  if (parsed.success) return ok(parsed.output)
  const [issue] = parsed.issues
  const path = v.getDotPath(issue) ?? ''
  const field = path === 'check.address' ? 'check' : (/^(?:check\.)?(\w+)/.exec(path)?.[1] ?? '')
  const hint =
    field === 'url'
      ? t`Specify an http:// or https:// address (without a user name or password), tcp://HOST:PORT, or none.`
      : issueText(issue)
  return fail('invalid-input', t`The ${FIELD_NAMES[field] ?? field} is not valid.`, hint)
}

const SIZE_UNITS: Readonly<Record<string, number>> = { '': 1, k: 1024, m: 1024 ** 2, g: 1024 ** 3 }

/** Parses one limit, or several with commas: `5s`, `16MB`, `1000entries`. */
export function parseLagLimit(text: string): Result<LagLimit, 'invalid-input'> {
  let limit: LagLimit = {}
  for (const part of text.split(',').map((each) => each.trim())) {
    const [size, entries] = [
      /^(\d{1,15}(?:\.\d+)?) ?(?:([kmg])i?)?b$/i.exec(part),
      /^(\d{1,15}) ?entr(?:y|ies)$/i.exec(part),
    ]
    const duration = parseDuration(part, { minMs: 0 })
    if (part === '0') limit = { seconds: 0 }
    else if (size) limit = { ...limit, bytes: Number(size[1]) * (SIZE_UNITS[size[2]?.toLowerCase() ?? ''] ?? 1) }
    else if (entries) limit = { ...limit, entries: Number(entries[1]) }
    else if (duration.ok) limit = { ...limit, seconds: duration.value / 1_000 }
    else return fail('invalid-input', t`The lag limit is not valid.`, t`Include a unit: 5s, 16MB or 1000entries.`)
  }
  return ok(limit)
}

const amount = v.exactOptional(v.pipe(v.number(), v.finite(), v.minValue(0)))
export const lagLimitSchema = v.object({ seconds: amount, bytes: amount, entries: amount })

const clusterQuery = {
  clusterId,
  role: v.picklist(SERVICE_ROLES),
  /** The part of a name before its last slash may be omitted. */
  group: v.exactOptional(groupId),
  /** Default: `DEFAULT_LAG_LIMIT`, which a replica with an unknown lag passes. */
  maxLag: v.exactOptional(lagLimitSchema),
}
const serviceQuery = { service: serviceName, tag: v.exactOptional(serviceTag) }
export const querySchema = v.union([v.strictObject(clusterQuery), v.strictObject(serviceQuery)])
export type Query = v.InferOutput<typeof querySchema>
export type ClusterQuery = Extract<Query, { clusterId: string }>

/** A cluster or a service, under its DNS label. */
export interface DiscoveryName {
  readonly label: string
  /** The display name. */
  readonly name: string
  /** Null for a service. */
  readonly clusterId: string | null
  /** A cluster of several groups, which has a primary only for each of them. */
  readonly needsGroup: boolean
}

export interface InstanceStatus extends Instance {
  readonly health: 'passing' | 'failing' | 'pending'
  /** Why the last check failed. */
  readonly error: string | null
  readonly isDeclared: boolean
  /** False while its service is disabled. It is then not checked, and stays `pending`. */
  readonly enabled?: boolean
}

export const LISTEN_RULE = t`Specify a port, or an IP address and a port, such as 127.0.0.1:8600.`
const listenSchema = marked(
  v.object({
    host: v.pipe(v.string(), v.check(isIpAddress, saying(LISTEN_RULE))),
    port: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(PORT_MAX)),
  }),
  'audited',
)

/** Parses `IP:PORT`, or a port on loopback. */
export function parseListenAddress(text: string): Result<HostPort, 'invalid-input'> {
  const parsed = parseServiceAddress(
    /^\d+$/.test(text) ? `127.0.0.1:${text}` : text.replace(/^localhost:/, '127.0.0.1:'),
  )
  return v.is(listenSchema, parsed)
    ? ok(parsed)
    : fail('invalid-input', t`The listen address is not valid.`, LISTEN_RULE)
}

export const CONSUL_NODE = 'quorate'
export const consulSchema = v.object({ url: httpUrl, node: label })

/** Null: off. */
export const publishingSchema = v.object({
  dns: v.nullable(listenSchema),
  checks: v.nullable(listenSchema),
  consul: v.nullable(consulSchema),
})
export type Publishing = v.InferOutput<typeof publishingSchema>
export const PUBLISHERS = ['dns', 'checks', 'consul'] as const
export type Publisher = (typeof PUBLISHERS)[number]

export interface DiscoveryStatus extends Publishing {
  /** Why a publisher that is on does not work. */
  readonly errors: Readonly<Partial<Record<Publisher, string>>>
  /** Those that the configuration file or a flag sets. */
  readonly declared: readonly Publisher[]
}

/** Omitted: now. */
const atMs = v.exactOptional(timeMs)
const instanceKey = { name: serviceName, address: instanceAddress }

/** A query for a service names no cluster, so a caller that is limited to some clusters is refused. */
export const discoveryContract = {
  'discovery.names': call<readonly DiscoveryName[]>('read', { scope: visibleEntries })(v.object({ atMs }), []),
  /** A console that has just started responds once it has polled the cluster, or checked the service. */
  'discovery.resolve': call<Answer>('read', { scope: 'cluster' })(
    v.union([v.strictObject({ ...clusterQuery, atMs }), v.strictObject({ ...serviceQuery, atMs })]),
    ['group-needed', 'unavailable'],
  ),
  /** The current answer, then each one whose addresses or staleness differ. */
  'discovery.watch': stream<Answer>('read', { scope: 'cluster' })(querySchema, {
    policy: 'drop-oldest',
    itemsMax: 100,
  }),
  'discovery.status': call<DiscoveryStatus>('read', { scope: 'console' })(v.object({}), []),
  /** An omitted publisher stays as it is. One that cannot start is refused, and not saved. */
  'discovery.configure': call<DiscoveryStatus>('admin', { scope: 'console' })(
    v.object({
      dns: v.exactOptional(publishingSchema.entries.dns),
      checks: v.exactOptional(publishingSchema.entries.checks),
      consul: v.exactOptional(
        v.nullable(
          v.object({
            ...consulSchema.entries,
            token: v.exactOptional(marked(v.pipe(v.string(), v.regex(/^[!-~]{1,1024}$/)), 'secret')),
          }),
        ),
      ),
    }),
    ['publisher-failed'],
  ),
  'services.list': call<readonly InstanceStatus[]>('read', { scope: 'console' })(v.object({}), []),
  /** Replaces the instance of that name and address, and responds after its first check. */
  'services.register': call<InstanceStatus>('admin', { scope: 'console' })(instanceSchema, ['name-taken', 'too-many']),
  /** Without an address, all instances. Returns the addresses that were removed. */
  'services.deregister': call<readonly string[]>('admin', { scope: 'console' })(
    v.object({ name: serviceName, address: v.exactOptional(marked(instanceAddress, 'audited')) }),
    [],
  ),
  /** Heartbeats are too frequent for the audit log. Their effects are events. */
  'services.heartbeat': call<InstanceStatus>('operate', { scope: 'console', isAudited: false })(v.object(instanceKey), [
    'no-ttl',
  ]),
} as const
