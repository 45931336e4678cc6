export { Incidents } from './incidents'
export { startingMemberIds, type IncidentSnapshot } from './symptoms'
export { SwitchoverTracker, type CompletedSwitchover } from './switchover'
export { explainsIssues, unexpectedIssues, type RunProgress } from './planned-operation'
