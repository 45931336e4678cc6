import type { Fingerprint } from './hash'

/** The two 32-bit lanes of a finished `Fingerprint`. */
export interface Print {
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

  get print(): Print {
    return { a: this.#a >>> 0, b: this.#b >>> 0 }
  }

  add(print: Print): void {
    this.#a = (this.#a + print.a) | 0
    this.#b = (this.#b + print.b) | 0
  }

  subtract(print: Print): void {
    this.#a = (this.#a - print.a) | 0
    this.#b = (this.#b - print.b) | 0
  }

  addTo(print: Fingerprint): void {
    print.number(this.#a >>> 0)
    print.number(this.#b >>> 0)
  }
}
