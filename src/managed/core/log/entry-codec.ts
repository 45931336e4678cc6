/** Encoding of consecutive log entries: count, first index, then each entry's term, kind and length-prefixed data. */
import type { ByteReader, ByteWriter } from '#core/base'
import type { Entry, EntryKind } from './entry'

/** Record type for a run of consecutive entries. */
export const ENTRIES_RECORD = 2
/** The array index is the encoded value: append only. */
const KINDS: readonly EntryKind[] = ['command', 'no-op', 'configuration', 'stripped']
const CODES = { command: 0, 'no-op': 1, configuration: 2, stripped: 3 } as const satisfies Record<EntryKind, number>
/** Smallest encoded entry: term, kind and length. */
const ENTRY_BYTES_MIN = 3

export function writeEntries(writer: ByteWriter, entries: readonly Entry[]): ByteWriter {
  writer.varint(entries.length)
  if (entries.length > 0) writer.varint((entries[0] as Entry).index)
  for (const { term, kind, data } of entries) writer.varint(term).byte(CODES[kind]).sized(data)
  return writer
}

/** Returns null if the bytes are malformed. Entry data is a view of the input, not a copy. */
export function readEntries(reader: ByteReader): Entry[] | null {
  const count = reader.varint()
  if (count === 0) return reader.failed ? null : []
  if (count * ENTRY_BYTES_MIN > reader.left) return null
  const firstIndex = reader.varint()
  if (firstIndex === 0 || !Number.isSafeInteger(firstIndex + count)) return null
  const entries: Entry[] = []
  let lastTerm = 1
  for (let i = 0; i < count; i++) {
    const term = reader.varint()
    const kind = KINDS[reader.byte()]
    const data = reader.sized()
    if (reader.failed || kind === undefined || term < lastTerm) return null
    lastTerm = term
    entries.push({ index: firstIndex + i, term, kind, data })
  }
  return entries
}
