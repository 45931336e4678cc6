/** The attached clusters that are observed through port-forward, with the pods of their members. */
import { isKubernetesAddress, KUBERNETES_SCHEME } from '#core/base'
import type { Member, Pod } from './verdict'

interface Scope {
  readonly context: string
  readonly namespace: string
}

export interface Attached {
  readonly target: { readonly via?: string | undefined }
  readonly observed: {
    readonly expected: readonly { readonly id: string; readonly name: string }[]
    readonly podScope: (Scope & { readonly isListed: boolean }) | null
    podOf(nodeId: string): (Pod & { readonly isGone: boolean }) | null
  }
}

export interface PodCluster {
  readonly id: string
  readonly name: string
  readonly via: string
  /** Null until the kubeconfig is read. */
  readonly scope: Scope | null
  /** Null while the pods of the namespace are unknown. */
  readonly members: readonly Member[] | null
}

export function podClusterOf({ id, name }: Pick<PodCluster, 'id' | 'name'>, attached: Attached | null): PodCluster[] {
  const via = attached?.target.via ?? ''
  if (attached === null || !isKubernetesAddress(via)) return []
  const { observed } = attached
  const members = observed.expected.map((member) => {
    const pod = observed.podOf(member.id)
    return { id: member.id, name: member.name || member.id, pod: pod?.isGone ? { ...pod, isTerminating: true } : pod }
  })
  return [{ id, name, via, scope: observed.podScope, members: observed.podScope?.isListed ? members : null }]
}

export const memberIn = (cluster: PodCluster | null, { namespace, name }: Pick<Pod, 'namespace' | 'name'>) =>
  cluster?.members?.find(({ pod }) => pod?.namespace === namespace && pod.name === name)

/** True if the cluster has a member in the pod, or that cannot be ruled out. */
export function mayUsePod(cluster: PodCluster, pod: Scope & Pick<Pod, 'name'>): boolean {
  const [{ via, scope, members }, { context, namespace }] = [cluster, pod]
  // Only the kubeconfig knows a part that the address omits.
  if (scope === null)
    return [`${context}/${namespace}`, context, `/${namespace}`, ''].includes(
      via.slice(KUBERNETES_SCHEME.length).replace(/\/$/, ''),
    )
  if (scope.context !== context) return false
  return members === null ? scope.namespace === namespace : memberIn(cluster, pod) !== undefined
}

/** By context. A member may be in another namespace than the address names. */
export function namespacesOf(clusters: readonly PodCluster[]): Map<string, string[]> {
  const found = new Map<string, string[]>()
  for (const { scope, members } of clusters) {
    if (scope === null) continue
    const own = [scope.namespace, ...(members ?? []).flatMap(({ pod }) => pod?.namespace ?? [])]
    found.set(scope.context, [...new Set([...(found.get(scope.context) ?? []), ...own])].sort())
  }
  return found
}
