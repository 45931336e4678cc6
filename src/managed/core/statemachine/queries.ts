/** The state machine's read-only queries and their encoding. Decoding never throws. */
import { ByteWriter, readWhole, unreachable, type ByteReader } from '#core/base'
import { keyBytes, readKey, readOptionalText, writeOptionalText } from './codec'

export type Query =
  | { readonly kind: 'get'; readonly key: string }
  /** Pairs in the order of their keys (UTF-16 code units), from `from` on, at most `limit`. */
  | { readonly kind: 'list'; readonly from: string; readonly limit: number }
  /** The same, of the keys that begin with `prefix` and come before `to`; null: to the end. */
  | {
      readonly kind: 'scan'
      readonly prefix: string
      readonly from: string
      readonly to: string | null
      readonly limit: number
    }
  /** A lock's holder, fencing token and waiters. */
  | { readonly kind: 'lock'; readonly key: string }
  /** The head of a queue, without removing it. */
  | { readonly kind: 'peek'; readonly key: string }
  | { readonly kind: 'length'; readonly key: string }
  /** A counter's value, 0 by default. */
  | { readonly kind: 'count'; readonly key: string }
  /** The open sessions in the order of their last use, the oldest first. */
  | { readonly kind: 'sessions' }
  /** The session clock, rounded down. It counts uses and ends of sessions; see the command `once`. */
  | { readonly kind: 'place' }
  /** The elements of a set in the order of their bytes. */
  | { readonly kind: 'elements'; readonly key: string }
  /**
   * A key's versions, with their writers and the causal context that replaces them. A cluster with totally ordered
   * writes treats it as `get`.
   */
  | { readonly kind: 'versions'; readonly key: string }
  /**
   * The conflicts known to the receiving member, for keys with `prefix`: at most `limit` open and `limit` settled ones.
   */
  | { readonly kind: 'conflicts'; readonly prefix: string; readonly limit: number }

/** These codes are part of the wire and disk formats. */
const CODES = {
  get: 1,
  list: 2,
  scan: 3,
  lock: 4,
  peek: 5,
  length: 6,
  count: 7,
  sessions: 8,
  place: 9,
  elements: 10,
  versions: 11,
  conflicts: 12,
} as const

export function encodeQuery(query: Query): Uint8Array {
  const writer = new ByteWriter().byte(CODES[query.kind])
  switch (query.kind) {
    case 'list':
      return writer.text(query.from).varint(query.limit).bytes
    case 'scan':
      return writeOptionalText(writer.text(query.prefix).text(query.from), query.to).varint(query.limit).bytes
    case 'sessions':
    case 'place':
      return writer.bytes
    case 'conflicts':
      return writer.text(query.prefix).varint(query.limit).bytes
    case 'get':
    case 'elements':
    case 'versions':
    case 'lock':
    case 'peek':
    case 'length':
    case 'count':
      return writer.sized(keyBytes(query.key)).bytes
    default:
      return unreachable(query)
  }
}

/** Returns null if the bytes are malformed. */
export const decodeQuery = (bytes: Uint8Array): Query | null => readWhole(bytes, readQuery)

function readQuery(reader: ByteReader): Query | null {
  switch (reader.byte()) {
    case CODES.get:
      return { kind: 'get', key: readKey(reader) }
    case CODES.list:
      return { kind: 'list', from: reader.text(), limit: reader.varint() }
    case CODES.scan:
      return {
        kind: 'scan',
        prefix: reader.text(),
        from: reader.text(),
        to: readOptionalText(reader),
        limit: reader.varint(),
      }
    case CODES.lock:
      return { kind: 'lock', key: readKey(reader) }
    case CODES.peek:
      return { kind: 'peek', key: readKey(reader) }
    case CODES.length:
      return { kind: 'length', key: readKey(reader) }
    case CODES.count:
      return { kind: 'count', key: readKey(reader) }
    case CODES.sessions:
      return { kind: 'sessions' }
    case CODES.place:
      return { kind: 'place' }
    case CODES.elements:
      return { kind: 'elements', key: readKey(reader) }
    case CODES.versions:
      return { kind: 'versions', key: readKey(reader) }
    case CODES.conflicts:
      return { kind: 'conflicts', prefix: reader.text(), limit: reader.varint() }
    default:
      return null
  }
}
