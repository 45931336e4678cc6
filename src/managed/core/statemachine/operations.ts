/** The write operations of each object type, and their encoding. Each type has its own key namespace. */
import { unreachable, type ByteReader, type ByteWriter } from '#core/base'
import {
  keyBytes,
  readInteger,
  readKey,
  readOptional,
  readOptionalText,
  writeInteger,
  writeOptional,
  writeOptionalText,
} from './codec'
import { readTransaction, writeTransaction, type Transaction } from './transactions'

export type PairOperation =
  | { readonly kind: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly kind: 'delete'; readonly key: string }
  /** Writes `value` (null deletes) if the key now holds `expected` (null: nothing). */
  | {
      readonly kind: 'compare-and-swap'
      readonly key: string
      readonly expected: Uint8Array | null
      readonly value: Uint8Array | null
    }
  /** Appends `value` to the key's value. A missing key counts as empty. */
  | { readonly kind: 'append'; readonly key: string; readonly value: Uint8Array }

export type LockOperation =
  /**
   * Replies `granted` with the fencing token if the lock is free or this client holds it. Otherwise it replies `held`,
   * or with `wait` queues the client, which then polls with another `acquire` or the query `lock`.
   */
  | { readonly kind: 'acquire'; readonly key: string; readonly wait: boolean }
  /** Releases the grant with this `token`. Null releases the client's grant or removes it from the wait queue. */
  | { readonly kind: 'release'; readonly key: string; readonly token: number | null }

export type QueueOperation =
  | { readonly kind: 'enqueue'; readonly key: string; readonly value: Uint8Array }
  | { readonly kind: 'dequeue'; readonly key: string }

/** `delta` is a safe integer; the reply is the sum, or `limit-reached` where the sum would not be a safe integer. */
export interface CounterOperation {
  readonly kind: 'add'
  readonly key: string
  readonly delta: number
}

/** `value` is the element. In a leaderless group, an add wins over a concurrent removal. */
export interface SetOperation {
  readonly kind: 'set-add' | 'set-remove'
  readonly key: string
  readonly value: Uint8Array
}

/**
 * Writes `value` (null deletes) over exactly the versions that were read with `context`. A null context replaces all
 * versions at the receiving member. By contrast, a `put` replaces nothing in a cluster that keeps siblings.
 */
export interface ReplaceOperation {
  readonly kind: 'replace'
  readonly key: string
  readonly value: Uint8Array | null
  readonly context: string | null
}

/** The reply is `transacted` or `unmet`. */
export interface TransactOperation {
  readonly kind: 'transact'
  readonly transaction: Transaction
}

export type Operation =
  | PairOperation
  | LockOperation
  | QueueOperation
  | CounterOperation
  | SetOperation
  | ReplaceOperation
  | TransactOperation
/** The operations that can run without a session: all but locks, which a session holds. */
export type SingleOperation = Exclude<Operation, LockOperation>

/** These codes are part of the wire and disk formats. */
const CODES = {
  put: 1,
  delete: 2,
  compareAndSwap: 3,
  append: 4,
  acquire: 5,
  release: 6,
  enqueue: 7,
  dequeue: 8,
  add: 9,
  'set-add': 10,
  'set-remove': 11,
  replace: 12,
  transact: 13,
} as const

export function writeOperation(writer: ByteWriter, operation: Operation): ByteWriter {
  if (operation.kind === 'transact') return writeTransaction(writer.byte(CODES.transact), operation.transaction)
  writer
    .byte(operation.kind === 'compare-and-swap' ? CODES.compareAndSwap : CODES[operation.kind])
    .sized(keyBytes(operation.key))
  switch (operation.kind) {
    case 'put':
    case 'append':
    case 'set-add':
    case 'set-remove':
    case 'enqueue':
      return writer.sized(operation.value)
    case 'delete':
    case 'dequeue':
      return writer
    case 'compare-and-swap':
      return writeOptional(writeOptional(writer, operation.expected), operation.value)
    case 'acquire':
      return writer.byte(operation.wait ? 1 : 0)
    // Tokens begin at 1.
    case 'release':
      return writer.varint(operation.token ?? 0)
    case 'add':
      return writeInteger(writer, operation.delta)
    case 'replace':
      return writeOptionalText(writeOptional(writer, operation.value), operation.context)
    default:
      return unreachable(operation)
  }
}

/** Returns null if the bytes are malformed. Values are views of the input. */
export function readOperation(reader: ByteReader): Operation | null {
  const code = reader.byte()
  if (code === CODES.transact) return { kind: 'transact', transaction: readTransaction(reader) }
  const key = readKey(reader)
  switch (code) {
    case CODES.put:
      return { kind: 'put', key, value: reader.sized() }
    case CODES.delete:
      return { kind: 'delete', key }
    case CODES.compareAndSwap:
      return { kind: 'compare-and-swap', key, expected: readOptional(reader), value: readOptional(reader) }
    case CODES.append:
      return { kind: 'append', key, value: reader.sized() }
    case CODES.acquire:
      return { kind: 'acquire', key, wait: reader.flag() }
    case CODES.release: {
      const token = reader.varint()
      return { kind: 'release', key, token: token === 0 ? null : token }
    }
    case CODES.enqueue:
      return { kind: 'enqueue', key, value: reader.sized() }
    case CODES.dequeue:
      return { kind: 'dequeue', key }
    case CODES.add:
      return { kind: 'add', key, delta: readInteger(reader) }
    case CODES['set-add']:
      return { kind: 'set-add', key, value: reader.sized() }
    case CODES['set-remove']:
      return { kind: 'set-remove', key, value: reader.sized() }
    case CODES.replace:
      return { kind: 'replace', key, value: readOptional(reader), context: readOptionalText(reader) }
    default:
      return null
  }
}
