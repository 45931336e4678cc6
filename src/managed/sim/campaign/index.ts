export { NIGHTLY, nightlyOf } from './nightly'
export { possibleCells, possibleCoverageEvents } from './possible'
export { aimingAt, possibleAims, runSeed, type Aim, type SeedOutcome } from './seed'
export { CampaignSummary, type CampaignReport, type CampaignViolation } from './summary'
