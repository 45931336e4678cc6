/**
 * The messages of multi-primary replication and their encoding. Updates, state chunks and rosters are also stored as
 * log records. Decoding never throws.
 *
 * An update's _origin_ is its dot (writer and sequence number), hybrid clock `stamp`, wall time and client (`by`). A
 * _name_ is a key prefixed with its type: register, counter or set. The _roster_ is the membership list, in which each
 * id has a stage: `member`, `leaving` or `removed`. The _backlog_ holds the applied updates that some peer may still
 * lack.
 */
import { ByteWriter, readWhole, type ByteReader } from '#core/base'
import { readVector, writeVector, type Vector } from '../../clock'
import { readOrigin, writeOrigin, type Origin } from '../../statemachine'
import {
  readChange,
  readKeyState,
  readName,
  writeChange,
  writeKeyState,
  writeName,
  type Change,
  type KeyState,
} from '../keys'
import { readRoster, rosterBytes, type Roster } from './roster'

export interface Update extends Origin {
  /** Causal dependencies: the vector that the writer had applied. */
  readonly after: Vector
  readonly name: string
  /** Null purges a tombstone. */
  readonly change: Change | null
}

/** An update with its encoding, which is computed once for the log and all peers. */
export interface EncodedUpdate {
  readonly update: Update
  readonly bytes: Uint8Array
}

export interface Entry {
  readonly name: string
  readonly state: KeyState
}

/** The heartbeat, of kind `have`. It also acknowledges updates. */
export interface Heartbeat {
  readonly kind: 'have'
  /** A random id chosen at each start of the sender. `beat` numbers the heartbeats within a run. */
  readonly run: number
  readonly beat: number
  readonly wallMs: number
  /** Echoes `run` and `wallMs` of the last heartbeat that the sender got from the receiver, or 0. */
  readonly yourRun: number
  readonly yourWallMs: number
  /** The updates that are applied and durable at the sender. */
  readonly vector: Vector
  /** The updates purged from the sender's backlog, which it can supply only by state transfer. */
  readonly purged: Vector
  /** The highest updates that the sender has buffered until their dependencies arrive. */
  readonly waiting: Vector
  readonly roster: Roster
}

/** One chunk of a state transfer: the sender's keys as of `vector`, starting at key index `from`. */
export interface StateChunk {
  readonly kind: 'state'
  readonly transfer: number
  readonly from: number
  readonly isLast: boolean
  readonly vector: Vector
  readonly stamp: number
  readonly entries: readonly Entry[]
}

/** Requests the chunk that starts at key index `from`. `transfer` is a random id of the state transfer. */
export interface StateRequest {
  readonly kind: 'want'
  readonly transfer: number
  readonly from: number
}

export type Message =
  | Heartbeat
  | StateChunk
  | StateRequest
  | { readonly kind: 'updates'; readonly updates: readonly EncodedUpdate[] }

/** Encoded by index: do not reorder. */
const KINDS = ['updates', 'have', 'want', 'state'] as const

export function encodeUpdate(update: Update): EncodedUpdate {
  const out = writeName(writeVector(writeOrigin(new ByteWriter(), update), update.after), update.name)
  return { update, bytes: (update.change ? writeChange(out.byte(1), update.change) : out.byte(0)).bytes }
}

export function readUpdate(reader: ByteReader): EncodedUpdate {
  const from = reader.at
  const { dot, stamp, atMs, by } = readOrigin(reader)
  const [after, name] = [readVector(reader), readName(reader)]
  const update = { dot, stamp, atMs, by, after, name, change: reader.flag() ? readChange(reader, name) : null }
  return { update, bytes: new Uint8Array(reader.bytes.subarray(from, reader.at)) }
}

export const writeEntry = (out: ByteWriter, { name, state }: Entry): ByteWriter =>
  writeKeyState(writeName(out, name), state)

export function encodeMessage(message: Message): Uint8Array {
  const out = new ByteWriter().byte(KINDS.indexOf(message.kind))
  switch (message.kind) {
    case 'updates':
      return out.list(message.updates, ({ bytes }) => out.raw(bytes)).bytes
    case 'have':
      for (const number of [message.run, message.beat, message.wallMs, message.yourRun, message.yourWallMs])
        out.varint(number)
      for (const vector of [message.vector, message.purged, message.waiting]) writeVector(out, vector)
      return out.raw(rosterBytes(message.roster)).bytes
    case 'want':
      return out.varint(message.transfer).varint(message.from).bytes
    case 'state':
      writeVector(
        out
          .varint(message.transfer)
          .varint(message.from)
          .byte(message.isLast ? 1 : 0),
        message.vector,
      )
      return out.varint(message.stamp).list(message.entries, (entry) => writeEntry(out, entry)).bytes
  }
}

export const decodeMessage = (bytes: Uint8Array): Message | null =>
  readWhole(bytes, (reader): Message | null => {
    const kind = KINDS[reader.byte()]
    switch (kind) {
      case 'updates':
        return { kind, updates: reader.list(readUpdate) }
      case 'have':
        return {
          kind,
          run: reader.varint(),
          beat: reader.varint(),
          wallMs: reader.varint(),
          yourRun: reader.varint(),
          yourWallMs: reader.varint(),
          vector: readVector(reader),
          purged: readVector(reader),
          waiting: readVector(reader),
          roster: readRoster(reader),
        }
      case 'want':
        return { kind, transfer: reader.varint(), from: reader.varint() }
      case 'state':
        return {
          kind,
          transfer: reader.varint(),
          from: reader.varint(),
          isLast: reader.flag(),
          vector: readVector(reader),
          stamp: reader.varint(),
          entries: reader.list(() => ({ name: readName(reader), state: readKeyState(reader) })),
        }
      default:
        return null
    }
  })
