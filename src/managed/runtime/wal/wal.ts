/**
 * The write-ahead log, with group commit. Appends are encoded in memory immediately, and flushed at the end of the
 * event loop turn. During a flush, later appends collect in the next batch. One flush runs at a time, so batches become
 * durable in order.
 *
 * The log is a sequence of preallocated segment files. A seal record ends a full one. The durability mark is a separate
 * file that records how far the log is durable, so that truncation is detected.
 */
import { assert, present, t, TextError, type Failure, type Result, type Text } from '#core/base'
import type { Disk, LogRecord, RecordLocation, Storage, StorageFailureCode } from '../ports'
import { Batch } from './batch'
import { storageFailure } from './failures'
import { WAL_LIMITS } from './limits'
import type { Mark } from './mark'
import { Releases } from './releases'
import { lengthAt, readRecord, RECORD_HEADER_BYTES, recordBytes } from './record'
import { RecentSamples } from './samples'
import {
  locationOf,
  offsetOf,
  SEGMENT_HEADER_BYTES,
  segmentHeader,
  segmentName,
  segmentOf,
  type LogId,
  type Segments,
} from './segment'

type Outcome = Result<undefined, StorageFailureCode>

export interface WalOptions {
  readonly disk: Disk
  readonly log: LogId
  readonly mark: Mark
  /** All segments in order and without a gap; at least one. */
  readonly segments: Segments
  /** The number of the first batch in each segment that holds one. */
  readonly firstBatches: ReadonlyMap<number, number>
  /** Where the next record goes. */
  readonly tail: { readonly segment: number; readonly offset: number; readonly nextBatch: number }
  readonly segmentBytes: number
  /** Monotonic milliseconds, for statistics only. */
  readonly nowMs: () => number
}

export interface WalStatistics {
  readonly flushes: number
  readonly records: number
  readonly bytes: number
  /** The latency of write plus fdatasync, over recent flushes; null before the first. */
  readonly flushP50Ms: number | null
  readonly flushP99Ms: number | null
  /** Over the last flushes. */
  readonly recordsPerFlush: number | null
}

/** A durable record did not read back as it was written: the process must end. */
export class DamagedRead extends TextError {
  override readonly name = 'DamagedRead'
}

export class Wal implements Storage {
  private readonly options: WalOptions
  private readonly disk: Disk
  private readonly segments: Segments
  private lastSegment: number
  private tailSegment: number
  private tailOffset: number
  private nextBatch: number
  /** The batches that wait for a flush. The last one receives appends; the others are full. */
  private readonly waiting: Batch[] = []
  private flushing: Batch | null = null
  private flushBegunMs = 0
  private scheduled = false
  private isPreallocating = false
  /** Preallocating the next segment failed. That is not fatal while the current one has room. */
  private earlyFailed = false
  private failure: Failure<StorageFailureCode> | null = null
  /** The callback of `close`; null until that is called. */
  private closing: (() => void) | null = null
  /** Deletes compacted segments in the background. */
  private readonly releases: Releases
  private spareBuffers: Uint8Array[] = []
  private flushes = 0
  private recordsFlushed = 0
  private bytesFlushed = 0
  private readonly flushMs = new RecentSamples(WAL_LIMITS.flushSamplesKept)
  private readonly flushRecords = new RecentSamples(WAL_LIMITS.flushSamplesKept)

  constructor(options: WalOptions) {
    this.options = options
    this.disk = options.disk
    this.segments = options.segments
    this.lastSegment = Math.max(...options.segments.keys())
    this.tailSegment = options.tail.segment
    this.tailOffset = options.tail.offset
    this.nextBatch = options.tail.nextBatch
    this.releases = new Releases(options.disk, this.segments, options.firstBatches)
    if (this.tailOffset === SEGMENT_HEADER_BYTES) this.releases.segmentBegins(this.tailSegment, this.nextBatch)
  }

  append(records: readonly LogRecord[], done: (outcome: Outcome) => void): readonly RecordLocation[] {
    assert(this.closing === null, 'nothing is appended to a log that is closing')
    const failure = this.failure
    if (failure !== null) {
      this.disk.soon(() => {
        done({ ok: false, error: failure })
      })
      return records.map(() => 0)
    }
    const locations = new Array<RecordLocation>(records.length)
    for (let i = 0; i < records.length; i += 1)
      locations[i] = this.appendRecord(present(records[i], 'within the records'))
    this.currentBatch().done.push(done)
    this.schedule()
    return locations
  }

  read(location: RecordLocation): LogRecord {
    const sequence = segmentOf(location)
    const offset = offsetOf(location)
    const buffered =
      this.flushing !== null && contains(this.flushing, sequence, offset)
        ? this.flushing
        : this.waiting.find((batch) => contains(batch, sequence, offset))
    if (buffered) return buffered.read(offset)
    const file = present(this.segments.get(sequence), 'a location names a segment of this log')
    const length = lengthAt(file.read(offset, RECORD_HEADER_BYTES), 0)
    const bytes = length <= WAL_LIMITS.recordBytesMax ? file.read(offset, RECORD_HEADER_BYTES + length) : undefined
    const read = bytes && readRecord(this.disk.crc32, bytes, 0, sequence, offset)
    if (!read)
      throw new DamagedRead(
        t`The record at ${offset} of ${segmentName(sequence)} does not read back as it was written.`,
      )
    return { type: read.type, payload: bytes.subarray(RECORD_HEADER_BYTES) }
  }

  /** Removes whole segments before the one that holds `location`, once all that was written to them is durable. */
  release(location: RecordLocation): void {
    this.releases.releaseBefore(segmentOf(location))
    this.removeReleased()
  }

  private removeReleased(): void {
    if (this.failure !== null || this.closing !== null) return
    // Pending batches still need their segments.
    const inUse = this.flushing?.segment ?? this.waiting[0]?.segment ?? this.tailSegment
    this.releases.advance(Math.min(inUse, this.lastSegment), () => {
      this.removeReleased()
      this.finishIfIdle()
    })
  }

  bytesUsed(): number {
    let bytes = 0
    for (const segment of this.segments.values()) bytes += segment.bytes
    return bytes
  }

  /** Bytes of records, without preallocated space. */
  bytesInUse(): number {
    let bytes = this.tailOffset
    for (const [sequence, segment] of this.segments) if (sequence < this.tailSegment) bytes += segment.bytes
    return bytes
  }

  statistics(): WalStatistics {
    const [p50, p99] = this.flushMs.percentiles([0.5, 0.99])
    return {
      flushes: this.flushes,
      records: this.recordsFlushed,
      bytes: this.bytesFlushed,
      flushP50Ms: p50 ?? null,
      flushP99Ms: p99 ?? null,
      recordsPerFlush: this.flushRecords.mean(),
    }
  }

  /** How many flushes came after the first `flushes`, and how long they took. */
  flushesAfter(flushes: number): {
    readonly count: number
    readonly p50Ms: number | null
    readonly p99Ms: number | null
  } {
    const count = this.flushes - flushes
    const [p50Ms = null, p99Ms = null] = this.flushMs.percentiles([0.5, 0.99], count)
    return { count, p50Ms, p99Ms }
  }

  /** 0 if no flush is in flight. */
  flushingForMs(): number {
    return this.flushing === null ? 0 : this.options.nowMs() - this.flushBegunMs
  }

  /** Completes pending writes, closes the files and unlocks the directory. Appends are no longer accepted. */
  close(closed: () => void): void {
    assert(this.closing === null, 'a log is closed once')
    this.closing = closed
    this.finishIfIdle()
  }

  /**
   * Preallocates the next segment. It always follows the last existing one, since recovery treats a gap as corruption.
   */
  private preallocate(): void {
    const sequence = this.lastSegment + 1
    const early = !this.waitsFor(sequence)
    if (this.isPreallocating || this.failure !== null || sequence > this.tailSegment + 1) return
    // An early attempt that failed is not repeated with every flush: the next is made when the segment is needed.
    if (early && (this.closing !== null || this.earlyFailed)) return
    this.isPreallocating = true
    const { log, segmentBytes } = this.options
    this.disk.create(
      segmentName(sequence),
      segmentHeader(this.disk, sequence, segmentBytes, log),
      segmentBytes,
      (error, file) => {
        this.isPreallocating = false
        if (file) {
          this.segments.set(sequence, file)
          this.lastSegment = sequence
          this.earlyFailed = false
        } else if (early) this.earlyFailed = true
        else this.fail(error, t`preparing a log segment`)
        this.flush()
        this.finishIfIdle()
      },
    )
  }

  private appendRecord(record: LogRecord): RecordLocation {
    const bytes = recordBytes(record.payload.length)
    assert(bytes <= WAL_LIMITS.recordBytesMax && bytes <= this.recordBytesMax(), 'a record fits in a segment')
    let batch = this.currentBatch()
    const segmentBytes = this.segments.get(this.tailSegment)?.bytes ?? this.options.segmentBytes
    // Leave space for the seal, which is a bare header.
    if (this.tailOffset + bytes + RECORD_HEADER_BYTES > segmentBytes) {
      batch.seal()
      this.tailSegment += 1
      this.tailOffset = SEGMENT_HEADER_BYTES
      batch = this.openBatch()
      this.releases.segmentBegins(batch.segment, batch.number)
    } else if (batch.bytes >= WAL_LIMITS.batchBytesMax) {
      batch = this.openBatch()
    }
    const offset = batch.add(record)
    this.tailOffset = offset + bytes
    return locationOf(this.tailSegment, offset)
  }

  /** The largest record that fits a segment, including its header. */
  recordBytesMax(): number {
    return Math.min(WAL_LIMITS.recordBytesMax, this.options.segmentBytes - SEGMENT_HEADER_BYTES - RECORD_HEADER_BYTES)
  }

  private currentBatch(): Batch {
    return this.waiting.at(-1) ?? this.openBatch()
  }

  private openBatch(): Batch {
    const batch = new Batch(
      this.tailSegment,
      this.tailOffset,
      this.nextBatch,
      this.spareBuffers.pop() ?? new Uint8Array(WAL_LIMITS.batchBytesInitial),
      this.disk.crc32,
    )
    this.nextBatch += 1
    this.waiting.push(batch)
    return batch
  }

  private schedule(): void {
    if (this.scheduled || this.flushing !== null) return
    this.scheduled = true
    this.disk.soon(() => {
      this.scheduled = false
      this.flush()
    })
  }

  /** The next batch cannot be written while this segment is missing. */
  private waitsFor(sequence: number): boolean {
    const next = this.waiting[0]
    return next !== undefined && this.segmentNeeded(next) >= sequence
  }

  /**
   * The last segment that must exist before the batch is written. A sealing batch needs the next one too, since
   * recovery treats a sealed segment without a successor as corruption.
   */
  private segmentNeeded(batch: Batch): number {
    return batch.sealed ? batch.segment + 1 : batch.segment
  }

  /** Starts writing the next batch, unless a flush is in flight. Also runs automatically at the end of the turn. */
  flush(): void {
    const batch = this.waiting[0]
    if (batch === undefined || this.flushing !== null || this.failure !== null) return
    if (this.segmentNeeded(batch) > this.lastSegment) {
      this.preallocate()
      return
    }
    const segment = present(this.segments.get(batch.segment), 'segments up to the last are open')
    this.waiting.shift()
    if (batch.bytes === 0) {
      // An empty batch is never written, so its number is reused.
      this.nextBatch = batch.number
      for (const done of batch.done) done({ ok: true, value: undefined })
      this.finishIfIdle()
      return
    }
    this.flushing = batch
    const data = batch.close()
    this.flushBegunMs = this.options.nowMs()
    segment.writeDurably(data, batch.start, (error) => {
      this.flushing = null
      if (error !== null) {
        this.fail(error, t`writing the log`, batch)
        return
      }
      this.flushMs.add(this.options.nowMs() - this.flushBegunMs)
      try {
        // The mark must advance before the batch is acknowledged.
        this.options.mark.advance(locationOf(batch.segment, batch.start + data.length))
      } catch (markError) {
        this.fail(markError, t`writing the mark of the log`, batch)
        return
      }
      this.flushed(batch, data.length)
    })
  }

  private flushed(batch: Batch, bytes: number): void {
    this.flushes += 1
    this.recordsFlushed += batch.records
    this.bytesFlushed += bytes
    this.flushRecords.add(batch.records)
    if (batch.memory.length <= WAL_LIMITS.batchBytesMax && this.spareBuffers.length < 2)
      this.spareBuffers.push(batch.memory)
    for (const done of batch.done) done({ ok: true, value: undefined })
    const inUse = present(this.segments.get(batch.segment), 'a batch lies in a segment')
    if (batch.start + bytes > inUse.bytes * WAL_LIMITS.prepareAtShare) this.preallocate()
    // Flush the appends that arrived meanwhile without further delay.
    this.flush()
    if (this.releases.hasWork) this.removeReleased()
    this.finishIfIdle()
  }

  /** Fails the log permanently: the disk's contents are unknown, and a retried fdatasync may falsely succeed. */
  private fail(error: unknown, action: Text, batch?: Batch): void {
    if (this.failure !== null) return
    const failure = storageFailure(error, action)
    this.failure = failure
    const done = [...(batch?.done ?? []), ...this.waiting.flatMap((each) => each.done)]
    this.waiting.length = 0
    for (const each of done) each({ ok: false, error: failure })
    this.finishIfIdle()
  }

  private finishIfIdle(): void {
    const closed = this.closing
    if (closed === null || this.flushing !== null || this.isPreallocating || this.releases.isRunning) return
    if (this.waiting.length > 0 && this.failure === null) {
      this.schedule()
      return
    }
    this.closing = () => {
      /* closed already */
    }
    for (const segment of this.segments.values()) segment.close()
    this.segments.clear()
    this.options.mark.close(() => {
      this.disk.close(closed)
    })
  }
}

const contains = (batch: Batch, segment: number, offset: number): boolean =>
  batch.segment === segment && offset >= batch.start && offset < batch.start + batch.bytes
