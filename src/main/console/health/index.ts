export { Health, type AlertPersistence, type AlertTransition } from './health'
export type { KeptList } from './kept-list'
