/**
 * The causal context that a read returns and a later write passes back, as in Dynamo. It is a checksum followed by the
 * version vector: `3fa2c1d0e5b6a7c8,n1:412,n3:97`. The checksum binds the vector to its key and cluster, because any
 * other vector would overwrite writes that the client has not seen. It guards against mistakes only: a client that
 * forges a context could just as well delete the key.
 *
 * `lineage` is the cluster's unique id.
 */
import { ByteWriter, readWhole } from '#core/base'
import { readVector, vectorText, writeVector, type Vector } from '../../clock'
import { Fingerprint } from '../../statemachine'

export function encodeContext(vector: Vector, key: string, lineage: string): string {
  const text = vectorText(vector)
  const checksum = new Fingerprint().text(lineage).text(key).text(text).finish().toString()
  return text === '' ? checksum : `${checksum},${text}`
}

/** Returns the vector, or null if the context does not come from a read of this key in this cluster. */
export function decodeContext(context: string, key: string, lineage: string): Vector | null {
  const vector = new Map(
    Array.from(context.matchAll(/,([\w.+-]+):(\d{1,16})/g), ([, writer = '', number]) => [writer, Number(number)]),
  )
  // Encode and decode it, so that even a forged context yields only a vector that other members can decode.
  return encodeContext(vector, key, lineage) === context
    ? readWhole(writeVector(new ByteWriter(), vector).bytes, readVector)
    : null
}
