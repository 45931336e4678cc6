/**
 * Encoding of Paxos's write-ahead log records and of forwarded commands. Types and layouts are the on-disk format.
 *
 * The _hard state_ is the promised ballot, and the slot up to which all values are known to be chosen.
 */
import { ByteWriter, readWhole } from '#core/base'
import type { LogRecord } from '../machine'
import { readRun, writeRun } from './entry-codec'
import type { Accepted, HardState } from './types'

export const RECORD_TYPES = { hardState: 1, accepted: 2 } as const

export const hardStateRecord = ({ promised, chosen }: HardState): LogRecord => ({
  type: RECORD_TYPES.hardState,
  payload: new ByteWriter().varint(promised).varint(chosen).bytes,
})

export const decodeHardState = (payload: Uint8Array): HardState | null =>
  readWhole(payload, (reader) => ({ promised: reader.varint(), chosen: reader.varint() }))

/** One run: consecutive slots of one ballot. */
export const acceptedRecord = (run: readonly Accepted[]): LogRecord => ({
  type: RECORD_TYPES.accepted,
  payload: writeRun(new ByteWriter(), run).bytes,
})

/** Returns null if the payload is malformed. Entry data is a view of the payload. */
export const decodeAccepted = (payload: Uint8Array): readonly Accepted[] | null => readWhole(payload, readRun)

/**
 * A command with the id that its forwarding follower gave it. An _incarnation_ is a random number that identifies one
 * start of a member's process.
 */
export interface Forwarded {
  readonly nodeId: string
  readonly incarnation: number
  readonly sequence: number
  readonly command: Uint8Array
}

export const encodeForwarded = ({ nodeId, incarnation, sequence, command }: Forwarded): Uint8Array =>
  new ByteWriter().text(nodeId).varint(incarnation).varint(sequence).raw(command).bytes

export const decodeForwarded = (data: Uint8Array): Forwarded | null =>
  readWhole(data, (reader) => ({
    nodeId: reader.text(),
    incarnation: reader.varint(),
    sequence: reader.varint(),
    command: reader.raw(reader.left),
  }))
