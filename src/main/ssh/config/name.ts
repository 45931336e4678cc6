/** A host as users and ProxyJump specify it: `db1`, `admin@db1:2222`, `admin@[::1]:22`, `ssh://admin@db1:22`. */
import { isIPv6 } from 'node:net'
import { fail, ok, parseHostPort, t, type Result } from '#core/base'

export interface HostName {
  /** A host alias, or an address without brackets. */
  readonly host: string
  /** Null if the configuration determines the user. */
  readonly user: string | null
  readonly port: number | null
}

/** The longest name that getaddrinfo accepts (NI_MAXHOST). */
const NAME_CHARACTERS_MAX = 1024

/**
 * Characters that a shell or `ssh` could interpret. OpenSSH rejects the same in host names on its command line
 * (ssh_valid_hostname in readconf.c) and allows letters of every script. Wildcards are rejected too, because a
 * ProxyCommand may contain an unquoted `%h`. The same rule applies to user names, where OpenSSH allows `$`, spaces and
 * backslashes (ssh_valid_ruser): a user such as `DOMAIN\admin` must be set in the configuration.
 */
const UNSAFE_NAME_PATTERN = /^-|[\s\p{C}'"`$\\;&<>|(){}[\],*?!#~]/u

/** Returns true if the text cannot be interpreted as anything but a host or user name. */
export function isSafeName(text: string): boolean {
  return text !== '' && text.length <= NAME_CHARACTERS_MAX && !UNSAFE_NAME_PATTERN.test(text)
}

/** Parses and validates a name. Call this before passing a name to any process. */
export function parseName(text: string): Result<HostName, 'bad-name'> {
  const rest = text.startsWith('ssh://') ? text.slice('ssh://'.length).replace(/\/$/, '') : text
  const at = rest.lastIndexOf('@')
  const user = at < 0 ? null : rest.slice(0, at)
  const hostAndPort = rest.slice(at + 1)
  const { host = '', port = null } = parseHostPort(isIPv6(hostAndPort) ? `[${hostAndPort}]` : hostAndPort) ?? {}
  const isValid = isSafeName(host) && (user === null || isSafeName(user)) && port !== 0
  if (isValid) return ok({ host, user, port })
  const shown = JSON.stringify(text.slice(0, 80))
  return fail(
    'bad-name',
    t`${shown} is not a valid host name.`,
    t`Use the form [user@]host[:port] without quotes, spaces or other special characters.`,
  )
}
