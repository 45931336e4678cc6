export { Incidents } from './incidents'
export { startingIn, type Scene } from './signs'
