/**
 * An entry of a replicated log. Its `term` is the reign in which it was appended: a term of Raft, or the epoch of a
 * configuration.
 */

/** `stripped` is a command as a witness keeps it: its place and term, without its data. */
export type EntryKind = 'command' | 'no-op' | 'configuration' | 'stripped'

export interface Entry {
  readonly index: number
  readonly term: number
  readonly kind: EntryKind
  readonly data: Uint8Array
}

/** Reads committed or far-behind entries that have left memory. Synchronous; entries are there by contract. */
export interface LogReader {
  /** Entries from `from` up to but not including `to`, cut after `bytesMax`, but at least one. */
  read(from: number, to: number, bytesMax: number): readonly Entry[]
}

/** What an entry costs beside its data, for every limit in bytes. */
export const ENTRY_OVERHEAD_BYTES = 24

export const entryBytes = (entry: Entry): number => entry.data.length + ENTRY_OVERHEAD_BYTES

/** Cuts entries into runs of at most `bytesMax`. One entry always fits. */
export function runsOf(entries: readonly Entry[], bytesMax: number): (readonly Entry[])[] {
  const runs: (readonly Entry[])[] = []
  for (let from = 0, to = 1; from < entries.length; from = to++) {
    let bytes = entryBytes(entries[from] as Entry)
    while (to < entries.length && (bytes += entryBytes(entries[to] as Entry)) <= bytesMax) to++
    runs.push(to - from === entries.length ? entries : entries.slice(from, to))
  }
  return runs
}
