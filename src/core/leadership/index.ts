export { claimOfLockHolder } from './claims'
export type { Amount, Files, Shortfall } from './files'
export { EMPTY_HISTORY, withEvidence, type Evidence, type LeadershipHistory, type RefusedPlan } from './history'
export { groupAround, isSuperseded, isWatcher, shortfallOf, type Group, type Holding } from './holdings'
export { hasLedBetween, leaderAt, promotionTimes } from './leaders'
export { failoversIn, lossBetween, type Failover, type Loss } from './loss'
export { dataGroupOf, recordOf, reportsPosition, type MemberRecord } from './members'
export { IDLE_BYTES_MAX } from './positions'
export { unrecordedRestarts, type Restart } from './restarts'
export {
  isAccountedFor,
  promotionRiskOf,
  returnRiskOf,
  soleWritesOf,
  successorOf,
  unreadHolderIds,
  type ReturnRisk,
  type Stakes,
} from './return-risk'
export { termOfReport } from './tenure'
export { termsOf, wasReplaced, type Claim, type Discarded, type Term } from './terms'
