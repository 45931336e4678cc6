/**
 * Wire format of Raft messages: one byte for the kind, then varints, then any entries with length-prefixed data.
 * Decoding never throws: it returns null unless the frame is exactly one message. Decoded entries are views of the
 * frame, not copies.
 *
 * messages.ts documents each message and its fields.
 */
import { ByteWriter, readWhole, unreachable, type ByteReader } from '#core/base'
import type { SnapshotHead } from '../machine'
import { decodeSnapshotMeta } from './configuration-codec'
import { readEntries, writeEntries } from './entry-codec'
import type { AppendRequest, Message, MessageKind, SnapshotChunk } from './messages'

/** The order defines the wire codes: append only. Codes start at 1, so that an all-zero frame is invalid. */
const KINDS: readonly MessageKind[] = [
  'pre-vote-request',
  'vote-request',
  'pre-vote-response',
  'vote-response',
  'append-request',
  'append-response',
  'heartbeat-request',
  'heartbeat-response',
  'snapshot-chunk',
  'snapshot-response',
  'timeout-now',
  'read-request',
  'read-response',
  'propose-request',
  'propose-response',
]
const CODES = Object.fromEntries(KINDS.map((kind, i) => [kind, i + 1])) as Record<MessageKind, number>

export function encodeMessage(message: Message): Uint8Array {
  const writer = new ByteWriter().byte(CODES[message.kind]).varint(message.term)
  switch (message.kind) {
    case 'pre-vote-request':
    case 'vote-request':
      return writer
        .varint(message.lastIndex)
        .varint(message.lastTerm)
        .byte(message.isTransfer === true ? 1 : 0).bytes
    case 'pre-vote-response':
    case 'vote-response':
      return writer.byte(message.granted ? 1 : 0).bytes
    case 'append-request':
      return writeEntries(
        writer.varint(message.prevIndex).varint(message.prevTerm).varint(message.commit),
        message.entries,
      ).bytes
    case 'append-response':
      return writer
        .byte(message.rejected ? 1 : 0)
        .varint(message.index)
        .varint(message.hintIndex)
        .varint(message.hintTerm).bytes
    case 'heartbeat-request':
      return writer.varint(message.commit).varint(message.readRound).bytes
    case 'heartbeat-response':
      return writer.varint(message.readRound).bytes
    case 'snapshot-chunk': {
      const { head, chunk, data } = message
      return writer
        .varint(head.index)
        .varint(head.stateBytes)
        .varint(head.chunks)
        .varint(chunk)
        .text(head.stateHash)
        .sized(head.meta)
        .sized(data).bytes
    }
    case 'snapshot-response':
      return writer.varint(message.index).varint(message.next).bytes
    case 'timeout-now':
      return writer.bytes
    case 'read-request':
      return writer.varint(message.id).bytes
    case 'read-response':
      return (
        message.index === null
          ? writer.varint(message.id).byte(0)
          : writer.varint(message.id).byte(1).varint(message.index)
      ).bytes
    case 'propose-request':
      return writer.varint(message.id).list(message.commands, (command) => writer.sized(command)).bytes
    case 'propose-response':
      return writer.varint(message.id).varint(message.firstIndex).varint(message.accepted).bytes
    default:
      return unreachable(message)
  }
}

/** Returns null if the frame is malformed. */
export const decodeMessage = (frame: Uint8Array): Message | null =>
  readWhole(frame, (reader) => {
    const kind = KINDS[reader.byte() - 1]
    return kind === undefined ? null : readBody(reader, kind)
  })

function readBody(reader: ByteReader, kind: MessageKind): Message | null {
  const term = reader.varint()
  switch (kind) {
    case 'pre-vote-request':
    case 'vote-request': {
      const [lastIndex, lastTerm] = [reader.varint(), reader.varint()]
      return { kind, term, lastIndex, lastTerm, ...(reader.flag() ? { isTransfer: true } : {}) }
    }
    case 'pre-vote-response':
    case 'vote-response':
      return { kind, term, granted: reader.flag() }
    case 'append-request':
      return readAppend(reader, term)
    case 'append-response':
      return {
        kind,
        term,
        rejected: reader.flag(),
        index: reader.varint(),
        hintIndex: reader.varint(),
        hintTerm: reader.varint(),
      }
    case 'heartbeat-request':
      return { kind, term, commit: reader.varint(), readRound: reader.varint() }
    case 'heartbeat-response':
      return { kind, term, readRound: reader.varint() }
    case 'snapshot-chunk':
      return readChunk(reader, term)
    case 'snapshot-response':
      return { kind, term, index: reader.varint(), next: reader.varint() }
    case 'timeout-now':
      return { kind, term }
    case 'read-request':
      return { kind, term, id: reader.varint() }
    case 'read-response':
      return { kind, term, id: reader.varint(), index: reader.flag() ? reader.varint() : null }
    case 'propose-request': {
      const [id, commands] = [reader.varint(), reader.list((from) => from.sized())]
      return commands.length === 0 ? null : { kind, term, id, commands }
    }
    case 'propose-response':
      return { kind, term, id: reader.varint(), firstIndex: reader.varint(), accepted: reader.varint() }
    default:
      return unreachable(kind)
  }
}

function readAppend(reader: ByteReader, term: number): AppendRequest | null {
  const prevIndex = reader.varint()
  const prevTerm = reader.varint()
  const commit = reader.varint()
  const entries = readEntries(reader)
  if (entries === null) return null
  // Entries must follow prevIndex, with non-decreasing terms no higher than the leader's.
  const first = entries[0]
  if (first && (first.index !== prevIndex + 1 || first.term < prevTerm)) return null
  if (prevTerm > term || (entries.at(-1)?.term ?? 0) > term) return null
  return { kind: 'append-request', term, prevIndex, prevTerm, commit, entries }
}

function readChunk(reader: ByteReader, term: number): SnapshotChunk | null {
  const [index, stateBytes, chunks, chunk] = [reader.varint(), reader.varint(), reader.varint(), reader.varint()]
  const stateHash = reader.text()
  const meta = reader.sized()
  const data = reader.sized()
  if (reader.failed) return null
  const lastIncluded = decodeSnapshotMeta(index, meta)
  // Reject inconsistent headers. Chunk 0 is always allowed, because an empty snapshot is sent as that one message.
  if (
    lastIncluded === null ||
    lastIncluded.term > term ||
    (chunk >= chunks && chunk > 0) ||
    data.length > stateBytes ||
    chunks > stateBytes
  )
    return null
  const head: SnapshotHead = { index, meta, stateBytes, stateHash, chunks }
  return { kind: 'snapshot-chunk', term, head, chunk, data }
}
