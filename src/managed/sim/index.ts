export * from './plan'
export { isTargeted, possibleProfiles } from './profiles'
export * from './types'
export {
  overridesFor,
  CampaignSummary,
  NIGHTLY,
  nightlyOf,
  possibleCampaignProfiles,
  possibleCells,
  possibleCoverageEvents,
  runSeed,
  type CampaignProfile,
  type CampaignReport,
  type CampaignViolation,
  type SeedOutcome,
} from './campaign'
export { BUCKET_MS, METERED_FROM_MS, type ComparisonMetrics } from './compare/meter'
export { BANDS, COMPARED_MS, comparisonPlan, type Comparison } from './compare/plan'
export { generatePlan } from './generate'
export { describeFault } from './nemesis'
export { cutsOf } from './network'
export { PROTOCOLS } from './protocols'
export { raftTraceOf } from './raft-trace'
export { scriptedPlan, type ScriptedScenario } from './script/plan'
export type { ScriptedOperation } from './script/script'
export * from './shards'
export { explain, shrink } from './shrink'
export { Simulation } from './simulation'
