/** How each receiver last fared. A restart is no recovery, and `quorate doctor` reads it without a server. */
import * as v from 'valibot'
import { localizedSchema } from '#contract/texts'
import { dateMs } from './message'

export const DELIVERIES_FILE = 'deliveries.json'

export const lastDeliveriesSchema = v.array(
  v.object({
    id: v.string(),
    name: v.string(),
    deliveredAtMs: v.nullable(dateMs),
    failure: v.nullable(v.object({ atMs: dateMs, reason: v.string(), hint: v.string(), localized: localizedSchema })),
    /** The last attempt reached nobody. */
    isDown: v.boolean(),
  }),
)
export type LastDelivery = v.InferOutput<typeof lastDeliveriesSchema>[number]

const SAVE_INTERVAL_MS = 10 * 60_000

/** What must change for the list to be saved while the console runs. Not every heartbeat should cost an fsync. */
export const outlineOf = (all: readonly LastDelivery[]): string =>
  JSON.stringify(
    all.map(({ id, deliveredAtMs, failure, isDown }) => [
      id,
      deliveredAtMs && Math.floor(deliveredAtMs / SAVE_INTERVAL_MS),
      failure?.hint,
      isDown,
    ]),
  )
