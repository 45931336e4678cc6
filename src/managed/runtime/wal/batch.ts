import { present } from '#core/base'
import type { Disk, LogRecord, Storage } from '../ports'
import { FLAG_END, FLAG_SEAL, lengthAt, RECORD_HEADER_BYTES, recordBytes, writeChecksum, writeHeader } from './record'

type Done = Parameters<Storage['append']>[1]

/** The records of one flush (group commit), encoded in memory exactly as they will be in the segment. */
export class Batch {
  readonly segment: number
  /** Its offset in the segment. */
  readonly start: number
  readonly number: number
  /** The callbacks of the appends in this batch. */
  readonly done: Done[] = []
  records = 0
  bytes = 0
  /** It is the last batch of its segment. */
  sealed = false
  /** The buffer, which is reused once the batch is durable. */
  memory: Uint8Array
  private readonly crc32: Disk['crc32']
  /** The offset of the last record. Its checksum is deferred until it is known whether it gets `FLAG_END`. */
  private last = -1

  constructor(segment: number, start: number, number: number, memory: Uint8Array, crc32: Disk['crc32']) {
    this.segment = segment
    this.start = start
    this.number = number
    this.memory = memory
    this.crc32 = crc32
  }

  /** Adds a record after the others; returns its offset in the segment. */
  add(record: LogRecord): number {
    return this.appendRecord(record.type, 0, record.payload)
  }

  /** Ends the segment: nothing may be added to the batch after this. */
  seal(): void {
    this.appendRecord(0, FLAG_SEAL, undefined)
    this.sealed = true
  }

  /** Ends the batch; returns the bytes to write at `start`. */
  close(): Uint8Array {
    if (this.last >= 0) this.finish(FLAG_END)
    this.last = -1
    return this.memory.subarray(0, this.bytes)
  }

  read(offset: number): LogRecord {
    const at = offset - this.start
    const from = at + RECORD_HEADER_BYTES
    return {
      type: present(this.memory[at + 14], 'the record lies in the batch'),
      payload: this.memory.slice(from, from + lengthAt(this.memory, at)),
    }
  }

  private appendRecord(type: number, flags: number, payload: Uint8Array | undefined): number {
    if (this.last >= 0) this.finish(0)
    const length = payload === undefined ? 0 : payload.length
    const size = recordBytes(length)
    this.reserve(this.bytes + size)
    const at = this.bytes
    writeHeader(this.memory, at, { length, batch: this.number, type, flags })
    if (payload !== undefined) this.memory.set(payload, at + RECORD_HEADER_BYTES)
    this.memory.fill(0, at + RECORD_HEADER_BYTES + length, at + size)
    this.last = at
    this.bytes += size
    this.records += 1
    return this.start + at
  }

  /** Adds `flag` to the last record, and checksums it. Byte 15 of a header holds the flags, and byte 14 the type. */
  private finish(flag: number): void {
    const at = this.last
    this.memory[at + 15] = present(this.memory[at + 15], 'the record lies in the batch') | flag
    writeChecksum(this.crc32, this.memory, at, this.segment, this.start + at)
  }

  private reserve(bytes: number): void {
    if (bytes <= this.memory.length) return
    const larger = new Uint8Array(Math.max(bytes, this.memory.length * 2))
    larger.set(this.memory.subarray(0, this.bytes))
    this.memory = larger
  }
}
