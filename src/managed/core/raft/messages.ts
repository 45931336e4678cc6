/** Raft's messages. codec.ts defines their wire format. */
import type { Entry } from '../log'
import type { SnapshotHead } from '../machine'

export interface VoteRequest {
  readonly kind: 'pre-vote-request' | 'vote-request'
  readonly term: number
  readonly lastIndex: number
  readonly lastTerm: number
  /** The leader triggered this election, so voters disregard its lease (thesis, section 4.2.3). */
  readonly isTransfer?: true
}

export interface VoteResponse {
  readonly kind: 'pre-vote-response' | 'vote-response'
  readonly term: number
  readonly granted: boolean
}

export interface AppendRequest {
  readonly kind: 'append-request'
  readonly term: number
  readonly prevIndex: number
  readonly prevTerm: number
  readonly commit: number
  readonly entries: readonly Entry[]
}

export interface AppendResponse {
  readonly kind: 'append-response'
  readonly term: number
  readonly rejected: boolean
  /** The log is durable and matches the leader's up to this index. If rejected: the request's `prevIndex`. */
  readonly index: number
  /** If rejected: the leader may back up directly to this entry. */
  readonly hintIndex: number
  readonly hintTerm: number
}

export interface HeartbeatRequest {
  readonly kind: 'heartbeat-request'
  readonly term: number
  readonly commit: number
  /** The latest ReadIndex round that awaits confirmation; 0 if none. */
  readonly readRound: number
}

export interface HeartbeatResponse {
  readonly kind: 'heartbeat-response'
  readonly term: number
  readonly readRound: number
}

/** One chunk of InstallSnapshot. Each carries the full header, so that a transfer survives a restart of either side. */
export interface SnapshotChunk {
  readonly kind: 'snapshot-chunk'
  readonly term: number
  readonly head: SnapshotHead
  /** 0 to `head.chunks - 1`; 0 for an empty snapshot. */
  readonly chunk: number
  readonly data: Uint8Array
}

/** `next` is the chunk that the receiver needs, or `head.chunks` while it installs the complete snapshot. */
export interface SnapshotResponse {
  readonly kind: 'snapshot-response'
  readonly term: number
  readonly index: number
  readonly next: number
}

/** Makes the target of a leadership transfer start an election immediately (thesis, section 3.10). */
export interface TimeoutNow {
  readonly kind: 'timeout-now'
  readonly term: number
}

/** A follower's request for a read index. `id` identifies the batch. */
export interface ReadRequest {
  readonly kind: 'read-request'
  readonly term: number
  readonly id: number
}

/** A null index means that the request was refused, and may be retried. */
export interface ReadResponse {
  readonly kind: 'read-response'
  readonly term: number
  readonly id: number
  readonly index: number | null
}

/** Commands that a follower forwards to the leader. `id` identifies the batch. */
export interface ProposeRequest {
  readonly kind: 'propose-request'
  readonly term: number
  readonly id: number
  readonly commands: readonly Uint8Array[]
}

/** The first `accepted` commands of the batch were appended from `firstIndex` on in `term`; the others were not. */
export interface ProposeResponse {
  readonly kind: 'propose-response'
  readonly term: number
  readonly id: number
  readonly firstIndex: number
  readonly accepted: number
}

export type Message =
  | VoteRequest
  | VoteResponse
  | AppendRequest
  | AppendResponse
  | HeartbeatRequest
  | HeartbeatResponse
  | SnapshotChunk
  | SnapshotResponse
  | TimeoutNow
  | ReadRequest
  | ReadResponse
  | ProposeRequest
  | ProposeResponse
export type MessageKind = Message['kind']
