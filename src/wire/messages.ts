/**
 * The messages between a console and whoever uses it: a window, a browser, the command line. They are the same over
 * every transport. A transport of text carries core/base JSON, which keeps 64-bit integers; a port carries structured
 * clones.
 */
import * as v from 'valibot'
import { failureSchema } from '#contract/failure'

const id = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const name = v.pipe(v.string(), v.maxLength(64))
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(1))

export const clientMessageSchema = v.variant('t', [
  v.object({ t: v.literal('call'), id, name, input: v.unknown() }),
  v.object({ t: v.literal('cancel'), id }),
  v.object({ t: v.literal('open'), id, name, input: v.unknown() }),
  v.object({ t: v.literal('close'), id }),
  /** The receiver has taken this many items of a stream; more may be sent. */
  v.object({ t: v.literal('took'), id, items: count }),
])
export type ClientMessage = v.InferOutput<typeof clientMessageSchema>

export const serverMessageSchema = v.variant('t', [
  v.object({ t: v.literal('ok'), id, value: v.unknown() }),
  v.object({ t: v.literal('error'), id, error: failureSchema }),
  /** `dropped`: how many items were discarded since the last one that was sent. */
  v.object({ t: v.literal('item'), id, payload: v.unknown(), dropped: v.exactOptional(count) }),
  /** A stream ended: the console ended it, or could not open it. */
  v.object({ t: v.literal('end'), id, error: v.exactOptional(failureSchema) }),
])
export type ServerMessage = v.InferOutput<typeof serverMessageSchema>

export const WIRE_LIMITS = {
  /** Of one message from a client. */
  messageBytesMax: 4 * 1024 * 1024,
  callsInFlightMax: 256,
  streamsOpenMax: 256,
  callTimeoutMs: 30_000,
  /** Items of one stream that were sent and not yet confirmed by a `took`. */
  streamItemsInFlightMax: 16,
  /** A client confirms this many items at once. Must be below every limit of items in flight. */
  streamItemsPerAcknowledgement: 8,
} as const
