export { Incidents } from './incidents'
export { startingIn, type Scene } from './signs'
export { Switchovers, type CompletedSwitchover } from './switchover'
