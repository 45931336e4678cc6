export { Incidents } from './incidents'
export { startingMemberIds, type IncidentSnapshot } from './symptoms'
export { SwitchoverTracker, type CompletedSwitchover } from './switchover'
