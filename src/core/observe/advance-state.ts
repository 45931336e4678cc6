/** Updates the derivation state, one moment at a time. */
import type { ClusterMoment } from '../observation'
import { groupRankingOf, shownGroupsOf } from './group-ranking'
import {
  stateOfOnlyGroup,
  stateOfRow,
  INITIAL_DERIVATION_STATE,
  advanceGroupState,
  type DerivationState,
} from './derivation-state'
import { groupMomentOf } from './group-table'
import { onlyGroupId, withoutGroups } from './groups'
import { DEFAULT_THRESHOLDS } from './thresholds'
import type { Thresholds } from './types'

/** Returns the state after one more moment. */
export function advanceDerivationState(
  prior: DerivationState,
  moment: ClusterMoment,
  thresholds: Thresholds = DEFAULT_THRESHOLDS,
): DerivationState {
  const ranking = groupRankingOf(moment, thresholds, prior)
  if (ranking === null) {
    const groupId = onlyGroupId(moment)
    const { respondedAtMs, failedAtMs, linked } = prior
    return {
      ...advanceGroupState(
        { ...stateOfOnlyGroup(prior, groupId), respondedAtMs, failedAtMs, linked },
        moment,
        thresholds,
      ),
      groupId,
      ranking,
      groups: INITIAL_DERIVATION_STATE.groups,
    }
  }
  const members = advanceGroupState(prior, withoutGroups(moment), thresholds)
  const groups = new Map(
    shownGroupsOf(ranking).map(({ row }) => [
      row.groupId,
      advanceGroupState(stateOfRow(prior, row, thresholds), groupMomentOf(moment, row), thresholds),
    ]),
  )
  const lags = [...ranking.cohorts.values()].some(([row]) => (row?.overLimit ?? 0) > 0)
  return {
    ...members,
    ranking,
    groups,
    strainedSinceMs: members.strainedSinceMs ?? (lags ? (prior.strainedSinceMs ?? moment.atMs) : null),
  }
}

/** Builds the state from a list of moments, oldest first. */
export function buildDerivationState(
  moments: readonly ClusterMoment[],
  thresholds: Thresholds = DEFAULT_THRESHOLDS,
): DerivationState {
  return moments.reduce((prior, moment) => advanceDerivationState(prior, moment, thresholds), INITIAL_DERIVATION_STATE)
}
