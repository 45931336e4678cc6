/** Finds the address that a request came from. */
import type { IncomingMessage } from 'node:http'
import { BlockList, isIP } from 'node:net'
import ipaddr from 'ipaddr.js'

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4')
/** Removes the prefix of an IPv4 address on an IPv6 socket, and the port that some proxies add. */
const bare = (address: string): string => address.trim().replace(/^(?:::ffff:)?(\d+\.\d+\.\d+\.\d+)(?::\d+)?$/i, '$1')

/**
 * `proxies` are addresses or networks. Each of them appends its peer to X-Forwarded-For, so the header is followed from
 * its end for as long as the hop is a proxy. What precedes that was written by the client.
 */
export function clientAddressReader(proxies: readonly string[]): (request: IncomingMessage) => string {
  const trusted = new BlockList()
  for (const proxy of proxies) {
    const [address = '', prefix] = proxy.split('/')
    if (prefix === undefined) trusted.addAddress(address, familyOf(address))
    else trusted.addSubnet(address, Number(prefix), familyOf(address))
  }
  return ({ socket, headers }) => {
    let address = bare(socket.remoteAddress ?? 'unknown')
    for (const hop of String(headers['x-forwarded-for'] ?? '')
      .split(',')
      .map(bare)
      .reverse()) {
      if (isIP(hop) === 0 || !trusted.check(address, familyOf(address))) break
      address = hop
    }
    return address
  }
}

/** Returns an IPv4 address, or the /64 network of an IPv6 address, since one host can use all of it. */
export function networkOf(address: string): string {
  if (isIP(address) !== 6) return address
  const groups = ipaddr.IPv6.parse(address.replace(/%.*/, '')).parts.slice(0, 4)
  return `${groups.map((group) => group.toString(16)).join(':')}::/64`
}
