/**
 * Rebuilds Raft's hard state and log from storage at startup. The last hard state wins, later entries overwrite earlier
 * ones, and the latest snapshot covers everything up to its index.
 *
 * The _log base_ is the point after which the log starts: a snapshot's last index, its term and its configuration. A
 * base record resets the log to it. Terms above `EPOCH_END` are exhausted; only then may an operator lower the term.
 */
import { fail, ok, type Result } from '#core/base'
import { EPOCH_END, type RecoveredRecord, type SnapshotHead } from '../machine'
import { decodeConfiguration, decodeSnapshotMeta } from './configuration-codec'
import type { IndexedConfiguration } from './configurations'
import type { EntryLocations } from '../log'
import { decodeEntries, decodeHardState, decodeLogBase, RECORD_TYPES } from './record-codec'
import type { Entry, HardState, LogBase, RecoveredLog } from './types'

const HINT = 'Rebuild this member from the others.'
const corrupt = (message: string): Result<never, 'corrupt'> => fail('corrupt', message, HINT)

export class LogRecovery {
  readonly #locations: EntryLocations
  #hardState: HardState = { term: 0, vote: null, commit: 0 }
  /** The newest snapshot. */
  #snapshot: LogBase | null = null
  /** The latest log reset. */
  #base: LogBase | null = null
  /** The first index of each term in the log. */
  #terms: { index: number; term: number }[] = []
  #configurations: IndexedConfiguration[] = []
  /** Index of the first recovered entry; null if none yet. */
  #first: number | null = null
  #lastIndex = 0

  constructor(locations: EntryLocations) {
    this.#locations = locations
  }

  record(record: RecoveredRecord): Result<undefined, 'corrupt'> {
    switch (record.type) {
      case RECORD_TYPES.hardState:
        return this.#replayHardState(record)
      case RECORD_TYPES.base:
        return this.#replayBase(record)
      case RECORD_TYPES.entries:
        return this.#replayEntries(record)
      default:
        return corrupt(`The log holds a record of type ${record.type}, which this version does not know.`)
    }
  }

  snapshot(head: SnapshotHead): Result<undefined, 'corrupt'> {
    const decoded = decodeSnapshotMeta(head.index, head.meta)
    if (!decoded) return corrupt(`What the snapshot at ${head.index} says of term and members cannot be read.`)
    if (this.#snapshot === null || decoded.index > this.#snapshot.index) this.#snapshot = decoded
    // A snapshot received from a leader supersedes the earlier log, which may be a deposed leader's longer one. Later
    // entries follow the snapshot.
    const conflicts = (this.#termOf(decoded.index) ?? decoded.term) !== decoded.term
    if (this.#lastIndex < decoded.index || conflicts) this.#resetTo(decoded)
    return ok()
  }

  finish(): Result<RecoveredLog, 'corrupt'> {
    const snapshot = this.#snapshot
    const start = snapshot !== null && snapshot.index >= (this.#base?.index ?? 0) ? snapshot : this.#base
    if (this.#first !== null && this.#first > (start?.index ?? 0) + 1) {
      return corrupt(`Log entries ${(start?.index ?? 0) + 1} to ${this.#first - 1} are missing.`)
    }
    if (start !== null && !this.#continuesFrom(start)) this.#resetTo(start)
    const { commit } = this.#hardState
    if (commit > this.#lastIndex)
      return corrupt(`Log entries ${this.#lastIndex + 1} to ${commit} were committed and are missing.`)
    if (snapshot !== null) this.#locations.snapshotDurable(snapshot.index)
    return ok({
      hardState: this.#hardState,
      base: start,
      appliedIndex: start?.index ?? 0,
      firstIndex: this.#firstUsable(start),
      terms: this.#terms,
      configurations: this.#configurations.filter(({ index }) => index > (start?.index ?? 0)),
      lastIndex: this.#lastIndex,
    })
  }

  /** True if the recovered entries include the last entry of `start`, or begin right after it. */
  #continuesFrom(start: LogBase): boolean {
    if (this.#lastIndex < start.index) return false
    if (this.#first === start.index + 1) {
      // Earlier entries were freed, because a snapshot or base record covers them.
      if (this.#terms[0]?.index !== start.index) this.#terms.unshift({ index: start.index, term: start.term })
      return true
    }
    return this.#termOf(start.index) === start.term
  }

  #resetTo(start: LogBase): void {
    this.#terms = [{ index: start.index, term: start.term }]
    this.#configurations = []
    this.#first = null
    this.#lastIndex = start.index
    if (this.#base?.index !== start.index) this.#locations.clear()
  }

  /** The first index whose preceding term is known, as AppendEntries requires. */
  #firstUsable(start: LogBase | null): number {
    const first = this.#first
    if (first === null) return (start?.index ?? 0) + 1
    const isPrevTermKnown = first === 1 || first === (start?.index ?? 0) + 1 || first === (this.#base?.index ?? 0) + 1
    return isPrevTermKnown ? first : first + 1
  }

  #termOf(index: number): number | null {
    return this.#terms.findLast((run) => run.index <= index)?.term ?? null
  }

  #replayHardState(record: RecoveredRecord): Result<undefined, 'corrupt'> {
    const decoded = decodeHardState(record.payload)
    if (!decoded) return corrupt('A record of term and vote cannot be read.')
    if (
      (decoded.term < this.#hardState.term && this.#hardState.term <= EPOCH_END) ||
      decoded.commit < this.#hardState.commit
    )
      return corrupt('The term or the commit index in the log goes back.')
    this.#hardState = decoded
    return ok()
  }

  #replayBase(record: RecoveredRecord): Result<undefined, 'corrupt'> {
    const base = decodeLogBase(record.payload)
    if (!base) return corrupt('A record of where the log begins cannot be read.')
    this.#base = base
    this.#resetTo(base)
    this.#locations.addBase(base.index, record.location)
    return ok()
  }

  #replayEntries(record: RecoveredRecord): Result<undefined, 'corrupt'> {
    const entries = decodeEntries(record.payload)
    if (!entries) return corrupt('A record of log entries cannot be read.')
    const first = entries[0] as Entry
    // The first record may start at any index, because earlier ones were freed. `finish` checks that a snapshot covers
    // them.
    const isFirstRecord = this.#first === null && this.#base === null
    if (!isFirstRecord && first.index > this.#lastIndex + 1)
      return corrupt(`Log entries ${this.#lastIndex + 1} to ${first.index - 1} are missing.`)
    if (first.index <= this.#hardState.commit && !isFirstRecord)
      return corrupt(`Log entry ${first.index} was committed and is written again.`)
    // The entries between an older snapshot and these were freed, so their terms are unknown.
    if (first.index > this.#lastIndex + 1) this.#terms = []
    this.#locations.add(first.index, record.location)
    if (this.#first === null || first.index < this.#first) this.#first = first.index
    while ((this.#terms.at(-1)?.index ?? 0) >= first.index) this.#terms.pop()
    while ((this.#configurations.at(-1)?.index ?? 0) >= first.index) this.#configurations.pop()
    for (const entry of entries) {
      const last = this.#terms.at(-1)?.term ?? 0
      if (entry.term < last) return corrupt(`The term of log entry ${entry.index} is below the one before it.`)
      if (entry.term > last) this.#terms.push({ index: entry.index, term: entry.term })
      const configuration = entry.kind === 'configuration' ? decodeConfiguration(entry.data) : null
      if (configuration !== null) this.#configurations.push({ index: entry.index, configuration })
    }
    this.#lastIndex = first.index + entries.length - 1
    return ok()
  }
}

/** Resets the hard state's term to `term` if terms are exhausted (see `EPOCH_END`). */
export function withRestartedTerm(log: RecoveredLog, term: number): Result<RecoveredLog, 'corrupt'> {
  if (log.hardState.term <= EPOCH_END) return ok(log)
  if ((log.terms.at(-1)?.term ?? 0) > term) return corrupt(`The log holds entries of a later term than ${term}.`)
  return ok({ ...log, hardState: { ...log.hardState, term, vote: null } })
}
