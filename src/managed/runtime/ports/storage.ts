/**
 * A node's durable log of records, as the driver sees it. Appends complete in order; many appends may share one flush
 * (group commit). A record is typed bytes: the protocol's codec knows what is inside.
 */
import type { Result } from '#core/base'
import type { LogRecord, RecordLocation, RecordReader } from '../../core/machine'

export type { LogRecord, RecordLocation, RecoveredRecord } from '../../core/machine'

export type StorageFailureCode = 'no-space' | 'disk-failed' | 'corrupt'

export interface Storage extends RecordReader {
  /**
   * Appends the records, and calls `done` once they are durable, or with the failure. After a failure nothing more is
   * accepted: the disk's contents are unknown, so the node must stop (fsync is never retried). Returns the records'
   * locations immediately. A record can be read back while it is buffered, or once it is durable.
   */
  append(
    records: readonly LogRecord[],
    done: (result: Result<undefined, StorageFailureCode>) => void,
  ): readonly RecordLocation[]
  /**
   * Allows the records before `location` to be deleted: now, later or never. Deleted records are not recovered at the
   * next start. Never throws; a failed deletion only wastes space.
   */
  release(location: RecordLocation): void
  /** Bytes on disk. */
  bytesUsed(): number
}
