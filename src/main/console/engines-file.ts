/** Version 0.1.0 kept the records of attached clusters in a file of their own. It goes once they are on the list. */
import { rmSync } from 'node:fs'
import type * as v from 'valibot'
import type { oldRecordsSchema } from './registry'
import type { Registry } from './registry'

export function takeUpOldRecords(
  old: { readonly isNew: boolean; get(): v.InferOutput<typeof oldRecordsSchema> },
  file: string,
  registry: Registry,
): void {
  if (old.isNew) return
  for (const { clusterId: id, name, engine, createdAtMs, ...record } of old.get().engines) {
    const kind = id.replace(/-[^-]*$/, '')
    if (
      registry.recordOf(id) === null &&
      !registry.add(
        { id, name, kind, isManaged: false, engine, createdAtMs, critical: false, group: null, paused: false },
        record,
      ).ok
    )
      return
  }
  rmSync(file, { force: true })
}
