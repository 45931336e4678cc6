/**
 * The messages of PBFT (Castro and Liskov, OSDI 1999, section 4; TOCS 2002, section 5) and the certificates made of
 * them.
 */
import type { Signer } from '../machine'

/**
 * A batch item is a client `command`, a no-op `marker` that reads wait for, or a `repeat` (a client's retry of an
 * executed command).
 */
export type ItemKind = 'command' | 'marker' | 'repeat'

export interface Item {
  readonly kind: ItemKind
  readonly data: Uint8Array
  /** The identity of the request: a digest of kind and data, as 32 hexadecimal digits. */
  readonly id: string
}

/** `replica` is the signer's index in the sorted list of ids. */
export interface SignatureOf {
  readonly replica: number
  readonly signature: Uint8Array
}

/** What replicas sign in the three phases and for checkpoints; `view` is 0 for a checkpoint. */
export type StatementKind = 'pre-prepare' | 'prepare' | 'commit' | 'checkpoint'

export interface Statement {
  readonly kind: StatementKind
  readonly view: number
  readonly sequence: number
  readonly digest: Uint8Array
}

/**
 * Proof that the state after `sequence` has `digest`: a quorum of signed checkpoints, or f + 1 for a state transfer.
 */
export interface CheckpointCertificate {
  readonly sequence: number
  readonly digest: Uint8Array
  readonly signatures: readonly SignatureOf[]
}

/** Proof that a batch was prepared: the primary's pre-prepare, and prepares from quorum - 1 backups (2f). */
export interface PreparedCertificate {
  readonly view: number
  readonly sequence: number
  readonly digest: Uint8Array
  /** The primary's signature on the pre-prepare. */
  readonly proposal: Uint8Array
  readonly prepares: readonly SignatureOf[]
}

/** Proof that a batch is committed: a quorum of commits. */
export interface CommitCertificate {
  readonly view: number
  readonly sequence: number
  readonly digest: Uint8Array
  readonly commits: readonly SignatureOf[]
}

export interface CommittedEntry extends CommitCertificate {
  readonly batch: Uint8Array
}

/** A pre-prepare without its batch. */
export interface Proposal {
  readonly view: number
  readonly sequence: number
  readonly digest: Uint8Array
  readonly signature: Uint8Array
}

export interface PrePrepare extends Proposal {
  readonly kind: 'pre-prepare'
  readonly batch: Uint8Array
}

export interface Prepare extends Proposal {
  readonly kind: 'prepare'
  /** The primary's signature on the pre-prepare, so that a replica with a different one can prove equivocation. */
  readonly proposal: Uint8Array
}

export interface Commit extends Proposal {
  readonly kind: 'commit'
}

export interface Checkpoint {
  readonly kind: 'checkpoint'
  readonly sequence: number
  readonly digest: Uint8Array
  readonly signature: Uint8Array
}

/** Requests forwarded to the primary, or to all replicas if it does not order them. `items` is encoded as a batch. */
export interface Request {
  readonly kind: 'request'
  readonly items: Uint8Array
}

export interface ViewChange {
  readonly kind: 'view-change'
  readonly view: number
  /** Null for the initial state. */
  readonly stable: CheckpointCertificate | null
  /** Sorted by sequence number, with at most one for each. */
  readonly prepared: readonly PreparedCertificate[]
  /**
   * Justifies leaving the previous view: suspicions from f + 1 replicas, or from its primary. Any receiver follows.
   * Empty if the sender followed others' view changes, and in frames from earlier releases.
   */
  readonly grounds: readonly SignatureOf[]
}

/** The sender suspects the primary of `view`, but keeps participating until enough others agree. */
export interface Suspicion {
  readonly kind: 'suspicion'
  readonly view: number
}

/** A new-view frame relayed by a backup. */
export interface RelayedNewView {
  readonly kind: 'passed-on'
  readonly frame: Uint8Array
}

export interface NewView {
  readonly kind: 'new-view'
  readonly view: number
  /** Whole view-change frames of a quorum. */
  readonly viewChanges: readonly Uint8Array[]
  /** The pre-prepares of the new view, with consecutive sequence numbers. */
  readonly proposals: readonly Proposal[]
}

/** A rebuilding replica's query for the receiver's view. The random nonce rules out replayed responses. */
export interface ViewQuery {
  readonly kind: 'ask-view'
  readonly nonce: Uint8Array
}

/** The response to `ask-view`: the sender is in `view`, or is changing to it. */
export interface ViewReport {
  readonly kind: 'tell-view'
  readonly nonce: Uint8Array
  readonly view: number
}

/**
 * Summarises a replica's state, so that others retransmit what it lacks (TOCS 2002, section 5.2). Also its heartbeat.
 */
export interface Status {
  readonly kind: 'status'
  readonly view: number
  readonly isChanging: boolean
  readonly stable: number
  readonly executed: number
  /** `SLOT_HAS` flags for each sequence number from `executed + 1` on. */
  readonly slots: readonly number[]
  /** During a view change: for each replica, whether the sender has its view-change for `view`. */
  readonly viewChanges: readonly boolean[]
}

export const SLOT_HAS = { proposal: 1, prepared: 2, committed: 4, batch: 8 } as const

/** Requests committed entries. The response is `entries`, or an `offer` if they were discarded. */
export interface Fetch {
  readonly kind: 'fetch'
  /** The first sequence number that is wanted. */
  readonly from: number
}

export interface Entries {
  readonly kind: 'entries'
  readonly entries: readonly CommittedEntry[]
}

/** A checkpoint certificate that the receiver seems to lack. */
export interface Stable {
  readonly kind: 'stable'
  readonly certificate: CheckpointCertificate
}

/** The header of a snapshot that the receiver may fetch in chunks. */
export interface Offer {
  readonly kind: 'offer'
  readonly index: number
  readonly meta: Uint8Array
  readonly stateBytes: number
  readonly stateHash: string
  readonly chunks: number
}

export interface FetchChunk {
  readonly kind: 'fetch-chunk'
  readonly index: number
  readonly chunk: number
}

export interface Chunk {
  readonly kind: 'chunk'
  readonly index: number
  readonly chunk: number
  readonly data: Uint8Array
}

/** Requests a batch that a new-view named only by digest. */
export interface FetchBatch {
  readonly kind: 'fetch-batch'
  readonly sequence: number
  readonly digest: Uint8Array
}

export interface Batch {
  readonly kind: 'batch'
  readonly sequence: number
  readonly batch: Uint8Array
}

/** Two pre-prepares of one primary for one view and sequence number. */
export interface Evidence {
  readonly kind: 'evidence'
  readonly one: Proposal
  readonly other: Proposal
}

export type Message =
  | PrePrepare
  | Prepare
  | Commit
  | Checkpoint
  | Request
  | ViewChange
  | NewView
  | Status
  | Fetch
  | Entries
  | Stable
  | Offer
  | FetchChunk
  | Chunk
  | FetchBatch
  | Batch
  | Evidence
  | Suspicion
  | RelayedNewView
  | ViewQuery
  | ViewReport
export type MessageKind = Message['kind']

/** A decoded frame. It is untrusted until `signature` has been verified over `signed`. */
export interface SignedMessage {
  readonly sender: number
  readonly message: Message
  readonly signed: Uint8Array
  readonly signature: Uint8Array
}

export interface PbftOptions {
  readonly signer: Signer
  /**
   * Sequence numbers between checkpoints (K). Default: the largest power of two up to 64 that keeps a new-view within
   * NEW_VIEW_BYTES_MAX.
   */
  readonly checkpointInterval?: number
  /** Sequence numbers from the low to the high watermark (L). Default: twice the checkpoint interval. */
  readonly windowSize?: number
  /** Batches that the primary may have in flight. Further requests wait and share the next batch. */
  readonly pipelineMax?: number
  /**
   * Execute prepared batches before they commit, and send tentative replies, of which clients need a quorum in one view
   * (section 5.1.2). It may differ between replicas. Default: false.
   */
  readonly tentative?: boolean
  /**
   * Verifies a command's client signature. It must give the same result on every replica at all times. By default,
   * every forwarded command is trusted.
   */
  readonly authenticate?: (command: Uint8Array) => boolean
  /**
   * This replica has run before, so an empty log means data loss and starts a rebuild (rebuild.ts). By default, an
   * empty log means a new replica.
   */
  readonly isRefill?: boolean
  /** Record a trace for invariant checks. Default: false. */
  readonly isWatched?: boolean
}
