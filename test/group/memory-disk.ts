/** In-memory storage for tests. Writes become durable on `sync`, and a crash loses the unsynced ones. */
import { assert, fail, ok, present, type Result } from '#core/base'
import type { LogRecord, RecordLocation, RecoveredRecord, Storage, StorageFailureCode } from '#managed/runtime/ports'

interface Write {
  readonly end: RecordLocation
  readonly done: (result: Result<undefined, StorageFailureCode>) => void
}

export class MemoryDisk implements Storage {
  readonly #recordsPerSegment: number
  /** #records[i] has the location #first + i. */
  #records: LogRecord[] = []
  #first: RecordLocation = 0
  /** Records before this location are durable. */
  #durable: RecordLocation = 0
  #writes: Write[] = []
  /** While set, `sync` fails the pending writes. */
  isBroken = false

  /** Space is freed in whole segments, as in the real write-ahead log. */
  constructor(recordsPerSegment = 1) {
    this.#recordsPerSegment = recordsPerSegment
  }

  append(records: readonly LogRecord[], done: Write['done']): readonly RecordLocation[] {
    const from = this.#end
    // Copy the payloads: a disk shares no memory with the process.
    for (const record of records) this.#records.push({ type: record.type, payload: record.payload.slice() })
    this.#writes.push({ end: this.#end, done })
    return records.map((_, i) => from + i)
  }

  read(location: RecordLocation): LogRecord {
    return present(this.#records[location - this.#first], 'a location is of a record that was not given back')
  }

  release(location: RecordLocation): void {
    assert(location <= this.#durable, 'what is needed from here on is durable')
    const first = location - (location % this.#recordsPerSegment)
    if (first <= this.#first) return
    this.#records = this.#records.slice(first - this.#first)
    this.#first = first
  }

  bytesUsed(): number {
    return this.#records.reduce((sum, record) => sum + record.payload.length, 0)
  }

  get #end(): RecordLocation {
    return this.#first + this.#records.length
  }

  get pendingWrites(): number {
    return this.#writes.length
  }

  get unsyncedRecords(): number {
    return this.#end - this.#durable
  }

  isDurable(location: RecordLocation): boolean {
    return location < this.#durable
  }

  /** All records, durable or not. */
  records(): RecoveredRecord[] {
    return this.#records.map((record, i) => ({ ...record, location: this.#first + i }))
  }

  /** Makes the oldest `writes` durable; by default all. */
  sync(writes = this.#writes.length): void {
    const done = this.#writes.splice(0, writes)
    if (this.isBroken) {
      for (const write of done) write.done(fail('disk-failed', 'The disk failed.'))
      return
    }
    this.#durable = done.at(-1)?.end ?? this.#durable
    for (const write of done) write.done(ok())
  }

  /** Simulates a crash. Only the first `surviving` unsynced records stay on disk. */
  crash(surviving = 0): RecoveredRecord[] {
    this.#records.length = Math.min(this.#records.length, this.#durable - this.#first + surviving)
    this.#durable = this.#end
    this.#writes = []
    return this.records()
  }
}
