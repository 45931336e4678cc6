/**
 * Segment files. `segment-000000001.log` begins with a header of 32 bytes; the rest is records, then zeros up to the
 * length the header states. A file with a segment's name is always whole, so one that is shorter was damaged.
 * The header, with little endian integers:
 *
 *     "QRTWAL01" | sequence u48 | 0 0 | bytes u32 | log id (8 bytes) | crc32 u32
 */
import { toHex, utf8Decode, utf8Encode } from '#core/base'
import type { Disk, DiskFile, RecordLocation } from '../ports'
import { WAL_LIMITS } from './limits'

export const SEGMENT_HEADER_BYTES = 32
const MAGIC = 'QRTWAL01'
const NAME = /^segment-(\d{9})\.log$/

/** Segments are at most 1 GiB long, so a location stays a safe integer up to segment 2^21. */
const SEGMENT_STRIDE = 2 ** 32
export const locationOf = (segment: number, offset: number): RecordLocation => segment * SEGMENT_STRIDE + offset
export const segmentOf = (location: RecordLocation): number => Math.floor(location / SEGMENT_STRIDE)
export const offsetOf = (location: RecordLocation): number => location % SEGMENT_STRIDE

/** 16 random hex digits that identify a log. A rebuilt node gets a new id. */
export type LogId = string

export const logIdBytes = (log: LogId): Uint8Array =>
  Uint8Array.from({ length: 8 }, (_, i) => Number.parseInt(log.slice(2 * i, 2 * i + 2), 16))

export const segmentName = (sequence: number): string => `segment-${String(sequence).padStart(9, '0')}.log`

/** The files of segments, by their sequences. */
export type Segments = Map<number, DiskFile>

/** Sequences of the segments on the disk, ascending. */
export const listSegments = (disk: Disk): number[] =>
  disk
    .list()
    .flatMap((name) => NAME.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b)

export function segmentHeader(disk: Disk, sequence: number, bytes: number, log: LogId): Uint8Array {
  const header = new Uint8Array(SEGMENT_HEADER_BYTES)
  const view = new DataView(header.buffer)
  header.set(utf8Encode(MAGIC))
  view.setUint32(8, sequence, true)
  view.setUint32(16, bytes, true)
  header.set(logIdBytes(log), 20)
  view.setUint32(28, disk.crc32(header.subarray(0, 28)), true)
  return header
}

/** What the header states, or undefined if this is not the header of segment `sequence`. */
export function parseSegmentHeader(
  disk: Disk,
  file: Uint8Array,
  sequence: number,
): { readonly bytes: number; readonly log: LogId } | undefined {
  if (file.length < SEGMENT_HEADER_BYTES || utf8Decode(file.subarray(0, 8)) !== MAGIC) return undefined
  const view = new DataView(file.buffer, file.byteOffset)
  if (view.getUint32(28, true) !== disk.crc32(file.subarray(0, 28)) || view.getUint32(8, true) !== sequence)
    return undefined
  const bytes = view.getUint32(16, true)
  return bytes >= WAL_LIMITS.segmentBytesMin && bytes <= WAL_LIMITS.segmentBytesMax
    ? { bytes, log: toHex(file.subarray(20, 28)) }
    : undefined
}
