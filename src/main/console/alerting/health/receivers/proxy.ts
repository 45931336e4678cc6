/** Chooses the proxy for a URL from HTTPS_PROXY, HTTP_PROXY and NO_PROXY, in either case. */
import { BlockList, isIP } from 'node:net'
import { hostOf, isLoopbackHost } from '../../../../../contract/loopback'

export const isLoopback = (url: URL): boolean => isLoopbackHost(hostOf(url))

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
  const [, name = entry, port] = /^(\[.+\]|[^:]+):(\d+)$/.exec(entry) ?? []
  if (port !== undefined && port !== (url.port || (url.protocol === 'https:' ? '443' : '80'))) return false
  return name === '*' || `.${hostOf(url)}`.endsWith(`.${name.replace(/^\*?\.|^\[|\]$/g, '')}`)
}

/** Null for a direct connection. An Error names a variable that is not usable. */
export function proxyFor(url: URL, environment: NodeJS.ProcessEnv = process.env): URL | null | Error {
  const read = (name: string): string =>
    [environment[name.toLowerCase()], environment[name]].find(Boolean)?.trim() ?? ''
  const variable = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY'
  const given = read(variable)
  const exempt = read('NO_PROXY')
    .toLowerCase()
    .split(/[\s,]+/)
  if (given === '' || exempt.some((entry) => entry !== '' && isExempt(url, entry))) return null
  const text = given.includes('://') ? given : `http://${given}`
  const proxy = URL.canParse(text) && /^https?:/i.test(text) ? new URL(text) : null
  // A proxy on another machine cannot reach this one's loopback.
  if (isLoopback(url) && !(proxy && isLoopback(proxy))) return null
  return proxy ?? new Error(`${variable} is not an http:// or https:// URL.`)
}
