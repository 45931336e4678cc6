export { drawDelayMs } from './delay'
export { Disturbances } from './disturbances'
export { cutsOf } from './partition'
export { Network, type Conditions, type Delivery } from './network'
