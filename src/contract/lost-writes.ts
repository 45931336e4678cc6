/** The writes that only a former primary has, as found on its host. */
import * as v from 'valibot'

export const LISTED_WRITES_MAX = 20

export const lostWritesSchema = v.object({
  /**
   * - `none`: it has nothing that the leader lacks.
   * - `on-disk`: still in the member's own files, which a rejoin overwrites.
   * - `saved`: copied to `path`.
   * - `archived`: erased on the member; the engine's archive may have them.
   * - `gone`: erased, and no copy is known.
   */
  state: v.picklist(['none', 'on-disk', 'saved', 'archived', 'gone']),
  /** Null if unknown. */
  count: v.nullable(v.number()),
  isLowerBound: v.optional(v.boolean()),
  unit: v.picklist(['transactions', 'bytes']),
  /** The times of the first and the last, by the member's clock. */
  fromMs: v.optional(v.number()),
  toMs: v.optional(v.number()),
  /** On the member's host; for `archived`, the first file to fetch. */
  path: v.optional(v.string()),
  /** The ids of the first ones. Never their data. */
  listed: v.optional(v.array(v.string())),
})
export type FoundWrites = v.InferOutput<typeof lostWritesSchema>

export const writesOnHostSchema = v.object({ ...lostWritesSchema.entries, host: v.string() })
export type WritesOnHost = v.InferOutput<typeof writesOnHostSchema>
