/** Reads, spells and classes the addresses of a declaration. */
import ipaddr from 'ipaddr.js'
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

export const isIp = (host: string): boolean => ipaddr.IPv4.isValidFourPartDecimal(host) || ipaddr.IPv6.isValid(host)

/** Gives each IP address one spelling: the shortest, and IPv4 for one that is mapped to IPv6. Throws unless `isIp`. */
export const canonicalIp = (ip: string): string => ipaddr.process(ip).toString()

export const isWildcard = (ip: string): boolean => ip === '0.0.0.0' || ip === '::'
export const isLoopback = (ip: string): boolean => ip.startsWith('127.') || ip === '::1'
/** A connection to it stays on the host that makes it. */
export const staysOnHost = (ip: string): boolean => isLoopback(ip) || isWildcard(ip)

/** The IPv6 wildcard accepts IPv4 too, unless an option forbids it that the kernel's tables do not show. */
export const accepts = (listener: string, ip: string): boolean =>
  listener === ip || listener === '::' || (listener === '0.0.0.0' && !ip.includes(':'))
