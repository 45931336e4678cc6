/**
 * Encoding of PBFT certificates in messages and records. Malformed input marks the reader as failed; nothing throws.
 *
 * A `Proposal` is a pre-prepare without its batch. In a prepared certificate, `proposal` is the primary's signature on
 * it.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import { DIGEST_BYTES, NUMBER_MAX, SIGNATURE_BYTES_MAX } from './limits'
import type { CheckpointCertificate, CommittedEntry, PreparedCertificate, Proposal, SignatureOf } from './types'

/** A view, a sequence number or a size. */
export function readNumber(reader: ByteReader): number {
  const value = reader.varint()
  if (value >= NUMBER_MAX) reader.fail()
  return value
}

/** Returns 32 bytes of the input, without copying. */
export const readDigest = (reader: ByteReader): Uint8Array => reader.raw(DIGEST_BYTES)

export function readSignature(reader: ByteReader): Uint8Array {
  const signature = reader.sized()
  if (signature.length > SIGNATURE_BYTES_MAX) reader.fail()
  return signature
}

export function writeSignatures(writer: ByteWriter, signatures: readonly SignatureOf[]): ByteWriter {
  writer.byte(signatures.length)
  for (const { replica, signature } of signatures) writer.byte(replica).sized(signature)
  return writer
}

/** The signatures must be from distinct replicas, in ascending order. */
export function readSignatures(reader: ByteReader): SignatureOf[] {
  const count = reader.byte()
  const signatures: SignatureOf[] = []
  for (let i = 0; i < count && !reader.failed; i++) {
    const replica = reader.byte()
    const last = signatures.at(-1)
    if (last && last.replica >= replica) reader.fail()
    signatures.push({ replica, signature: readSignature(reader) })
  }
  return signatures
}

export const writeCheckpointCertificate = (
  writer: ByteWriter,
  { sequence, digest, signatures }: CheckpointCertificate,
): ByteWriter => writeSignatures(writer.varint(sequence).raw(digest), signatures)

export function readCheckpointCertificate(reader: ByteReader): CheckpointCertificate {
  return { sequence: readNumber(reader), digest: readDigest(reader), signatures: readSignatures(reader) }
}

export const writeProposal = (writer: ByteWriter, { view, sequence, digest, signature }: Proposal): ByteWriter =>
  writer.varint(view).varint(sequence).raw(digest).sized(signature)

export function readProposal(reader: ByteReader): Proposal {
  return {
    view: readNumber(reader),
    sequence: readNumber(reader),
    digest: readDigest(reader),
    signature: readSignature(reader),
  }
}

export const writePrepared = (
  writer: ByteWriter,
  { view, sequence, digest, proposal, prepares }: PreparedCertificate,
): ByteWriter => writeSignatures(writer.varint(view).varint(sequence).raw(digest).sized(proposal), prepares)

export function readPrepared(reader: ByteReader): PreparedCertificate {
  return {
    view: readNumber(reader),
    sequence: readNumber(reader),
    digest: readDigest(reader),
    proposal: readSignature(reader),
    prepares: readSignatures(reader),
  }
}

export const writeEntry = (
  writer: ByteWriter,
  { view, sequence, digest, commits, batch }: CommittedEntry,
): ByteWriter => writeSignatures(writer.varint(view).varint(sequence).raw(digest), commits).sized(batch)

export function readEntry(reader: ByteReader): CommittedEntry {
  return {
    view: readNumber(reader),
    sequence: readNumber(reader),
    digest: readDigest(reader),
    commits: readSignatures(reader),
    batch: reader.sized(),
  }
}
