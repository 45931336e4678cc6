/** The pages of a cluster, in the order of their tabs. */
export const CLUSTER_PAGES = ['topology', 'health', 'consensus', 'replication', 'conflicts', 'alerts', 'events', 'lab'] as const

/** Clusters that Quorate does not run itself have no lab. Only those without a leader have conflicts. */
export const pagesOf = (cluster: { readonly isManaged: boolean } | null, isLeaderless = false): readonly (typeof CLUSTER_PAGES)[number][] =>
  CLUSTER_PAGES.filter((name) => name !== 'conflicts' || isLeaderless).filter((name) => name !== 'lab' || cluster?.isManaged === true)
