/** The key-value pairs, ordered by key, with a hash that is kept up to date as they change. */
import type { ByteReader } from '#core/base'
import { FingerprintSum, type Digest } from './fingerprint-sum'
import { Fingerprint } from './hash'
import type { PairOperation } from './operations'
import { Pages } from './pages'
import type { Pair } from './replies'
import { readSorted, type SnapshotWriter } from './snapshot'

/** The size to which appends may grow a value, which must fit in one reply. */
export const VALUE_BYTES_MAX = 256 * 1024

/**
 * The most pairs that one scan returns. Tiny pairs take far more time than their size suggests, and a scan blocks the
 * member.
 */
export const SCAN_PAIRS_MAX = 4_096

const digestOf = (key: string, value: Uint8Array): Digest => new Fingerprint().text(key).bytes(value).finish()

export interface Range {
  readonly prefix: string
  readonly from: string
  /** Exclusive; null: to the end. */
  readonly to: string | null
}

export class Pairs {
  readonly #pairs = new Pages()
  readonly #sum = new FingerprintSum()

  get size(): number {
    return this.#pairs.size
  }

  /** Returns a view, valid until the next change. */
  get(key: string): Uint8Array | undefined {
    return this.#pairs.get(key)
  }

  all(): Iterable<readonly [string, Uint8Array]> {
    return this.#pairs.from('')
  }

  operate(operation: PairOperation): 'done' | 'not-found' | 'mismatch' | 'limit-reached' {
    const { key } = operation
    switch (operation.kind) {
      case 'put':
        this.#put(key, operation.value)
        return 'done'
      case 'delete':
        return this.#delete(key) ? 'done' : 'not-found'
      case 'append':
        return this.#append(key, operation.value)
      case 'compare-and-swap':
        if (!isSame(this.get(key) ?? null, operation.expected)) return 'mismatch'
        if (operation.value === null) this.#delete(key)
        else this.#put(key, operation.value)
        return 'done'
    }
  }

  #append(key: string, more: Uint8Array): 'done' | 'limit-reached' {
    const old = this.get(key)
    const length = old?.length ?? 0
    if (length + more.length > VALUE_BYTES_MAX) return 'limit-reached'
    const value = new Uint8Array(length + more.length)
    if (old) value.set(old)
    value.set(more, length)
    this.#put(key, value)
    return 'done'
  }

  #put(key: string, value: Uint8Array): void {
    const old = this.#pairs.get(key)
    if (old) this.#sum.subtract(digestOf(key, old))
    if (old?.length === value.length) old.set(value)
    else this.#pairs.set(key, value)
    this.#sum.add(digestOf(key, value))
  }

  #delete(key: string): boolean {
    const old = this.#pairs.get(key)
    if (!old) return false
    this.#sum.subtract(digestOf(key, old))
    this.#pairs.delete(key)
    return true
  }

  /**
   * Returns the range's pairs in order, up to `limit`, `bytesMax` and `SCAN_PAIRS_MAX`. The first pair may exceed
   * `bytesMax`.
   */
  scan(
    range: Range,
    limit: number,
    bytesMax: number,
    isVisible?: (key: string) => boolean,
  ): { readonly pairs: readonly Pair[]; readonly more: boolean } {
    const { prefix, from, to } = range
    const pairs: Pair[] = []
    let bytes = 0
    for (const [key, value] of this.#pairs.from(from < prefix ? prefix : from)) {
      if (!key.startsWith(prefix) || (to !== null && key >= to)) break
      if (isVisible?.(key) === false) continue
      bytes += key.length + value.length
      if (pairs.length >= Math.min(limit, SCAN_PAIRS_MAX) || (pairs.length > 0 && bytes > bytesMax))
        return { pairs, more: true }
      pairs.push({ key, value })
    }
    return { pairs, more: false }
  }

  addTo(digest: Fingerprint): void {
    this.#sum.addTo(digest)
    digest.number(this.#pairs.size)
  }

  save(out: SnapshotWriter): void {
    this.#pairs.save(out)
  }

  load(reader: ByteReader): void {
    readSorted(reader, (key) => {
      this.#put(key, reader.sized())
    })
  }
}

export function isSame(one: Uint8Array | null, other: Uint8Array | null): boolean {
  if (one === null || other === null) return one === other
  if (one.length !== other.length) return false
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return false
  return true
}
