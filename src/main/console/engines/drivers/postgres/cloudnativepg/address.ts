/** How a target names a `Cluster`, and the commands that Quorate prints for one. Pure. */
import type { EngineOption, ResourceAddress } from '#contract/engines'
import { commandLine } from '#contract/receivers'
import { t } from '#core/base'
import type { ConnectionConfig } from '#console/engines/engine'
import type { KnownMember } from '#console/engines/polling/membership'

export const MANAGER = 'CloudNativePG'
export const OPERATOR_NAMESPACE = 'cnpg-system'
export const PORT = 5432
export const CLUSTERS = { group: 'postgresql.cnpg.io', plural: 'clusters' } as const

/** The endpoint of such a target is the service of the primary. It only yields the members, and is never dialled. */
export const RESOURCE: ResourceAddress = { scheme: 'cnpg', operator: MANAGER, seedSuffix: `-rw:${PORT}` }

export const OPTIONS: readonly EngineOption[] = [
  { name: RESOURCE.scheme, label: t`CloudNativePG cluster (optional)`, usual: '', needsPods: true },
  { name: 'operator', label: t`Operator namespace`, usual: OPERATOR_NAMESPACE, needsPods: true },
]

export const clusterNameIn = (options: ConnectionConfig['options']): string | undefined => options?.[RESOURCE.scheme]

export const isSeedName = (endpoint: string, options: ConnectionConfig['options']): boolean =>
  endpoint === clusterNameIn(options)?.concat(RESOURCE.seedSuffix)

/** Any other target without a user means the user `postgres`. */
export const lacksLogin = ({ auth, options }: Pick<ConnectionConfig, 'auth' | 'options'>): boolean =>
  auth === null && clusterNameIn(options) !== undefined

/** Returns the cluster of which a pod is an instance. Its jobs and poolers have the cluster's label too. */
export const clusterOfPod = (
  pod: { readonly name: string; readonly labels: Readonly<Record<string, string>> } | null,
): string | undefined =>
  pod && pod.labels['cnpg.io/instanceName'] === pod.name ? pod.labels['cnpg.io/cluster'] : undefined

/** Context and namespace are empty for a cluster that is not reached through Kubernetes. */
export type ClusterReference = Readonly<Record<'context' | 'namespace' | 'cluster', string>>

/** Members keep the reference in their notes, so that it is known while no pod exists. */
export function referenceIn(members: readonly KnownMember[]): ClusterReference | undefined {
  const { context, namespace, cluster } = members.find(({ notes }) => notes?.['cluster'])?.notes ?? {}
  return context && namespace && cluster ? { context, namespace, cluster } : undefined
}

/** kubectl takes no flag before the name of a plug-in. */
export const kubectl = ({ context, namespace }: ClusterReference, ...words: string[]): string =>
  commandLine(['kubectl', ...words, ...(context ? ['--context', context, '-n', namespace] : [])])

export const patchCommand = (to: ClusterReference, patch: object, ...flags: string[]): string =>
  kubectl(
    to,
    ...['patch', 'clusters.postgresql.cnpg.io', to.cluster, ...flags],
    ...['--type', Array.isArray(patch) ? 'json' : 'merge', '-p', JSON.stringify(patch)],
  )

/** Where clients within Kubernetes reach whichever instance is the primary. */
export const primaryServiceOf = ({ cluster, namespace }: Readonly<Record<'cluster' | 'namespace', string>>): string =>
  `${cluster}-rw.${namespace}.svc:${PORT}`
