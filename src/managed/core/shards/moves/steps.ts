/**
 * The steps of a slot move, which are commands in the logs of its source and target groups, with their replies and
 * encoding. Any step may arrive late or twice. Decoding never throws.
 *
 * A move copies hash slots from a source group to a target in batches (pages). The source then freezes (stops serving
 * them), and the target takes over. To roll back, the target refuses the slots and the source thaws. A group's version
 * rises with each change of its slots; the higher of its own and the shard table's wins.
 */
import { ByteWriter, readWhole, type ByteReader } from '#core/base'
import type { SlotRanges } from '#core/observation'
import { readOptional, writeOptional } from '../../statemachine'
import { CODES, readChoice, readRanges, readSerial } from '../codes'
import type { Total } from './slot-index'
import { isName } from './names'

/** With its header and one extra name, a page still fits a log entry of 256 KiB. */
export const PAGE_BYTES_MAX = 224 * 1024
/** The maximum number of entries in a page, which bounds the work of one command. */
export const ENTRIES_MAX = 1_000

/**
 * The progress of a copy. It walks the slots and then, as pseudo-slot 1,024, the dirty set: the entries changed
 * meanwhile.
 */
export interface Cursor {
  readonly slot: number
  /** The next entry is the first whose name, or key in the dirty set, is >= this. */
  readonly position: string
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
  /** The source's change counter when it read the page. */
  readonly readAt: number
  /** The first value continues the pieces before it. */
  readonly isContinued: boolean
  readonly entries: readonly Entry[]
  /** Nothing more was left to copy at that moment. */
  readonly isLast: boolean
  /** The source's checksum of the slots. Null unless this is the last page of a frozen source. */
  readonly total: Total | null
}

/**
 * Starts a move at the target (`receive`) or source (`send`). `version` must match that group's. `peer` is the other
 * group.
 */
export interface StartStep {
  readonly kind: 'receive' | 'send'
  readonly id: number
  readonly version: number
  readonly slots: SlotRanges
  readonly peer: number
}

export type Step =
  | StartStep
  /** The target applies a page. After the last page of a frozen source it owns the slots. */
  | { readonly kind: 'load'; readonly id: number; readonly page: Page }
  /**
   * `freeze`: the source gives up the slots, or only closes them to new transactions while one holds keys. `reopen`
   * undoes the closing. `refuse`: the target promises never to own them through this move.
   */
  | { readonly kind: 'freeze' | 'reopen' | 'refuse'; readonly id: number }
  /** The source aborts the move and keeps the slots. If it is frozen, it does so only after the target has refused. */
  | { readonly kind: 'thaw'; readonly id: number; readonly isRefused: boolean }
  /** The group's slots according to the table. A group with a lower version adopts them, and ends any move. */
  | { readonly kind: 'settle'; readonly version: number; readonly slots: SlotRanges }
  /** Removes some entries of slots that the group no longer owns or moves. */
  | { readonly kind: 'forget' }

/** Encoded by index: only append. */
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
/** `overrun`: the source's dirty set exceeded its limit. `differs`: the target's checksum did not match. */
export const PHASES = ['sending', 'closing', 'frozen', 'overrun', 'receiving', 'differs'] as const
export type Phase = (typeof PHASES)[number]

export interface MoveStatus {
  readonly id: number
  readonly phase: Phase
  readonly slots: SlotRanges
  readonly peer: number
  /** The size of the group's data in those slots. */
  readonly bytes: number
  /** Target only: the progress of its copy, and `readAt` of its last page. */
  readonly cursor: Cursor
  readonly readAt: number
  /** Source only: a transaction that holds keys of the slots, or null. */
  readonly holder: string | null
  /** Source only: the size of the entries that have changed since the move began. */
  readonly dirtyBytes: number
}

/** The reply to every step. */
export interface ShardStatus {
  readonly version: number
  readonly slots: SlotRanges
  /** The group starts no move with this id or a lower one. */
  readonly lastMoveId: number
  readonly move: MoveStatus | null
  /** The group still stores entries for `forget` to delete. */
  readonly hasLeftovers: boolean
  /** Transactions or sagas still need the group, so it must not be dropped. */
  readonly isBusy: boolean
}

export interface PageRequest {
  readonly id: number
  readonly cursor: Cursor
  readonly bytesMax: number
}

export const START: Cursor = { slot: 0, position: '', offset: 0 }
export const STATUS_QUERY = Uint8Array.of(CODES.status)

export const isSameCursor = (one: Cursor, other: Cursor): boolean =>
  one.slot === other.slot && one.position === other.position && one.offset === other.offset
export const writeCursor = (writer: ByteWriter, { slot, position, offset }: Cursor): ByteWriter =>
  writer.varint(slot).text(position).varint(offset)
export const readCursor = (reader: ByteReader): Cursor => ({
  slot: reader.varint(),
  position: reader.text(),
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

/** Values are views of the input. */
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
    .varint(move.dirtyBytes).bytes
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
  dirtyBytes: reader.varint(),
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
