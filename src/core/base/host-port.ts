/** Reads and writes `HOST:PORT`. A host that has been read has no brackets. */

export interface HostPort {
  readonly host: string
  readonly port: number
}

export const PORT_MAX = 65_535

/** Reads `HOST`, `HOST:PORT`, `[HOST]` or `[HOST]:PORT`, and returns null for anything else. Callers check the host. */
export function parseHostPort(text: string): { readonly host: string; readonly port: number | null } | null {
  const [, inBrackets, plain, digits] = /^(?:\[([^[\]]+)\]|([^:[\]]+))(?::(\d{1,5}))?$/.exec(text) ?? []
  const host = inBrackets ?? plain
  const port = digits === undefined ? null : Number(digits)
  return host === undefined || (port ?? 0) > PORT_MAX ? null : { host, port }
}

/**
 * Splits an address that needs no check. The port follows the last colon, since engines also report IPv6 without
 * brackets. Without a port or a default, as for a socket file, the host is empty and the port is 0.
 */
export function splitHostPort(address: string, defaultPort?: number): HostPort {
  const [, host = '', port = defaultPort] = /^\[?(.*?)\]?(?::(\d+))?$/s.exec(address) ?? []
  return port === undefined ? { host: '', port: 0 } : { host, port: Number(port) }
}

/** Returns a host as a URL spells it: IPv6 in brackets. */
export const bracketed = (host: string): string => (host.includes(':') && !host.startsWith('[') ? `[${host}]` : host)

export const joinHostPort = (host: string, port: number | string): string => `${bracketed(host)}:${port}`
