/** Which members share a host, whether it responds, and which cluster is whose coordination store. */
import type { ExpectedMember } from '#core/observation'
import { createLocator, type TopologyNode } from '#core/observe'
import { INCIDENT_LIMITS } from './limits'
import type { IncidentSnapshot } from './symptoms'

/** A trial on one machine gives each host an address of its own. Unrelated members share 127.0.0.1. */
const LOOPBACK_ALIAS = /^(?!127\.0\.0\.1:)127\.[\d.]+(?=:)/

interface Cluster {
  readonly expected: readonly ExpectedMember[]
  readonly nodes: readonly TopologyNode[]
  readonly store: { readonly clusterId: string; readonly writes: string } | undefined
}

export interface Resident {
  readonly clusterId: string
  readonly nodeId: string
  readonly host: string
}

export class Estate {
  readonly #clusters = new Map<string, Cluster>()
  #residents: Readonly<Record<'byHost' | 'byCluster', ReadonlyMap<string, readonly Resident[]>>> | null = null

  /** Of the latest poll. */
  #atMs = 0

  step({ moment: { clusterId, expected, observations }, derivation }: IncidentSnapshot): void {
    const before = this.#clusters.get(clusterId)?.expected
    if (before?.length !== expected.length || before.some((each, at) => each !== expected[at])) this.#residents = null
    this.#atMs = derivation.atMs
    const [latest] = observations.toSorted((one, other) => other.atMs - one.atMs)
    this.#clusters.set(clusterId, { expected, nodes: derivation.topology.nodes, store: latest?.dependency })
  }

  forget(clusterId: string): void {
    this.#clusters.delete(clusterId)
    this.#residents = null
  }

  storeOf(clusterId: string): Cluster['store'] {
    return this.#clusters.get(clusterId)?.store
  }

  dependentsOf(clusterId: string): string[] {
    return [...this.#clusters].flatMap(([id, { store }]) => (store?.clusterId === clusterId ? id : []))
  }

  residentsOf(clusterId: string): readonly Resident[] {
    return this.#index().byCluster.get(clusterId) ?? []
  }

  residentsOn(host: string): readonly Resident[] {
    return this.#index().byHost.get(host) ?? []
  }

  /** True if nothing on the host responds. Timeouts differ by engine, so a member may not have failed yet. */
  isSilent(host: string): boolean {
    const nodes = this.#nodesOn(host)
    const hangs = (node?: TopologyNode): boolean =>
      node?.reachability === 'timeout' || node?.unreachableHost !== undefined
    return (
      nodes.some(hangs) &&
      nodes.every((node) => hangs(node) || (node?.heardAtMs ?? 0) < this.#atMs - INCIDENT_LIMITS.needMs)
    )
  }

  /** A host that refuses a connection is up. */
  responds(host: string): boolean {
    return this.#nodesOn(host).some((node) => node?.reachability === 'ok' || node?.reachability === 'refused')
  }

  #nodesOn(host: string): (TopologyNode | undefined)[] {
    return this.residentsOn(host).map(({ clusterId, nodeId }) =>
      this.#clusters.get(clusterId)?.nodes.find(({ id }) => id === nodeId),
    )
  }

  #index() {
    if (this.#residents !== null) return this.#residents
    const locate = createLocator([...this.#clusters.values()].flatMap(({ expected }) => expected))
    const all = [...this.#clusters].flatMap(([clusterId, { expected }]) =>
      expected.flatMap((member) => {
        // The address of a pod names no machine.
        const host = member.host ? locate(member).host : LOOPBACK_ALIAS.exec(member.endpoint)?.[0]
        return host ? { clusterId, nodeId: member.id, host } : []
      }),
    )
    return (this.#residents = {
      byHost: Map.groupBy(all, ({ host }) => host),
      byCluster: Map.groupBy(all, ({ clusterId }) => clusterId),
    })
  }
}
