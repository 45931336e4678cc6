import type { ConnectionConfig } from '../../engine'
import { DEFAULT_USER } from './constants'

/**
 * Returns the arguments of AUTH in the order in which they are tried. Servers without ACLs take only a password. The
 * sentinels' password may belong to the user or to no user.
 */
export function authAttempts({ user, password, secondPassword }: NonNullable<ConnectionConfig['auth']>): string[][] {
  const named = user === DEFAULT_USER ? [] : [user]
  const second =
    secondPassword === undefined ? [] : [...(named.length > 0 ? [[user, secondPassword]] : []), [secondPassword]]
  return [[...named, password], ...second]
}
