/**
 * Proof of equivocation: two statements signed by one replica that have the same kind, view and sequence number, but
 * different digests. Anyone with the public keys can verify it, at any time.
 */
import { ByteReader, ByteWriter } from '#core/base'
import type { Signer } from '../machine'
import { encodeStatement, kindOf } from './codec'
import { Group, isSame } from './group'
import { DIGEST_BYTES } from './limits'
import type { MessageKind, Statement } from './types'

const STATEMENTS: readonly (MessageKind | null)[] = ['pre-prepare', 'prepare', 'commit', 'checkpoint']

export interface SignedStatement extends Statement {
  readonly signature: Uint8Array
}

export function proofOf(replica: number, one: SignedStatement, other: SignedStatement): Uint8Array {
  const writer = new ByteWriter()
  for (const each of [one, other]) writer.sized(encodeStatement(replica, each)).sized(each.signature)
  return writer.bytes
}

/** Returns the id of the replica that `proof` convicts, or null if the proof is invalid. */
export function provenEquivocator(
  groupId: string,
  replicas: readonly string[],
  verify: Signer['verify'],
  proof: Uint8Array,
): string | null {
  const reader = new ByteReader(proof)
  const [one, oneSignature, other, otherSignature] = [reader.sized(), reader.sized(), reader.sized(), reader.sized()]
  // A statement is a header (one byte each for kind and signer, then view and sequence number) followed by a digest.
  const headerBytes = one.length - DIGEST_BYTES
  const isConflict =
    reader.finished &&
    headerBytes > 2 &&
    isSame(one.subarray(0, headerBytes), other.subarray(0, headerBytes)) &&
    !isSame(one, other)
  // Only statements can conflict: a correct replica signs many different messages of the other kinds.
  if (!isConflict || one.length !== other.length || !STATEMENTS.includes(kindOf(one))) return null
  const accused = one[1] as number
  // The group is used only to verify, so its own id, `sign` and `digest` are placeholders.
  const group = new Group(groupId, replicas[0] as string, replicas, {
    sign: () => new Uint8Array(0),
    verify,
    digest: (bytes) => bytes,
  })
  return group.verify(accused, one, oneSignature) && group.verify(accused, other, otherSignature)
    ? group.idOf(accused)
    : null
}
