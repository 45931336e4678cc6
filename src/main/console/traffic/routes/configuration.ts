/**
 * HAProxy's configuration for one route. Pure. Of the user's input, only IP addresses and numbers reach it. The servers
 * change through the runtime API; everything else is the skeleton, which takes a reload.
 */
import { createHash } from 'node:crypto'
import type { RoleCheck, Route } from '#contract/routes'
import type { SteeringSetup } from './steering/setup'

export const FRONTEND = 'route'
export const CONNECTIONS_MAX = 8_000
export const NOT_PRIMARY = 'it is not the primary'

/** What the mesh adds to a route. */
export interface RouteExtension {
  /** Options of the listener. */
  readonly bind?: string
  /** Lines of the frontend. */
  readonly frontend?: readonly string[]
  /** Lines of every backend. */
  readonly backend?: readonly string[]
  /** Options of every server. */
  readonly server?: string
  readonly sections?: readonly string[]
  /** Texts by file name. They are written beside the configuration, which names them without a directory. */
  readonly files?: Readonly<Record<string, string>>
  /** Replaces the resolver's answer. */
  readonly upstreams?: readonly { readonly id: string; readonly name: string; readonly address: string }[]
}

/** `connect`: only that the port accepts connections. */
export type Check = RoleCheck | 'connect' | 'none'

export interface ProxySettings {
  readonly route: Route
  readonly check: Check
  readonly extension: RouteExtension
  /** The host's user is root, so the workers switch to `nobody`. */
  readonly dropsRoot: boolean
  /** The proxy has a server for every member, and its script chooses one. */
  readonly steering?: SteeringSetup
}

export interface Server {
  readonly backend: string
  /** `IP:PORT`. */
  readonly address: string
  readonly check?: { readonly ip: string; readonly port: number }
  /** From 1 to 256. */
  readonly weight: number
}

export interface Backend {
  readonly name: string
  /** Null for those that get what the tags leave. */
  readonly tag: string | null
  readonly percent: number
}

/**
 * A share is a backend of its own, not a weight: weights end at 256, and the share would change with the number of
 * healthy instances. In order of preference for connections that no tag draws.
 */
export function backendsOf({ split = {}, fallback }: Route): Backend[] {
  const tags = Object.entries(split).map(([tag, percent], i) => ({ name: `tag${i + 1}`, tag, percent }))
  return [
    { name: 'main', tag: null, percent: 100 - tags.reduce((sum, { percent }) => sum + percent, 0) },
    ...tags.filter(({ percent }) => percent > 0),
    ...(fallback === true ? [{ name: 'fallback', tag: null, percent: 0 }] : []),
  ]
}

/** A server whose addresses change is another server. */
export const serverName = ({ address, check }: Server): string =>
  `${address}${check ? `_${check.ip}:${check.port}` : ''}`.replace(/[[\]]/g, '')

function checkOptions(check: Check): string[] {
  if (check === 'none') return []
  if (check === 'connect') return ['check inter 1s fall 3 rise 1']
  // The interval also limits the handshake. A member that hangs is out after three timeouts.
  return [`check inter 3s fastinter 25 downinter ${check.intervalMs} fall 3 rise 1`].concat(
    'on-marked-down shutdown-sessions',
    check.hasTls === true ? 'check-ssl verify none' : [],
  )
}

/** What follows the name, in the file and in `add server`. */
export const serverOptions = (server: Server, { check, extension }: ProxySettings): string =>
  [
    `${server.address} weight ${server.weight}`,
    ...checkOptions(check),
    ...(server.check ? [`addr ${server.check.ip} port ${server.check.port}`] : []),
    ...(extension.server === undefined ? [] : [extension.server]),
  ].join(' ')

const hex = (text: string): string => Buffer.from(text, 'latin1').toString('hex').toUpperCase()

function checkRules(check: Check): string[] {
  if (typeof check === 'string') return []
  return [
    'timeout connect 3s',
    'option tcp-check',
    'tcp-check connect default linger',
    `tcp-check send-binary ${hex((check.login ?? '') + check.send)}`,
    `tcp-check expect on-error "no complete reply" rbinary ${check.complete.map(hex).join('|')}`,
    `tcp-check expect min-recv 1 on-error "${NOT_PRIMARY}" ! rbinary ${check.deposed.map(hex).join('|')}`,
    ...(check.farewell === undefined ? [] : [`tcp-check send-binary ${hex(check.farewell)}`]),
  ]
}

function switchingRules(backends: readonly Backend[]): string[] {
  if (backends.length === 1) return []
  let left = 100
  const draws = backends.flatMap(({ name, tag, percent }) => {
    if (tag === null) return []
    const rule = `use_backend ${name} if { rand(${left}) lt ${percent} } { nbsrv(${name}) gt 0 }`
    left -= percent
    return rule
  })
  return [...draws, ...backends.map(({ name }) => `use_backend ${name} if { nbsrv(${name}) gt 0 }`)]
}

const section = (heading: string, lines: readonly string[]): string => [heading, ...lines].join('\n  ')

function render(settings: ProxySettings, servers: readonly Server[], description: string): string {
  const { route, check, extension, dropsRoot, steering } = settings
  const backends = backendsOf(route)
  return [
    '# Written by Quorate, which reverts any change.',
    section('global', [
      `description ${description}`,
      // Otherwise a second HAProxy could share the port unnoticed.
      'noreuseport',
      'no strict-limits',
      `maxconn ${CONNECTIONS_MAX + 2 * (steering?.sections.length ?? 0)}`,
      'nbthread 1',
      ...(steering?.global ?? []),
      ...(dropsRoot ? ['uid 65534', 'gid 65534'] : []),
    ]),
    section('defaults', [
      ...(route.http === true ? ['mode http', 'timeout http-request 30s', 'timeout http-keep-alive 5m'] : ['mode tcp']),
      'balance roundrobin',
      'retries 2',
      'option redispatch 1',
      'option tcpka',
      'timeout connect 2s',
      'timeout check 3s',
      // The longest that HAProxy takes: pooled connections are idle for long.
      'timeout client 24d',
      'timeout server 24d',
      'timeout client-fin 1m',
    ]),
    section(`frontend ${FRONTEND}`, [
      `bind ${route.listen} ${extension.bind ?? ''}`.trim(),
      `maxconn ${CONNECTIONS_MAX}`,
      ...(extension.frontend ?? []),
      ...switchingRules(backends),
      'default_backend main',
    ]),
    ...backends.map(({ name }) =>
      section(`backend ${name}`, [
        ...(extension.backend ?? []),
        ...checkRules(check),
        ...(steering ? ['default-server downinter 200'] : []),
        ...servers.flatMap((each) =>
          each.backend === name ? `server ${serverName(each)} ${serverOptions(each, settings)}` : [],
        ),
      ]),
    ),
    ...(extension.sections ?? []),
    ...(steering?.sections ?? []),
    '',
  ].join('\n')
}

/** Identifies everything but the servers and the steering. A running HAProxy reports it in its description. */
export const skeletonOf = ({ steering: _steering, ...settings }: ProxySettings): string =>
  createHash('sha256')
    .update(JSON.stringify([render(settings, [], ''), settings.check, settings.extension.server]))
    .update(JSON.stringify(settings.extension.files ?? {}))
    .digest('hex')
    .slice(0, 16)

export function configurationOf(settings: ProxySettings, servers: readonly Server[]): string {
  const { steering } = settings
  if (steering === undefined) return render(settings, servers, skeletonOf(settings))
  const idle = steering.addresses.map((address) => ({ backend: 'main', address, weight: 0 }))
  return render(settings, idle, `${skeletonOf(settings)} ${steering.id}`)
}
