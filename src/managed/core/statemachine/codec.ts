/**
 * What the forms of commands, queries, replies and snapshots share: keys, values that may be missing, signed integers.
 */
import { assert, utf8Encode, type ByteReader, type ByteWriter } from '#core/base'

export const KEY_BYTES_MAX = 1024
/** Of the length that stands before a key. */
const KEY_HEAD_BYTES_MAX = 2

/** Throws on a key that is empty or too long: that is the caller's to check. */
export function keyBytes(key: string): Uint8Array {
  const bytes = utf8Encode(key)
  assert(bytes.length > 0 && bytes.length <= KEY_BYTES_MAX, `a key has 1 to ${KEY_BYTES_MAX} bytes`)
  return bytes
}

export function readKey(reader: ByteReader): string {
  const from = reader.at
  const key = reader.text()
  if (key === '' || reader.at - from > KEY_BYTES_MAX + KEY_HEAD_BYTES_MAX) reader.fail()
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
  // One form for zero.
  if (isNegative && magnitude === 0) reader.fail()
  return isNegative ? -magnitude : magnitude
}
