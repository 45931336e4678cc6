export { calmPlan, STARTED_MS } from './calm'
export { generateShardPlan } from './generate'
export { KILL_CASES } from './kills'
export {
  isShardProfile,
  SHARD_PROFILES,
  type Scripted,
  type ShardFault,
  type ShardOverrides,
  type ShardPlan,
  type ShardProfile,
  type Step,
} from './plan'
export { ShardSimulation } from './simulation'
export { shrinkShards, transcriptOf, type ShrunkShards } from './shrink'
export type * from './types'
export { describeShardPlan } from './describe'
