/**
 * Proof that a replica lied: two statements that it signed for one place, equal but for the digest. It holds for ever,
 * and for everybody who has the keys.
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

/** Whom `proof` proves to have lied; null where it proves nothing. */
export function provenLiar(
  groupId: string,
  replicas: readonly string[],
  verify: Signer['verify'],
  proof: Uint8Array,
): string | null {
  const reader = new ByteReader(proof)
  const [one, oneSignature, other, otherSignature] = [reader.sized(), reader.sized(), reader.sized(), reader.sized()]
  const place = one.length - DIGEST_BYTES
  const isOfOnePlace =
    reader.finished && place > 2 && isSame(one.subarray(0, place), other.subarray(0, place)) && !isSame(one, other)
  // Of other messages a correct replica signs many.
  if (!isOfOnePlace || one.length !== other.length || !STATEMENTS.includes(kindOf(one))) return null
  const liar = one[1] as number
  const group = new Group(groupId, replicas[0] as string, replicas, {
    sign: () => new Uint8Array(0),
    verify,
    digest: (bytes) => bytes,
  })
  return group.verify(liar, one, oneSignature) && group.verify(liar, other, otherSignature) ? group.idOf(liar) : null
}
