import * as v from 'valibot'
import { ok } from '#core/base'
import { Collection, type Resources } from '../../platform/resources'

/** Opens collections in `files`, which survives when a test restarts the console. */
export const inMemoryCollections = (files = new Map<string, unknown[]>()): Pick<Resources, 'of'> => ({
  of(definition) {
    const { stored } = definition
    let entries = (files.get(stored.file) ?? []).flatMap((each) =>
      'entry' in stored && v.is(stored.entry, each) ? [v.parse(stored.entry, each)] : [],
    )
    return new Collection(definition, {
      isNew: !files.has(stored.file),
      get: () => entries,
      set(next) {
        entries = next
        files.set(stored.file, structuredClone(next))
        return ok(null)
      },
    })
  },
})
