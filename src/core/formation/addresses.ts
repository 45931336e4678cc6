/** Reads, spells and classes the addresses of a declaration. */
import { joinHostPort, parseHostPort, PORT_MAX } from '../base'
import type { Address } from './declaration'

const HOST = /^(?:[\w.-]{1,253}|[\da-f:.]{2,45})$/
const BARE_IPV6 = /^[\da-f]{0,4}(:[\da-f]{0,4}){2,7}$/

/** Reads `HOST`, `HOST:PORT`, `[IPV6]:PORT`, a bare IPv6 address, or a URL. Null for anything else. */
export function parseAddress(text: string, defaultPort = 0): Address | null {
  const authority = text
    .trim()
    .toLowerCase()
    .replace(/^[a-z]+:\/\/([^/@]*@)?([^/?]*).*$/, '$2')
  const parsed = parseHostPort(BARE_IPV6.test(authority) ? `[${authority}]` : authority)
  const port = parsed?.port ?? defaultPort
  return parsed && HOST.test(parsed.host) && port > 0 && port <= PORT_MAX ? { host: parsed.host, port } : null
}

export const formatAddress = ({ host, port }: Address): string => joinHostPort(host, port)

const IPV4 = /^\d{1,3}(\.\d{1,3}){3}$/

export const isIp = (host: string): boolean => IPV4.test(host) || host.includes(':')

/** Gives each IP address one spelling: the shortest, and IPv4 for one that is mapped to IPv6. */
export function canonicalIp(ip: string): string {
  if (!ip.includes(':')) return ip
  const [head = [], tail = []] = ip.split('::').map((half) =>
    half.split(':').flatMap((group) => {
      const [a = 0, b = 0, c = 0, d = 0] = group.split('.').map(Number)
      return IPV4.test(group) ? [a * 256 + b, c * 256 + d] : group === '' ? [] : Number.parseInt(group, 16)
    }),
  )
  const groups = [...head, ...Array<number>(Math.max(0, 8 - head.length - tail.length)).fill(0), ...tail]
  const full = groups.map((group) => group.toString(16)).join(':')
  if (full.startsWith('0:0:0:0:0:ffff:'))
    return groups
      .slice(6)
      .flatMap((group) => [group >> 8, group & 255])
      .join('.')
  const [zeros] = (full.match(/(^|:)0(:0)+(:|$)/g) ?? []).sort((one, other) => other.length - one.length)
  return zeros ? full.replace(zeros, '::') : full
}

export const isWildcard = (ip: string): boolean => ip === '0.0.0.0' || ip === '::'
export const isLoopback = (ip: string): boolean => ip.startsWith('127.') || ip === '::1'
/** A connection to it stays on the host that makes it. */
export const staysOnHost = (ip: string): boolean => isLoopback(ip) || isWildcard(ip)

/** The IPv6 wildcard accepts IPv4 too, unless an option forbids it that the kernel's tables do not show. */
export const accepts = (listener: string, ip: string): boolean =>
  listener === ip || listener === '::' || (listener === '0.0.0.0' && !ip.includes(':'))
