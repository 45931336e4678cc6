/**
 * Encoding of a Raft configuration, for log entries and snapshot metadata. Decoding never throws.
 *
 * Decoders return null for malformed bytes. The _log base_ is the point after which the log starts: a snapshot's last
 * index, its term and its configuration.
 */
import { ByteReader, ByteWriter, readWhole } from '#core/base'
import type { MemberKind } from '../machine'
import { sorted, type Configuration, type Member } from './configuration'
import type { LogBase } from './types'

/** The array index is the encoded value: append only. */
const KINDS: readonly MemberKind[] = ['voter', 'learner', 'witness']
/**
 * Configuration flags. `JOINT`: C_old (`outgoing`) follows C_new. `FORCED`: imposed by an operator after quorum loss.
 */
const JOINT = 1
const FORCED = 2
/** Smallest encoded member: one byte for kind and promotion, three lengths, and a one-byte id. */
const MEMBER_BYTES_MIN = 5
/** A flag in a member's kind byte: the learner becomes a voter once it has caught up. */
const PROMOTE = 8

export function encodeConfiguration({ members, outgoing, isForced }: Configuration): Uint8Array {
  const writer = new ByteWriter().byte((outgoing === null ? 0 : JOINT) | (isForced ? FORCED : 0))
  for (const memberList of outgoing === null ? [members] : [members, outgoing]) {
    writer.list(memberList, ({ id, name, address, kind, promote }) =>
      writer
        .byte(KINDS.indexOf(kind) | (promote ? PROMOTE : 0))
        .text(id)
        .text(name)
        .text(address),
    )
  }
  return writer.bytes
}

/** Returns null if the bytes are malformed. */
export const decodeConfiguration = (bytes: Uint8Array): Configuration | null => readWhole(bytes, readConfiguration)

function readConfiguration(reader: ByteReader): Configuration | null {
  const flags = reader.byte()
  if (flags > (JOINT | FORCED)) return null
  const members = readMembers(reader)
  const outgoing = (flags & JOINT) !== 0 ? readMembers(reader) : null
  if (members === null || ((flags & JOINT) !== 0 && outgoing === null)) return null
  return { members, outgoing, isForced: (flags & FORCED) !== 0 }
}

function readMembers(reader: ByteReader): Member[] | null {
  const count = reader.varint()
  if (count * MEMBER_BYTES_MIN > reader.left) return null
  const members: Member[] = []
  for (let i = 0; i < count; i++) {
    const code = reader.byte()
    const kind = KINDS[code & ~PROMOTE]
    const [id, name, address] = [reader.text(), reader.text(), reader.text()]
    if (reader.failed || kind === undefined || id === '' || id <= (members.at(-1)?.id ?? '')) return null
    members.push({ id, name, address, kind, promote: (code & PROMOTE) !== 0 })
  }
  return members
}

/** Snapshot metadata: the last included term, and the configuration at that index. */
export const encodeSnapshotMeta = ({ term, configuration }: Pick<LogBase, 'term' | 'configuration'>): Uint8Array =>
  new ByteWriter().varint(term).raw(encodeConfiguration({ ...configuration, members: sorted(configuration.members) }))
    .bytes

export const decodeSnapshotMeta = (index: number, meta: Uint8Array): LogBase | null =>
  readWhole(meta, (reader) => {
    const term = reader.varint()
    const configuration = readConfiguration(reader)
    return configuration !== null && term > 0 && index > 0 ? { index, term, configuration } : null
  })

export const encodeLogBase = (base: LogBase): Uint8Array =>
  new ByteWriter().varint(base.index).raw(encodeSnapshotMeta(base)).bytes

export function decodeLogBase(payload: Uint8Array): LogBase | null {
  const reader = new ByteReader(payload)
  const index = reader.varint()
  return reader.failed ? null : decodeSnapshotMeta(index, payload.subarray(reader.at))
}
