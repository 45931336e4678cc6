/** How a cluster is recognised when it is attached a second time. */
import type { ClusterInfo } from '../../../contract/clusters'
import type { Result } from '../../../core/base'
import type { EngineRecord } from './record'

/** Holds no login and no secret. */
export interface Identity {
  /** The engine's own id of the cluster; null if it has none. */
  readonly engineClusterId: string | null
  readonly via?: string
  readonly addresses: readonly string[]
}

export interface DetachedList {
  /** Oldest first. */
  detached(): readonly (Pick<ClusterInfo, 'id' | 'name' | 'kind' | 'engine'> & { readonly identity: Identity })[]
  /** Takes a cluster off the list and remembers it. Returns the ids of the detached clusters that had to make room. */
  detach(clusterId: string, identity: Identity): Result<readonly string[]>
}

export const identityOf = ({
  target: { via, endpoints },
  membership: { engineClusterId, members },
}: EngineRecord): Identity => ({
  engineClusterId,
  ...(via !== undefined && { via }),
  addresses: [...new Set([...endpoints, ...members.flatMap(({ addresses }) => addresses)])],
})

/**
 * The engine's id alone does not decide: some engines have none, and others make it from names that two clusters may
 * well have in common. Behind another host the same address is another machine's.
 */
export const isSameCluster = (one: Identity, other: Identity): boolean =>
  one.engineClusterId === other.engineClusterId &&
  one.via === other.via &&
  one.addresses.some((address) => other.addresses.includes(address))

/**
 * The id that a cluster had before it was detached. One that is now reached at other addresses needs the same name and
 * an id from its engine.
 */
export function formerId(list: DetachedList, kind: string, name: string, identity: Identity): string | undefined {
  const candidates = list
    .detached()
    .filter((each) => each.kind === kind && each.identity.engineClusterId === identity.engineClusterId)
  const found =
    candidates.findLast((each) => isSameCluster(each.identity, identity)) ??
    candidates.findLast((each) => identity.engineClusterId !== null && each.name === name)
  return found?.id
}
