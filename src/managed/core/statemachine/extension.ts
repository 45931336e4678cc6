/**
 * The hooks with which a sharded cluster's groups extend the state machine. An extension instance belongs to one state,
 * so restoring a snapshot replaces both.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import type { Counters } from './counters'
import type { Fingerprint } from './hash'
import type { CounterOperation, Operation, PairOperation, QueueOperation, SetOperation } from './operations'
import type { Pairs } from './pairs'
import type { Query } from './queries'
import type { Queues } from './queues'
import type { Sets } from './sets'

export interface Objects {
  readonly pairs: Pairs
  readonly queues: Queues
  readonly counters: Counters
  readonly sets: Sets
}

/** An operation that changes one of the objects. */
export type Write = PairOperation | QueueOperation | CounterOperation | SetOperation

export interface Extension {
  /**
   * Returns a rejection if the operation must not execute in this group, or null. It runs after the session's duplicate
   * check, and the session caches the rejection.
   */
  interceptOperation(operation: Operation): Uint8Array | null
  /** Wraps every write, including those of transactions. It must call `execute` once, and return its reply. */
  track?(write: Write, execute: () => Uint8Array): Uint8Array
  /** Intercepts a query: returns a reply that overrides the state machine's, or null. */
  interceptQuery(query: Query): Uint8Array | null
  /** `apply` and `query` receive whatever the base state machine cannot decode. */
  apply(command: Uint8Array): Uint8Array
  query(query: Uint8Array): Uint8Array
  save(out: ByteWriter): void
  /** Called after the objects are loaded. */
  load(reader: ByteReader): void
  addTo(digest: Fingerprint): void
}
