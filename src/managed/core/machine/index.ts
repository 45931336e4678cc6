export { MEMBER_KINDS, type Control, type ControlOutcome, type MemberChange, type MemberKind } from './control'
export {
  entriesRetained,
  LEADER_OPTIONS,
  SNAPSHOT_AFTER_BYTES,
  withDefaults,
  type Operation,
  type OptionDescription,
  type OptionValue,
  type ProtocolDescription,
  type ValuesOf,
} from './description'
export {
  joinPositions,
  LEVELS,
  lineageOf,
  POSITION_STAMP,
  SessionPositions,
  type ConsistencyRequirement,
  type UnmetReason,
  type Level,
  type Position,
  type PositionVector,
  type Freshness,
} from './levels'
export type {
  Committed,
  Effects,
  Frame,
  LeadershipTerm,
  LogEntryView,
  MachineConfig,
  MachineEvent,
  MachineLimits,
  MachineRecovery,
  MachineStatus,
  Persist,
  ProposalRefusal,
  Protocol,
  ProtocolMachine,
  ProtocolName,
  ReadAdmission,
  RefusedProposal,
  SafeReads,
  Tentative,
  Reconfiguration,
  Timing,
} from './machine'
export type { LogRecord, RecordLocation, RecordReader, RecoveredRecord } from './records'
export { MACHINE_RECORD_TYPE_MAX } from './records'
export {
  EPOCH_END,
  EPOCH_HEADROOM,
  frameRefused,
  INDEX_HEADROOM,
  Ceiling,
  type FrameRefusal,
  type Headroom,
} from './refusals'
export type { Signer } from './signer'
export type { ReceivedSnapshot, SnapshotHead, SnapshotSource } from './snapshot'
export type { LeaderlessConfig, LeaderlessMachine, LeaderlessOutput } from './leaderless'
export { hostLeaderless, type LeaderlessHost } from './leaderless-host'
export type { LeaderlessResponse, LeaderlessOutcome, LeaderlessRequest, LeaderlessState } from './leaderless-requests'
export { ticksUntilTurn, TURN_TICKS } from './succession'
