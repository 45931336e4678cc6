/**
 * A member's log with its disk writes: batches what must be persisted, and advances the durable index as writes
 * complete.
 */
import { present } from '#core/base'
import { EntryLog, splitIntoBatches, type RecordMark } from '../../log'
import type { Persist } from '../../machine'
import type { Configuration } from './configuration'
import { encodeRecord, type DiskRecord } from './records'

export interface Write {
  /** The log is durable up to here once this write completes. A later truncation lowers it. */
  index: number
  readonly configuration: Configuration | null
  readonly startedAtTick: number
  /** The first index of each entries record, so that entries can later be found on disk. */
  readonly marks: readonly RecordMark[]
}

export class Journal extends EntryLog {
  /** The writes in flight, oldest first. */
  readonly writes: Write[] = []
  #configuration: Configuration | null = null
  #isTruncated = false
  /**
   * The commit index on disk. It is only a hint, which saves work after a restart and exposes a member that lost data.
   */
  #hint = { index: this.committed, atTick: 0, isDue: false }

  get hasToWrite(): boolean {
    return this.hasUnpersisted || this.#isTruncated || this.#hint.isDue || this.#configuration !== null
  }

  /** Schedules a write of just the commit index, if no write has included it since `tick`. */
  hintIfIdleSince(tick: number): void {
    this.#hint.isDue = this.#hint.index < this.committed && this.#hint.atTick < tick
  }

  storeConfiguration(configuration: Configuration): void {
    this.#configuration = configuration
  }

  override truncate(from: number): void {
    if (from > this.lastIndex) return
    super.truncate(from)
    this.#isTruncated = true
    for (const write of this.writes) write.index = Math.min(write.index, this.lastIndex)
  }

  /**
   * Starts a write of all that is pending; null if nothing is. Entries are split into records of at most
   * `recordBytesMax`, a `cut` record persists a truncation, and the commit index is included at most once per tick.
   */
  takeWrite(tick: number, recordBytesMax: number): Persist | null {
    if (!this.hasToWrite) return null
    const configuration = this.#configuration
    const records = splitIntoBatches(this.takeUnpersisted(), recordBytesMax).map((entries): DiskRecord => ({
      kind: 'entries',
      index: present(entries[0], 'a batch of entries is not empty').index,
      entries,
    }))
    const marks = records.filter((record) => record.kind === 'entries')
    if (this.#isTruncated) records.push({ kind: 'cut', index: this.lastIndex })
    if (configuration !== null) records.push({ kind: 'configuration', configuration })
    if (tick > this.#hint.atTick) {
      records.push({ kind: 'committed', index: this.committed })
      this.#hint = { index: this.committed, atTick: tick, isDue: false }
    }
    this.#configuration = null
    this.#isTruncated = false
    const write: Write = { index: this.lastIndex, configuration, startedAtTick: tick, marks }
    this.writes.push(write)
    return { records: records.map(encodeRecord), thenSend: [], completion: write }
  }

  /** Completes the oldest write. Returns the configuration that it made durable, or null. */
  written(): Configuration | null {
    const { index, configuration } = present(this.writes.shift(), 'a completed write was in flight')
    this.persistedTo(index, this.term(index) ?? 0)
    return configuration
  }
}
