/**
 * The disk records of a primary-backup or chain member, and the recovery of its log from them.
 *
 * An entry's `term` is its _epoch_: the number of the configuration in which it was appended.
 */
import { ByteWriter, fail, ok, readWhole, t, type Result } from '#core/base'
import {
  ENTRIES_RECORD,
  readEntries,
  writeEntries,
  type Entry,
  type EntryLocations,
  type StoredLog,
  type EntryId,
} from '../../log'
import type { LogRecord, RecoveredRecord, SnapshotHead } from '../../machine'
import { decodeConfiguration, encodeConfiguration, type Configuration } from './configuration'
import { decodeNumber, encodeNumber, epochOf } from './messages'

const TYPES = { configuration: 1, entries: ENTRIES_RECORD, cut: 3, committed: 4 } as const

export type DiskRecord =
  | { readonly kind: 'configuration'; readonly configuration: Configuration }
  /** The entries replace all from `index` on. */
  | { readonly kind: 'entries'; readonly index: number; readonly entries: readonly Entry[] }
  /** `cut` truncates the log after `index`. `committed` is a lower bound on the commit index. */
  | { readonly kind: 'cut' | 'committed'; readonly index: number }

export function encodeRecord(diskRecord: DiskRecord): LogRecord {
  const type = TYPES[diskRecord.kind]
  if (diskRecord.kind === 'configuration') return { type, payload: encodeConfiguration(diskRecord.configuration) }
  return {
    type,
    payload:
      diskRecord.kind === 'entries'
        ? writeEntries(new ByteWriter(), diskRecord.entries).bytes
        : encodeNumber(diskRecord.index),
  }
}

/** Returns null if the record is malformed or of an unknown type. */
export function decodeRecord({ type, payload }: LogRecord): DiskRecord | null {
  if (type === TYPES.configuration) {
    const configuration = decodeConfiguration(payload)
    return configuration && { kind: 'configuration', configuration }
  }
  if (type === TYPES.entries) {
    const entries = readWhole(payload, readEntries)
    return entries?.[0] ? { kind: 'entries', index: entries[0].index, entries } : null
  }
  const index = type === TYPES.cut || type === TYPES.committed ? decodeNumber(payload) : null
  return index === null ? null : { kind: type === TYPES.cut ? 'cut' : 'committed', index }
}

export interface RecoveredState extends StoredLog {
  /** Null if the member has never adopted one. */
  readonly configuration: Configuration | null
}

const corrupt = (message: string): Result<never, 'corrupt'> =>
  fail('corrupt', message, t`Replace this member: the others fill a new one.`)

export class Recovery {
  readonly #locations: EntryLocations
  #configuration: Configuration | null = null
  #snapshot: EntryId = { index: 0, term: 0 }
  /** The first entry of each epoch in the log. */
  #terms: EntryId[] = []
  #first = 1
  #last = 0
  #committed = 0

  constructor(locations: EntryLocations) {
    this.#locations = locations
  }

  record(record: RecoveredRecord): Result<undefined, 'corrupt'> {
    const diskRecord = decodeRecord(record)
    if (diskRecord === null) return corrupt(`A record of type ${record.type} cannot be read.`)
    if (diskRecord.kind === 'configuration') this.#configuration = diskRecord.configuration
    else if (diskRecord.kind === 'entries') {
      this.#endAt(diskRecord.index - 1)
      this.#locations.add(diskRecord.index, record.location)
      for (const { index, term } of diskRecord.entries)
        if (term !== this.#terms.at(-1)?.term) this.#terms.push({ index, term })
      this.#last += diskRecord.entries.length
    } else if (diskRecord.kind === 'cut') this.#endAt(diskRecord.index)
    else this.#committed = diskRecord.index
    return ok()
  }

  /** A snapshot from another member always lies beyond the end of the log: conflicting entries were truncated first. */
  snapshot(head: SnapshotHead): Result<undefined, 'corrupt'> {
    this.#snapshot = { index: head.index, term: epochOf(head) }
    if (this.#last < head.index) this.#endAt(head.index)
    return this.#snapshot.term === 0 ? corrupt(`The epoch of the snapshot at ${head.index} cannot be read.`) : ok()
  }

  finish(): Result<RecoveredState, 'corrupt'> {
    const { index } = this.#snapshot
    const committed = Math.max(this.#committed, index)
    if (this.#first > index + 1) return corrupt(`Log entries ${index + 1} to ${this.#first - 1} are missing.`)
    if (committed > this.#last)
      return corrupt(`Log entries ${this.#last + 1} to ${committed} were committed and are missing.`)
    // The epoch of the entry before the first must be known.
    const logStart =
      this.#first > index
        ? { firstIndex: this.#first, terms: [this.#snapshot, ...this.#terms] }
        : { firstIndex: this.#first + 1, terms: this.#terms }
    return ok({
      ...logStart,
      configuration: this.#configuration,
      lastIndex: this.#last,
      committed,
      appliedIndex: index,
    })
  }

  /**
   * Makes `index` the end of the log. If it is outside the log, the log restarts empty after it, as happens after
   * compaction. `finish` checks that a snapshot covers the gap.
   */
  #endAt(index: number): void {
    if (index > this.#last || index < this.#first) {
      this.#first = index + 1
      this.#terms = []
      this.#locations.clear()
    }
    while ((this.#terms.at(-1)?.index ?? 0) > index) this.#terms.pop()
    this.#last = index
  }
}
