export { MEMBER_KINDS, type Control, type ControlOutcome, type MemberChange, type MemberKind } from './control'
export {
  entriesKept,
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
  type Demand,
  type DemandRefusal,
  type Level,
  type Position,
  type PositionVector,
  type Standing,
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
  ReadAnswer,
  RefusedProposal,
  SafeReads,
  Tentative,
  Reconfiguration,
  Timing,
} from './machine'
export type { LogRecord, RecordLocation, RecordReader, RecoveredRecord } from './records'
export { MACHINE_RECORD_TYPE_MAX } from './records'
export { EPOCH_END, EPOCHS_RISE, frameRefused, INDEXES_RISE, Reach, type FrameRefusal, type Headroom } from './refusals'
export type { Signer } from './signer'
export type { ReceivedSnapshot, SnapshotHead, SnapshotSource } from './snapshot'
export type { StoreConfig, StoreMachine, StoreOutput } from './store'
export { hostStore, type StoreHost } from './store-host'
export type { StoreAnswer, StoreOutcome, StoreRequest, StoreState } from './store-requests'
export { ticksUntilTurn, TURN_TICKS } from './succession'
