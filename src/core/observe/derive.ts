/** The single entry point from observations to everything that is shown. */
import { untestedIn, type ClusterMoment } from '../observation'
import { joinMessages, withNotes } from './summary'
import { groupRankingOf, deriveRow } from './group-ranking'
import { withClientWrites } from './client-writes'
import { withControl } from './control-limit'
import { deriveMultiGroup } from './derive-multi-group'
import {
  groupOverviewOf,
  deriveGroup,
  summaryInputOf,
  withMatrixAndPositions,
  groupIssues,
  groupAttentionLevel,
  groupSummary,
  withWrites,
  type DerivedGroup,
} from './derive-group'
import { stateOfOnlyGroup, type DerivationState } from './derivation-state'
import { withoutSupersededIssues } from './engine-issues'
import { withLagStages } from './lag-stage'
import { evidenceOf } from './evidence'
import { withoutExplainedIssues } from './progress-issues'
import { onlyGroupId } from './groups'
import { buildDerivationState } from './advance-state'
import { consoleBehindMessage, message } from './message-builders'
import { withShortGapAsWarning } from './not-observed'
import { withoutPlannedEffects } from './planned-stops'
import { withEntryPoints } from './entry-points'
import { withRouteFaults } from './route-faults'
import { overviewWithShardTerms, withShardTerms } from './shards/summary'
import { DEFAULT_THRESHOLDS } from './thresholds'
import { topologyOf } from './topology'
import type { ClusterDerivation, HealthIssue, LocalizedMessage, Thresholds } from './types'
import { withUnfinishedOperation } from './unfinished-operation'
import { isConfirmedByMember, isUntimed } from './untimed'
import { metricIssuesOf } from './metric-issues'
import { downgradeIfOthersWrite, refusingRule, withRefusals } from './writes'

/**
 * Marks a derivation as stale if the console has fallen behind. That implies nothing about the members, so the last
 * known state is retained. `isLost`: the caller has no connection to the console, which may be keeping up.
 */
export function withStaleness(
  known: ClusterDerivation,
  nowMs: number,
  { staleAfterMs }: Pick<Thresholds, 'staleAfterMs'>,
  isLost = false,
): ClusterDerivation {
  const { state, topology } = known
  const behindMs = nowMs - known.atMs
  if (
    (state === 'behind' && !isLost) ||
    behindMs <= staleAfterMs ||
    topology.nodes.every(({ heardAtMs }) => heardAtMs === null)
  )
    return known
  return asBehind(known, consoleBehindMessage(state, behindMs, isLost))
}

/** While the console's timing proves nothing, trouble that no member confirms leaves the state unknown. */
function withoutUnconfirmed(known: ClusterDerivation, moment: ClusterMoment): ClusterDerivation {
  const { need, state, issues } = known
  if (need === 'well' || state === 'unknown' || !isUntimed(moment) || issues.some(isConfirmedByMember)) return known
  return asBehind({ ...known, need: 'watch', issues: [] }, message('state.unknown.untimed'))
}

function asBehind(known: ClusterDerivation, sentence: LocalizedMessage): ClusterDerivation {
  const { topology, matrix } = known
  return {
    ...known,
    state: 'behind',
    writes: 'unknown',
    evidence: { kind: 'none' },
    sentence,
    topology: { ...topology, nodes: topology.nodes.map((node) => ({ ...node, stale: true })) },
    matrix: { ...matrix, rows: matrix.rows.map((row) => ({ ...row, stale: true })) },
  }
}

export const deriveOnlyGroup = (
  moment: ClusterMoment,
  asOfMs: number,
  thresholds: Thresholds,
  prior: DerivationState,
): DerivedGroup => deriveGroup('data', moment, asOfMs, thresholds, stateOfOnlyGroup(prior, onlyGroupId(moment)))

function asCluster(group: DerivedGroup): ClusterDerivation {
  const { groupState, prior } = group
  const topology = topologyOf(groupState)
  const found = downgradeIfOthersWrite(
    withoutSupersededIssues(
      withoutExplainedIssues(
        [...groupIssues(group, topology.links), ...metricIssuesOf(groupState, prior.metricIssues)],
        groupState.thresholds,
      ),
      groupState.thresholds,
    ),
    groupState,
  )
  const [derived, issues] = [
    withWrites(group, found),
    withRefusals(withLagStages(found, groupState.moment.observations, groupState.thresholds), [
      { state: group.group.state, refusal: refusingRule(groupState) },
    ]),
  ]
  const input = summaryInputOf(derived, issues)
  const summary = withNotes(groupSummary(derived, issues), input, groupState)
  return {
    clusterId: groupState.moment.clusterId,
    atMs: groupState.nowMs,
    ...withMatrixAndPositions(derived),
    need: groupAttentionLevel(derived, issues),
    ...(input.limit?.isAtRisk === true && { isDependencyAtRisk: true }),
    sentence: summary,
    topology,
    issues,
    groups: [],
  }
}

/**
 * Derives the state, margin, topology, matrix, lag and issues of a cluster as of `nowMs` (console clock), or as of the
 * moment if that is older. The console records every response and every failed poll, so a moment that is not updated
 * means that the console itself is delayed. `earlier` provides durations and trends: a list of moments (oldest first),
 * or the state that `advanceDerivationState` built from them.
 */
export function derive(
  moment: ClusterMoment,
  nowMs: number,
  thresholds: Thresholds = DEFAULT_THRESHOLDS,
  prior: DerivationState | readonly ClusterMoment[] = [],
): ClusterDerivation {
  const before: DerivationState = 'respondedAtMs' in prior ? prior : buildDerivationState(prior, thresholds)
  const asOfMs = Math.min(nowMs, moment.atMs)
  const ranking = groupRankingOf(moment, thresholds, before)
  const derived =
    ranking === null
      ? asCluster(deriveOnlyGroup(moment, asOfMs, thresholds, before))
      : deriveMultiGroup(ranking, asOfMs, thresholds, before)
  const own = withUnfinishedOperation(withRouteFaults(derived, moment), moment)
  const whole = withEntryPoints(withClientWrites(own, moment, thresholds), moment)
  const counts = moment.observations.flatMap(({ consumerGroups }) => consumerGroups?.total ?? [])
  const consumers = counts.length > 0 && { consumerGroups: counts.reduce((sum, each) => sum + each) }
  const issues = withoutPlannedEffects(withShortGapAsWarning(whole, before), moment, thresholds)
  const product = untestedIn(moment)?.name
  const sentence = product ? joinMessages(whole.sentence, message('untested.product', { product })) : whole.sentence
  const isOpaque =
    product !== undefined &&
    whole.state === 'unknown' &&
    whole.topology.nodes.every(({ reachability, stale }) => reachability === 'ok' && !stale)
  const known = {
    ...whole,
    ...(isOpaque && { isOpaque }),
    sentence,
    issues: issues.map((each): HealthIssue =>
      thresholds.rulesOff?.includes(each.code) ? { ...each, isRuleOff: true } : each,
    ),
    ...consumers,
    evidence: evidenceOf(whole, moment),
  }
  return withStaleness(withoutUnconfirmed(known, moment), nowMs, thresholds)
}

/**
 * Derives one group as if it were its own cluster, and returns it with that group's observations. Null if the cluster
 * has no such group.
 */
export function deriveGroupById(
  groupId: string,
  moment: ClusterMoment,
  thresholds: Thresholds,
  prior: DerivationState,
): { moment: ClusterMoment; derivation: ClusterDerivation } | null {
  const ranking = groupRankingOf(moment, thresholds, prior)
  if (ranking === null)
    return onlyGroupId(moment) === groupId
      ? { moment, derivation: { ...derive(moment, moment.atMs, thresholds, prior), groupId } }
      : null
  const listed = ranking.table.rows.get(groupId)
  const found = ranking.named.find(({ row }) => (listed ? row === listed : row.groupId === groupId))
  if (found === undefined) return null
  const derived = withControl(deriveRow(found.row, moment, moment.atMs, thresholds, prior), ranking)
  const [own, overview] = [asCluster(derived), groupOverviewOf(groupId, derived, found.verdict.need)]
  const shardMessages = found.row.isOfShards && {
    sentence: withShardTerms(own.sentence),
    groups: [overviewWithShardTerms(overview)],
  }
  return { moment: derived.groupState.moment, derivation: { ...own, groupId, groups: [overview], ...shardMessages } }
}
