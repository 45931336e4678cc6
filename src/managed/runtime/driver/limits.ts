import { SNAPSHOT_AFTER_BYTES, type MachineLimits } from '../../core/machine'

/**
 * Per-node limits of a driver and the replication protocol (machine) that it runs. A turn is one batch of inputs, whose
 * effects are handled together. Controls are requests such as membership changes.
 */
export interface DriverLimits extends MachineLimits {
  /** Proposals that wait for the end of the turn or for their commit. */
  readonly proposalsWaitingMax: number
  /** Bytes of commands collected in one turn. */
  readonly turnBytesMax: number
  readonly controlsWaitingMax: number
  /** Reply bytes per turn, for commands and for reads each. One reply always fits. */
  readonly replyBytesMax: number
  /** Time per turn for computing them. It is short, because the groups of a process run one after another. */
  readonly replyMsMax: number
  /** A command counts against that time if its reply is at least this large. */
  readonly timedReplyBytesMin: number
  /** A snapshot is due after this many applied entries. */
  readonly snapshotAfterEntries: number
  /** It is also due after this many applied bytes. */
  readonly snapshotAfterBytes: number
  /**
   * A due snapshot waits until the applied bytes are this multiple of the last one's size. Otherwise a large state
   * would be rewritten constantly (Raft thesis, section 5.1.3).
   */
  readonly snapshotExpansion: number
  /** Snapshot bytes per write, which bounds the delay of the protocol's own appends. */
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
