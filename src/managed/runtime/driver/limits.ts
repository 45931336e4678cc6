import { SNAPSHOT_AFTER_BYTES, type MachineLimits } from '../../core/machine'

/** Limits of a driver and its machine, all per node. */
export interface DriverLimits extends MachineLimits {
  /** Proposals that wait for the end of the turn or for their commit. */
  readonly proposalsWaitingMax: number
  /** Bytes of commands collected in one turn. */
  readonly turnBytesMax: number
  readonly controlsWaitingMax: number
  /**
   * Bytes of replies made before messages are looked at again, for commands and for reads each. One reply always fits.
   */
  readonly replyBytesMax: number
  /**
   * The time that making them may take. It is short, since the groups of a process take their turns one after the
   * other.
   */
  readonly replyMsMax: number
  /** A command counts against that time if its reply is at least this large. */
  readonly timedReplyBytesMin: number
  /** A snapshot is taken once so many entries were applied since the last one, */
  readonly snapshotAfterEntries: number
  /** or so many bytes of them, */
  readonly snapshotAfterBytes: number
  /**
   * but not before these bytes are so many times the state of the last one: else a large state is written over and over
   * (thesis, section 5.1.3).
   */
  readonly snapshotExpansion: number
  /** Chunks of one write: the log of the protocol waits behind no more than these. */
  readonly snapshotWriteBytesMax: number
}

export const DRIVER_LIMITS: DriverLimits = {
  commandBytesMax: 256 * 1024,
  proposalsWaitingMax: 16_384,
  turnBytesMax: 16 * 1024 * 1024,
  readsWaitingMax: 16_384,
  controlsWaitingMax: 64,
  replyBytesMax: 512 * 1024,
  replyMsMax: 2,
  timedReplyBytesMin: 4 * 1024,
  snapshotAfterEntries: 100_000,
  snapshotAfterBytes: SNAPSHOT_AFTER_BYTES,
  snapshotExpansion: 1,
  snapshotWriteBytesMax: 1024 * 1024,
  appendBytesMax: 256 * 1024,
  inflightMessagesMax: 64,
  inflightBytesMax: 4 * 1024 * 1024,
  uncommittedBytesMax: 32 * 1024 * 1024,
  logWindowBytesMax: 16 * 1024 * 1024,
  applyBytesMax: 1024 * 1024,
  trailingEntriesMax: 10_000,
  snapshotChunkBytes: 256 * 1024,
  snapshotBytesMax: 1024 * 1024 * 1024,
}
