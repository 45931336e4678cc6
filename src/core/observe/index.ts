export { applyChange } from './apply-change'
export { WORST_FIRST } from './census'
export { withStaleness, derive, deriveGroupById } from './derive'
export type { DerivationState } from './earlier'
export { INITIAL_DERIVATION_STATE } from './earlier'
export { isEngineRule } from './engine-issues'
export { eventsBetween } from './events-between'
export { listGroups, withShownGroups, type GroupPage, type GroupQuery } from './group-list'
export { GROUPS_SHOWN_MAX, leaderOf, WRITABLE_GROUPS_SUFFIX, soleLeaderOf, isWritableKind } from './groups'
export { hostIssuesOf, withHostIssues, type HostStatus } from './host-issues'
export { advanceDataLossState, type DataLossState } from './lost-data'
export { NO_LEADER } from './matrix'
export { METRICS, type MetricName } from './metrics'
export { failuresTolerated, quorumSizeOf } from './quorum-rule'
export { differsOnlyInPositions, createSignatureEncoder, reportFactoryOfSignature } from './outline'
export { buildDerivationState, advanceDerivationState } from './remember'
export { samplesOf, samplesOfLag } from './samples'
export { CONSOLE, formatGroupNames } from './sentence'
export { MESSAGE_PARAMETERS, type MessageKey } from './sentences'
export { waitParameters } from './shards/issues'
export { placementIn } from './shards/rows'
export type * from './shards/types'
export { isGroupUnavailable, isMoveFinished, isSagaFinished } from './shards/view'
export { isOrderedEpoch } from './survey'
export { DEFAULT_THRESHOLDS, thresholdsFor } from './thresholds'
export { startTimeline, timelineOf, type TimelineBuilder } from './timeline'
export * from './types'
export { withPlannedChange } from './vital-issues'
export {
  formatBytes,
  pluralCount,
  formatCount,
  formatDuration,
  ENGLISH_MESSAGES,
  renderMessage,
  formatTimeOfDay,
} from './words'
