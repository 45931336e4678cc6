import { hashedNameTest, readHashedName, type HashedName } from './hashed-names'

const DEFAULT_PORT = 22

/** Where a host is reached. The settings of a host are a place. */
export interface Place {
  readonly address: string
  readonly port: number
  /** Stands for address and port, if given. */
  readonly hostKeyAlias: string | null
}

/**
 * Returns the name under which OpenSSH remembers the key of a host: `db1`, or `[db1]:2222` where the port is not 22.
 */
export function nameOf({ address, port, hostKeyAlias }: Place): string {
  return (hostKeyAlias ?? (port === DEFAULT_PORT ? address : `[${address}]:${port}`)).toLowerCase()
}

/**
 * Names as a line gives them: patterns under commas, or one hashed name. Null: a hash that is broken, which no host
 * has.
 */
export type Names = readonly string[] | HashedName | null

export const readNames = (text: string): Names =>
  text.startsWith('|') ? readHashedName(text) : text.toLowerCase().split(',')

/**
 * Returns a function that tells whether the names of a line include `name`. A pattern after `!` excludes it, whatever
 * the other patterns say.
 */
export function namesTest(name: string): (names: Names) => boolean {
  const isHashOfName = hashedNameTest(name)
  return (names) => {
    if (names === null) return false
    if ('hash' in names) return isHashOfName(names)
    return (
      names.some((pattern) => isLike(name, pattern)) &&
      !names.some((pattern) => pattern.startsWith('!') && isLike(name, pattern.slice(1)))
    )
  }
}

/** Compares a text with a pattern, in which `*` stands for any characters and `?` for one. */
export function isLike(text: string, pattern: string): boolean {
  let at = 0
  let next = 0
  /** Where to go on after a mismatch: behind the last `*`, which then stands for one more character. */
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
