/**
 * Wire format of PBFT messages. A frame has the signed part (kind, sender, body), the length-prefixed signature, and an
 * optional tail that a digest or other signatures cover: a pre-prepare's batch, the primary's signature in a prepare,
 * or a view change's grounds. Decoding never throws: it returns null unless the frame is exactly one message.
 *
 * A view change's _grounds_ are the signed suspicions (complaints about the primary) that justify it. types.ts
 * documents each message. `passed-on` is a relayed new-view; with `ask-view` and `tell-view`, a replica that lost its
 * log queries the others' views.
 */
import { ByteReader, ByteWriter, unreachable } from '#core/base'
import {
  readCheckpointCertificate,
  readDigest,
  readEntry,
  readNumber,
  readPrepared,
  readProposal,
  readSignature,
  readSignatures,
  writeCheckpointCertificate,
  writeEntry,
  writePrepared,
  writeProposal,
  writeSignatures,
} from './certificate-codec'
import { NONCE_BYTES_MAX, SNAPSHOT_CHUNKS_MAX, STATUS_SLOTS_MAX } from './limits'
import type { Message, MessageKind, SignatureOf, SignedMessage, Statement, StatementKind, Status } from './types'

/** The order defines the wire codes: append only. Codes start at 1, so that an all-zero frame is invalid. */
const KINDS: readonly MessageKind[] = [
  'pre-prepare',
  'prepare',
  'commit',
  'checkpoint',
  'request',
  'view-change',
  'new-view',
  'status',
  'fetch',
  'entries',
  'stable',
  'offer',
  'fetch-chunk',
  'chunk',
  'fetch-batch',
  'batch',
  'evidence',
  'suspicion',
  'passed-on',
  'ask-view',
  'tell-view',
]
const CODES = Object.fromEntries(KINDS.map((kind, i) => [kind, i + 1])) as Record<MessageKind, number>
export const REPLICAS_MAX = 255

/** A message before it is signed. */
export type Unsigned = Exclude<Message, { readonly signature: Uint8Array }>

/** The signed part of a _statement_: a pre-prepare, prepare, commit or checkpoint. */
export const encodeStatement = (sender: number, { kind, view, sequence, digest }: Statement): Uint8Array =>
  new ByteWriter().byte(CODES[kind]).byte(sender).varint(view).varint(sequence).raw(digest).bytes

/** Assembles a frame from its signed part, signature and optional tail. */
export function encodeStatementFrame(signed: Uint8Array, signature: Uint8Array, tail: Uint8Array | null): Uint8Array {
  const writer = new ByteWriter().raw(signed).sized(signature)
  return (tail === null ? writer : writer.sized(tail)).bytes
}

/** The signed part of any message other than a statement. */
export const encodeBody = (sender: number, message: Unsigned): Uint8Array =>
  writeBody(new ByteWriter().byte(CODES[message.kind]).byte(sender), message).bytes

function writeBody(writer: ByteWriter, message: Unsigned): ByteWriter {
  switch (message.kind) {
    case 'request':
      return writer.sized(message.items)
    case 'view-change':
      writer.varint(message.view).byte(message.stable === null ? 0 : 1)
      if (message.stable !== null) writeCheckpointCertificate(writer, message.stable)
      return writer.list(message.prepared, (certificate) => writePrepared(writer, certificate))
    case 'new-view':
      return writer
        .varint(message.view)
        .list(message.viewChanges, (frame) => writer.sized(frame))
        .list(message.proposals, (proposal) => writeProposal(writer, proposal))
    case 'status':
      return writeStatus(writer, message)
    case 'fetch':
      return writer.varint(message.from)
    case 'entries':
      return writer.list(message.entries, (entry) => writeEntry(writer, entry))
    case 'stable':
      return writeCheckpointCertificate(writer, message.certificate)
    case 'offer':
      return writer
        .varint(message.index)
        .sized(message.meta)
        .varint(message.stateBytes)
        .text(message.stateHash)
        .varint(message.chunks)
    case 'fetch-chunk':
      return writer.varint(message.index).varint(message.chunk)
    case 'chunk':
      return writer.varint(message.index).varint(message.chunk).sized(message.data)
    case 'fetch-batch':
      return writer.varint(message.sequence).raw(message.digest)
    case 'batch':
      return writer.varint(message.sequence).sized(message.batch)
    case 'evidence':
      return writeProposal(writeProposal(writer, message.one), message.other)
    case 'suspicion':
      return writer.varint(message.view)
    case 'passed-on':
      return writer.sized(message.frame)
    case 'ask-view':
      return writer.sized(message.nonce)
    case 'tell-view':
      return writer.sized(message.nonce).varint(message.view)
    default:
      return unreachable(message)
  }
}

export const encodeGrounds = (grounds: readonly SignatureOf[]): Uint8Array =>
  writeSignatures(new ByteWriter(), grounds).bytes

const writeStatus = (
  writer: ByteWriter,
  { view, isChanging, stable, executed, slots, viewChanges }: Status,
): ByteWriter =>
  writer
    .varint(view)
    .byte(isChanging ? 1 : 0)
    .varint(stable)
    .varint(executed)
    .list(slots, (flags) => writer.byte(flags))
    .list(viewChanges, (flag) => writer.byte(flag ? 1 : 0))

export const kindOf = (frame: Uint8Array): MessageKind | null => KINDS[(frame[0] ?? 0) - 1] ?? null

/** Returns null if the frame is malformed. Byte arrays in the result are views of the frame. */
export function decodeFrame(frame: Uint8Array): SignedMessage | null {
  const kind = kindOf(frame)
  if (kind === null) return null
  const reader = new ByteReader(frame, 1)
  const sender = reader.byte()
  if (kind === 'pre-prepare' || kind === 'prepare' || kind === 'commit' || kind === 'checkpoint')
    return readStatementFrame(reader, kind, sender)
  const body = readBody(reader, kind)
  const signed = frame.subarray(0, reader.at)
  const signature = readSignature(reader)
  const message = body?.kind === 'view-change' && reader.left > 0 ? { ...body, grounds: readGrounds(reader) } : body
  return message !== null && reader.finished ? { sender, message, signed, signature } : null
}

function readGrounds(reader: ByteReader): SignatureOf[] {
  const groundsReader = new ByteReader(reader.sized())
  const grounds = readSignatures(groundsReader)
  if (!groundsReader.finished) reader.fail()
  return grounds
}

function readStatementFrame(reader: ByteReader, kind: StatementKind, sender: number): SignedMessage | null {
  const view = readNumber(reader)
  const sequence = readNumber(reader)
  const digest = readDigest(reader)
  const signed = reader.bytes.subarray(0, reader.at)
  const signature = readSignature(reader)
  if (sequence === 0) reader.fail()
  let message: Message
  switch (kind) {
    case 'pre-prepare':
      message = { kind, view, sequence, digest, signature, batch: reader.sized() }
      break
    case 'prepare':
      message = { kind, view, sequence, digest, signature, proposal: readSignature(reader) }
      break
    case 'commit':
      message = { kind, view, sequence, digest, signature }
      break
    case 'checkpoint':
      if (view !== 0) reader.fail()
      message = { kind, sequence, digest, signature }
      break
    default:
      return unreachable(kind)
  }
  return reader.finished ? { sender, message, signed, signature } : null
}

function readBody(reader: ByteReader, kind: Exclude<MessageKind, StatementKind>): Message | null {
  switch (kind) {
    case 'request':
      return { kind, items: reader.sized() }
    case 'view-change':
      return readViewChange(reader)
    case 'new-view':
      return readNewView(reader)
    case 'status':
      return readStatus(reader)
    case 'fetch':
      return { kind, from: readNumber(reader) }
    case 'entries':
      return { kind, entries: reader.list(readEntry) }
    case 'stable':
      return { kind, certificate: readCheckpointCertificate(reader) }
    case 'offer': {
      const index = readNumber(reader)
      const meta = reader.sized()
      const stateBytes = readNumber(reader)
      const stateHash = reader.text()
      const chunks = readNumber(reader)
      return chunks > SNAPSHOT_CHUNKS_MAX ? null : { kind, index, meta, stateBytes, stateHash, chunks }
    }
    case 'fetch-chunk':
      return { kind, index: readNumber(reader), chunk: readNumber(reader) }
    case 'chunk':
      return { kind, index: readNumber(reader), chunk: readNumber(reader), data: reader.sized() }
    case 'fetch-batch':
      return { kind, sequence: readNumber(reader), digest: readDigest(reader) }
    case 'batch':
      return { kind, sequence: readNumber(reader), batch: reader.sized() }
    case 'evidence':
      return { kind, one: readProposal(reader), other: readProposal(reader) }
    case 'suspicion':
      return { kind, view: readNumber(reader) }
    case 'passed-on':
      return { kind, frame: reader.sized() }
    case 'ask-view':
      return { kind, nonce: readNonce(reader) }
    case 'tell-view':
      return { kind, nonce: readNonce(reader), view: readNumber(reader) }
    default:
      return unreachable(kind)
  }
}

function readNonce(reader: ByteReader): Uint8Array {
  const nonce = reader.sized()
  if (nonce.length > NONCE_BYTES_MAX) reader.fail()
  return nonce
}

function readViewChange(reader: ByteReader): Message {
  const view = readNumber(reader)
  const stable = reader.flag() ? readCheckpointCertificate(reader) : null
  return { kind: 'view-change', view, stable, prepared: reader.list(readPrepared), grounds: [] }
}

function readNewView(reader: ByteReader): Message {
  return {
    kind: 'new-view',
    view: readNumber(reader),
    viewChanges: reader.list((from) => from.sized()),
    proposals: reader.list(readProposal),
  }
}

function readStatus(reader: ByteReader): Message | null {
  const view = readNumber(reader)
  const isChanging = reader.flag()
  const stable = readNumber(reader)
  const executed = readNumber(reader)
  const slots = reader.list((from) => from.byte())
  const viewChanges = reader.list((from) => from.flag())
  if (slots.length > STATUS_SLOTS_MAX || viewChanges.length > REPLICAS_MAX) return null
  return { kind: 'status', view, isChanging, stable, executed, slots, viewChanges }
}
