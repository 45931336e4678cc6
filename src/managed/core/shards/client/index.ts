export { groupPositions, positionAfterWriting } from './positions'
export { Router, type KeyOperation } from './router'
export { ROUTER_LIMITS, type Failed, type RoutedResult, type RequestOptions } from './types'
export { openSessionAt } from './writes'
