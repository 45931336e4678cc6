/**
 * Dependencies between clusters, and the search for a cluster's coordination store (DCS) among the attached clusters.
 */
import * as v from 'valibot'
import type { ClusterInfo } from '#contract/clusters'
import type { CommonErrorCode } from '#contract/define'
import type { dependenciesContract } from '#contract/dependencies'
import { clusterId as clusterIdSchema } from '#contract/fields'
import { fail, ok, t, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { ownWritesOf, type ClusterDerivation } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import type { AttachedCluster } from '..'
import { findMemberByAddress, knownMembersOf } from '../polling/membership'
import { isHealthy } from '../../clusters/live'
import { defineCollection, type Collection } from '../../platform/resources'
import { withTimeoutOr } from '../../platform/time/with-timeout'

const STORE_SEARCH_MS = 2_000

const entrySchema = v.object({ clusterId: clusterIdSchema, on: clusterIdSchema })
type StoredDependency = v.InferOutput<typeof entrySchema>

export const dependencyCollection = defineCollection<StoredDependency>({
  kind: 'dependency',
  stored: { file: 'dependencies', entry: entrySchema },
  key: ({ clusterId }) => clusterId,
  countMax: Infinity,
  sharing: 'this-server',
  onDetach: 'remove',
})

export interface DependencyPorts {
  readonly stored: Collection<StoredDependency>
  readonly clusters: { list(): readonly ClusterInfo[]; get(clusterId: string): ClusterInfo | null }
  /** Null if the cluster is not attached. */
  readonly attached: (clusterId: string) => AttachedCluster | null
  /** Null if the cluster has no derivation yet. */
  readonly derivationOf: (clusterId: string) => ClusterDerivation | null
}

export class Dependencies {
  readonly #ports: DependencyPorts

  constructor(ports: DependencyPorts) {
    this.#ports = ports
  }

  readonly handlers = {
    'dependencies.get': async ({ clusterId }) => {
      const on = this.dependencyOf(clusterId)
      return ok({ on, suggested: on === null ? await this.#findStore(clusterId) : null })
    },
    'dependencies.set': ({ clusterId, on }) => {
      if (this.#ports.attached(clusterId) === null)
        return fail(
          'not-found',
          t`There is no such attached cluster.`,
          t`Only an attached cluster can depend on another.`,
        )
      return this.set(clusterId, on)
    },
  } satisfies Handlers<typeof dependenciesContract>

  set(clusterId: string, on: string | null): Result<null, CommonErrorCode | 'circular-dependency'> {
    const { clusters, stored } = this.#ports
    if (on !== null && clusters.get(on) === null)
      return fail(
        'not-found',
        t`The cluster specified as the dependency does not exist.`,
        t`The cluster may have been detached.`,
      )
    const chain = new Set(on === null ? [] : [on])
    for (const id of chain) chain.add(this.dependencyOf(id) ?? id)
    if (chain.has(clusterId))
      return fail(
        'circular-dependency',
        t`A cluster cannot depend on itself, directly or through others.`,
        t`Choose another cluster.`,
      )
    return stored.assign(clusterId, on === null ? null : { clusterId, on })
  }

  annotate(reported: NodeObservation): NodeObservation {
    const observation = this.#comparedWithOthers(reported)
    const on = this.dependencyOf(observation.clusterId)
    const other = on === null ? null : this.#ports.clusters.get(on)
    if (other === null) return observation
    const derivation = this.#ports.derivationOf(other.id)
    const canLose = derivation === null || derivation.state === 'behind' ? null : derivation.margin.canLose
    return {
      ...observation,
      dependency: {
        clusterId: other.id,
        name: other.name,
        writes: derivation ? ownWritesOf(derivation) : 'unknown',
        canLose,
        ...(derivation?.state === 'at-risk' && { isAtRisk: true }),
      },
    }
  }

  /** Ends the dependencies on a cluster that has left. */
  releaseDependants(clusterId: string): void {
    this.#ports.stored.update((all) => all.filter(({ on }) => on !== clusterId))
  }

  dependencyOf(clusterId: string): string | null {
    return this.#ports.stored.get(clusterId)?.on ?? null
  }

  hasTroubledStore(clusterId: string): boolean {
    const on = this.dependencyOf(clusterId)
    const derivation = on === null ? null : this.#ports.derivationOf(on)
    return derivation !== null && !isHealthy(derivation)
  }

  /** The attached cluster that it depends on, whether that was set or is found now. */
  async storeOf(clusterId: string): Promise<string | null> {
    return (
      this.dependencyOf(clusterId) ??
      withTimeoutOr(
        this.#findStore(clusterId).catch(() => null),
        STORE_SEARCH_MS,
        null,
      )
    )
  }

  /** True if its engine keeps the leader lock or the metadata in another system. */
  async needsStore(clusterId: string): Promise<boolean> {
    const own = this.#ports.attached(clusterId)
    const driver = await own?.engine.driver()
    const observations = own?.observed.moment().observations ?? []
    return driver?.storeKeys !== undefined || observations.some((each) => driver?.storeEndpoints?.(each).length)
  }

  #comparedWithOthers(own: NodeObservation): NodeObservation {
    const { attached, clusters } = this.#ports
    const found = attached(own.clusterId)?.engine.compareWithOthers?.(own, () =>
      clusters
        .list()
        .filter(({ id }) => id !== own.clusterId)
        .map(({ id, name }) => ({ name, observations: attached(id)?.observed.moment().observations ?? [] })),
    )
    return found?.length ? { ...own, readings: [...(own.readings ?? []), ...found] } : own
  }

  /** Finds the cluster's coordination store among the attached clusters: by its addresses, or by a key in it. */
  async #findStore(clusterId: string): Promise<string | null> {
    const own = this.#ports.attached(clusterId)
    const driver = await own?.engine.driver()
    const addresses = own?.observed.moment().observations.flatMap((each) => driver?.storeEndpoints?.(each) ?? []) ?? []
    for (const { id } of addresses.length === 0 ? [] : this.#ports.clusters.list()) {
      const other = id === clusterId ? null : this.#ports.attached(id)
      // Projects use the same names for their services.
      const membership = other?.target.compose?.project === own?.target.compose?.project && other?.observed.membership
      if (membership && addresses.some((each) => findMemberByAddress(knownMembersOf(membership), each))) return id
    }
    const storeKey = driver?.storeKeys?.(own?.observed.membership.engineClusterId ?? '')
    if (!storeKey) return null
    const found = await Promise.all(
      this.#ports.clusters.list().map(async ({ id }) => {
        const other = this.#ports.attached(id)
        const endpoint = other?.observed.moment().observations.find(({ reachability }) => reachability === 'ok')
          ?.source.endpoint
        const readKey = (await other?.engine.driver())?.readKey
        const access = readKey && endpoint !== undefined && other?.observed.connectionConfigFor(endpoint)
        if (!readKey || !access) return null
        return (await readKey(endpoint, access, storeKey.key).finally(() => access.tunnel?.close())) === storeKey.value
          ? id
          : null
      }),
    )
    return found.find((id) => id !== null) ?? null
  }
}
