export { NIGHTLY, nightlyOf } from './nightly'
export { possibleCells, possibleCoverageEvents } from './possible'
export { overridesFor, possibleCampaignProfiles, runSeed, type CampaignProfile, type SeedOutcome } from './seed'
export { CampaignSummary, type CampaignReport, type CampaignViolation } from './summary'
