/**
 * Decides which hosts receive passwords, for engines in which any client can make the members announce an address.
 * Allowed are the hosts that the user gave, and those that a member on an allowed host confirms. All others are polled
 * without a password. Pure.
 */
import { isDialable } from './sanitize'
import { canonicalHost, type Membership } from './membership'
import type { TlsMaterial } from '../connection/tls'

const HOSTS_MAX = 1_000

/**
 * Anyone can get a certificate for their own name from the system CAs, so only the cluster's own CA authenticates a
 * member.
 */
export const tlsAuthenticatesMembers = (tls: TlsMaterial | null): boolean =>
  tls !== null && tls.ca !== null && tls.verify !== 'none'

export const isHostAllowed = ({ given, vouched: allowed = [] }: Membership, endpoint: string): boolean =>
  [...given.map(canonicalHost), ...allowed].includes(canonicalHost(endpoint))

/**
 * Adds the endpoints that the member at `reporter` confirms, if its own host is allowed. Returns the same object if
 * nothing changed.
 */
export function extendAllowlist(membership: Membership, reporter: string, endpoints: readonly string[]): Membership {
  const { vouched: allowed = [] } = membership
  const known = new Set([...membership.given.map(canonicalHost), ...allowed])
  const added = known.has(canonicalHost(reporter))
    ? [...new Set(endpoints.filter(isDialable).map(canonicalHost))]
        .slice(0, HOSTS_MAX / 2)
        .filter((host) => !known.has(host))
    : []
  return added.length === 0 ? membership : { ...membership, vouched: [...allowed, ...added].slice(-HOSTS_MAX) }
}
