/** Snapshots: the state machine's state at an index, plus the metadata that the protocol needs to resume from there. */

export interface SnapshotHead {
  /** The last index that the snapshot includes. */
  readonly index: number
  /** Protocol metadata, such as last term and members, or a checkpoint certificate. */
  readonly meta: Uint8Array
  readonly stateBytes: number
  /** The state hash of the state machine at `index`; equal on every replica. */
  readonly stateHash: string
  readonly chunks: number
}

/** Synchronous access to this node's latest durable snapshot, for peers that need compacted entries. */
export interface SnapshotSource {
  latest(): SnapshotHead | null
  /** Returns chunk 0 to `head.chunks - 1`, or null if a newer snapshot has replaced this one. */
  read(head: SnapshotHead, chunk: number): Uint8Array | null
}

/**
 * A complete snapshot from another member. The driver persists it, restores the state from it, and calls `installed`.
 */
export interface ReceivedSnapshot {
  readonly head: SnapshotHead
  readonly chunks: readonly Uint8Array[]
}
