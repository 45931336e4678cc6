import * as v from 'valibot'
import { ok } from '../../../../core/base'
import type { OpenStoredList } from './stored-list'

/** Opens lists in `files`, which survives when a test restarts the console. */
export const inMemoryLists =
  (files: Map<string, unknown[]>): OpenStoredList =>
  (name, schema) => ({
    isNew: !files.has(name),
    get: () => (files.get(name) ?? []).flatMap((each) => (v.is(schema, [each]) ? v.parse(schema, [each]) : [])),
    set: (entries) => {
      files.set(name, structuredClone(entries))
      return ok(null)
    },
  })
