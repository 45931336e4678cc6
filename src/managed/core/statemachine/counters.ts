/**
 * The state machine's named counters. Every counter starts at 0, so one at 0 is not stored.
 *
 * `#sum` is an order-independent hash of the contents, updated with each change. `addTo` adds it to the state hash that
 * replicas compare.
 */
import type { ByteReader } from '#core/base'
import { readInteger, writeInteger } from './codec'
import { FingerprintSum } from './fingerprint-sum'
import { Fingerprint } from './hash'
import type { CounterOperation } from './operations'
import type { Reply } from './replies'
import { readSorted, type SnapshotWriter } from './snapshot'

const LIMIT_REACHED = { kind: 'limit-reached' } as const

export class Counters {
  readonly #values = new Map<string, number>()
  readonly #sum = new FingerprintSum()

  get(key: string): number {
    return this.#values.get(key) ?? 0
  }

  keys(): Iterable<string> {
    return this.#values.keys()
  }

  operate({ key, delta }: CounterOperation): Reply {
    const value = this.get(key) + delta
    if (!Number.isSafeInteger(value)) return LIMIT_REACHED
    this.#set(key, value)
    return { kind: 'number', value }
  }

  #set(key: string, value: number): void {
    const old = this.#values.get(key)
    if (old !== undefined) this.#sum.subtract(digestOf(key, old))
    if (value === 0) {
      this.#values.delete(key)
      return
    }
    this.#values.set(key, value)
    this.#sum.add(digestOf(key, value))
  }

  addTo(digest: Fingerprint): void {
    this.#sum.addTo(digest)
    digest.number(this.#values.size)
  }

  save(out: SnapshotWriter): void {
    out.varint(this.#values.size)
    for (const key of [...this.#values.keys()].sort()) writeInteger(out.text(key), this.get(key))
  }

  load(reader: ByteReader): void {
    readSorted(reader, (key) => {
      const value = readInteger(reader)
      if (value === 0) reader.fail()
      this.#set(key, value)
    })
  }
}

const digestOf = (key: string, value: number): Fingerprint =>
  new Fingerprint()
    .text(key)
    .byte(value < 0 ? 1 : 0)
    .number(Math.abs(value))
    .finish()
