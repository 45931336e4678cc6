import type * as v from 'valibot'
import { fail, type Result } from '../../../../core/base'

/** A list stored in a file of the data directory. */
export interface StoredList<Entry> {
  /** True if the file did not exist yet. */
  readonly isNew: boolean
  get(): readonly Entry[]
  set(entries: Entry[]): Result<null>
  /** Subscribes to the changes that other servers make, if they share the list. */
  onChange?(listener: () => void): unknown
}

/** Opens a list. Entries that do not match the schema are hidden, and stay in the file. */
export type OpenStoredList = <Entry>(
  name: 'alert-rules' | 'silences' | 'receivers' | 'outboxes',
  schema: v.GenericSchema<unknown, Entry[]>,
) => StoredList<Entry>

export function writeList<Entry>(list: StoredList<Entry>, entries: readonly Entry[]): Result<null, 'internal'> {
  const saved = list.set([...entries])
  return saved.ok ? saved : fail('internal', saved.error.message, saved.error.hint)
}
