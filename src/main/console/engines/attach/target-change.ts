/** Decides whether a changed target still leads to its cluster. */
import { isDeepStrictEqual } from 'node:util'
import { isSocketFile, type ConnectionTestReport, type Target } from '#contract/engines'
import { withForm } from '#contract/failure'
import { isLoopbackHost } from '#contract/loopback'
import { bySurface, fail, ok, t, type Result, type Text } from '#core/base'
import { mappedEndpoint } from '../connection/address-map'
import { canonicalEndpoint, canonicalHost, newMembership, pollTargetsOf, type Membership } from '../polling/membership'
import { identityOf, networkOf } from './cluster-identity'
import type { EngineRecord } from './stored-record'

export interface TargetChange {
  readonly before: EngineRecord
  readonly target: Target
  /** The engine's cluster id at the new target. */
  readonly engineClusterId: ConnectionTestReport['clusterId']
  /** The user vouches for the new addresses. */
  readonly isConfirmed: boolean
  /** Returns the addresses of the members that are found through this endpoint alone. */
  readonly membersAt: (endpoint: string) => Promise<readonly string[]>
}

export const ANOTHER_CLUSTER = fail(
  'different-clusters',
  t`These endpoints belong to another cluster.`,
  t`Attach them as a separate cluster.`,
)

const unconfirmed = (reason: Text) =>
  withForm(
    fail(
      'different-clusters',
      t`${reason}, so the connection may lead to another cluster, which would inherit this cluster’s routes and history.`,
      bySurface(
        'Attach another cluster on its own. If it is the same, set sameCluster to true in `quorate cluster set`.',
        t`If it is a different cluster, attach it separately. If it is the same cluster, confirm that under Edit connection in its Settings tab.`,
      ),
    ),
    { needsConsent: 'sameCluster' },
  )

const isOnOwnHost = (endpoint: string): boolean => isSocketFile(endpoint) || isLoopbackHost(canonicalHost(endpoint))
const knownAddresses = (record: EngineRecord): string[] => identityOf(record).addresses.map(canonicalEndpoint)
const newEndpoints = (before: EngineRecord, { endpoints }: Target): string[] =>
  endpoints.filter((each) => !knownAddresses(before).includes(canonicalEndpoint(each)))
const hasOtherRoute = (before: Target, target: Target): boolean =>
  networkOf(before) !== networkOf(target) ||
  (['sshConfig', 'kubeconfig'] as const).some((key) => before[key] !== target[key])
const trustOf = ({ tls }: Target): unknown => tls && [tls.ca, tls.serverName || null, tls.verify ?? 'full']

/** True if a login that is sent to the new target may reach somebody else. */
export const changesRecipients = (before: EngineRecord, target: Target): boolean =>
  newEndpoints(before, target).length > 0 ||
  hasOtherRoute(before.target, target) ||
  !isDeepStrictEqual(before.target.addressMap ?? [], target.addressMap ?? []) ||
  (before.target.tls !== null && !isDeepStrictEqual(trustOf(before.target), trustOf(target)))

/**
 * Returns the membership to go on with. An equal cluster id proves nothing: some engines have one for all clusters,
 * and a restored copy has that of its original. So each new endpoint must also lead to a known member.
 */
export async function membershipAfter(change: TargetChange): Promise<Result<Membership, 'different-clusters'>> {
  const { before, target, engineClusterId, isConfirmed, membersAt } = change
  const [{ membership }, known, given] = [before, knownAddresses(before), [...new Set(target.endpoints)]]
  if (membership.engineClusterId !== null && engineClusterId !== membership.engineClusterId) return ANOTHER_CLUSTER
  if (!isConfirmed && hasOtherRoute(before.target, target))
    return unconfirmed(t`The tunnel or its configuration has changed`)
  const remapped = pollTargetsOf(membership).find(
    ({ nodeId, endpoint }) =>
      !membership.unreached?.includes(nodeId) &&
      mappedEndpoint(before.target, endpoint) !== mappedEndpoint(target, endpoint),
  )
  if (!isConfirmed && remapped) return unconfirmed(t`The address map changes the route to ${remapped.name}`)
  const checked = newEndpoints(before, target).map(async (endpoint) => {
    // Every host has the same loopback addresses.
    const isSameHost = before.target.endpoints.some(
      (each) => canonicalHost(each) === canonicalHost(endpoint) || (isOnOwnHost(each) && isOnOwnHost(endpoint)),
    )
    const found = (await membersAt(endpoint)).filter((each) => isSameHost || !isOnOwnHost(each))
    return found.some((each) => known.includes(canonicalEndpoint(each))) ? [] : [endpoint]
  })
  const strangers = (await Promise.all(checked)).flat()
  if (!isConfirmed && strangers.length > 0)
    return unconfirmed(t`No known member was found through ${strangers.join(', ')}`)
  // The whole cluster has moved, and what answers at the old addresses is no longer part of it.
  if (given.every((each) => strangers.includes(each))) return ok({ ...newMembership(given), engineClusterId })
  const answeredAt = Object.entries(membership.answeredAt).filter(([endpoint]) => given.includes(endpoint))
  return ok({ ...membership, given, answeredAt: Object.fromEntries(answeredAt) })
}
