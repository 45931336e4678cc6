/**
 * Who may log in to a server, without the users' permissions: unlike those, this much compares between ACL LIST and a
 * file. Passwords are known only by their checksums. Pure.
 */
import { createHash } from 'node:crypto'
import { CHECKSUM_DIGITS, withheld, withoutChecksum } from '#console/engines/readiness/withheld'
import { DEFAULT_USER } from '../../constants'

/** By enabled user: `nopass`, or its withheld passwords. */
export type Logins = Map<string, readonly string[]>

export const NO_PASSWORD = 'nopass'
/** The server has one, but no file says which. */
export const SOME_PASSWORD = '?'

/** Puts each rule of a user on a line of its own, so that the host withholds every password alone. */
export const SPLIT_USERS = String.raw`awk 'tolower($1) != "user" { print; next }
  { print "user " $2; for (i = 3; i <= NF; i++) {
    word = $i; gsub(/^["\047]|["\047\r]+$/, "", word)
    if (word ~ /^>/) print "user-password " substr(word, 2)
    else if (word ~ /^#/) print "user-rule " substr(word, 1, ${CHECKSUM_DIGITS + 1})
    else if (tolower(word) ~ /^(on|off|nopass|resetpass|reset)$/) print "user-rule " tolower(word) } }'`

/** A host sends a password as it is if it looks like a switch. */
const asRule = (password: string): string =>
  withoutChecksum(password) === password
    ? `#${createHash('sha256').update(password).digest('hex')}`
    : `#${password.slice(-CHECKSUM_DIGITS - 1, -1)}`

/** Each entry is the name of a user, followed by its rules. */
export function loginsOf(users: readonly (readonly string[])[]): Logins {
  const logins: Logins = new Map()
  for (const [name = '', ...rules] of users) {
    const isOn = rules.findLast((each) => ['on', 'off', 'reset'].includes(each)) === 'on'
    const cleared = rules.findLastIndex((each) => [NO_PASSWORD, 'resetpass', 'reset'].includes(each))
    const hashes = rules.slice(cleared + 1).flatMap((each) => (each.startsWith('#') ? withheld(each.slice(1)) : []))
    const passwords =
      hashes.length === 0 && rules[cleared] === NO_PASSWORD ? [NO_PASSWORD] : [...new Set(hashes)].sort()
    if (isOn && passwords.length > 0) logins.set(name, passwords)
  }
  return logins
}

/** Takes the directives of files that were read through `SPLIT_USERS`. */
export function savedLogins(directives: readonly (readonly [name: string, value: string])[]): Logins {
  const users: string[][] = []
  for (const [name, value] of directives) {
    if (name === 'user') users.push([value])
    if (name === 'user-rule') users.at(-1)?.push(value)
    if (name === 'user-password') users.at(-1)?.push(asRule(value))
  }
  const settings = new Map(directives)
  // A server with an ACL file ignores requirepass.
  const password = settings.get('aclfile') ? '' : settings.get('requirepass')
  if (!users.some(([name]) => name === DEFAULT_USER))
    users.push([DEFAULT_USER, 'on', password ? asRule(password) : NO_PASSWORD])
  return loginsOf(users)
}
