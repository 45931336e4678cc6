export { MOVE_LIMITS, type MoveHost, type MoveLimits } from './mover'
export { carryOutPlan } from './plan'
export { decodeStatus, decodeStep, encodeStep, STATUS_QUERY, type ShardStatus, type Step } from './steps'
export { needsTending, tendShard } from './reconcile'
