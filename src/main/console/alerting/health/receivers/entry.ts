/** What an outbox knows of one alert or incident. */
import * as v from 'valibot'
import type { DeliveryFailure } from './delivery'
import { dateMs, letterSchema } from './message'

/** `heard` is the severity last delivered to the receiver; null if nothing was delivered. */
export const entrySchema = v.object({
  id: v.string(),
  letter: letterSchema,
  heard: v.nullable(v.string()),
  resolvedAtMs: v.nullable(dateMs),
})
export type StoredEntry = v.InferOutput<typeof entrySchema>

export interface Entry extends StoredEntry {
  attempts: number
  /** Identifies its incident and the diagnosed cause, once that is known. */
  cause?: string | undefined
  /** What `newsOf` says of its incident now, and what the messages so far have covered. */
  news?: readonly string[] | undefined
  told?: readonly string[]
  /** When an update for further news is due. Only an incident that spans clusters gets those. */
  updateAtMs?: number | undefined
  /** This console has sent a message about it, and so knows whether that named the cause. */
  hasSent?: true
  /** It is silenced. */
  isQuiet: boolean
  /** Nothing is sent before this time. */
  heldUntilMs: number
  /** Why its message was refused or given up. Cleared by a delivery. */
  lostTo?: DeliveryFailure | undefined
  /** Its end was lost, and has had its one further chance. */
  isEndRetried?: true
}

/** One entry's part of a message. `to`: only for these recipients of an e-mail. */
export type Outgoing = StoredEntry & { readonly to?: string[] }

export const toEntry = (stored: StoredEntry): Entry => ({ ...stored, attempts: 0, isQuiet: false, heldUntilMs: 0 })
