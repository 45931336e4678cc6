export { Health, type AlertPersistence, type AlertTransition } from './health'
export type { KeptList } from './kept-list'
export { Receivers } from './receivers/receivers'
export { engineLimits } from './rules'
