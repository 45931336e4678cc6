/** Chooses the proxy for a URL from HTTPS_PROXY, HTTP_PROXY and NO_PROXY, in either case. */
import { BlockList, isIP } from 'node:net'
import { unescape } from 'node:querystring'
import { hostOf, isLoopbackHost } from '#contract/loopback'
import { parseHostPort, t } from '#core/base'
import { ProxyError } from './errors'

export const basicAuthorization = (user: string, password: string): string =>
  `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`

export const credentialsIn = ({ username, password }: URL, header: string): Record<string, string> =>
  username + password === '' ? {} : { [header]: basicAuthorization(unescape(username), unescape(password)) }

export const isSocks = ({ protocol }: URL): boolean => protocol.startsWith('socks5')

/** Null unless it is an HTTP, HTTPS or SOCKS 5 proxy. */
export function parseProxy(given: string, defaultScheme = 'http'): URL | null {
  const text = given.includes('://') ? given : `${defaultScheme}://${given}`
  return URL.canParse(text) && /^(https?|socks5h?):\/\/[^/]/i.test(text) ? new URL(text) : null
}

const isLoopback = (url: URL): boolean => isLoopbackHost(hostOf(url))

function isInNetwork(host: string, network: string, bits: number): boolean {
  const version = isIP(network)
  if (version === 0 || isIP(host) !== version || bits > (version === 4 ? 32 : 128)) return false
  const [list, family] = [new BlockList(), version === 4 ? 'ipv4' : 'ipv6'] as const
  list.addSubnet(network, bits, family)
  return list.check(host, family)
}

/** An entry is `*`, a network, or a host with an optional port. A name includes its subdomains. */
function isExempt(url: URL, entry: string): boolean {
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? []
  if (network !== undefined) return isInNetwork(hostOf(url), network, Number(bits))
  const { host = entry, port = null } = parseHostPort(entry) ?? {}
  if (port !== null && port !== Number(url.port || (url.protocol === 'https:' ? 443 : 80))) return false
  return host === '*' || `.${hostOf(url)}`.endsWith(`.${host.replace(/^\*?\./, '')}`)
}

const read = (environment: NodeJS.ProcessEnv, name: string): string =>
  [environment[name.toLowerCase()], environment[name]].find(Boolean)?.trim() ?? ''

const isInNoProxy = (url: URL, environment: NodeJS.ProcessEnv): boolean =>
  read(environment, 'NO_PROXY')
    .toLowerCase()
    .split(/[\s,]+/)
    .some((entry) => entry !== '' && isExempt(url, entry))

/** Returns the system's choice for a URL, as a PAC script gives it. Only the desktop app has one. */
let resolveBySystem: ((url: string) => Promise<string>) | null = null
const PAC_SCHEMES: Readonly<Record<string, string>> = { PROXY: 'http', HTTPS: 'https', SOCKS5: 'socks5' }

export function useSystemProxy(resolve: typeof resolveBySystem): void {
  resolveBySystem = resolve
}

/** Null if the variables decide, or the system has no proxy. It learns only the origin, as a path may hold a secret. */
export async function systemProxyFor(url: URL): Promise<URL | null> {
  if (resolveBySystem === null || proxyFor(url) !== null || isInNoProxy(url, process.env)) return null
  const [, kind = '', address = ''] = /^(PROXY|HTTPS|SOCKS5) ([^;]+)/.exec(await resolveBySystem(url.origin)) ?? []
  return parseProxy(address, PAC_SCHEMES[kind])
}

/** Null for a direct connection. Throws if the variable is not usable, so that a typo bypasses no proxy. */
export function proxyFor(url: URL, environment: NodeJS.ProcessEnv = process.env): URL | null {
  const variable = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY'
  const given = read(environment, variable)
  if (given === '' || isInNoProxy(url, environment)) return null
  const proxy = parseProxy(given)
  // A proxy on another machine cannot reach this one's loopback.
  if (isLoopback(url) && !(proxy && isLoopback(proxy))) return null
  if (proxy === null) throw new ProxyError(t`in ${variable} is not an http://, https:// or socks5:// URL`)
  return proxy
}
