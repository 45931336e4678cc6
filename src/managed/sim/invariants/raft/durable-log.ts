import { present } from '#core/base'
import { decodeEntries, decodeLogBase, decodeSnapshotMeta, RECORD_TYPES, type RaftMachine } from '#managed/core/raft'
import type { LogRecord } from '#managed/core/machine'
import { decodeEnd, SNAPSHOT_RECORD_TYPES } from '#managed/runtime/driver'
import type { NodeView } from '../../invariant'

/** A Raft member's log, reconstructed from its durable records independently of what the member reports. */
export class DurableLog {
  #records: readonly LogRecord[] = []
  #read = 0
  #terms: number[] = []
  /** The log begins after this index. */
  #base = 0

  /** Replays the records that became durable since the last call. */
  catchUp({ durable }: NodeView<RaftMachine>): this {
    const records = present(durable, 'the disk of each node is watched')
    if (records !== this.#records) {
      this.#records = records
      this.#read = 0
      this.#reset(0, 0)
    }
    while (this.#read < records.length) this.#replay(records[this.#read++] as LogRecord)
    return this
  }

  /** Whether the entry is in the log or covered by a snapshot. */
  has(index: number, term: number | undefined): boolean {
    return index <= this.#base || (term !== undefined && this.#terms[index] === term)
  }

  #replay({ type, payload }: LogRecord): void {
    if (type === RECORD_TYPES.entries) {
      const entries = decodeEntries(payload) ?? []
      this.#terms.length = Math.min(this.#terms.length, entries[0]?.index ?? Infinity)
      for (const { index, term } of entries) this.#terms[index] = term
    } else if (type === RECORD_TYPES.base) {
      const base = decodeLogBase(payload)
      if (base) this.#reset(base.index, base.term)
    } else if (type === SNAPSHOT_RECORD_TYPES.end) {
      const head = decodeEnd(payload)?.head
      const base = head ? decodeSnapshotMeta(head.index, head.meta) : null
      if (base === null || base.index <= this.#base) return
      // Entries after the snapshot are retained if the log has its last entry, or released it for an earlier snapshot.
      const held = this.#terms[base.index] ?? (this.#terms.length > base.index ? base.term : undefined)
      if (held !== base.term) return this.#reset(base.index, base.term)
      this.#base = base.index
      this.#terms[base.index] = base.term
    }
  }

  #reset(index: number, term: number): void {
    this.#base = index
    this.#terms = []
    this.#terms[index] = term
  }
}
