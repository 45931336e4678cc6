/** A transaction: expectations, reads and writes that take effect together or not at all. Decoding never throws. */
import type { ByteReader, ByteWriter } from '#core/base'
import { keyBytes, readInteger, readKey, readOptional, writeInteger, writeOptional } from './codec'

/** `add` changes a counter, which is distinct from a key of the same name. */
export type TransactionWrite =
  | { readonly kind: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly kind: 'append'; readonly key: string; readonly value: Uint8Array }
  | { readonly kind: 'delete'; readonly key: string }
  | { readonly kind: 'add'; readonly key: string; readonly delta: number }

export interface Transaction {
  /** Preconditions. A null value requires the key to be absent. */
  readonly expect: readonly { readonly key: string; readonly value: Uint8Array | null }[]
  /** The reply has their values from before the writes. */
  readonly read: readonly string[]
  /** At most one for each key. */
  readonly write: readonly TransactionWrite[]
}

/** Room in a log entry for the session, the signature or the id that travels with a transaction. */
const ENVELOPE_BYTES = 512

export const TRANSACTION_LIMITS = {
  /** Distinct keys and counters. */
  keysMax: 1_000,
  /** The encoded size. With its envelope a transaction fits a log entry of 256 KiB. */
  bytesMax: 256 * 1024 - ENVELOPE_BYTES,
  /** The total size of the values in one reply. */
  readBytesMax: 256 * 1024,
} as const

/** Returns the names of its keys and counters, each once, the written ones first. */
export const keysOf = ({ expect, read, write }: Transaction): string[] => [
  ...new Set([...write.map(({ key }) => key), ...expect.map(({ key }) => key), ...read]),
]

/** Returns the count that `keysMax` limits. A key that is read twice is returned twice, so it counts as two reads. */
export const keyCountOf = (transaction: Transaction): number =>
  Math.max(keysOf(transaction).length, transaction.read.length)

/** Returns the index of the first write to a key or counter that is already written, or -1. */
export function secondWriteIn(write: readonly TransactionWrite[]): number {
  const [keys, counters] = [new Set<string>(), new Set<string>()]
  return write.findIndex(({ kind, key }) => {
    const written = kind === 'add' ? counters : keys
    return written.size === written.add(key).size
  })
}

/** Encoded by index: only append. */
const WRITES = ['put', 'append', 'delete', 'add'] as const

export function writeTransaction(writer: ByteWriter, { expect, read, write }: Transaction): ByteWriter {
  writer.list(expect, ({ key, value }) => writeOptional(writer.sized(keyBytes(key)), value))
  writer.list(read, (key) => writer.sized(keyBytes(key)))
  return writer.list(write, (each) => {
    writer.byte(WRITES.indexOf(each.kind)).sized(keyBytes(each.key))
    if (each.kind === 'add') writeInteger(writer, each.delta)
    else if (each.kind !== 'delete') writer.sized(each.value)
  })
}

/** Fails the reader on a transaction beyond the limits. Values are views of the input. */
export function readTransaction(reader: ByteReader): Transaction {
  const from = reader.at
  const transaction = {
    expect: reader.list(() => ({ key: readKey(reader), value: readOptional(reader) })),
    read: reader.list(readKey),
    write: reader.list(readWrite),
  }
  if (
    reader.at - from > TRANSACTION_LIMITS.bytesMax ||
    keyCountOf(transaction) > TRANSACTION_LIMITS.keysMax ||
    secondWriteIn(transaction.write) >= 0
  )
    reader.fail()
  return transaction
}

function readWrite(reader: ByteReader): TransactionWrite {
  const kind = WRITES[reader.byte()]
  const key = readKey(reader)
  if (kind === undefined) reader.fail()
  if (kind === undefined || kind === 'delete') return { kind: 'delete', key }
  return kind === 'add' ? { kind, key, delta: readInteger(reader) } : { kind, key, value: reader.sized() }
}
