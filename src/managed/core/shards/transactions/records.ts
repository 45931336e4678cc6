/**
 * Containers for the ledger's replicated state. `Records` is a map by id, in insertion order, that maintains its
 * encoded size and its hash incrementally.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import { Fingerprint, FingerprintSum, type Print } from '../../statemachine'
import { decode, encode, type Form } from './form'

/** A part of a group's state that is included in snapshots and in the state hash. */
export interface Saved {
  save(out: ByteWriter): void
  /** Fails the reader on bytes that `save` did not write. */
  load(reader: ByteReader): void
  addTo(print: Fingerprint): void
}

export class Records<Value> implements Saved {
  readonly #form: Form<Value>
  readonly #records = new Map<string, { readonly value: Value; readonly bytes: number; readonly print: Print }>()
  readonly #sum = new FingerprintSum()
  #bytes = 0

  constructor(form: Form<Value>) {
    this.#form = form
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
    const encoded = encode(this.#form, value)
    const print = new Fingerprint().text(id).bytes(encoded).finish()
    this.#discount(id)
    this.#records.set(id, { value, bytes: encoded.length, print })
    this.#sum.add(print)
    this.#bytes += encoded.length
  }

  delete(id: string): boolean {
    this.#discount(id)
    return this.#records.delete(id)
  }

  #discount(id: string): void {
    const old = this.#records.get(id)
    if (old === undefined) return
    this.#sum.subtract(old.print)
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
    out.list(this.all(), ([id, value]) => out.text(id).sized(encode(this.#form, value)))
  }

  load(reader: ByteReader): void {
    reader.list(() => {
      const [id, value] = [reader.text(), decode(this.#form, reader.sized())]
      if (value === null || this.#records.has(id)) reader.fail()
      else this.set(id, value)
    })
  }

  addTo(print: Fingerprint): void {
    this.#sum.addTo(print)
    print.number(this.size)
  }
}

/** A replicated number that never decreases. */
export class Mark implements Saved {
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

  addTo(print: Fingerprint): void {
    print.number(this.#value)
  }
}
