/** The log of a member together with its writes: what is still to be written, and what a finished write proves. */
import { present } from '#core/base'
import { EntryLog, runsOf, type RecordMark } from '../../log'
import type { Persist } from '../../machine'
import type { Configuration } from './configuration'
import { encodeRecord, type Written } from './records'

export interface Write {
  /** The log is durable up to here after this write. A later cut lowers the index. */
  index: number
  readonly configuration: Configuration | null
  readonly startedAtTick: number
  readonly marks: readonly RecordMark[]
}

export class Journal extends EntryLog {
  /** The writes under way, oldest first. */
  readonly writes: Write[] = []
  #configuration: Configuration | null = null
  #isCut = false
  /**
   * The commit index on disk. It is only a hint: it saves work after a restart, and shows up a member that has lost
   * data.
   */
  #hint = { index: this.committed, atTick: 0, isDue: false }

  get hasToWrite(): boolean {
    return this.hasUnpersisted || this.#isCut || this.#hint.isDue || this.#configuration !== null
  }

  /** Has the commit index written by itself if no write has carried it since `tick`. */
  hintIfIdleSince(tick: number): void {
    this.#hint.isDue = this.#hint.index < this.committed && this.#hint.atTick < tick
  }

  keep(configuration: Configuration): void {
    this.#configuration = configuration
  }

  override truncate(from: number): void {
    if (from > this.lastIndex) return
    super.truncate(from)
    this.#isCut = true
    for (const write of this.writes) write.index = Math.min(write.index, this.lastIndex)
  }

  takeWrite(tick: number, recordBytesMax: number): Persist | null {
    if (!this.hasToWrite) return null
    const configuration = this.#configuration
    const all = runsOf(this.takeUnpersisted(), recordBytesMax).map((entries): Written => ({
      kind: 'entries',
      index: present(entries[0], 'no run is empty').index,
      entries,
    }))
    const marks = all.filter((written) => written.kind === 'entries')
    if (this.#isCut) all.push({ kind: 'cut', index: this.lastIndex })
    if (configuration !== null) all.push({ kind: 'configuration', configuration })
    if (tick > this.#hint.atTick) {
      all.push({ kind: 'committed', index: this.committed })
      this.#hint = { index: this.committed, atTick: tick, isDue: false }
    }
    this.#configuration = null
    this.#isCut = false
    const write: Write = { index: this.lastIndex, configuration, startedAtTick: tick, marks }
    this.writes.push(write)
    return { records: all.map(encodeRecord), thenSend: [], completion: write }
  }

  /** The oldest write is durable. Returns the configuration in it, or null. */
  written(): Configuration | null {
    const { index, configuration } = present(this.writes.shift(), 'a write that ends was begun')
    this.persistedTo(index, this.term(index) ?? 0)
    return configuration
  }
}
