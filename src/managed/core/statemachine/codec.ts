/** Encoding helpers for commands, queries, replies and snapshots: keys, optional values and signed integers. */
import { assert, utf8Encode, type ByteReader, type ByteWriter } from '#core/base'

export const KEY_BYTES_MAX = 1024
/** The size of a key's length prefix. */
const KEY_PREFIX_BYTES_MAX = 2

/** Throws if the key is empty or too long. Callers must validate it first. */
export function keyBytes(key: string): Uint8Array {
  const bytes = utf8Encode(key)
  assert(bytes.length > 0 && bytes.length <= KEY_BYTES_MAX, `a key has 1 to ${KEY_BYTES_MAX} bytes`)
  return bytes
}

export function readKey(reader: ByteReader): string {
  const from = reader.at
  const key = reader.text()
  if (key === '' || reader.at - from > KEY_BYTES_MAX + KEY_PREFIX_BYTES_MAX) reader.fail()
  return key
}

export const writeOptional = (writer: ByteWriter, bytes: Uint8Array | null): ByteWriter =>
  bytes === null ? writer.byte(0) : writer.byte(1).sized(bytes)

export const readOptional = (reader: ByteReader): Uint8Array | null => (reader.flag() ? reader.sized() : null)

export const writeOptionalText = (writer: ByteWriter, text: string | null): ByteWriter =>
  text === null ? writer.byte(0) : writer.byte(1).text(text)

export const readOptionalText = (reader: ByteReader): string | null => (reader.flag() ? reader.text() : null)

/** A safe integer: its sign, then its magnitude. */
export function writeInteger(writer: ByteWriter, value: number): ByteWriter {
  assert(Number.isSafeInteger(value), 'an integer is within the safe ones')
  return writer.byte(value < 0 ? 1 : 0).varint(Math.abs(value))
}

export function readInteger(reader: ByteReader): number {
  const isNegative = reader.flag()
  const magnitude = reader.varint()
  // Reject negative zero, so that the encoding is canonical.
  if (isNegative && magnitude === 0) reader.fail()
  return isNegative ? -magnitude : magnitude
}
