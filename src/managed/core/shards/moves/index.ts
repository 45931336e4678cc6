export { MOVE_LIMITS, type MoveHost, type MoveLimits } from './mover'
export { executePlan } from './plan'
export { decodeStatus, decodeStep, encodeStep, STATUS_QUERY, type ShardStatus, type Step } from './steps'
export { needsReconciling, reconcileShard } from './reconcile'
