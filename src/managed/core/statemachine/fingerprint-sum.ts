import type { Fingerprint } from './hash'

/** The two 32-bit lanes of a finished `Fingerprint`. */
export interface Digest {
  readonly a: number
  readonly b: number
}

/**
 * An incremental hash of a collection: the sum of its items' digests. It is independent of order, and each update is
 * O(1).
 */
export class FingerprintSum {
  #a = 0
  #b = 0

  get digest(): Digest {
    return { a: this.#a >>> 0, b: this.#b >>> 0 }
  }

  add(digest: Digest): void {
    this.#a = (this.#a + digest.a) | 0
    this.#b = (this.#b + digest.b) | 0
  }

  subtract(digest: Digest): void {
    this.#a = (this.#a - digest.a) | 0
    this.#b = (this.#b - digest.b) | 0
  }

  addTo(digest: Fingerprint): void {
    digest.number(this.#a >>> 0)
    digest.number(this.#b >>> 0)
  }
}
