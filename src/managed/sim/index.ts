export * from './plan'
export { isTargeted, possibleProfiles } from './profiles'
export * from './types'
export {
  aimingAt,
  CampaignSummary,
  NIGHTLY,
  nightlyOf,
  possibleAims,
  possibleCells,
  possibleCoverageEvents,
  runSeed,
  type Aim,
  type CampaignReport,
  type CampaignViolation,
  type SeedOutcome,
} from './campaign'
export { BUCKET_MS, METERED_FROM_MS, type Figures } from './compare/meter'
export { BANDS, COMPARED_MS, comparisonPlan, type Comparison } from './compare/plan'
export { drawPlan } from './generate'
export { faultInWords } from './nemesis'
export { cutsOf } from './network'
export { PROTOCOLS } from './protocols'
export { raftTraceOf } from './raft-trace'
export { scriptedPlan, type Story } from './script/plan'
export type { ScriptedOperation } from './script/script'
export * from './shards'
export { explain, shrink } from './shrink'
export { Simulation } from './simulation'
