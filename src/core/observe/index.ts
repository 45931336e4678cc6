export { applyChange } from './apply-change'
export { besideEvidence, isCheckingWrites, lineOf, remarksOf } from './brief'
export { StopWatch, waitingSinceMs } from './stop-watch'
export { asUntimed, isConfirmedByMember, isUntimed } from './untimed'
export * from './condition'
export { consumerGroupsOf, type ConsumerGroupRow, type ConsumerGroups } from './consumer-groups'
export { lostAmount } from './furthest'
export { WORST_FIRST } from './group-ranking'
export { withStaleness, derive, deriveGroupById } from './derive'
export type { DerivationState } from './derivation-state'
export { INITIAL_DERIVATION_STATE } from './derivation-state'
export { isEngineRule } from './engine-issues'
export { PLANNED_EFFECTS, unexcusedIssues, type Excuse, type PlannedEffect } from './excuses'
export { eventsBetween } from './events-between'
export { listGroups, withShownGroups, type GroupPage, type GroupQuery } from './group-list'
export { controlsIsr, GROUPS_SHOWN_MAX, leaderOf, WRITABLE_GROUPS_SUFFIX, soleLeaderOf, isWritableKind } from './groups'
export { hostIssuesOf, withHostIssues } from './host-issues'
export { advanceDataLossState, type DataLossState } from './data-loss'
export {
  domainsOf,
  impactOf,
  lossOf,
  type ClusterDomain,
  type ClusterImpact,
  type ImpactSubject,
  type MemberLoss,
} from './impact'
export {
  addressHostOf,
  createLocator,
  locationOf,
  sshHostOf,
  withLocation,
  withReportedLocations,
  type FailureDomain,
} from './location'
export { IMPACT_OUTCOMES, type ImpactOutcome } from './loss'
export { NO_LEADER } from './matrix'
export * from './member-condition'
export { METRICS, REPLICATION_LAG_METRIC, type MetricName } from './metrics'
export { prospectsOf, type GroupProspect, type MemberProspect, type Prospects } from './prospects'
export { failuresTolerated, quorumSizeOf } from './quorum-rule'
export { distanceBetween } from './lag-readings'
export { LagClock } from './lag-clock'
export * from './replication-lag'
export { lagStageOf } from './lag-stage'
export { differsOnlyInPositions, createSignatureEncoder, reportFactoryOfSignature } from './report-signature'
export { buildDerivationState, advanceDerivationState } from './advance-state'
export { answerOf, DEFAULT_LAG_LIMIT, emptyAnswer } from './resolver/answer'
export { defaultGroupId, needsGroup, resolvableGroupIds, resolveCluster, type ResolverInput } from './resolver/resolve'
export * from './resolver/types'
export { SHARED_RULES, sharedRule, SHARED_RULE_MESSAGES } from './rules'
export type { HostStatus } from './rules/rule'
export { samplesOf, samplesOfLag } from './samples'
export { CONSOLE, formatGroupNames, formatNames, message, parametersOf } from './message-builders'
export { waitParameters } from './shards/issues'
export { placementIn } from './shards/rows'
export type * from './shards/types'
export { isGroupUnavailable, isMoveFinished, isSagaFinished } from './shards/derive'
export { isOrderedEpoch, mainGroup } from './group-state'
export { DEFAULT_THRESHOLDS, thresholdsFor } from './thresholds'
export { startTimeline, timelineOf, type TimelineBuilder } from './timeline'
export * from './types'
export { hasLaggingFollower, isUneventful } from './uneventful'
export { withPlannedChange } from './metric-issues'
export {
  formatBytes,
  formatCount,
  formatDuration,
  MESSAGES,
  messageText,
  renderMessage,
  formatTimeOfDay,
  type Templates,
} from './messages'
export { withoutManagerName } from './managers'
export { reasonKeyOf, storesNothing } from './promotion'
export { CatchUp, UNARCHIVED_BYTES_MAX } from './catch-up'
export { CONFIRMED_FOR_MS } from './writes'
export { CLIENT_WRITES_FAILING, isStoppedByCluster, ownWritesOf } from './client-writes'
export { ENTRY_FAILING, entryStateMessage, probesEntries, unprovenEntryKeys } from './entry-points'
