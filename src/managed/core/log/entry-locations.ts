/**
 * Maps log indexes to records in storage, so that entries evicted from memory can be read back. There is one location
 * per record, and a record holds a run of consecutive entries.
 */
import { assert, present, readWhole } from '#core/base'
import type { RecordLocation, RecordReader } from '../machine'
import { entryBytes, type Entry, type LogReader } from './entry'
import { ENTRIES_RECORD, readEntries } from './entry-codec'

/**
 * What a record does to the log: `entries` appends entries starting at `index`, and `base` resets the log to start
 * after `index`, as when a snapshot is installed. Null for any other record.
 */
export type RecordMark = { readonly kind: 'entries' | 'base'; readonly index: number } | null

/** The arrays' unused prefix is freed once it has this length and is more than half of the array. */
const HEAD_MAX = 1024

export class EntryLocations implements LogReader {
  readonly #storage: RecordReader
  /** The first index of each record, ascending. A record is valid up to the first index of the next one. */
  #firstIndexes: number[] = []
  #locations: RecordLocation[] = []
  /** Array position of the oldest record still in use. */
  #head = 0
  /** The record of the last log reset. It is needed until a snapshot covers its index. */
  #base: { readonly index: number; readonly location: RecordLocation } | null = null

  constructor(storage: RecordReader) {
    this.#storage = storage
  }

  /** Registers the records of one write. `marks` and `locations` are parallel arrays. */
  addAll(marks: readonly RecordMark[], locations: readonly RecordLocation[]): void {
    for (const [i, mark] of marks.entries()) {
      const location = locations[i] as RecordLocation
      if (mark?.kind === 'entries') this.add(mark.index, location)
      else if (mark?.kind === 'base') this.addBase(mark.index, location)
    }
  }

  /** Registers a record that resets the log to start after `index`. */
  addBase(index: number, location: RecordLocation): void {
    this.clear()
    this.#base = { index, location }
  }

  /** Releases the base record if the durable snapshot at `index` covers it. */
  snapshotDurable(index: number): void {
    if (this.#base !== null && this.#base.index <= index) this.#base = null
  }

  /** Registers a record whose entries start at `firstIndex`. It supersedes all entries from that index on. */
  add(firstIndex: number, location: RecordLocation): void {
    while (this.#firstIndexes.length > this.#head && (this.#firstIndexes.at(-1) as number) >= firstIndex) {
      this.#firstIndexes.pop()
      this.#locations.pop()
    }
    this.#firstIndexes.push(firstIndex)
    this.#locations.push(location)
  }

  /** Drops the records that hold only entries before `index`. */
  forgetBefore(index: number): void {
    while (this.#head + 1 < this.#firstIndexes.length && (this.#firstIndexes[this.#head + 1] as number) <= index)
      this.#head++
    if (this.#head >= HEAD_MAX && this.#head * 2 > this.#firstIndexes.length) {
      this.#firstIndexes = this.#firstIndexes.slice(this.#head)
      this.#locations = this.#locations.slice(this.#head)
      this.#head = 0
    }
  }

  /** Drops all locations, when a snapshot replaces the log. */
  clear(): void {
    this.#firstIndexes = []
    this.#locations = []
    this.#head = 0
    this.#base = null
  }

  /** The oldest record that is still needed, or null. */
  oldest(): RecordLocation | null {
    return this.#base?.location ?? this.#locations[this.#head] ?? null
  }

  read(from: number, to: number, bytesMax: number): readonly Entry[] {
    const found: Entry[] = []
    let bytes = 0
    for (let at = this.#recordOf(from); at < this.#firstIndexes.length; at++) {
      const end = Math.min(to, this.#firstIndexes[at + 1] ?? to)
      for (const entry of this.#decode(at)) {
        if (entry.index < from || entry.index >= end) continue
        bytes += entryBytes(entry)
        if (found.length > 0 && bytes > bytesMax) return found
        found.push(entry)
      }
      if (end >= to) break
    }
    assert(found[0]?.index === from, 'an evicted entry is in storage')
    return found
  }

  #decode(at: number): readonly Entry[] {
    const record = this.#storage.read(this.#locations[at] as number)
    assert(record.type === ENTRIES_RECORD, 'the record at an entry location has the entries type')
    return present(readWhole(record.payload, readEntries), 'a record that was written can be read')
  }

  /** Returns the array position of the record that holds entry `index`. */
  #recordOf(index: number): number {
    let low = this.#head
    let high = this.#firstIndexes.length
    while (high - low > 1) {
      const middle = (low + high) >> 1
      if ((this.#firstIndexes[middle] as number) <= index) low = middle
      else high = middle
    }
    return low
  }
}
