/** Sessions of the real client in a simulation. */
import { RealSession } from './session'
import type { Stage } from './stage'

export type { RealSession }
export { groupStage, shardStage } from './stages'

export const realSessions = (stage: Stage, count = 0): readonly RealSession[] =>
  Array.from({ length: count }, (_, i) => new RealSession(stage, i + 1))
