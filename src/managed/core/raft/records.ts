/**
 * Converts one Raft write (hard state, log base, entries) into write-ahead log records.
 *
 * The _hard state_ is term, vote and commit index. The _log base_ is the point after which the log starts: a snapshot's
 * last index, its term and its configuration. A write has a base only when an installed snapshot resets the log.
 */
import { splitIntoBatches, type RecordMark } from '../log'
import type { LogRecord } from '../machine'
import { encodeEntries, encodeHardState, encodeLogBase, RECORD_TYPES } from './record-codec'
import type { PersistEffect } from './types'

export interface WriteRecords {
  readonly records: readonly LogRecord[]
  /**
   * Parallel to `records`: what each does to the log, so that entries can later be found on disk by index. `entries`
   * start at `index`, `base` resets the log to start after `index`, and null leaves it unchanged.
   */
  readonly marks: readonly RecordMark[]
}

/**
 * Encodes the parts that the write has. Hard state comes first, because the entries may belong to its new term.
 */
export function toRecords(
  write: Pick<PersistEffect, 'entries' | 'hardState' | 'base'>,
  bytesMax: number,
): WriteRecords {
  const records: LogRecord[] = []
  const marks: RecordMark[] = []
  const { entries, hardState, base } = write
  if (hardState) {
    records.push({ type: RECORD_TYPES.hardState, payload: encodeHardState(hardState) })
    marks.push(null)
  }
  if (base) {
    records.push({ type: RECORD_TYPES.base, payload: encodeLogBase(base) })
    marks.push({ kind: 'base', index: base.index })
  }
  for (const batch of splitIntoBatches(entries, bytesMax)) {
    records.push({ type: RECORD_TYPES.entries, payload: encodeEntries(batch) })
    marks.push(batch[0] === undefined ? null : { kind: 'entries', index: batch[0].index })
  }
  return { records, marks }
}
