/** Sessions that run the production client (core/client) inside a simulation. */
import { RealSession } from './session'
import type { SessionEnvironment } from './environment'

export type { RealSession }
export { groupEnvironment, shardEnvironment } from './servers'

export const realSessions = (environment: SessionEnvironment, count = 0): readonly RealSession[] =>
  Array.from({ length: count }, (_, i) => new RealSession(environment, i + 1))
