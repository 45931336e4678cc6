/** Keeps what came before a moment up to date, moment by moment. */
import type { ClusterMoment } from '../observation'
import { censusOf } from './census'
import { earlierOf, earlierOfRow, NOTHING_EARLIER, rememberGroup, type Earlier } from './earlier'
import { partOf } from './group-table'
import { GROUPS_SHOWN_MAX, onlyGroupId, withoutGroups } from './groups'
import { DEFAULT_THRESHOLDS } from './thresholds'
import type { Thresholds } from './types'

/** Adds one more moment to what is remembered. */
export function remember(
  earlier: Earlier,
  moment: ClusterMoment,
  thresholds: Thresholds = DEFAULT_THRESHOLDS,
): Earlier {
  const census = censusOf(moment, thresholds, earlier)
  if (census === null) {
    const groupId = onlyGroupId(moment)
    const { answeredAtMs, linked } = earlier
    return {
      ...rememberGroup({ ...earlierOf(earlier, groupId), answeredAtMs, linked }, moment, thresholds),
      groupId,
      census,
      groups: NOTHING_EARLIER.groups,
    }
  }
  const members = rememberGroup(earlier, withoutGroups(moment), thresholds)
  const groups = new Map(
    census.ranked
      .slice(0, GROUPS_SHOWN_MAX)
      .map(({ row }) => [
        row.groupId,
        rememberGroup(earlierOfRow(earlier, row, thresholds), partOf(moment, row), thresholds),
      ]),
  )
  const lags = census.ranked.some(({ row }) => row.overLimit > 0)
  return {
    ...members,
    census,
    groups,
    strainedSinceMs: members.strainedSinceMs ?? (lags ? (earlier.strainedSinceMs ?? moment.atMs) : null),
  }
}

/** What is remembered of a list of moments, oldest first. */
export function recall(moments: readonly ClusterMoment[], thresholds: Thresholds = DEFAULT_THRESHOLDS): Earlier {
  return moments.reduce((earlier, moment) => remember(earlier, moment, thresholds), NOTHING_EARLIER)
}
