/**
 * Dependencies between clusters, and the search for a cluster's coordination store (DCS) among the attached clusters.
 */
import * as v from 'valibot'
import type { ClusterInfo } from '../../../../contract/clusters'
import type { dependenciesContract } from '../../../../contract/dependencies'
import { clusterId as clusterIdSchema } from '../../../../contract/fields'
import { fail, ok, type Result } from '../../../../core/base'
import type { NodeObservation } from '../../../../core/observation'
import type { ClusterDerivation } from '../../../../core/observe'
import type { Handlers } from '../../../../wire/handlers'
import type { AttachedCluster } from '../../engines'

export const dependenciesSchema = v.array(v.object({ clusterId: clusterIdSchema, on: clusterIdSchema }))
type StoredDependency = v.InferOutput<typeof dependenciesSchema>[number]

export interface DependencyPorts {
  readonly stored: { get(): readonly StoredDependency[]; set(all: StoredDependency[]): Result<null> }
  readonly clusters: { list(): readonly ClusterInfo[]; get(clusterId: string): ClusterInfo | null }
  /** Null if the cluster is not attached. */
  readonly attached: (clusterId: string) => AttachedCluster | null
  /** Null if the cluster has no derivation yet. */
  readonly derivationOf: (clusterId: string) => ClusterDerivation | null
}

export class Dependencies {
  readonly #ports: DependencyPorts
  #declared: ReadonlyMap<string, string | null> = new Map()

  constructor(ports: DependencyPorts) {
    this.#ports = ports
  }

  readonly handlers = {
    'dependencies.get': async ({ clusterId }) => {
      const on = this.dependencyOf(clusterId)
      return ok({ on, suggested: on === null ? await this.#findStore(clusterId) : null })
    },
    'dependencies.set': ({ clusterId, on }) => {
      const { attached, clusters } = this.#ports
      if (attached(clusterId) === null)
        return fail(
          'not-found',
          'There is no such attached cluster.',
          'Only an attached cluster can depend on another.',
        )
      if (on !== null && clusters.get(on) === null)
        return fail('not-found', 'There is no such cluster to depend on.', 'It may have been detached.')
      const chain = new Set(on === null ? [] : [on])
      for (const id of chain) chain.add(this.dependencyOf(id) ?? id)
      if (chain.has(clusterId))
        return fail(
          'circular-dependency',
          'A cluster cannot depend on itself, directly or through others.',
          'Choose another cluster.',
        )
      return this.#save((each) => each.clusterId !== clusterId, on === null ? [] : [{ clusterId, on }])
    },
  } satisfies Handlers<typeof dependenciesContract>

  /** By the id of each declared cluster: the id of its dependency. These replace any stored ones. */
  declare(dependencies: ReadonlyMap<string, string | null>): void {
    this.#declared = dependencies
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
        writes: derivation?.writes ?? 'unknown',
        canLose,
        ...(derivation?.state === 'at-risk' && { isAtRisk: true }),
      },
    }
  }

  forget(clusterId: string): void {
    const shouldRetain = (each: StoredDependency): boolean => each.clusterId !== clusterId && each.on !== clusterId
    if (!this.#ports.stored.get().every(shouldRetain)) this.#save(shouldRetain, [])
  }

  dependencyOf(clusterId: string): string | null {
    const declared = this.#declared.get(clusterId)
    if (declared !== undefined) return declared
    return this.#ports.stored.get().find((each) => each.clusterId === clusterId)?.on ?? null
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

  /** Finds the cluster's coordination store by reading its identifying key in each attached cluster that can be one. */
  async #findStore(clusterId: string): Promise<string | null> {
    const own = this.#ports.attached(clusterId)
    const storeKey = (await own?.engine.driver())?.storeKeys?.(own?.observed.membership.engineClusterId ?? '')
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

  #save(
    shouldRetain: (each: StoredDependency) => boolean,
    added: readonly StoredDependency[],
  ): Result<null, 'internal'> {
    const written = this.#ports.stored.set([...this.#ports.stored.get().filter(shouldRetain), ...added])
    return written.ok ? ok(null) : fail('internal', written.error.message, written.error.hint)
  }
}
