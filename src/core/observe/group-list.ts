/** The groups that a view does not hold, page by page. */
import type { ClusterMoment, GroupObservation } from '../observation'
import { censusOf, CONDITIONS, deriveRow } from './census'
import { briefOf } from './derive-group'
import type { Earlier } from './earlier'
import type { Judged } from './group-table'
import { briefInShardWords } from './shards/answers'
import type { ClusterDerivation, GroupBrief, GroupCondition, Thresholds } from './types'

export interface GroupQuery {
  /** A part of the name, in any case. */
  readonly text: string
  readonly only: GroupCondition | null
  readonly order: 'worst' | 'name'
  readonly offset: number
  readonly limit: number
  /** Groups to tell of as well, wherever they stand now. */
  readonly held: readonly string[]
}

export interface GroupPage {
  /** How many groups pass the filter. */
  readonly matching: number
  readonly rows: readonly GroupBrief[]
  /** Those of `held` that still exist and are not among the rows. */
  readonly held: readonly GroupBrief[]
}

export function listGroups(
  { text, only, order, offset, limit, held }: GroupQuery,
  moment: ClusterMoment,
  thresholds: Thresholds,
  earlier: Earlier,
): GroupPage {
  const census = censusOf(moment, thresholds, earlier)
  const all = (order === 'worst' ? census?.ranked : census?.named) ?? []
  const wanted = text.toLowerCase()
  const matching = all.filter(
    ({ row, verdict }) =>
      (only === null || CONDITIONS[only](verdict)) && (wanted === '' || row.groupId.toLowerCase().includes(wanted)),
  )
  const page = matching.slice(offset, offset + limit)
  const missing = new Set(held.filter((groupId) => !page.some(({ row }) => row.groupId === groupId)))
  const brief = ({ row, verdict }: Judged): GroupBrief => {
    const found = briefOf(row.groupId, deriveRow(row, moment, moment.atMs, thresholds, earlier), verdict.need)
    return row.isOfShards ? briefInShardWords(found) : found
  }
  return {
    matching: matching.length,
    rows: page.map(brief),
    held: missing.size === 0 ? [] : all.filter(({ row }) => missing.has(row.groupId)).map(brief),
  }
}

/**
 * By all words of a member: those that were picked last, and for which groups. Reading thousands of words again for
 * each view would cost most.
 */
const picked = new WeakMap<
  readonly GroupObservation[],
  { readonly key: string; readonly words: readonly GroupObservation[] }
>()

/**
 * The moment with the words on those groups only that the derivation shows. A member of a single group keeps its word.
 */
export function withShownGroups(moment: ClusterMoment, { groups, groupId, totals }: ClusterDerivation): ClusterMoment {
  if (totals === undefined || totals.total === groups.length) return moment
  const shown = new Set([groupId, ...groups.map((each) => each.groupId)])
  const key = JSON.stringify([...shown])
  return {
    ...moment,
    observations: moment.observations.map((each) => {
      const known = picked.get(each.groups)
      const words =
        known?.key === key ? known.words : each.groups.filter((word) => shown.has(word.groupId)).slice(0, groups.length)
      picked.set(each.groups, { key, words })
      return words.length === each.groups.length || each.groups.length === 1
        ? each
        : { ...each, groups: words, hasMoreGroups: true }
    }),
  }
}
