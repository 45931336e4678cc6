/**
 * Containers for the ledger's replicated state. `Records` is a map by id, in insertion order, that maintains its
 * encoded size and its hash incrementally.
 *
 * The ledger is a group's replicated state of transactions and sagas.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import { Fingerprint, FingerprintSum, type Digest } from '../../statemachine'
import { decode, encode, type Codec } from './codec'

/** A part of a group's state that is included in snapshots and in the state hash. */
export interface Persistent {
  save(out: ByteWriter): void
  /** Fails the reader on bytes that `save` did not write. */
  load(reader: ByteReader): void
  addTo(digest: Fingerprint): void
}

export class Records<Value> implements Persistent {
  readonly #codec: Codec<Value>
  readonly #records = new Map<string, { readonly value: Value; readonly bytes: number; readonly digest: Digest }>()
  readonly #sum = new FingerprintSum()
  #bytes = 0

  constructor(codec: Codec<Value>) {
    this.#codec = codec
  }

  get size(): number {
    return this.#records.size
  }

  get bytes(): number {
    return this.#bytes
  }

  get(id: string): Value | undefined {
    return this.#records.get(id)?.value
  }

  /** A replaced record keeps its position in the order. */
  set(id: string, value: Value): void {
    const encoded = encode(this.#codec, value)
    const digest = new Fingerprint().text(id).bytes(encoded).finish()
    this.#discount(id)
    this.#records.set(id, { value, bytes: encoded.length, digest })
    this.#sum.add(digest)
    this.#bytes += encoded.length
  }

  delete(id: string): boolean {
    this.#discount(id)
    return this.#records.delete(id)
  }

  #discount(id: string): void {
    const old = this.#records.get(id)
    if (old === undefined) return
    this.#sum.subtract(old.digest)
    this.#bytes -= old.bytes
  }

  /** Deletes the oldest records until the rest is within both limits, and returns them. */
  trim(sizeMax: number, bytesMax = Infinity): [string, Value][] {
    const deleted: [string, Value][] = []
    for (const [id, { value }] of this.#records) {
      if (this.size <= sizeMax && this.bytes <= bytesMax) break
      this.delete(id)
      deleted.push([id, value])
    }
    return deleted
  }

  ids(): string[] {
    return [...this.#records.keys()]
  }

  all(): [string, Value][] {
    return Array.from(this.#records, ([id, { value }]) => [id, value])
  }

  save(out: ByteWriter): void {
    out.list(this.all(), ([id, value]) => out.text(id).sized(encode(this.#codec, value)))
  }

  load(reader: ByteReader): void {
    reader.list(() => {
      const [id, value] = [reader.text(), decode(this.#codec, reader.sized())]
      if (value === null || this.#records.has(id)) reader.fail()
      else this.set(id, value)
    })
  }

  addTo(digest: Fingerprint): void {
    this.#sum.addTo(digest)
    digest.number(this.size)
  }
}

/** A replicated number that never decreases. */
export class HighWaterMark implements Persistent {
  #value = 0

  get value(): number {
    return this.#value
  }

  raiseTo(value: number): void {
    this.#value = Math.max(this.#value, value)
  }

  save(out: ByteWriter): void {
    out.varint(this.#value)
  }

  load(reader: ByteReader): void {
    this.#value = reader.varint()
  }

  addTo(digest: Fingerprint): void {
    digest.number(this.#value)
  }
}
