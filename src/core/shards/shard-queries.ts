/** What a client may ask a group that holds data, beyond the queries of core/statemachine. Decoding is total. */
import { ByteWriter, readWhole } from '../base'
import type { SlotRanges } from '../observation'
import { decodeReply, encodeQuery, type Query, type Reply } from '../statemachine'
import { CODES, readRanges } from './codes'

/** `keys` counts pairs, counters, items of queues and elements of sets. */
export interface SlotSize {
  readonly slot: number
  readonly keys: number
  readonly bytes: number
}

/** Asks for the sizes of the slots that the group owns and that hold anything. */
export const SIZES_QUERY = Uint8Array.of(CODES.sizes)

export function encodeSizes(sizes: readonly SlotSize[]): Uint8Array {
  const writer = new ByteWriter().byte(CODES.sizes)
  return writer.list(sizes, ({ slot, keys, bytes }) => writer.varint(slot).varint(keys).varint(bytes)).bytes
}

export const decodeSizes = (reply: Uint8Array): readonly SlotSize[] | null =>
  readWhole(reply, (reader) => (reader.byte() === CODES.sizes ? reader.list(() => ({ slot: reader.varint(), keys: reader.varint(), bytes: reader.varint() })) : null))

/** Asks for the reply to `query` together with the slots that the group owns at that moment. */
export const encodeOwnedScan = (query: Query): Uint8Array => new ByteWriter().byte(CODES.ownedScan).raw(encodeQuery(query)).bytes

export const encodeOwnedReply = (slots: SlotRanges, reply: Uint8Array): Uint8Array => new ByteWriter().byte(CODES.ownedScan).text(slots).raw(reply).bytes

export const decodeOwnedScan = (bytes: Uint8Array): { readonly slots: SlotRanges; readonly reply: Reply } | null => readWhole(bytes, (reader) => {
  if (reader.byte() !== CODES.ownedScan) return null
  const slots = readRanges(reader)
  const reply = decodeReply(reader.raw(reader.left))
  return reply && { slots, reply }
})
