/** The opcodes of the commands and queries that sharding adds to the state machine, and shared decoding helpers. */
import type { ByteReader } from '#core/base'
import type { SlotRanges } from '#core/observation'
import { parseSlots } from '#core/observation/slots'

/** These codes are part of the wire and disk formats. */
export const CODES = {
  table: 32,
  step: 33,
  status: 34,
  page: 35,
  sizes: 36,
  ownedScan: 37,
  ledgerOfMembers: 63,
  ledger: 96,
} as const

/**
 * True for commands that clients must not send: table changes, steps of a move, and leaders' steps of transactions and
 * sagas.
 */
export const isForMembersOnly = (command: Uint8Array): boolean =>
  command[0] === CODES.table || command[0] === CODES.step || command[0] === CODES.ledgerOfMembers

/** Reads one byte as an index into `choices`, which must not be empty. */
export function readChoice<Choice>(reader: ByteReader, choices: readonly Choice[]): Choice {
  const at = reader.byte()
  if (at >= choices.length) reader.fail()
  return choices[reader.failed ? 0 : at] as Choice
}

export function readRanges(reader: ByteReader): SlotRanges {
  const ranges = reader.text()
  if (!parseSlots(ranges).ok) reader.fail()
  return ranges
}

/** Reads a version or an id that will be incremented, and so must stay far below the largest safe integer. */
export function readSerial(reader: ByteReader): number {
  const serial = reader.varint()
  if (serial > 2 ** 48) reader.fail()
  return serial
}
