/**
 * Moves the records of attached clusters from the separate file of version 0.1.0 into the registry, then deletes that
 * file.
 */
import { rmSync } from 'node:fs'
import type * as v from 'valibot'
import type { legacyRecordsSchema } from '.'
import type { Registry } from '.'

export function migrateLegacyRecords(
  old: { readonly isNew: boolean; get(): v.InferOutput<typeof legacyRecordsSchema> },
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
