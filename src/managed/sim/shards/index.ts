export { calmPlan, STARTED_MS } from './calm'
export { drawShardPlan } from './draw'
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
export { shrinkShards, storyOf, type ShrunkShards } from './story'
export type * from './types'
export { shardPlanInWords } from './words'
