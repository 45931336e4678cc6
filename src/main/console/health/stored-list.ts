import * as v from 'valibot'
import { fail, type Result } from '../../../core/base'

/** A list stored in a file of the data folder. */
export interface StoredList {
  /** True if the file did not exist yet. */
  readonly isNew: boolean
  get(): readonly unknown[]
  set(entries: unknown[]): Result<null>
}

/** Skips invalid entries, so that one bad entry does not lose the others. */
export function readList<Schema extends v.GenericSchema>(list: StoredList, schema: Schema): v.InferOutput<Schema>[] {
  return list.get().flatMap((each) => {
    const parsed = v.safeParse(schema, each)
    return parsed.success ? [parsed.output] : []
  })
}

export function writeList(list: StoredList, entries: readonly unknown[]): Result<null, 'internal'> {
  const saved = list.set([...entries])
  return saved.ok ? saved : fail('internal', saved.error.message, saved.error.hint)
}
