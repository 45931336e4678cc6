/** Reads, spells and classes the addresses of a declaration. */
import type { Address } from './declaration'

const PORT_MAX = 65_535

/** Reads `HOST`, `HOST:PORT`, `[IPV6]:PORT`, a bare IPv6 address, or a URL. Null for anything else. */
export function parseAddress(text: string, defaultPort = 0): Address | null {
  const bare = text.trim().replace(/^[a-z]+:\/\/([^/@]*@)?([^/?]*).*$/i, '$2')
  const [, bracketed, plain, digits] = /^(?:\[([\da-f:.]{2,45})\]|([\w.-]{1,253}))(?::(\d{1,5}))?$/i.exec(bare) ?? []
  const host = bracketed ?? plain ?? /^[\da-f]{0,4}(:[\da-f]{0,4}){2,7}$/i.exec(bare)?.[0]
  const port = Number(digits ?? defaultPort)
  return host !== undefined && port > 0 && port <= PORT_MAX ? { host: host.toLowerCase(), port } : null
}

export const formatAddress = ({ host, port }: Address): string => `${host.includes(':') ? `[${host}]` : host}:${port}`
