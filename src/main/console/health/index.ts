export { Health, type AlertPersistence, type AlertTransition } from './health'
export type { OpenStoredList } from './stored-list'
export { Receivers } from './receivers/receivers'
export { engineLimits } from './rules'
