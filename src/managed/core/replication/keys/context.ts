/**
 * The context that a read gives to a client: a seal, then the vector, as in `3fa2c1d0e5b6a7c8,n1:412,n3:97`. The seal
 * binds the vector to its key and cluster, since any other vector would replace writes that nobody has seen. It stops
 * mistakes; a client that forges one could delete the key as well.
 */
import { ByteWriter, readWhole } from '#core/base'
import { readVector, vectorText, writeVector, type Vector } from '../../clock'
import { Fingerprint } from '../../statemachine'

export function sealContext(vector: Vector, key: string, lineage: string): string {
  const text = vectorText(vector)
  const seal = new Fingerprint().text(lineage).text(key).text(text).finish().toString()
  return text === '' ? seal : `${seal},${text}`
}

/** Returns null if no read of this key in this cluster gave the context. */
export function openContext(context: string, key: string, lineage: string): Vector | null {
  const vector = new Map(
    Array.from(context.matchAll(/,([\w.+-]+):(\d{1,16})/g), ([, writer = '', number]) => [writer, Number(number)]),
  )
  // Even a forged context holds only what other members can read.
  return sealContext(vector, key, lineage) === context
    ? readWhole(writeVector(new ByteWriter(), vector).bytes, readVector)
    : null
}
