/**
 * The state machine's named sets. An empty set is not stored.
 *
 * `#sum` is an order-independent hash of the contents, updated with each change. `addTo` adds it to the state hash that
 * replicas compare.
 */
import { fromHex, toHex, type ByteReader } from '#core/base'
import { FingerprintSum } from './fingerprint-sum'
import { Fingerprint } from './hash'
import type { SetOperation } from './operations'
import { readSorted, type SnapshotWriter } from './snapshot'

/** A whole set fits into one reply. */
export const SET_ELEMENTS_MAX = 1024
export const ELEMENT_BYTES_MAX = 256

export class Sets {
  /** Elements in hexadecimal, which sorts as their bytes do. */
  readonly #sets = new Map<string, Set<string>>()
  readonly #sum = new FingerprintSum()

  get size(): number {
    return this.#sets.size
  }

  elements(key: string): Uint8Array[] {
    return [...(this.#sets.get(key) ?? [])].sort().map(fromHex)
  }

  keys(): Iterable<string> {
    return this.#sets.keys()
  }

  has(key: string, element: Uint8Array): boolean {
    return this.#sets.get(key)?.has(toHex(element)) ?? false
  }

  operate({ kind, key, value }: SetOperation): 'done' | 'not-found' | 'limit-reached' {
    if (kind === 'set-remove') return this.#remove(key, toHex(value))
    return value.length > ELEMENT_BYTES_MAX ? 'limit-reached' : this.#add(key, toHex(value))
  }

  #add(key: string, element: string): 'done' | 'limit-reached' {
    const set = this.#sets.get(key) ?? new Set()
    if (set.has(element)) return 'done'
    if (set.size >= SET_ELEMENTS_MAX) return 'limit-reached'
    this.#sets.set(key, set.add(element))
    this.#sum.add(digestOf(key, element))
    return 'done'
  }

  #remove(key: string, element: string): 'done' | 'not-found' {
    const set = this.#sets.get(key)
    if (!set?.delete(element)) return 'not-found'
    if (set.size === 0) this.#sets.delete(key)
    this.#sum.subtract(digestOf(key, element))
    return 'done'
  }

  /** A state without sets keeps the hash that it had in earlier versions. */
  addTo(digest: Fingerprint): void {
    if (this.size > 0) this.#sum.addTo(digest)
  }

  save(out: SnapshotWriter): void {
    if (this.size > 0)
      out.list([...this.#sets.keys()].sort(), (key) =>
        out.text(key).list(this.elements(key), (element) => out.sized(element)),
      )
  }

  load(reader: ByteReader): void {
    readSorted(reader, (key) => {
      const { length } = reader.list(() => this.operate({ kind: 'set-add', key, value: reader.sized() }))
      if (this.#sets.get(key)?.size !== length) reader.fail()
    })
    if (this.size === 0) reader.fail()
  }
}

const digestOf = (key: string, element: string): Fingerprint => new Fingerprint().text(key).text(element).finish()
