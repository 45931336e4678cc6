export { Incidents } from './incidents'
export { startingMemberIds, type IncidentSnapshot } from './signs'
export { SwitchoverTracker, type CompletedSwitchover } from './switchover'
