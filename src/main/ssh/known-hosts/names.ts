import { hashedNameMatcher, parseHashedName, type HashedName } from './hashed-names'

const DEFAULT_PORT = 22

/** The address of a host for known_hosts lookups. HostSettings satisfies it. */
export interface HostEndpoint {
  readonly address: string
  readonly port: number
  /** Replaces address and port, if set. */
  readonly hostKeyAlias: string | null
}

/** Returns the name under which OpenSSH stores a host's key: `db1`, or `[db1]:2222` if the port is not 22. */
export function knownHostsName({ address, port, hostKeyAlias }: HostEndpoint): string {
  return (hostKeyAlias ?? (port === DEFAULT_PORT ? address : `[${address}]:${port}`)).toLowerCase()
}

/**
 * The host field of a line: comma-separated patterns, or one hashed name. Null for a malformed hash, which matches no
 * host.
 */
export type HostPatterns = readonly string[] | HashedName | null

export const parseHostPatterns = (text: string): HostPatterns =>
  text.startsWith('|') ? parseHashedName(text) : text.toLowerCase().split(',')

/**
 * Returns a function that tests whether a line's host field matches `name`. A pattern with a leading `!` excludes it,
 * regardless of the other patterns.
 */
export function hostMatcher(name: string): (names: HostPatterns) => boolean {
  const isHashOfName = hashedNameMatcher(name)
  return (names) => {
    if (names === null) return false
    if ('digest' in names) return isHashOfName(names)
    return (
      names.some((pattern) => matchesWildcard(name, pattern)) &&
      !names.some((pattern) => pattern.startsWith('!') && matchesWildcard(name, pattern.slice(1)))
    )
  }
}

/** Matches a text against a pattern, in which `*` matches any characters and `?` matches one. */
export function matchesWildcard(text: string, pattern: string): boolean {
  let at = 0
  let next = 0
  /** The backtrack position after a mismatch: just after the last `*`, which then consumes one more character. */
  let retry: { at: number; readonly next: number } | null = null
  while (at < text.length) {
    if (pattern[next] === '*') {
      next += 1
      retry = { at, next }
    } else if (pattern[next] === '?' || pattern[next] === text[at]) {
      next += 1
      at += 1
    } else if (retry !== null) {
      retry.at += 1
      at = retry.at
      next = retry.next
    } else return false
  }
  return /^\**$/.test(pattern.slice(next))
}
