/**
 * Scans every segment at start, and distinguishes a torn tail from corruption. A batch is written only once the
 * previous one is durable. So if a bad record is followed only by valid records of its own batch (the pages of one
 * write reach the disk in any order), the write was torn and never acknowledged. A valid record of a later batch proves
 * that the bad one had been durable, which is corruption. See Alagappan et al., "Protocol-Aware Recovery for
 * Consensus-Based Storage", FAST 2018. The last batch has no successor, so the durability mark decides (mark.ts).
 *
 * The durability mark is a separate file that records how far the log is durable, so that truncation is detected. The
 * origin is the log's first segment after compaction; earlier ones are released. A seal record ends a full segment.
 * Each batch is written by one flush.
 */
import { assert, ok, present, t, type Result, type Translations } from '#core/base'
import type { Disk, RecoveredRecord } from '../ports'
import { corrupt } from './failures'
import { FLAG_END, FLAG_SEAL, RECORD_HEADER_BYTES, readRecord, recordBytes } from './record'
import { readMark } from './mark'
import { FIRST_ORIGIN, readOrigin, type Origin } from './origin'
import { listSegments, locationOf, parseSegmentHeader, SEGMENT_HEADER_BYTES, segmentName, type LogId } from './segment'

export interface Recovered {
  /** The number of valid records, which `readRecords` yields. */
  readonly records: number
  readonly origin: Origin
  /** From the origin on, without a gap. */
  readonly segments: readonly number[]
  /** Segments before the origin that are still there. */
  readonly released: readonly number[]
  /** The number of the first batch in each segment that holds one. */
  readonly firstBatches: ReadonlyMap<number, number>
  /** Where the next record goes; null if there is no segment yet. */
  readonly tail: { readonly segment: number; readonly offset: number; readonly nextBatch: number } | null
  /**
   * The valid bytes of the last batch. They may not be durable: after a failed fsync, the page cache still returns
   * them.
   */
  readonly lastFlush: { readonly segment: number; readonly from: number; readonly data: Uint8Array } | null
  /** Bytes of an unfinished last batch that were found and are to be zeroed. */
  readonly torn: { readonly from: number; readonly to: number } | null
}

interface Scan {
  records: number
  batch: number
  /** Where in its segment the last flush begins. */
  from: number
  /** The last record read ended its batch. */
  ended: boolean
}

interface SegmentEnd {
  readonly offset: number
  readonly sealed: boolean
  /** The end of the last byte that is not zero, if it lies after `offset`. */
  readonly dirtyTo: number
}

/** `log` is undefined if the log has no id or mark yet. `onProgress` is called after each segment. */
export function recover(disk: Disk, log: LogId | undefined, onProgress?: () => void): Result<Recovered, 'corrupt'> {
  const storedOrigin = readOrigin(disk)
  if (!storedOrigin.ok) return storedOrigin
  const origin = storedOrigin.value
  const listed = listSegments(disk)
  const segments = listed.filter((sequence) => sequence >= origin.segment)
  const scan: Scan = { records: 0, batch: origin.batch - 1, from: 0, ended: true }
  const firstBatches = new Map<number, number>()
  let tail: Recovered['tail'] = null
  let lastFlush: Recovered['lastFlush'] = null
  let torn: Recovered['torn'] = null
  let sealed = true
  for (const [index, sequence] of segments.entries()) {
    const name = segmentName(sequence)
    if (sequence !== origin.segment + index)
      return corrupt(segmentName(origin.segment + index), t`a segment is missing`)
    const file = present(disk.read(name), 'a file that is listed is there')
    const header = parseSegmentHeader(disk, file, sequence)
    if (header === undefined) return corrupt(name, t`the header of a segment is not readable`)
    if (log !== undefined && header.log !== log) return corrupt(name, t`a segment belongs to another log`)
    if (file.length !== header.bytes)
      return corrupt(name, t`a segment has ${file.length} bytes instead of ${header.bytes}`)
    if (!sealed) {
      // Preallocated and unused. A record in it would mean that the end of the previous segment was lost.
      if (nonZeroEnd(file, SEGMENT_HEADER_BYTES) === SEGMENT_HEADER_BYTES) continue
      return corrupt(segmentName(sequence - 1), t`the end of a segment is missing, and a later segment holds records`)
    }
    // Every segment begins with a new batch.
    firstBatches.set(sequence, scan.batch + 1)
    const end = scanSegment(disk, file, sequence, scan)
    if (!('sealed' in end)) return corrupt(name, end)
    sealed = end.sealed
    if (end.offset > SEGMENT_HEADER_BYTES)
      lastFlush = { segment: sequence, from: scan.from, data: file.subarray(scan.from, end.offset) }
    tail = { segment: sequence, offset: end.offset, nextBatch: scan.ended ? scan.batch + 1 : scan.batch }
    torn = end.dirtyTo > end.offset ? { from: end.offset, to: end.dirtyTo } : null
    onProgress?.()
  }
  const isNew = log === undefined && segments.length === 0 && origin.segment === FIRST_ORIGIN.segment
  if (sealed && !isNew) return corrupt(segmentName(origin.segment + segments.length), t`the last segment is missing`)
  if (log !== undefined && tail !== null) {
    const mark = readMark(disk, log)
    if (!mark.ok) return mark
    if (mark.value > locationOf(tail.segment, tail.offset))
      return corrupt(segmentName(tail.segment), t`what follows byte ${tail.offset} was on the disk and is not valid`)
  }
  const released = listed.filter((sequence) => sequence < origin.segment)
  return ok({ records: scan.records, origin, segments, released, firstBatches, tail, lastFlush, torn })
}

/**
 * Yields the records that `recover` validated, one segment at a time, since a log may be larger than memory. Payloads
 * are views, so retaining one retains its whole segment.
 */
export function* readRecords(disk: Disk, found: Recovered): Generator<RecoveredRecord> {
  let left = found.records
  for (const sequence of found.segments) {
    if (left === 0) return
    const file = present(disk.read(segmentName(sequence)), 'a segment that was found is still there')
    for (let offset = SEGMENT_HEADER_BYTES; left > 0;) {
      const header = readRecord(disk.crc32, file, offset, sequence)
      if (header === undefined || (header.flags & FLAG_SEAL) !== 0) break
      const start = offset + RECORD_HEADER_BYTES
      yield {
        type: header.type,
        payload: file.subarray(start, start + header.length),
        location: locationOf(sequence, offset),
      }
      left -= 1
      offset += recordBytes(header.length)
    }
  }
  assert(left === 0, 'the records that were found are still there')
}

/** Scans up to the last valid record. A text describes corruption. */
function scanSegment(disk: Disk, file: Uint8Array, sequence: number, scan: Scan): SegmentEnd | Translations {
  let offset = SEGMENT_HEADER_BYTES
  for (;;) {
    const header = readRecord(disk.crc32, file, offset, sequence)
    const continues = header !== undefined && header.batch === (scan.ended ? scan.batch + 1 : scan.batch)
    if (header === undefined || !continues) break
    const next = offset + recordBytes(header.length)
    if (header.batch !== scan.batch) scan.from = offset
    scan.batch = header.batch
    scan.ended = (header.flags & FLAG_END) !== 0
    if ((header.flags & FLAG_SEAL) !== 0) {
      if (nonZeroEnd(file, next) > next) return t`bytes follow the end of the segment, from ${next}`
      return { offset: next, sealed: true, dirtyTo: 0 }
    }
    scan.records += 1
    offset = next
  }
  const dirtyTo = nonZeroEnd(file, offset)
  const expectedBatch = scan.ended ? scan.batch + 1 : scan.batch
  const laterBatchOffset = firstLaterBatch(disk, file, sequence, offset, dirtyTo, expectedBatch)
  if (laterBatchOffset !== undefined)
    return t`the record at ${offset} is not valid, but a later flush at ${laterBatchOffset} is`
  return { offset, sealed: false, dirtyTo }
}

/** Where the first valid record of a flush after `batch` lies, or undefined. Records are aligned to 8 bytes. */
function firstLaterBatch(
  disk: Disk,
  file: Uint8Array,
  sequence: number,
  from: number,
  to: number,
  batch: number,
): number | undefined {
  for (let offset = from; offset < to; offset += 8) {
    const header = readRecord(disk.crc32, file, offset, sequence)
    if (header !== undefined && header.batch > batch) return offset
  }
  return undefined
}

/** The offset after the last non-zero byte, or `from` if all are zero. */
function nonZeroEnd(file: Uint8Array, from: number): number {
  const view = new DataView(file.buffer, file.byteOffset, file.length)
  let end = file.length
  while (end - 4 >= from && view.getUint32(end - 4) === 0) end -= 4
  while (end > from && file[end - 1] === 0) end -= 1
  return end
}
