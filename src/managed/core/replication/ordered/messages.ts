/**
 * The messages of primary-backup and chain replication. Each is encoded as its kind, the sender's epoch, its numeric
 * fields and any payload.
 *
 * An _epoch_ is the period of one configuration, like a Raft term. An _incarnation_ is a random number that identifies
 * one start of a member's process.
 */
import { ByteWriter, readWhole, type ByteReader } from '#core/base'
import { readEntries, writeEntries, type Entry } from '../../log'
import type { SnapshotHead } from '../../machine'

/** The numeric fields of each kind. The order of kinds and of fields is the wire format: only append kinds. */
const NUMERIC_FIELDS = {
  /**
   * The heartbeat, sent to all peers. Two flags are 0 or 1: `hearsYou` if it
   * receives the recipient's messages, and `isInTouch` if it has two-way contact with all members.
   */
  alive: ['incarnation', 'lastIndex', 'lastEpoch', 'committed', 'hearsYou', 'isInTouch'],
  /** Like Raft's AppendEntries. `attempt` increases whenever the sender resets its next index. */
  entries: ['attempt', 'previous', 'previousEpoch', 'committed'],
  /**
   * Acknowledges entries as durable and matched in this epoch: up to `own` here, and up to `index` at all successors
   * too.
   */
  stored: ['index', 'own'],
  /** Rejects the entries of `attempt`, which do not match the log: resume after `index`. */
  behind: ['attempt', 'index'],
  /** For a round of linearizable reads, the primary or tail has every member confirm that it is still in this epoch. */
  confirm: ['round'],
  confirmed: ['round'],
  /** Requests a read index from the primary or tail. */
  'read-request': ['id'],
  'read-response': ['id', 'index'],
  'snapshot-chunk': ['chunk'],
  /** Requests chunk `next` of the snapshot at `index`. */
  'snapshot-response': ['index', 'next'],
} as const

interface Payloads {
  entries: { readonly entries: readonly Entry[] }
  'snapshot-chunk': { readonly head: SnapshotHead; readonly data: Uint8Array }
}

type Kind = keyof typeof NUMERIC_FIELDS
export type Message<Of extends Kind = Kind> = {
  [Each in Kind]: { readonly kind: Each; readonly epoch: number } & Readonly<
    Record<(typeof NUMERIC_FIELDS)[Each][number], number>
  > &
    (Each extends keyof Payloads ? Payloads[Each] : unknown)
}[Of]

const KINDS = Object.keys(NUMERIC_FIELDS) as readonly Kind[]

export const encodeNumber = (value: number): Uint8Array => new ByteWriter().varint(value).bytes
export const decodeNumber = (bytes: Uint8Array): number | null => readWhole(bytes, (reader) => reader.varint())
/** Returns the epoch of a snapshot's last entry, or 0 if its metadata is unreadable. */
export const epochOf = (head: SnapshotHead): number => decodeNumber(head.meta) ?? 0

export function encodeMessage(message: Message): Uint8Array {
  const writer = new ByteWriter().byte(KINDS.indexOf(message.kind) + 1).varint(message.epoch)
  const fields: Readonly<Record<string, unknown>> = message
  for (const name of NUMERIC_FIELDS[message.kind]) writer.varint(fields[name] as number)
  if (message.kind === 'entries') writeEntries(writer, message.entries)
  if (message.kind === 'snapshot-chunk') {
    const { head, data } = message
    writer
      .varint(head.index)
      .varint(head.stateBytes)
      .varint(head.chunks)
      .text(head.stateHash)
      .sized(head.meta)
      .sized(data)
  }
  return writer.bytes
}

/** Returns null unless the frame is exactly one message. Data are views of the frame. */
export const decodeMessage = (frame: Uint8Array): Message | null =>
  readWhole(frame, (reader) => {
    const kind = KINDS[reader.byte() - 1]
    if (kind === undefined) return null
    const fields: Record<string, unknown> = { kind, epoch: reader.varint() }
    for (const name of NUMERIC_FIELDS[kind]) fields[name] = reader.varint()
    if (kind === 'entries') fields['entries'] = readEntries(reader)
    if (kind === 'snapshot-chunk') Object.assign(fields, { head: readHead(reader), data: reader.sized() })
    return fields['entries'] === null ? null : (fields as Message)
  })

const readHead = (reader: ByteReader): SnapshotHead => ({
  index: reader.varint(),
  stateBytes: reader.varint(),
  chunks: reader.varint(),
  stateHash: reader.text(),
  meta: reader.sized(),
})
