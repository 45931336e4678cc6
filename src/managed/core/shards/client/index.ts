export { groupPositions, positionAfterWriting } from './positions'
export { Router, type KeyOperation } from './router'
export { ROUTER_LIMITS, type Failed, type Routed, type Wish } from './types'
export { openSessionAt } from './writes'
