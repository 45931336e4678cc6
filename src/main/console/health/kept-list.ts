import * as v from 'valibot'
import { fail, type Result } from '../../../core/base'

/** A list in a file of the data folder. */
export interface KeptList {
  /** There was no such file yet. */
  readonly isNew: boolean
  get(): readonly unknown[]
  set(entries: unknown[]): Result<null>
}

/** Leaves out entries that do not parse: one bad entry does not cost the others. */
export function readList<Schema extends v.GenericSchema>(list: KeptList, schema: Schema): v.InferOutput<Schema>[] {
  return list.get().flatMap((each) => {
    const parsed = v.safeParse(schema, each)
    return parsed.success ? [parsed.output] : []
  })
}

export function writeList(list: KeptList, entries: readonly unknown[]): Result<null, 'internal'> {
  const kept = list.set([...entries])
  return kept.ok ? kept : fail('internal', kept.error.message, kept.error.hint)
}
