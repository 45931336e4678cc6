/**
 * Encoding of Raft's write-ahead log records. The type numbers are part of the on-disk format.
 *
 * The _log base_ is the point after which the log starts: a snapshot's last index, its term and its configuration.
 */
import { ByteWriter, readWhole } from '#core/base'
import { ENTRIES_RECORD } from '../log'
import { readEntries, writeEntries } from './entry-codec'
import type { Entry, HardState } from './types'

export { decodeLogBase, encodeLogBase } from './configuration-codec'

export const RECORD_TYPES = { hardState: 1, entries: ENTRIES_RECORD, base: 3 } as const

export const encodeHardState = ({ term, commit, vote }: HardState): Uint8Array =>
  new ByteWriter()
    .varint(term)
    .varint(commit)
    .text(vote ?? '').bytes

export const decodeHardState = (payload: Uint8Array): HardState | null =>
  readWhole(payload, (reader) => {
    const [term, commit, vote] = [reader.varint(), reader.varint(), reader.text()]
    return { term, commit, vote: vote === '' ? null : vote }
  })

export const encodeEntries = (entries: readonly Entry[]): Uint8Array => writeEntries(new ByteWriter(), entries).bytes

/** Returns null if the payload is malformed or has no entries. Entry data is a view of the payload. */
export const decodeEntries = (payload: Uint8Array): readonly Entry[] | null =>
  readWhole(payload, (reader) => {
    const entries = readEntries(reader)
    return entries?.length === 0 ? null : entries
  })
