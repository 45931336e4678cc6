/** The pages of a cluster, in the order of their tabs. */
export const CLUSTER_PAGES = ['topology', 'health', 'consensus', 'replication', 'alerts', 'events', 'lab'] as const

/** Clusters that Quorate does not run itself have no lab. */
export const pagesOf = (cluster: { readonly isManaged: boolean } | null): readonly (typeof CLUSTER_PAGES)[number][] =>
  CLUSTER_PAGES.filter((name) => name !== 'lab' || cluster?.isManaged === true)
