/**
 * Raft's log: `EntryLog` plus the AppendEntries consistency check and the configuration history.
 *
 * The _log base_ is the point after which the log starts: a snapshot's last index, its term and its configuration.
 */
import { assert, present } from '#core/base'
import { EntryLog, type LogReader } from '../log'
import { decodeConfiguration } from './configuration-codec'
import { ConfigurationHistory, type IndexedConfiguration } from './configurations'
import type { AppendRequest } from './messages'
import type { Entry, LogBase, RecoveredLog } from './types'

export { ENTRY_OVERHEAD_BYTES, entryBytes } from '../log'

export class RaftLog extends EntryLog {
  readonly configurations: ConfigurationHistory

  /** `initial` applies if neither the log nor its base has a configuration. */
  constructor(recovered: RecoveredLog, initial: IndexedConfiguration, reader: LogReader, windowBytesMax: number) {
    super({ ...recovered, committed: recovered.hardState.commit }, reader, windowBytesMax)
    this.configurations = new ConfigurationHistory(recovered.base ?? initial, recovered.configurations)
  }

  /** Raft, section 5.4.1: the later last term wins, then the longer log. */
  isUpToDate(lastIndex: number, lastTerm: number): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex)
  }

  /**
   * True if the request conflicts with a committed entry. By Leader Completeness (section 5.4), that requires data loss
   * on a majority.
   */
  isContradictedBy({ prevIndex, prevTerm, entries }: AppendRequest): boolean {
    const differs = (index: number, term: number): boolean =>
      index <= this.committed && (this.term(index) ?? term) !== term
    return (
      differs(prevIndex, prevTerm) ||
      (prevIndex < this.committed && entries.some(({ index, term }) => differs(index, term)))
    )
  }

  /** Appends the leader's entries, truncating conflicts. Returns false if the previous entry does not match. */
  accept(request: AppendRequest): boolean {
    const { entries, prevIndex } = request
    if (this.term(prevIndex) !== request.prevTerm) return false
    const isConflict = (entry: Entry): boolean => entry.index > this.lastIndex || this.term(entry.index) !== entry.term
    const from = prevIndex === this.lastIndex ? 0 : entries.findIndex(isConflict)
    if (from >= 0 && entries.length > 0) {
      const newEntries = from === 0 ? entries : entries.slice(from)
      assert((newEntries[0] as Entry).index > this.committed, 'a committed entry is never replaced')
      this.truncate((newEntries[0] as Entry).index)
      for (const entry of newEntries) this.append(entry)
    }
    this.commitTo(Math.min(request.commit, prevIndex + entries.length))
    return true
  }

  override append(entry: Entry): void {
    super.append(entry)
    if (entry.kind === 'configuration') {
      this.configurations.append(
        entry.index,
        present(decodeConfiguration(entry.data), 'an entry of the log is well-formed'),
      )
    }
  }

  override truncate(from: number): void {
    if (from > this.lastIndex) return
    super.truncate(from)
    this.configurations.truncate(from)
  }

  override compact(index: number, trailing: number): void {
    const { firstIndex } = this
    super.compact(index, trailing)
    if (this.firstIndex > firstIndex) this.configurations.compact(index)
  }

  override reset(base: LogBase): void {
    super.reset(base)
    this.configurations.reset(base)
  }
}
