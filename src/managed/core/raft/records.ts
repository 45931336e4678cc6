/** Converts one Raft write (hard state, log base, entries) into write-ahead log records. */
import { runsOf, type RecordMark } from '../log'
import type { LogRecord } from '../machine'
import { encodeEntries, encodeHardState, encodeLogBase, RECORD_TYPES } from './record-codec'
import type { PersistEffect } from './types'

export interface WriteRecords {
  readonly records: readonly LogRecord[]
  /** One for each record. */
  readonly marks: readonly RecordMark[]
}

/**
 * Hard state comes first, because the entries may belong to its new term. Entries are split into records of at most
 * `bytesMax`.
 */
export function toRecords(
  effect: Pick<PersistEffect, 'entries' | 'hardState' | 'base'>,
  bytesMax: number,
): WriteRecords {
  const records: LogRecord[] = []
  const marks: RecordMark[] = []
  const { entries, hardState, base } = effect
  if (hardState) {
    records.push({ type: RECORD_TYPES.hardState, payload: encodeHardState(hardState) })
    marks.push(null)
  }
  if (base) {
    records.push({ type: RECORD_TYPES.base, payload: encodeLogBase(base) })
    marks.push({ kind: 'base', index: base.index })
  }
  for (const run of runsOf(entries, bytesMax)) {
    records.push({ type: RECORD_TYPES.entries, payload: encodeEntries(run) })
    marks.push(run[0] === undefined ? null : { kind: 'entries', index: run[0].index })
  }
  return { records, marks }
}
