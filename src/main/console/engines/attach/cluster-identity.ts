/** Recognises a cluster that is attached a second time. */
import type { ClusterInfo } from '#contract/clusters'
import type { Route } from '#contract/engines'
import { containerAddressOf, isSameName, type Result } from '#core/base'
import type { EngineRecord } from './stored-record'

/** Identifies a cluster. Contains no login and no secret. */
export interface AttachedIdentity {
  /** The cluster id that the engine assigns; null if it has none. */
  readonly engineClusterId: string | null
  /** See `networkOf`. */
  readonly via?: string
  readonly addresses: readonly string[]
}

export interface DetachedList {
  /** Oldest first. */
  detached(): readonly (Pick<ClusterInfo, 'id' | 'name' | 'kind' | 'engine'> & {
    readonly identity: AttachedIdentity
  })[]
  /** Moves a cluster to the detached list. Returns the ids of the detached clusters that were evicted to make room. */
  detach(clusterId: string, identity: AttachedIdentity): Result<readonly string[]>
}

/** Names the network in which a route's addresses apply. Undefined for the console's own. */
export const networkOf = ({ via, compose }: Route): string | undefined =>
  compose ? [via, compose.daemon, containerAddressOf(compose.project)].filter(Boolean).join(' ') : via

export function identityOf({ target, membership: { engineClusterId, members } }: EngineRecord): AttachedIdentity {
  const via = networkOf(target)
  return {
    engineClusterId,
    ...(via !== undefined && { via }),
    addresses: [...new Set([...target.endpoints, ...members.flatMap(({ addresses }) => addresses)])],
  }
}

/**
 * The engine's cluster id alone is not enough: some engines have none, and others derive it from names that two
 * clusters may share. Behind a different SSH host, the same address is a different machine. A cluster
 * that is down reports no id.
 */
export const isSameCluster = (one: AttachedIdentity, other: AttachedIdentity): boolean =>
  (one.engineClusterId === other.engineClusterId || one.engineClusterId === null || other.engineClusterId === null) &&
  one.via === other.via &&
  one.addresses.some((address) => other.addresses.includes(address))

/**
 * Returns the id that a cluster had before it was detached. If its addresses have changed, both its name and a non-null
 * engine cluster id must match.
 */
export function findPreviousClusterId(
  list: DetachedList,
  kind: string,
  name: string,
  identity: AttachedIdentity,
): string | undefined {
  const candidates = list
    .detached()
    .filter((each) => each.kind === kind && each.identity.engineClusterId === identity.engineClusterId)
  const found =
    candidates.findLast((each) => isSameCluster(each.identity, identity)) ??
    candidates.findLast((each) => identity.engineClusterId !== null && isSameName(each.name, name))
  return found?.id
}
