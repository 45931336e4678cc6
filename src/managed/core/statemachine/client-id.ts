/**
 * The three representations of a client id: 16 hexadecimal digits in the API, eight bytes on the wire, and a "packed"
 * string of four UTF-16 code units in the state machine. The last is a map key that avoids hexadecimal formatting for
 * each command.
 */
import { fromHex, toHex, type ByteReader, type ByteWriter } from '#core/base'

export const CLIENT_ID_BYTES = 8
const CLIENT_ID = /^[0-9a-f]{16}$/

export const isClientId = (text: string): boolean => CLIENT_ID.test(text)

export const writeClientId = (writer: ByteWriter, clientId: string): ByteWriter =>
  writer.raw(fromHex(clientId.padEnd(2 * CLIENT_ID_BYTES, '0')))

export function readClientId(reader: ByteReader): string {
  return unpackClientId(readPackedClientId(reader))
}

export function writePackedClientId(writer: ByteWriter, packed: string): void {
  for (let i = 0; i < 4; i++) writer.byte(packed.charCodeAt(i) >> 8).byte(packed.charCodeAt(i) & 0xff)
}

/** If too few bytes are left, it fails the reader and returns zeros. */
export function readPackedClientId(reader: ByteReader): string {
  const { bytes, at } = reader
  if (reader.left < CLIENT_ID_BYTES) {
    reader.fail()
    return '\0\0\0\0'
  }
  reader.at += CLIENT_ID_BYTES
  const unit = (from: number): number => ((bytes[from] as number) << 8) | (bytes[from + 1] as number)
  return String.fromCharCode(unit(at), unit(at + 2), unit(at + 4), unit(at + 6))
}

export function unpackClientId(packed: string): string {
  const bytes = new Uint8Array(CLIENT_ID_BYTES)
  for (let i = 0; i < CLIENT_ID_BYTES; i++) bytes[i] = packed.charCodeAt(i >> 1) >> (i % 2 === 0 ? 8 : 0)
  return toHex(bytes)
}
