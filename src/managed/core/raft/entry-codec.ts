/** Raft's entry codec: the shared one, plus validation of configuration entries. */
import type { ByteReader } from '#core/base'
import { readEntries as readRun, type Entry } from '../log'
import { decodeConfiguration } from './configuration-codec'

export { writeEntries } from '../log'

/** Returns null if the bytes are malformed. Entry data is a view of the input, not a copy. */
export function readEntries(reader: ByteReader): Entry[] | null {
  const entries = readRun(reader)
  return entries?.every(({ kind, data }) => kind !== 'configuration' || decodeConfiguration(data) !== null)
    ? entries
    : null
}
