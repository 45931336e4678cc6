export { Incidents } from './incidents'
export { startingMemberIds, type IncidentSnapshot } from './symptoms'
export { SwitchoverTracker } from './switchover'
export { explainsIssues, hasSettled, isHandingOver, unexpectedIssues, type RunProgress } from './planned-operation'
