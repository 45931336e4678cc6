/**
 * The client of a managed cluster: sequence numbers, leader discovery, retries and session guarantees. It has no socket
 * or clock of its own, so the runtime and the simulator run the same code.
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
