/** Collects a PBFT replica's effects (messages, records, commands to apply) until the next `drain`. */
import type {
  Committed,
  ControlOutcome,
  Frame,
  LogRecord,
  MachineEvent,
  ReceivedSnapshot,
  RefusedProposal,
  SafeReads,
  Tentative,
} from '../machine'

/** This replica's own message, which it counts locally only once the accompanying write is durable. */
export interface OwnStatement {
  readonly kind: 'pre-prepare' | 'prepare' | 'commit' | 'view-change' | 'new-view'
  readonly view: number
  readonly sequence: number
  readonly digest: Uint8Array
  /** For a view-change or new-view, the whole frame. */
  readonly signature: Uint8Array
}

/**
 * Records of the current view, the stable checkpoint, and rebuild progress after log loss (`refill`). Only the latest
 * of each kind is needed, until a snapshot rewrites it.
 */
export type HardStateKind = 'view' | 'stable' | 'refill'
/** How long a record is needed: until its sequence number is stable, or while it is the latest of its kind. */
export type RecordNeed = number | HardStateKind

export interface WriteCompletion {
  readonly own: readonly OwnStatement[]
  readonly needs: readonly RecordNeed[]
  /** The stable checkpoint whose certificate is durable once this write is. */
  readonly stable: number
}

export class Outputs {
  send: Frame[] = []
  records: LogRecord[] = []
  /** Parallel to `records`. */
  needs: RecordNeed[] = []
  /** Frames to send once `records` are durable. */
  thenSend: Frame[] = []
  own: OwnStatement[] = []
  /** Roll back the batch that was executed before its commit. */
  undoTentative = false
  install: ReceivedSnapshot | null = null
  apply: Committed[] = []
  isCheckpointDue = false
  refused: RefusedProposal[] = []
  safeReads: SafeReads[] = []
  droppedReads: number[] = []
  controls: { readonly token: number; readonly outcome: ControlOutcome }[] = []
  events: MachineEvent[] = []
  tentative: Tentative | null = null

  record(record: LogRecord, need: RecordNeed): void {
    this.records.push(record)
    this.needs.push(need)
  }

  get hasAny(): boolean {
    return (
      this.send.length > 0 ||
      this.records.length > 0 ||
      this.thenSend.length > 0 ||
      this.own.length > 0 ||
      this.undoTentative ||
      this.install !== null ||
      this.refused.length > 0 ||
      this.safeReads.length > 0 ||
      this.droppedReads.length > 0 ||
      this.controls.length > 0 ||
      this.events.length > 0
    )
  }
}
