/**
 * What a group of a sharded cluster adds to the machine. Each state has an extension of its own, so a restore replaces
 * both together.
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
   * Returns the reply to an operation that must not be carried out here, or null. The session was asked before, and
   * keeps this reply.
   */
  refuse(operation: Operation): Uint8Array | null
  /** Surrounds every write, those of transactions included. It must call `carryOut` once, and return its reply. */
  track?(write: Write, carryOut: () => Uint8Array): Uint8Array
  /** Returns a reply in place of the machine's own, or null. */
  answer(query: Query): Uint8Array | null
  /** Both get the bytes that the machine cannot read. */
  apply(command: Uint8Array): Uint8Array
  query(query: Uint8Array): Uint8Array
  save(out: ByteWriter): void
  /** The objects are loaded before. */
  load(reader: ByteReader): void
  addTo(print: Fingerprint): void
}
