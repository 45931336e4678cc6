/** Hosts as people and ProxyJump write them: `db1`, `admin@db1:2222`, `admin@[::1]:22`, `ssh://admin@db1:22`. */
import { isIPv6 } from 'node:net'
import { fail, ok, type Result } from '../../../core/base'

export interface HostName {
  /** A name of the configuration, or an address without brackets. */
  readonly host: string
  /** Null if the configuration says who logs in. */
  readonly user: string | null
  readonly port: number | null
}

/** As long as the longest name that getaddrinfo takes (NI_MAXHOST). */
const NAME_CHARACTERS_MAX = 1024

/**
 * What a shell or `ssh` could read as more than a name. OpenSSH refuses the same in host names on its command line
 * (ssh_valid_hostname in readconf.c) and allows the letters of every script. Wildcards are refused too, because a
 * ProxyCommand may hold `%h` without quotes. The same rule holds for users, where OpenSSH lets `$`, spaces and
 * backslashes pass (ssh_valid_ruser): a user like `DOMAIN\admin` belongs in the configuration.
 */
const MORE_THAN_A_NAME = /^-|[\s\p{C}'"`$\\;&<>|(){}[\],*?!#~]/u

/** True if nothing reads the text as more than the name of a host or of a user. */
export function isPlainName(text: string): boolean {
  return text !== '' && text.length <= NAME_CHARACTERS_MAX && !MORE_THAN_A_NAME.test(text)
}

/** Takes a name apart. Call this before a name reaches any process. */
export function parseName(text: string): Result<HostName, 'bad-name'> {
  const rest = text.startsWith('ssh://') ? text.slice('ssh://'.length).replace(/\/$/, '') : text
  const at = rest.lastIndexOf('@')
  const user = at < 0 ? null : rest.slice(0, at)
  const place = rest.slice(at + 1)
  const [, host = '', digits] = isIPv6(place)
    ? [place, place]
    : (/^\[([^\]]+)\](?::(\d+))?$/.exec(place) ?? /^([^:]+)(?::(\d+))?$/.exec(place) ?? [])
  const port = digits === undefined ? null : Number(digits)
  const isGood =
    isPlainName(host) && (user === null || isPlainName(user)) && (port === null || (port >= 1 && port <= 65_535))
  if (isGood) return ok({ host, user, port })
  const shown = JSON.stringify(text.slice(0, 80))
  return fail(
    'bad-name',
    `${shown} is not the name of a host.`,
    'Write [user@]host[:port] without quotes, spaces or other special characters.',
  )
}
