/** Routes: ports of HAProxy that lead to the members of a cluster, or the instances of a service, that qualify. */
import * as v from 'valibot'
import { joinHostPort, t, type Failure, type Text } from '#core/base'
import { SERVICE_ROLES, type LocalizedMessage } from '#core/observe'
import { call, notForwarded, visibleEntries, visibleItem } from './define'
import { LISTEN_RULE, parseLagLimit, parseListenAddress, serviceName, serviceTag } from './discovery'
import { clusterId, groupId, timeMs } from './fields'
import { saying } from './issues'
import { marked } from './marks'

export const ROUTE_LIMITS = {
  routesMax: 100,
  tagsMax: 8,
  /** Includes the connection to an SSH host. */
  changeTimeoutMs: 90_000,
} as const

export const ROUTE_NAME_RULE = t`A route name can have up to 40 lower-case letters, digits or dashes, such as orders-primary.`
export const routeName = marked(
  v.pipe(v.string(), v.regex(/^[a-z\d](?:[a-z\d-]{0,38}[a-z\d])?$/, saying(ROUTE_NAME_RULE))),
  'audited',
)
export const isRouteName = (text: string): boolean => v.is(routeName, text)

/** Returns `IP:PORT`, or null if the text is no such address. A port alone is on loopback. */
export function parseListen(text: string): string | null {
  const parsed = parseListenAddress(text.trim())
  return parsed.ok ? joinHostPort(parsed.value.host, parsed.value.port) : null
}

const listenAddress = marked(
  v.pipe(
    v.string(),
    v.maxLength(64, saying(LISTEN_RULE)),
    v.check((text) => parseListen(text) !== null, saying(LISTEN_RULE)),
    v.transform((text) => parseListen(text) ?? text),
  ),
  'audited',
)

const shortText = (charactersMax: number) =>
  v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(charactersMax), v.regex(/^\P{Cc}*$/u))

const SPLIT_RULE = t`Specify a whole percentage for each tag. The total must not exceed 100.`
/** The percentage of connections for each tag. Instances with none of the tags get the rest. */
const splitSchema = marked(
  v.pipe(
    v.record(serviceTag, v.pipe(v.number(), v.integer(saying(SPLIT_RULE)), v.minValue(0, saying(SPLIT_RULE)))),
    v.maxEntries(ROUTE_LIMITS.tagsMax),
    v.check((split) => Object.values(split).reduce((sum, each) => sum + each, 0) <= 100, saying(SPLIT_RULE)),
  ),
  'audited',
)

/** Parses `v2=5, v3=10%`. Null if it is no valid split. */
export function parseSplit(text: string): Record<string, number> | null {
  const shares = text.split(',').map((part) => /^(.+?)\s*=\s*(\d+)\s*%?$/.exec(part.trim()) ?? [])
  const parsed = v.safeParse(
    splitSchema,
    Object.fromEntries(shares.map(([, tag = '', percent]) => [tag, Number(percent)])),
  )
  return parsed.success && Object.keys(parsed.output).length === shares.length ? parsed.output : null
}

export const routeFields = {
  /** A route leads to either a cluster or a service. */
  clusterId: v.nullable(clusterId),
  service: v.exactOptional(serviceName),
  to: marked(v.picklist(SERVICE_ROLES), 'audited'),
  group: v.exactOptional(groupId),
  maxLag: v.exactOptional(
    marked(
      v.pipe(
        shortText(64),
        v.check((text) => parseLagLimit(text).ok, saying(t`Include a unit: 5s, 16MB or 1000entries.`)),
      ),
      'audited',
    ),
  ),
  /** Uses the primary while no replica qualifies. */
  fallback: v.exactOptional(marked(v.boolean(), 'audited')),
  split: v.exactOptional(splitSchema),
  listen: listenAddress,
  /** Balances HTTP requests instead of TCP connections. */
  http: v.exactOptional(v.boolean()),
  /** False: HAProxy does not check the members itself. */
  check: v.exactOptional(v.boolean()),
  /** The cluster's client key may be copied to `host`, for the proxy's checks. */
  copyKey: v.exactOptional(marked(v.boolean(), 'audited')),
  /** The SSH host of the proxy. Default: the console's machine. */
  host: v.exactOptional(marked(shortText(255), 'audited', 'address')),
  sshConfig: v.exactOptional(marked(shortText(1_024), 'local')),
  /** Its identity in the mesh, whose callers alone it accepts. */
  serveAs: v.exactOptional(serviceName),
  /** Its identity in the mesh. It leads to the routes that serve as `service`. */
  callAs: v.exactOptional(serviceName),
}

export const routeSchema = v.object({ name: routeName, ...routeFields, enabled: v.exactOptional(v.boolean()) })
export type Route = Readonly<v.InferOutput<typeof routeSchema>>

/** Returns why the fields do not fit together, or null. */
export function whyInconsistent(
  route: Partial<Record<Exclude<keyof Route, 'name'>, unknown>>,
  isService: boolean,
): Text | null {
  if (route.callAs !== undefined && (route.serveAs !== undefined || route.split !== undefined || !isService))
    return t`A route that makes outbound mesh calls must target an identity. It cannot also serve as an identity or split traffic.`
  if (route.serveAs !== undefined && /^(0\.0\.0\.0|\[[0:]+\]):/.test(String(route.listen)))
    return t`A route that accepts mesh calls must listen on a single IP address that its callers can reach.`
  if (isService && ((route.to ?? 'any') !== 'any' || route.group !== undefined))
    return t`A service has no roles or groups: its route points to any healthy instance.`
  if (!isService && route.split !== undefined) return t`Only traffic to a service can be split by tag.`
  if (route.to !== 'replica' && route.fallback === true) return t`Only a route to replicas can have a fallback.`
  if ((isService || (route.to ?? 'primary') === 'primary') && route.maxLag !== undefined)
    return t`Only a route to replicas or to any member can have a lag limit.`
  return route.sshConfig !== undefined && route.host === undefined
    ? t`An SSH configuration can be used only when a host is specified.`
    : null
}

/** A request that a proxy repeats. All texts are Latin-1 bytes. */
export interface CheckRequest {
  /** Sent first on each connection. */
  readonly login?: string
  readonly send: string
  /** The reply is complete once it contains one of these. */
  readonly complete: readonly string[]
  /** Replies are lines, and the connection serves the next request. Otherwise the peer closes it after the reply. */
  readonly staysOpen?: true
  readonly intervalMs: number
}

/**
 * How a proxy asks a member whether it is still the primary. A reply that is complete and not `deposed` passes, so an
 * error such as a refused login takes nobody out.
 */
export interface RoleCheck extends CheckRequest {
  readonly deposed: readonly string[]
  /** Sent before the connection is closed. */
  readonly farewell?: string
  /** It goes to the endpoint that the console polls, instead of the client address. */
  readonly isAtEndpoint?: true
  readonly hasTls?: boolean
}

/** How a proxy learns whom the engine's failover manager has made the primary. */
export interface AuthorityCheck {
  /** The members of which a majority decides. Without them, the reply to the role check says who holds the lock. */
  readonly watchers?: { readonly ids: readonly string[]; readonly request: CheckRequest }
  /** Lua patterns that read a reply. */
  readonly vote: {
    /** Captures the part about this cluster, to which the others apply. Without it, the reply names nobody. */
    readonly section: string
    /** Captures a number that rises with each failover. */
    readonly epoch: string
    /** Captures the primary's host and port. Default: the reply names its sender. */
    readonly address?: string
    /** If all match, the reply names nobody. */
    readonly abstains?: readonly string[]
    /** If all match, the address is outdated, and the reply agrees with those of the same epoch. */
    readonly switching?: readonly string[]
  }
}

/** Returns the Lua pattern that matches this text. */
export const literalPattern = (text: string): string => text.replace(/[$%()*+.?[\]^-]/g, '%$&')

/**
 * Why a route follows a failover only while a console runs.
 * - `no-authority`: the engine has none that a proxy can ask.
 * - `authority-unheard`: the checks do not pass from the proxy's host.
 * - `no-key`: they need the client key there, which the user has not allowed.
 */
export type ConsoleNeed = 'no-authority' | 'authority-unheard' | 'no-lua' | 'no-check' | 'no-key'

export const ROUTE_ERRORS = [
  'no-haproxy',
  'port-in-use',
  'host-unreachable',
  'member-unreachable',
  'proxy-failed',
] as const
export type RouteErrorCode = (typeof ROUTE_ERRORS)[number]

/**
 * - `holding`: new connections wait for a planned switchover.
 * - `empty`: the proxy runs, and has nobody to connect to.
 * - `stopped`: the proxy does not run, and this console does not start it, or the route is disabled.
 * - `unknown`: the proxy could not be asked, or has not been yet.
 */
export const ROUTE_STATES = ['serving', 'holding', 'empty', 'failed', 'stopped', 'unknown'] as const
export type RouteState = (typeof ROUTE_STATES)[number]

/** The counters begin when the proxy starts or reloads. */
export interface Traffic {
  readonly connections: number
  readonly connectionsTotal: number
  readonly errors: number
  /** The mean time to connect or, with HTTP, to respond, over the last 1,024. Null before the first. */
  readonly latencyMs: number | null
}

export interface RouteTarget {
  readonly name: string
  readonly address: string
  /** Of new connections, from 0 to 1. */
  readonly share: number
  /** Why the proxy does not use a member that qualifies; otherwise null. */
  readonly problem: string | null
  /** Null if the proxy does not have it. */
  readonly traffic: Traffic | null
}

export interface RouteStatus extends Route {
  readonly isDeclared: boolean
  readonly state: RouteState
  readonly problem: Failure<RouteErrorCode> | null
  /** Why it points where it does. */
  readonly reasons: readonly LocalizedMessage[]
  /** The console cannot see the cluster, so the last answer stands. */
  readonly isStale: boolean
  /** For a route to the primary, if known: whom its proxy follows by itself, or why it needs a console. */
  readonly failover?: 'watchers' | 'lock' | ConsoleNeed
  readonly targets: readonly RouteTarget[]
  readonly traffic: Traffic | null
  /** HAProxy's master process, and its configuration file, on the proxy's host. */
  readonly proxy: { readonly pid: number; readonly file: string } | null
}

export const needsConsole = ({ failover }: Pick<RouteStatus, 'failover'>): boolean =>
  failover !== undefined && failover !== 'watchers' && failover !== 'lock'

/** Where the resolver led a route at a past moment. The shares follow from the readings of then. */
export type PastRoute = Pick<RouteStatus, 'clusterId' | 'reasons' | 'isStale' | 'targets'>

export const routesContract = notForwarded({
  'routes.past': call<PastRoute>('read', { scope: visibleItem })(v.object({ name: routeName, atMs: timeMs }), []),
  'routes.list': call<readonly RouteStatus[]>('read', { scope: visibleEntries })(v.object({}), []),
  /** Without a name, it is named after what it leads to. Nothing is stored if the proxy does not start. */
  'routes.add': call<RouteStatus>('admin', { scope: 'console' })(
    v.object({ name: v.exactOptional(routeName), ...routeFields }),
    [...ROUTE_ERRORS, 'route-exists', 'standby'],
    ROUTE_LIMITS.changeTimeoutMs,
  ),
  /** Stops its proxy, which closes its connections. If the host is unreachable, that happens once it is reached. */
  'routes.remove': call<{ readonly isStopped: boolean }>('admin', { scope: 'console' })(
    v.object({ name: routeName }),
    ['standby'],
    ROUTE_LIMITS.changeTimeoutMs,
  ),
})
