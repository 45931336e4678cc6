/**
 * The client of a Quorate cluster: how it numbers requests, finds the leader, resends, and keeps a session's position.
 * It has no socket and no clock of its own, so the runtime and the simulator run the same code.
 */
export { ClusterClient } from './cluster-client'
export { withLevel, type LevelOptions } from './levels'
export { CLIENT_LIMITS } from './limits'
export type { ClientPorts, Connection, OnReply, StartTimer } from './ports'
export { QuorumClient } from './quorum-client'
export {
  openSession,
  operationOutcome,
  Session,
  type OperationOutcome,
  type Sender,
  type SessionLoss,
  type WriteOperation,
  type WriteOutcome,
} from './session'
export { ShardedClient } from './sharded-client'
export type { Member, Operation, OperationClient, Outcome, Source } from './types'
