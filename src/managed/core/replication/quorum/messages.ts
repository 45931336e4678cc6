/**
 * The messages of quorum replication and their encoding. The request/response pairs are `read`/`has`, `store`/`stored`,
 * and `digest`/`differs` for anti-entropy. `holds` is the version vector of the writes that the sender has. Decoding
 * never throws.
 *
 * A _name_ is a key prefixed with its type: register, counter or set. The _floor_ is a version vector that stands in
 * for all purged tombstones. A _stamp_ is a hybrid logical clock timestamp. An _incarnation_ identifies one disk of a
 * member.
 */
import { ByteWriter, readWhole, type ByteReader } from '#core/base'
import { readVector, writeVector, type Vector } from '../../clock'
import { readKeyState, readName, writeKeyState, writeName, type KeyState } from '../keys'
import { DEPTH, FAN_OUT } from './hash-tree'

export interface Entry {
  readonly name: string
  readonly state: KeyState
}

/** At most `limit` names that begin with `prefix`, from `from` on. A limit of 0 stands for the name `from` alone. */
export interface Range {
  readonly prefix: string
  readonly from: string
  readonly limit: number
}

export interface Page {
  readonly entries: readonly Entry[]
  /** The first name that did not fit; empty if all did. */
  readonly next: string
}

interface Bodies {
  /** The heartbeat. `yourIncarnation` is the receiver's incarnation as the sender knows it, or 0. */
  have: { holds: Vector; floor: Vector; stamp: number; wallMs: number; yourIncarnation: number }
  read: Range
  has: Page & { holds: Vector }
  /** The entries reflect all writes of the sender with numbers above `after`, up to `upTo`. */
  store: { entries: readonly Entry[]; after: number; upTo: number }
  /** The sender holds all writes of the receiver up to `upTo`. */
  stored: { upTo: number }
  /**
   * The digest sums of a hash tree node's children. For a leaf there are none, and this requests its keys from `from`
   * on.
   */
  digest: { prefix: string; sums: readonly number[]; from: string }
  /** The children that differ: the entries of small subtrees, and the prefixes of the others. */
  differs: Page & { prefixes: readonly string[]; holds: Vector }
}

/** `request` is the request id, which the response echoes. It is 0 if no response is awaited. */
export type Message<Kind extends keyof Bodies = keyof Bodies> = {
  [Each in Kind]: Readonly<{ kind: Each; request: number } & Bodies[Each]>
}[Kind]

/** Encoded by index: do not reorder. */
const KINDS = ['have', 'read', 'has', 'store', 'stored', 'digest', 'differs'] as const

export const writeEntry = (out: ByteWriter, { name, state }: Entry): ByteWriter =>
  writeKeyState(writeName(out, name), state)
export const readEntry = (reader: ByteReader): Entry => ({ name: readName(reader), state: readKeyState(reader) })

export function encodeMessage(incarnation: number, message: Message): Uint8Array {
  const out = new ByteWriter().byte(KINDS.indexOf(message.kind)).varint(incarnation).varint(message.request)
  if ('entries' in message) out.list(message.entries, (entry) => writeEntry(out, entry))
  if ('holds' in message) writeVector(out, message.holds)
  switch (message.kind) {
    case 'have':
      return writeVector(out, message.floor)
        .varint(message.stamp)
        .varint(message.wallMs)
        .varint(message.yourIncarnation).bytes
    case 'read':
      return out.text(message.prefix).text(message.from).varint(message.limit).bytes
    case 'has':
      return out.text(message.next).bytes
    case 'store':
      return out.varint(message.after).varint(message.upTo).bytes
    case 'stored':
      return out.varint(message.upTo).bytes
    case 'digest':
      return out
        .text(message.prefix)
        .list(message.sums, (sum) => out.varint(sum))
        .text(message.from).bytes
    case 'differs':
      return out.text(message.next).list(message.prefixes, (prefix) => out.text(prefix)).bytes
  }
}

/** Returns the message and its sender's incarnation (`life`), or null if the bytes are malformed. */
export const decodeMessage = (bytes: Uint8Array): { readonly life: number; readonly message: Message } | null =>
  readWhole(bytes, (reader) => {
    const kind = KINDS[reader.byte()]
    const life = reader.varint()
    return kind === undefined || life === 0 ? null : { life, message: readBody(kind, reader.varint(), reader) }
  })

function readBody(kind: Message['kind'], request: number, reader: ByteReader): Message {
  switch (kind) {
    case 'have':
      return {
        kind,
        request,
        holds: readVector(reader),
        floor: readVector(reader),
        stamp: reader.varint(),
        wallMs: reader.varint(),
        yourIncarnation: reader.varint(),
      }
    case 'read':
      return { kind, request, prefix: reader.text(), from: reader.text(), limit: reader.varint() }
    case 'has':
      return { kind, request, entries: reader.list(readEntry), holds: readVector(reader), next: reader.text() }
    case 'store':
      return { kind, request, entries: reader.list(readEntry), after: reader.varint(), upTo: reader.varint() }
    case 'stored':
      return { kind, request, upTo: reader.varint() }
    case 'differs':
      return {
        kind,
        request,
        entries: reader.list(readEntry),
        holds: readVector(reader),
        next: reader.text(),
        prefixes: reader.list(() => reader.text()),
      }
    case 'digest': {
      const digest = {
        kind,
        request,
        prefix: reader.text(),
        sums: reader.list(() => reader.varint()),
        from: reader.text(),
      }
      if (digest.prefix.length > DEPTH || digest.sums.length !== (digest.prefix.length === DEPTH ? 0 : FAN_OUT))
        reader.fail()
      return digest
    }
  }
}
