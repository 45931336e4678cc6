/**
 * A member's replicated log: the term of each index, the persisted, commit and applied indexes, and an in-memory window
 * of recent entries. Entries before the window are persisted and applied, and are read back from storage when a lagging
 * follower needs them.
 */
import { assert } from '#core/base'
import { entryBytes, type Entry, type LogReader } from './entry'

/** The window's evicted prefix is freed once it has this length and is more than half of the array. */
const WINDOW_HEAD_MAX = 1024
const NONE: readonly Entry[] = []

/** An index with its term. */
export interface EntryId {
  readonly index: number
  readonly term: number
}

/** The log as recovered from storage at startup. */
export interface StoredLog {
  readonly firstIndex: number
  readonly lastIndex: number
  readonly committed: number
  readonly appliedIndex: number
  /** The first index of each term. The first element covers `firstIndex - 1`. */
  readonly terms: readonly EntryId[]
}

export class EntryLog {
  /** The first index that can still be sent to a follower. The term of the preceding entry is known. */
  firstIndex: number
  lastIndex: number
  committed: number
  applied: number
  /** The log's current entries are durable up to this index. */
  persisted: number
  /** Incremented on every truncation or reset. `replacedFrom` is the first index that the latest one affected. */
  version = 0
  replacedFrom = 0
  readonly #reader: LogReader
  readonly #windowBytesMax: number
  /** The first entry of each run of entries with the same term, in log order. */
  #termRuns: EntryId[]
  #window: Entry[] = []
  /** Position in #window of the entry with index #windowFirst. */
  #head = 0
  #windowFirst: number
  #windowBytes = 0
  /** The first index that `takeUnpersisted` has not returned yet. */
  #nextToPersist: number
  /** The first index that `takeCommitted` has not returned yet. */
  #nextToApply: number

  constructor(recovered: StoredLog, reader: LogReader, windowBytesMax: number) {
    this.#reader = reader
    this.#windowBytesMax = windowBytesMax
    this.#termRuns = [...recovered.terms]
    this.firstIndex = recovered.firstIndex
    this.lastIndex = recovered.lastIndex
    this.persisted = recovered.lastIndex
    assert(
      recovered.committed <= recovered.lastIndex && recovered.appliedIndex <= recovered.lastIndex,
      'what was committed is in the log',
    )
    this.applied = recovered.appliedIndex
    this.committed = Math.max(recovered.committed, recovered.appliedIndex)
    this.#nextToApply = recovered.appliedIndex + 1
    this.#windowFirst = recovered.lastIndex + 1
    this.#nextToPersist = recovered.lastIndex + 1
  }

  get lastTerm(): number {
    return this.#termRuns.at(-1)?.term ?? 0
  }

  /** Returns the term at `index`: 0 for index 0, undefined outside [firstIndex - 1, lastIndex]. */
  term(index: number): number | undefined {
    if (index < this.firstIndex - 1 || index > this.lastIndex) return undefined
    return this.#termRuns[this.#runOf(index)]?.term ?? 0
  }

  /** Position of the same-term run that contains `index`, or -1. The last run is the common case. */
  #runOf(index: number): number {
    const runs = this.#termRuns
    let high = runs.length - 1
    if (high < 0 || (runs[high] as EntryId).index <= index) return high
    let low = -1
    while (high - low > 1) {
      const middle = (low + high) >> 1
      if ((runs[middle] as EntryId).index <= index) low = middle
      else high = middle
    }
    return low
  }

  /**
   * Returns the largest index up to `index` whose term is at most `term`: the last index at which the two logs can
   * match (Raft, section 5.3).
   */
  agreementBound(index: number, term: number): number {
    let bound = Math.min(index, this.lastIndex)
    for (let run = this.#runOf(bound); run >= 0 && (this.#termRuns[run] as EntryId).term > term; run--) {
      bound = (this.#termRuns[run] as EntryId).index - 1
    }
    return bound
  }

  append(entry: Entry): void {
    assert(entry.index === this.lastIndex + 1 && entry.term >= this.lastTerm, 'an entry follows the last one')
    if (entry.term !== this.lastTerm) this.#termRuns.push({ index: entry.index, term: entry.term })
    this.#window.push(entry)
    this.#windowBytes += entryBytes(entry)
    this.lastIndex = entry.index
  }

  /** Drops the entries from `from` on. */
  truncate(from: number): void {
    if (from > this.lastIndex) return
    this.version++
    this.replacedFrom = from
    while (this.lastIndex >= Math.max(from, this.#windowFirst)) {
      this.#windowBytes -= entryBytes(this.#window.pop() as Entry)
      this.lastIndex--
    }
    if (this.lastIndex >= from) {
      // Entries recovered from storage were never in the window.
      this.lastIndex = from - 1
      this.#windowFirst = from
    }
    while ((this.#termRuns.at(-1)?.index ?? 0) > this.lastIndex) this.#termRuns.pop()
    this.persisted = Math.min(this.persisted, this.lastIndex)
    this.#nextToPersist = Math.min(this.#nextToPersist, from)
  }

  /** Discards the entries covered by the durable snapshot at `index`, except for the last `trailing`. */
  compact(index: number, trailing: number): void {
    assert(index <= this.applied, 'a snapshot holds what was applied')
    const first = Math.min(index, this.persisted) - trailing + 1
    if (first <= this.firstIndex) return
    this.firstIndex = first
    const firstRetainedRun = this.#runOf(first - 1)
    if (firstRetainedRun > 0) this.#termRuns.splice(0, firstRetainedRun)
    while (this.#windowFirst < first) this.#evictOne()
    this.#trimWindow()
  }

  /** Resets the log to start after `base`, which is committed and durable. */
  reset(base: EntryId): void {
    assert(base.index > this.committed, 'a log is never reset to before what was committed')
    this.version++
    this.replacedFrom = 0
    this.#termRuns = [{ index: base.index, term: base.term }]
    this.#window = []
    this.#head = 0
    this.#windowBytes = 0
    this.#windowFirst = base.index + 1
    this.#nextToPersist = base.index + 1
    this.#nextToApply = base.index + 1
    this.firstIndex = base.index + 1
    this.lastIndex = base.index
    this.committed = base.index
    this.applied = base.index
    this.persisted = base.index
  }

  /** Raises the commit index. Returns false if it was already that high. */
  commitTo(index: number): boolean {
    if (index <= this.committed) return false
    assert(index <= this.lastIndex, 'only entries of this log are committed')
    this.committed = index
    return true
  }

  /**
   * Advances `persisted` after a write whose last entry was (`index`, `logTerm`). Returns false if the completion is
   * stale, for example because that entry has since been replaced.
   */
  persistedTo(index: number, logTerm: number): boolean {
    if (index <= this.persisted || this.term(index) !== logTerm) return false
    this.persisted = index
    this.#evict()
    return true
  }

  appliedTo(index: number): void {
    assert(index >= this.applied && index < this.#nextToApply, 'entries are applied in order, once handed out')
    this.applied = index
    this.#evict()
  }

  #evict(): void {
    const evictable = Math.min(this.applied, this.persisted)
    while (this.#windowBytes > this.#windowBytesMax && this.#windowFirst <= evictable) this.#evictOne()
    this.#trimWindow()
  }

  #evictOne(): void {
    this.#windowBytes -= entryBytes(this.#window[this.#head] as Entry)
    this.#head++
    this.#windowFirst++
  }

  #trimWindow(): void {
    if (this.#head >= WINDOW_HEAD_MAX && this.#head * 2 > this.#window.length) {
      this.#window = this.#window.slice(this.#head)
      this.#head = 0
    }
  }

  /** Returns the entries to write, each only once. */
  takeUnpersisted(): readonly Entry[] {
    const from = this.#nextToPersist
    if (from > this.lastIndex) return NONE
    this.#nextToPersist = this.lastIndex + 1
    return this.#window.slice(this.#head + from - this.#windowFirst)
  }

  /** Returns the next committed entries to apply, each only once, limited to `bytesMax`. */
  takeCommitted(bytesMax: number): readonly Entry[] {
    if (!this.hasToApply) return NONE
    const entries = this.slice(this.#nextToApply, this.committed + 1, bytesMax)
    this.#nextToApply += entries.length
    return entries
  }

  get hasToApply(): boolean {
    return this.#nextToApply <= this.committed
  }

  get hasUnpersisted(): boolean {
    return this.#nextToPersist <= this.lastIndex
  }

  /**
   * Returns the entries in [from, to), limited to `bytesMax`, but at least one. A read from storage stops at the start
   * of the window.
   */
  slice(from: number, to: number, bytesMax: number): readonly Entry[] {
    assert(from >= this.firstIndex && from < to && to <= this.lastIndex + 1, 'a slice lies within the log')
    if (from < this.#windowFirst) return this.#reader.read(from, Math.min(to, this.#windowFirst), bytesMax)
    const start = this.#head + from - this.#windowFirst
    const limit = this.#head + to - this.#windowFirst
    let end = start + 1
    let bytes = entryBytes(this.#window[start] as Entry)
    while (end < limit && (bytes += entryBytes(this.#window[end] as Entry)) <= bytesMax) end++
    return this.#window.slice(start, end)
  }

  /** Returns undefined if the entry is outside the log or was evicted. */
  inMemory(index: number): Entry | undefined {
    return index < this.#windowFirst || index > this.lastIndex
      ? undefined
      : this.#window[this.#head + index - this.#windowFirst]
  }

  /** Total size of the entries after `index`, or null if some were evicted. */
  bytesAfter(index: number): number | null {
    if (index + 1 < this.#windowFirst) return null
    let bytes = 0
    for (let at = this.#head + index + 1 - this.#windowFirst; at < this.#window.length; at++)
      bytes += entryBytes(this.#window[at] as Entry)
    return bytes
  }
}
