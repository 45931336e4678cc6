/** Records of a node's write-ahead log, as a protocol machine writes and recovers them. */

/** Record types up to this one belong to the protocol; higher ones to the driver (snapshots). */
export const MACHINE_RECORD_TYPE_MAX = 199

export interface LogRecord {
  /** Payload type, 0 to 255, assigned by the protocol's codec. */
  readonly type: number
  readonly payload: Uint8Array
}

/** A record's address in storage: an opaque safe integer that increases with every record. */
export type RecordLocation = number

/** A record read at startup. Records are replayed in write order. */
export interface RecoveredRecord extends LogRecord {
  readonly location: RecordLocation
}

/** Reads one record back, synchronously: a durable one, or one that is still buffered. */
export interface RecordReader {
  read(location: RecordLocation): LogRecord
}
