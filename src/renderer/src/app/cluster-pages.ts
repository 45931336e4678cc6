/** The pages of a cluster, in the order of their tabs. */
export const CLUSTER_PAGES = ['topology', 'groups', 'health', 'consensus', 'replication', 'conflicts', 'alerts', 'events', 'lab'] as const

/** Clusters that Quorate does not run itself have no lab. Only those without a leader have conflicts, and only those of several groups a list of them. */
export const pagesOf = (cluster: { readonly isManaged: boolean } | null, isLeaderless = false, hasGroups = false): readonly (typeof CLUSTER_PAGES)[number][] =>
  CLUSTER_PAGES.filter((name) => name !== 'conflicts' || isLeaderless).filter((name) => name !== 'groups' || hasGroups).filter((name) => name !== 'lab' || cluster?.isManaged === true)
