export { decodeMessage, encodeMessage } from './codec'
export { type Configuration, type Member } from './configuration'
export { decodeConfiguration, decodeSnapshotMeta, encodeConfiguration, encodeSnapshotMeta } from './configuration-codec'
export type { PeerView, RaftInspector } from './inspect'
export { raftOptionsOf } from './description'
export { RaftMachine, raftProtocol } from './machine'
export type { AppendRequest, Message } from './messages'
export { RAFT_OPTIONS, type RaftOptions } from './options'
export {
  decodeEntries,
  decodeHardState,
  decodeLogBase,
  encodeEntries,
  encodeHardState,
  RECORD_TYPES,
} from './record-codec'
export type { Entry } from './types'
