/**
 * Checksums and compression for blobs. SQLite does not detect a flipped bit inside a blob. The checksum is CRC-32 (IEEE
 * 802.3).
 */
import zlib from 'node:zlib'

export function addChecksum(bytes: Uint8Array): Buffer {
  const blob = Buffer.allocUnsafe(bytes.length + 4)
  blob.writeUInt32LE(zlib.crc32(bytes), 0)
  blob.set(bytes, 4)
  return blob
}

/** Returns the payload, or null if the checksum does not match. */
export function verifyChecksum(blob: unknown): Uint8Array | null {
  if (!(blob instanceof Uint8Array) || blob.length < 4) return null
  const bytes = blob.subarray(4)
  return Buffer.from(blob.buffer, blob.byteOffset, 4).readUInt32LE(0) === zlib.crc32(bytes) ? bytes : null
}

const DECOMPRESSED_BYTES_MAX = 64 * 1024 * 1024

/** With default settings zlib clears 256 KiB per call, which takes longer than compressing a short record. */
const SHORT = { bytesMax: 2_048, options: { level: 1, windowBits: 11, memLevel: 4, chunkSize: 1_024 } } as const

/** By default, it compresses at the fastest level. zlib's checksum protects the result. */
export const compress = (bytes: Uint8Array | string, level = 1): Buffer =>
  zlib.deflateSync(bytes, bytes.length <= SHORT.bytesMax ? SHORT.options : { level })

/** Returns null if the data is corrupt. */
export function decompress(compressed: Uint8Array): Buffer | null {
  try {
    return zlib.inflateSync(compressed, { maxOutputLength: DECOMPRESSED_BYTES_MAX })
  } catch {
    return null
  }
}
