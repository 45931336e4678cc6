/**
 * Which hosts get the passwords, if any client of an engine can make its members name an address: those that the user
 * gave, and those that a member at such a host vouches for. All others are asked without a password. Pure.
 */
import { isDialable } from './admitted'
import { canonical, type Membership } from './membership'
import type { TlsMaterial } from './pem'

const HOSTS_MAX = 1_000

const hostOf = (endpoint: string): string => canonical(endpoint).replace(/:\d+$/, '')

/**
 * Anybody gets a certificate for a name of their own from the system's authorities, so only the cluster's own authority
 * proves a member.
 */
export const provesMembers = (tls: TlsMaterial | null): boolean =>
  tls !== null && tls.ca !== null && tls.verify !== 'none'

export const isVouched = ({ given, vouched = [] }: Membership, endpoint: string): boolean =>
  [...given.map(hostOf), ...vouched].includes(hostOf(endpoint))

/** After the member at `teller` has vouched for these endpoints. The very same object where nothing changed. */
export function afterVouching(membership: Membership, teller: string, endpoints: readonly string[]): Membership {
  const { vouched = [] } = membership
  const known = new Set([...membership.given.map(hostOf), ...vouched])
  const added = known.has(hostOf(teller))
    ? [...new Set(endpoints.filter(isDialable).map(hostOf))].slice(0, HOSTS_MAX / 2).filter((host) => !known.has(host))
    : []
  return added.length === 0 ? membership : { ...membership, vouched: [...vouched, ...added].slice(-HOSTS_MAX) }
}
