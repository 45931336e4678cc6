/** Finds the addresses that were attached as members, but may be those of proxies. Pure. */
import * as v from 'valibot'
import { endpointSchema } from '#contract/engines'
import type { ProxyOffer } from '#contract/setup'
import { joined, splitHostPort, t } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { isLeaderRole } from '#core/observe/group-state'
import { serverKeyIn } from '../engines/connection/entry-probe'
import type { Membership } from '../engines/polling/membership'

/** Some servers report their uptime, in whole seconds. */
const SAME_START_MS = 2_000

export interface Watched extends Pick<Membership, 'given' | 'answeredAt'> {
  readonly id: string
  readonly name: string
  readonly observations: readonly NodeObservation[]
  /** The addresses of its entry points. */
  readonly entries: readonly string[]
}

/** A key may be only a host name and a port, which the containers of two projects can share. */
const isSameServer = (one: NodeObservation, other: NodeObservation): boolean =>
  serverKeyIn(one) !== undefined &&
  serverKeyIn(one) === serverKeyIn(other) &&
  !(Math.abs((one.startedAtMs ?? NaN) - (other.startedAtMs ?? NaN)) > SAME_START_MS)

/** Of several addresses that lead to one member, only one is polled. */
const isRelayed = (address: string, { isRelayed, source }: NodeObservation): boolean =>
  address === source.endpoint
    ? isRelayed === true
    : !isRelayed && splitHostPort(address).port !== splitHostPort(source.endpoint).port

/** `earlier`: the clusters that were attached before it, on the same network. */
export function proxyOffers(cluster: Watched, earlier: readonly Watched[]): ProxyOffer[] {
  const reached = cluster.given.flatMap((address) => {
    const member = cluster.observations.find(({ nodeId }) => nodeId === cluster.answeredAt[address])
    return member && v.is(endpointSchema, address) ? { address, member } : []
  })
  // Each member has a forwarded port or a pooler of its own, as behind NAT.
  const isOnlyWay =
    new Set(reached.map(({ member }) => member)).size > 1 &&
    reached.every(({ address, member }) => isRelayed(address, member))
  return reached.flatMap(({ address, member }): ProxyOffer[] => {
    const original = earlier.find(({ observations }) =>
      observations.some((each) => isSameServer(each, member) && !each.isRelayed),
    )
    const { id: clusterId, name, entries } = original ?? cluster
    if (isOnlyWay || entries.includes(address) || !(original || isRelayed(address, member))) return []
    const text = original
      ? joined(
          t`${address} leads to a member of ${name}, which is already attached.`,
          t`If applications use it, make it an entry point of ${name}, and detach ${cluster.name}.`,
        )
      : joined(
          t`${address} is not the server’s own address, so it may be a proxy or a pooler.`,
          t`If applications use it, make it an entry point, and list only the members’ own addresses in the connection settings.`,
        )
    const to = member.groups.some(isLeaderRole) ? 'primary' : 'replica'
    return [{ address, to, clusterId, cluster: name, text }]
  })
}
