export { Health, type AlertPersistence, type AlertTransition } from './health'
export type { Sharing } from './acknowledgements'
export { Receivers } from './receivers/receivers'
export { engineLimits } from './rules'
