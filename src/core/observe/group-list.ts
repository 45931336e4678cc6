/** Pages through the groups that a view does not include. */
import type { ClusterMoment, GroupObservation } from '../observation'
import { groupRankingOf, GROUP_CONDITION_TESTS, deriveRow } from './group-ranking'
import { withControl } from './control-limit'
import { groupOverviewOf } from './derive-group'
import type { DerivationState } from './derivation-state'
import type { EvaluatedGroup } from './group-table'
import { overviewWithShardTerms } from './shards/summary'
import type { ClusterDerivation, GroupOverview, GroupCondition, Thresholds } from './types'

export interface GroupQuery {
  /** A case-insensitive substring of the name. */
  readonly text: string
  readonly only: GroupCondition | null
  readonly order: 'worst' | 'name'
  readonly offset: number
  readonly limit: number
  /** Pinned groups: also returned, regardless of their current rank. */
  readonly held: readonly string[]
}

export interface GroupPage {
  /** How many groups pass the filter. */
  readonly matching: number
  readonly rows: readonly GroupOverview[]
  /** The groups in `held` that still exist and are not among the rows. */
  readonly held: readonly GroupOverview[]
}

export function listGroups(
  { text, only, order, offset, limit, held }: GroupQuery,
  moment: ClusterMoment,
  thresholds: Thresholds,
  prior: DerivationState,
): GroupPage {
  const ranking = groupRankingOf(moment, thresholds, prior)
  if (ranking === null) return { matching: 0, rows: [], held: [] }
  const all = order === 'worst' ? ranking.ranked : ranking.named
  const needle = text.toLowerCase()
  const matching =
    only === null && needle === ''
      ? all
      : all.filter(
          ({ row, verdict }) =>
            (only === null || GROUP_CONDITION_TESTS[only](verdict)) &&
            (needle === '' || row.groupId.toLowerCase().includes(needle)),
        )
  const page = matching.slice(offset, offset + limit)
  const missing = new Set(held.filter((groupId) => !page.some(({ row }) => row.groupId === groupId)))
  const overviewOf = ({ row, verdict }: EvaluatedGroup): GroupOverview => {
    const derived = withControl(deriveRow(row, moment, moment.atMs, thresholds, prior), ranking)
    const found = groupOverviewOf(row.groupId, derived, verdict.need)
    return row.isOfShards ? overviewWithShardTerms(found) : found
  }
  return {
    matching: matching.length,
    rows: page.map(overviewOf),
    held: missing.size === 0 ? [] : all.filter(({ row }) => missing.has(row.groupId)).map(overviewOf),
  }
}

/**
 * Caches, per list of a member's group reports, the last selection and its group ids. Filtering thousands of reports
 * for each view would dominate the cost.
 */
const shownReportsCache = new WeakMap<
  readonly GroupObservation[],
  { readonly key: string; readonly reports: readonly GroupObservation[] }
>()

/**
 * Returns the moment with only the reports of the groups that the derivation shows. A member of a single group keeps
 * its report.
 */
export function withShownGroups(moment: ClusterMoment, { groups, groupId, totals }: ClusterDerivation): ClusterMoment {
  if (totals === undefined || totals.total === groups.length) return moment
  const shown = new Set([groupId, ...groups.map((each) => each.groupId)])
  const key = JSON.stringify([...shown])
  return {
    ...moment,
    observations: moment.observations.map((each) => {
      const known = shownReportsCache.get(each.groups)
      const reports =
        known?.key === key
          ? known.reports
          : each.groups.filter((report) => shown.has(report.groupId)).slice(0, groups.length)
      shownReportsCache.set(each.groups, { key, reports })
      return reports.length === each.groups.length || each.groups.length === 1
        ? each
        : { ...each, groups: reports, hasMoreGroups: true }
    }),
  }
}
