/** Blobs with their own checksum: SQLite does not notice a bit that flips inside one. CRC-32 as in IEEE 802.3. */
import zlib from 'node:zlib'
import { crc32 } from '../../../core/base'

/** Node's own is many times faster; runtimes before 20.15 have none. */
const checksum: (bytes: Uint8Array) => number = typeof zlib.crc32 === 'function' ? (bytes) => zlib.crc32(bytes) : crc32

export function seal(bytes: Uint8Array): Buffer {
  const sealed = Buffer.allocUnsafe(bytes.length + 4)
  sealed.writeUInt32LE(checksum(bytes), 0)
  sealed.set(bytes, 4)
  return sealed
}

/** null: not what was sealed. */
export function unseal(sealed: unknown): Uint8Array | null {
  if (!(sealed instanceof Uint8Array) || sealed.length < 4) return null
  const bytes = sealed.subarray(4)
  return Buffer.from(sealed.buffer, sealed.byteOffset, 4).readUInt32LE(0) === checksum(bytes) ? bytes : null
}

const UNPACKED_BYTES_MAX = 64 * 1024 * 1024

/** With its usual settings zlib clears 256 KiB for each call, which takes longer than packing a short record. */
const SHORT = { bytesMax: 2_048, options: { level: 1, windowBits: 11, memLevel: 4, chunkSize: 1_024 } } as const

/** Compresses quickly. zlib's own checksum guards the result. */
export const pack = (bytes: Uint8Array | string): Buffer =>
  zlib.deflateSync(bytes, bytes.length <= SHORT.bytesMax ? SHORT.options : { level: 1 })

/** null: not what was packed. */
export function unpack(packed: Uint8Array): Buffer | null {
  try {
    return zlib.inflateSync(packed, { maxOutputLength: UNPACKED_BYTES_MAX })
  } catch {
    return null
  }
}
