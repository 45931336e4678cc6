/**
 * The queries that a data group adds to those of the base state machine: slot sizes, and scans that report ownership.
 * Decoding never throws.
 */
import { ByteWriter, readWhole } from '#core/base'
import type { SlotRanges } from '#core/observation'
import { decodeQuery, encodeQuery, type Query, type Reply } from '../statemachine'
import { CODES, readRanges } from './codes'
import { encode, fields, listOf, orNull, TEXT } from './transactions/codec'
import { LEDGER_LIMITS } from './transactions/limits'
import { REPLY } from './transactions/requests'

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
  readWhole(reply, (reader) =>
    reader.byte() === CODES.sizes
      ? reader.list(() => ({ slot: reader.varint(), keys: reader.varint(), bytes: reader.varint() }))
      : null,
  )

export type Scan = Extract<Query, { kind: 'list' | 'scan' }>

/** A scan whose reply includes the slots that the group owns at that moment. */
export interface OwnedScan {
  readonly query: Scan
  /** The transactions whose locks the scan waits for. Null: all. */
  readonly awaited: readonly string[] | null
}

export interface OwnedPage {
  readonly slots: SlotRanges
  /** If the reply is `locked`: the awaited transactions that are still prepared. */
  readonly awaited: readonly string[]
  readonly reply: Reply
}

const IDS = listOf(TEXT, LEDGER_LIMITS.preparedMax)

export function encodeOwnedScan(query: Scan, awaited: OwnedScan['awaited'] = null): Uint8Array {
  const writer = new ByteWriter().byte(CODES.ownedScan)
  orNull(IDS).write(writer, awaited)
  return writer.raw(encodeQuery(query)).bytes
}

export const decodeOwnedScan = (bytes: Uint8Array): OwnedScan | null =>
  readWhole(bytes, (reader) => {
    if (reader.byte() !== CODES.ownedScan) return null
    const [awaited, query] = [orNull(IDS).read(reader), decodeQuery(reader.raw(reader.left))]
    return query?.kind === 'list' || query?.kind === 'scan' ? { query, awaited } : null
  })

const PAGE = fields<OwnedPage>({ slots: { write: TEXT.write, read: readRanges }, awaited: IDS, reply: REPLY })

export const encodeOwnedPage = (page: OwnedPage): Uint8Array =>
  encode(PAGE, page, new ByteWriter().byte(CODES.ownedScan))
export const decodeOwnedPage = (bytes: Uint8Array): OwnedPage | null =>
  readWhole(bytes, (reader) => (reader.byte() === CODES.ownedScan ? PAGE.read(reader) : null))
