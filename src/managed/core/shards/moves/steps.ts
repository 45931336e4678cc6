/**
 * The steps of a move, which are commands of its two groups, and what those answer. Any step may come late or twice.
 * Decoding is total.
 */
import { ByteWriter, readWhole, type ByteReader } from '#core/base'
import type { SlotRanges } from '#core/observation'
import { readOptional, writeOptional } from '../../statemachine'
import { CODES, readChoice, readRanges, readSerial } from '../codes'
import type { Total } from './holdings'
import { isName } from './names'

/** With its head and one name more, a page still fits a log entry of 256 KiB. */
export const PAGE_BYTES_MAX = 224 * 1024
/** Bounds the work of one command: a page, or a piece of forgetting. */
export const ENTRIES_MAX = 1_000

/**
 * How far a copy has come. It goes through the slots, and then, as slot 1,024, through the notes of what has changed
 * meanwhile.
 */
export interface Cursor {
  readonly slot: number
  /** The next entry is the first whose name or note does not come before this. */
  readonly place: string
  /** Bytes of that entry that earlier pages carried. */
  readonly offset: number
}

export interface Entry {
  readonly name: string
  /** Null if the entry was removed. */
  readonly value: Uint8Array | null
}

export interface Page {
  readonly from: Cursor
  /** If its offset is not 0, the page holds only a piece of one large value. */
  readonly to: Cursor
  /** How many changes the source had noted when it read the page. */
  readonly readAt: number
  /** The first value continues the pieces before it. */
  readonly isContinued: boolean
  readonly entries: readonly Entry[]
  /** Nothing more was left to copy at that moment. */
  readonly isLast: boolean
  /** What the source holds in the slots. Null unless this is the last page of a frozen source. */
  readonly total: Total | null
}

/** `version` is that of the group that takes the step. `peer` is the other group. */
export interface Beginning {
  readonly kind: 'receive' | 'send'
  readonly id: number
  readonly version: number
  readonly slots: SlotRanges
  readonly peer: number
}

export type Step =
  | Beginning
  /** The target takes a page. With the last page of a frozen source it owns the slots. */
  | { readonly kind: 'load'; readonly id: number; readonly page: Page }
  /**
   * `freeze`: the source gives the slots up, or only closes them to new transactions while one holds keys. `reopen`
   * ends that. `refuse`: the target will never own them.
   */
  | { readonly kind: 'freeze' | 'reopen' | 'refuse'; readonly id: number }
  /** The source ends the move and keeps the slots. If it is frozen, it does so only after the target has refused. */
  | { readonly kind: 'thaw'; readonly id: number; readonly isRefused: boolean }
  /** What the table says of the group. A group of a lower version takes it, and ends any move. */
  | { readonly kind: 'settle'; readonly version: number; readonly slots: SlotRanges }
  /** Removes some entries of slots that the group no longer owns or moves. */
  | { readonly kind: 'forget' }

/** The orders are the format: only ever append. */
const STEPS: readonly Step['kind'][] = [
  'receive',
  'send',
  'load',
  'freeze',
  'reopen',
  'refuse',
  'thaw',
  'settle',
  'forget',
]
/** `overrun`: more entries changed than the source may note. `differs`: the totals were not equal. */
export const PHASES = ['sending', 'closing', 'frozen', 'overrun', 'receiving', 'differs'] as const
export type Phase = (typeof PHASES)[number]

export interface MoveStatus {
  readonly id: number
  readonly phase: Phase
  readonly slots: SlotRanges
  readonly peer: number
  /** What the group holds in those slots. */
  readonly bytes: number
  /** Of a target: how far its copy has come, and `readAt` of its last page. */
  readonly cursor: Cursor
  readonly readAt: number
  /** Of a source: a transaction that holds keys of the slots, or null. */
  readonly holder: string | null
  /** Of a source: the size of the entries that have changed since the move began. */
  readonly notedBytes: number
}

/** The reply to every step. */
export interface ShardStatus {
  readonly version: number
  readonly slots: SlotRanges
  /** The group takes up no move with this id or a lower one. */
  readonly lastMoveId: number
  readonly move: MoveStatus | null
  /** Entries are left to forget. */
  readonly hasLeftovers: boolean
  /** Transactions or sagas still need the group, so it must not end. */
  readonly isBusy: boolean
}

export interface PageRequest {
  readonly id: number
  readonly cursor: Cursor
  readonly bytesMax: number
}

export const START: Cursor = { slot: 0, place: '', offset: 0 }
export const STATUS_QUERY = Uint8Array.of(CODES.status)

export const isSameCursor = (one: Cursor, other: Cursor): boolean =>
  one.slot === other.slot && one.place === other.place && one.offset === other.offset
export const writeCursor = (writer: ByteWriter, { slot, place, offset }: Cursor): ByteWriter =>
  writer.varint(slot).text(place).varint(offset)
export const readCursor = (reader: ByteReader): Cursor => ({
  slot: reader.varint(),
  place: reader.text(),
  offset: reader.varint(),
})

function writePage(writer: ByteWriter, { from, to, readAt, isContinued, entries, isLast, total }: Page): ByteWriter {
  writeCursor(writeCursor(writer, from), to).varint(readAt).byte(Number(isContinued))
  writer
    .list(entries, ({ name, value }) => writeOptional(writer.text(name), value))
    .byte(Number(isLast))
    .byte(Number(total !== null))
  return total ? writer.varint(total.count).varint(total.a).varint(total.b) : writer
}

/** Values are views. */
function readPage(reader: ByteReader): Page {
  const page: Page = {
    from: readCursor(reader),
    to: readCursor(reader),
    readAt: reader.varint(),
    isContinued: reader.flag(),
    entries: reader.list(() => ({ name: reader.text(), value: readOptional(reader) })),
    isLast: reader.flag(),
    total: reader.flag() ? { count: reader.varint(), a: reader.varint(), b: reader.varint() } : null,
  }
  if (page.entries.length > ENTRIES_MAX || !page.entries.every(({ name }) => isName(name))) reader.fail()
  return page
}

export const encodePage = (page: Page): Uint8Array => writePage(new ByteWriter().byte(CODES.page), page).bytes
export const decodePage = (reply: Uint8Array): Page | null =>
  readWhole(reply, (reader) => (reader.byte() === CODES.page ? readPage(reader) : null))

export const encodePageRequest = ({ id, cursor, bytesMax }: PageRequest): Uint8Array =>
  writeCursor(new ByteWriter().byte(CODES.page).varint(id), cursor).varint(bytesMax).bytes
export const decodePageRequest = (query: Uint8Array): PageRequest | null =>
  readWhole(query, (reader) =>
    reader.byte() === CODES.page
      ? { id: reader.varint(), cursor: readCursor(reader), bytesMax: reader.varint() }
      : null,
  )

export function encodeStep(step: Step): Uint8Array {
  const writer = new ByteWriter().byte(CODES.step).byte(STEPS.indexOf(step.kind))
  switch (step.kind) {
    case 'receive':
    case 'send':
      return writer.varint(step.id).varint(step.version).text(step.slots).varint(step.peer).bytes
    case 'load':
      return writePage(writer.varint(step.id), step.page).bytes
    case 'thaw':
      return writer.varint(step.id).byte(Number(step.isRefused)).bytes
    case 'settle':
      return writer.varint(step.version).text(step.slots).bytes
    case 'forget':
      return writer.bytes
    default:
      return writer.varint(step.id).bytes
  }
}

export const decodeStep = (command: Uint8Array): Step | null =>
  readWhole(command, (reader): Step | null => {
    if (reader.byte() !== CODES.step) return null
    const kind = readChoice(reader, STEPS)
    switch (kind) {
      case 'receive':
      case 'send':
        return {
          kind,
          id: reader.varint(),
          version: readSerial(reader),
          slots: readRanges(reader),
          peer: reader.varint(),
        }
      case 'load':
        return { kind, id: reader.varint(), page: readPage(reader) }
      case 'thaw':
        return { kind, id: reader.varint(), isRefused: reader.flag() }
      case 'settle':
        return { kind, version: readSerial(reader), slots: readRanges(reader) }
      case 'forget':
        return { kind }
      default:
        return { kind, id: reader.varint() }
    }
  })

export function encodeStatus({ version, slots, lastMoveId, move, hasLeftovers, isBusy }: ShardStatus): Uint8Array {
  const writer = new ByteWriter()
    .byte(CODES.status)
    .varint(version)
    .text(slots)
    .varint(lastMoveId)
    .byte(Number(hasLeftovers))
    .byte(Number(isBusy))
  if (move === null) return writer.bytes
  writer.varint(move.id).byte(PHASES.indexOf(move.phase)).text(move.slots).varint(move.peer).varint(move.bytes)
  return writeCursor(writer, move.cursor)
    .varint(move.readAt)
    .text(move.holder ?? '')
    .varint(move.notedBytes).bytes
}

const readMove = (reader: ByteReader): MoveStatus => ({
  id: reader.varint(),
  phase: readChoice(reader, PHASES),
  slots: readRanges(reader),
  peer: reader.varint(),
  bytes: reader.varint(),
  cursor: readCursor(reader),
  readAt: reader.varint(),
  holder: reader.text() || null,
  notedBytes: reader.varint(),
})

export const decodeStatus = (reply: Uint8Array): ShardStatus | null =>
  readWhole(reply, (reader) =>
    reader.byte() !== CODES.status
      ? null
      : {
          version: reader.varint(),
          slots: readRanges(reader),
          lastMoveId: reader.varint(),
          hasLeftovers: reader.flag(),
          isBusy: reader.flag(),
          move: reader.left > 0 ? readMove(reader) : null,
        },
  )
