/** The members of a cluster are its instances. One that was attached by its address keeps its id. */
import { podAtEndpoint } from '#console/engines/connection/pod-addresses'
import { FIXED_ADDRESS, type KnownMember } from '#console/engines/polling/membership'
import type { Tunnels } from '#console/engines/ports'
import { primaryServiceOf, RESOURCE } from './address'
import { isInService, type ClusterView, type Instance } from './cluster'

export interface Roster {
  /** By instance. */
  readonly members: ReadonlyMap<string, KnownMember>
  /** The polled instance has been removed from the cluster. */
  readonly hasLeft: boolean
  /** The ids of the known members that the cluster no longer has. */
  readonly removed: readonly string[]
  /** For matching senders and upstreams: the service of the primary is an address of the primary, and of no other. */
  readonly known: readonly KnownMember[]
}

/**
 * The note of a standby that only its pod has added, under a Role that hides the `Cluster`. It leaves with that pod,
 * since nothing tells scaling down from a deletion.
 */
const ADDED_BY_POD = 'addedByPod'

const firstLabelOf = (endpoint: string): string => endpoint.replace(/[.:].*/, '')

/** `polled` is at `endpoint`. */
export function rosterOf(
  { cluster, name: polled }: Instance,
  { resource, lastResource, pods, primary }: ClusterView,
  { endpoint, known, tunnels }: { endpoint: string; known: readonly KnownMember[]; tunnels: Tunnels | undefined },
): Roster {
  const { reference } = cluster
  const hasSuffix = (name: string, suffix: RegExp): boolean =>
    name.startsWith(reference.cluster) && suffix.test(name.slice(reference.cluster.length))
  const isInstance = (name: string): boolean => hasSuffix(name, /^-\d+$/)
  const isService = (address: string): boolean => hasSuffix(firstLabelOf(address), /^-(rw|ro|r|any)$/)
  // A service may lead to another pod by now, so the pod behind an address counts last.
  const instanceOf = ({ name, addresses }: KnownMember): string | undefined =>
    [...addresses.map(firstLabelOf), name].find(isInstance) ??
    addresses.flatMap((each) => podAtEndpoint(tunnels ?? null, each)?.name ?? []).find(isInstance)
  const byInstance = Map.groupBy(known, instanceOf)

  const listed = resource?.instanceNames.length ? resource.instanceNames : undefined
  // A new instance copies the primary's data first, and is not down meanwhile.
  const hasJoined = (name: string): boolean =>
    byInstance.has(name) ||
    isInService(pods?.get(name)) ||
    (known.length === 0 && resource?.initializingPVC.includes(name) !== true)
  const isAddedByPod = (name: string): boolean => {
    if (lastResource !== undefined || name === primary) return false
    const [before] = byInstance.get(name) ?? []
    return before ? before.notes?.[ADDED_BY_POD] === 'true' : known.length > 0 && name !== polled
  }
  // An instance whose volume claim is being deleted is no longer listed, and may still run.
  const hasLeft = (name: string): boolean =>
    (listed ? !listed.includes(name) : isAddedByPod(name)) &&
    name !== primary &&
    pods !== undefined &&
    (pods.get(name)?.isTerminating ?? true)
  const names = [...(listed ?? []), ...byInstance.keys(), ...(pods?.keys() ?? [])].flatMap((each) => each ?? [])
  const memberOf = (name: string): KnownMember => {
    const [before] = byInstance.get(name) ?? []
    const address = cluster.endpointOf(name, podAtEndpoint(tunnels ?? null, endpoint)?.port)
    const notes = {
      ...before?.notes,
      ...reference,
      managedAs: name,
      [FIXED_ADDRESS]: address,
      [ADDED_BY_POD]: String(isAddedByPod(name)),
    }
    return { id: before?.id ?? name, name, voter: true, addresses: [address], notes }
  }
  const members = new Map(
    [...names.filter(hasJoined), polled]
      .filter((name) => isInstance(name) && !hasLeft(name))
      .map((name) => [name, memberOf(name)]),
  )

  const services = [reference.cluster + RESOURCE.seedSuffix, primaryServiceOf(reference)]
  const aliasesOf = (name: string): string[] => [
    ...(name === polled ? [endpoint] : []),
    ...(name === primary ? services.filter((each) => each !== endpoint) : []),
  ]
  const outsiders = byInstance.get(undefined)?.filter(({ addresses }) => !addresses.every(isService)) ?? []
  const kept = [
    ...Array.from(members, ([name, each]) => ({ ...each, addresses: [...each.addresses, ...aliasesOf(name)] })),
    ...outsiders,
  ]
  return {
    members,
    hasLeft: isInstance(polled) && hasLeft(polled),
    known: kept,
    removed: known.flatMap(({ id }) => (kept.some((each) => each.id === id) ? [] : id)),
  }
}
