/**
 * A record on disk, aligned to 8 bytes:
 *
 *     crc32 u32 | payload length u32 | batch u48 | type u8 | flags u8 | payload | zeros
 *
 * All integers are little endian. The CRC covers everything after it, and is seeded with the record's segment and
 * offset, so stale or misplaced bytes never pass. A batch is the records of one flush. Batch n+1 is written only once
 * batch n is durable, which distinguishes a torn tail from corruption.
 */
import type { Disk } from '../ports'
import { WAL_LIMITS } from './limits'

export const RECORD_HEADER_BYTES = 16
const ALIGNMENT = 8
const TWO_32 = 2 ** 32
/** The last record of its batch. */
export const FLAG_END = 1
/** The last record of its segment: another segment follows. It has no payload. */
export const FLAG_SEAL = 2

type Crc32 = Disk['crc32']

export interface RecordHeader {
  readonly length: number
  readonly batch: number
  readonly type: number
  readonly flags: number
}

export const recordBytes = (payloadBytes: number): number =>
  (RECORD_HEADER_BYTES + payloadBytes + ALIGNMENT - 1) & ~(ALIGNMENT - 1)

/** Seeds are unique within a segment. The multiplier is that of Fibonacci hashing. */
const seedOf = (segment: number, offset: number): number => (Math.imul(segment, 0x9e3779b1) ^ offset) >>> 0

const wordAt = (bytes: Uint8Array, at: number): number =>
  ((bytes[at] as number) |
    ((bytes[at + 1] as number) << 8) |
    ((bytes[at + 2] as number) << 16) |
    ((bytes[at + 3] as number) << 24)) >>>
  0

function setWord(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value
  bytes[at + 1] = value >>> 8
  bytes[at + 2] = value >>> 16
  bytes[at + 3] = value >>> 24
}

export const lengthAt = (bytes: Uint8Array, at: number): number => wordAt(bytes, at + 4)

export function writeHeader(bytes: Uint8Array, at: number, { length, batch, type, flags }: RecordHeader): void {
  setWord(bytes, at + 4, length)
  setWord(bytes, at + 8, batch)
  const high = Math.floor(batch / TWO_32)
  bytes[at + 12] = high
  bytes[at + 13] = high >>> 8
  bytes[at + 14] = type
  bytes[at + 15] = flags
}

/** Checksums the record at `at` in memory, which will be written at `offset` of `segment`. */
export function writeChecksum(crc32: Crc32, bytes: Uint8Array, at: number, segment: number, offset: number): void {
  setWord(
    bytes,
    at,
    crc32(bytes.subarray(at + 4, at + RECORD_HEADER_BYTES + lengthAt(bytes, at)), seedOf(segment, offset)),
  )
}

/** Returns the header at `at` if the record is complete and valid; otherwise undefined. */
export function readRecord(
  crc32: Crc32,
  bytes: Uint8Array,
  at: number,
  segment: number,
  offset = at,
): RecordHeader | undefined {
  if (at + RECORD_HEADER_BYTES > bytes.length) return undefined
  const length = lengthAt(bytes, at)
  const batch = wordAt(bytes, at + 8) + ((bytes[at + 12] as number) | ((bytes[at + 13] as number) << 8)) * TWO_32
  const flags = bytes[at + 15] as number
  if (batch === 0 || flags > (FLAG_END | FLAG_SEAL) || length > WAL_LIMITS.recordBytesMax) return undefined
  if (at + RECORD_HEADER_BYTES + length > bytes.length) return undefined
  const expected = crc32(bytes.subarray(at + 4, at + RECORD_HEADER_BYTES + length), seedOf(segment, offset))
  if (expected !== wordAt(bytes, at)) return undefined
  return { length, batch, type: bytes[at + 14] as number, flags }
}
