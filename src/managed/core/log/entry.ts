/** An entry of a replicated log. `term` is the Raft term, or the configuration epoch, in which it was appended. */

/** `stripped` is a command without its data, as stored by a witness (a member that votes but has no state machine). */
export type EntryKind = 'command' | 'no-op' | 'configuration' | 'stripped'

export interface Entry {
  readonly index: number
  readonly term: number
  readonly kind: EntryKind
  readonly data: Uint8Array
}

/** Synchronously reads entries that were evicted from memory. Callers request only entries that are in storage. */
export interface LogReader {
  /** Returns the entries in [from, to), limited to `bytesMax`, but at least one. */
  read(from: number, to: number, bytesMax: number): readonly Entry[]
}

/** Added to an entry's data length in every byte limit. */
export const ENTRY_OVERHEAD_BYTES = 24

export const entryBytes = (entry: Entry): number => entry.data.length + ENTRY_OVERHEAD_BYTES

/** Splits entries into runs of at most `bytesMax`. An oversized entry gets a run of its own. */
export function splitIntoBatches(entries: readonly Entry[], bytesMax: number): (readonly Entry[])[] {
  const runs: (readonly Entry[])[] = []
  for (let from = 0, to = 1; from < entries.length; from = to++) {
    let bytes = entryBytes(entries[from] as Entry)
    while (to < entries.length && (bytes += entryBytes(entries[to] as Entry)) <= bytesMax) to++
    runs.push(to - from === entries.length ? entries : entries.slice(from, to))
  }
  return runs
}
