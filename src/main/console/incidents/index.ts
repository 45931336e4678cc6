export { Incidents } from './incidents'
export type { Scene } from './signs'
