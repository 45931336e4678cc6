import { ok } from '../../../core/base'
import type { KeptList } from './kept-list'

/** Opens lists in `files`, which stays when a test restarts the console. */
export const keptIn =
  (files: Map<string, unknown[]>) =>
  (name: string): KeptList => ({
    isNew: !files.has(name),
    get: () => files.get(name) ?? [],
    set: (entries) => {
      files.set(name, structuredClone(entries))
      return ok(null)
    },
  })
