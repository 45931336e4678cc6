export { decodeCommand, encodeCommand, type Command } from './commands'
export { unpackClientId } from './client-id'
export { KEY_BYTES_MAX, readInteger, readKey, readOptional, writeInteger, writeOptional } from './codec'
export type { Extension, Objects, Write } from './extension'
export { FingerprintSum, type Digest } from './fingerprint-sum'
export { Fingerprint } from './hash'
export { OrderedKeys } from './ordered-keys'
export { openSessions } from './open-sessions'
export { LIST_BYTES_MAX, ReplicatedMachine } from './machine'
export type { Operation, SingleOperation } from './operations'
export { VALUE_BYTES_MAX } from './pairs'
export { decodeQuery, encodeQuery, type Query } from './queries'
export { BARE_REPLIES, decodeReply, encodeReply, type Pair, type Reply, type SessionUse } from './replies'
export { type SessionLimits } from './sessions'
export { ELEMENT_BYTES_MAX, SET_ELEMENTS_MAX } from './sets'
export { openSnapshot, SnapshotWriter } from './snapshot'
export type { TransactionResult } from './dry-run'
export { Revocable } from './revocable'
export {
  keyCountOf,
  keysOf,
  readTransaction,
  secondWriteIn,
  TRANSACTION_LIMITS,
  writeTransaction,
  type Transaction,
  type TransactionWrite,
} from './transactions'
export type { StateMachine, TentativeExecution } from './types'
export {
  readConflict,
  readOrigin,
  readVersion,
  versionOf,
  writeConflict,
  writeOrigin,
  writeVersion,
  type Conflict,
  type Excerpt,
  type Origin,
  type Version,
} from './versions'
