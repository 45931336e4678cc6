import type { ClusterDerivation } from '../../../core/observe'

/** The pages of a cluster, in the order of their tabs. */
export const CLUSTER_PAGES = [
  'topology',
  'shards',
  'transactions',
  'groups',
  'health',
  'consensus',
  'replication',
  'conflicts',
  'alerts',
  'events',
  'lab',
] as const
type ClusterPage = (typeof CLUSTER_PAGES)[number]

/** Returns the pages that apply to a cluster. The `open` page retains its tab even when it has nothing to show. */
export function pagesOf(
  cluster: { readonly isManaged: boolean } | null,
  derivation: ClusterDerivation | null,
  open?: unknown,
): readonly ClusterPage[] {
  const isSharded = derivation?.shards !== undefined || open === 'shards' || open === 'transactions'
  const applies: Partial<Record<ClusterPage, boolean>> = {
    shards: isSharded,
    transactions: isSharded,
    groups: (derivation?.totals?.total ?? 0) > 1 || open === 'groups',
    conflicts: derivation?.store !== undefined || open === 'conflicts',
    lab: cluster?.isManaged === true,
  }
  return CLUSTER_PAGES.filter((name) => applies[name] !== false)
}
