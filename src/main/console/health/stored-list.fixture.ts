import { ok } from '../../../core/base'
import type { StoredList } from './stored-list'

/** Opens lists in `files`, which survives when a test restarts the console. */
export const inMemoryLists =
  (files: Map<string, unknown[]>) =>
  (name: string): StoredList => ({
    isNew: !files.has(name),
    get: () => files.get(name) ?? [],
    set: (entries) => {
      files.set(name, structuredClone(entries))
      return ok(null)
    },
  })
