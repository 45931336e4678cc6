/** PBFT's snapshot metadata: the inputs of the checkpoint digest, and the certificates known when it was written. */
import { ByteWriter, readWhole } from '#core/base'
import { readCheckpointCertificate, readDigest, readNumber, writeCheckpointCertificate } from './certificate-codec'
import type { CheckpointCertificate } from './types'

const VERSION = 1

export interface SnapshotMeta {
  readonly sequence: number
  readonly stateDigest: Uint8Array
  /** The encoded ids of recently executed requests, which replicas use to skip duplicates. */
  readonly window: Uint8Array
  /** Certifies this state. Null in a local snapshot, whose checkpoint messages arrive later. */
  readonly certificate: CheckpointCertificate | null
  /** The latest stable checkpoint at the time. */
  readonly stable: CheckpointCertificate | null
}

export function encodeSnapshotMeta({ sequence, stateDigest, window, certificate, stable }: SnapshotMeta): Uint8Array {
  const writer = new ByteWriter().byte(VERSION).varint(sequence).raw(stateDigest).sized(window)
  for (const each of [certificate, stable]) {
    writer.byte(each === null ? 0 : 1)
    if (each !== null) writeCheckpointCertificate(writer, each)
  }
  return writer.bytes
}

/** Returns null if the bytes are malformed. */
export const decodeSnapshotMeta = (bytes: Uint8Array): SnapshotMeta | null =>
  readWhole(bytes, (reader) => {
    const certificate = (): CheckpointCertificate | null => (reader.flag() ? readCheckpointCertificate(reader) : null)
    if (reader.byte() !== VERSION) return null
    return {
      sequence: readNumber(reader),
      stateDigest: readDigest(reader),
      window: reader.sized(),
      certificate: certificate(),
      stable: certificate(),
    }
  })
