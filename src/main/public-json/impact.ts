/** The documented JSON of `quorate impact` (docs/reference/json.md). */
import type { ClusterInfo } from '#contract/clusters'
import type { Impact } from '#contract/placement'

export type ImpactRow = Omit<Impact, 'sentence' | 'matched'>

/** Only the console that observes a cluster can assess it. */
const rowOfSiteCluster = ({ id, name, site }: ClusterInfo): ImpactRow => ({
  clusterId: id,
  clusterName: name,
  outcome: 'unknown',
  text: `The site ${site} observes it. Ask that server with --server.`,
  lost: [],
  unplaced: [],
  groups: { count: 0, total: 0 },
  leaderChanges: [],
  operation: null,
})

export const withSiteClusters = (
  assessed: readonly Impact[],
  all: readonly { readonly cluster: ClusterInfo }[],
): ImpactRow[] => [
  ...assessed,
  ...all.flatMap(({ cluster }) => (cluster.site === undefined ? [] : [rowOfSiteCluster(cluster)])),
]

/** Returns the names in which no member is. A mistyped name must not pass for a harmless one. */
export const unmatchedNames = (names: readonly string[], assessed: readonly Impact[]): string[] =>
  names.filter((name) => !assessed.some(({ matched }) => matched.includes(name)))

export const publicImpact = (impact: ImpactRow): object => {
  const { clusterId: id, clusterName: name, text: sentence, outcome, lost, unplaced, groups, operation } = impact
  return {
    id,
    name,
    outcome,
    sentence,
    lost,
    unplaced,
    groups,
    operation,
    leaderChanges: impact.leaderChanges.map(({ group, from, to }) => ({ group, from, to })),
  }
}
