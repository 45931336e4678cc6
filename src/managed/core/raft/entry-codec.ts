/** Entries as Raft reads them: the configurations among them must be readable too. */
import type { ByteReader } from '#core/base'
import { readEntries as readRun, type Entry } from '../log'
import { decodeConfiguration } from './configuration-codec'

export { writeEntries } from '../log'

/** Null where the bytes are no entries. Data are views. */
export function readEntries(reader: ByteReader): Entry[] | null {
  const entries = readRun(reader)
  return entries?.every(({ kind, data }) => kind !== 'configuration' || decodeConfiguration(data) !== null)
    ? entries
    : null
}
