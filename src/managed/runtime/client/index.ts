export {
  CLIENT_LIMITS,
  type Operation,
  type OperationOutcome,
  type Outcome,
  type Session,
  type SessionLoss,
  type Source,
} from '../../core/client'
export { createClient, openSession, operate, operateOnce, query, write, type Client, type ReadResult } from './client'
export { connectCluster } from './connect'
export { atLevel } from './levels'
export { runSaga, transact, type SagaEnd } from './transactions'
export type { MemberAddress, OperationClient, Shards } from './types'
