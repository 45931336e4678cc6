/**
 * A sorted map whose pairs are packed into pages in their snapshot encoding. A snapshot therefore just copies pages,
 * and a pair allocates no object except its key. This matters because a snapshot blocks the member: encoding a million
 * pairs one by one takes longer than an election timeout.
 */
import { ByteReader, ByteWriter } from '#core/base'

/** A page of several pairs is split above this. A write moves at most the rest of its page. */
const PAGE_BYTES_MAX = 8 * 1024
const GROWTH = 1.5

class Page {
  readonly keys: string[]
  /** Where each pair begins, and where the last one ends. */
  readonly #starts: number[]
  #buffer: Uint8Array

  constructor(keys: string[] = [], starts = [0], buffer = new Uint8Array(0)) {
    this.keys = keys
    this.#starts = starts
    this.#buffer = buffer
  }

  get size(): number {
    return this.#starts[this.keys.length] as number
  }

  get bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.size)
  }

  /** Returns the index of the first key >= `key`. */
  lowerBound(key: string): number {
    let low = 0
    let high = this.keys.length
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.keys[middle] as string) < key) low = middle + 1
      else high = middle
    }
    return low
  }

  value(index: number): Uint8Array {
    const reader = new ByteReader(this.#buffer, this.#starts[index])
    const keyBytes = reader.varint()
    reader.at += keyBytes
    return reader.sized()
  }

  set(index: number, key: string, value: Uint8Array): void {
    const start = this.#starts[index] as number
    if (this.keys[index] !== key) {
      this.keys.splice(index, 0, key)
      this.#starts.splice(index, 0, start)
    }
    const head = new ByteWriter().text(key).varint(value.length).bytes
    this.#resize(index, head.length + value.length)
    this.#buffer.set(head, start)
    this.#buffer.set(value, start + head.length)
  }

  delete(index: number): void {
    this.#resize(index, 0)
    this.keys.splice(index, 1)
    this.#starts.splice(index, 1)
  }

  /** The same pairs in pages that are not too large. */
  split(): Page[] {
    if (this.size <= PAGE_BYTES_MAX || this.keys.length === 1) return [this]
    const middle = this.keys.length >> 1
    return [...this.#part(0, middle).split(), ...this.#part(middle, this.keys.length).split()]
  }

  #part(from: number, to: number): Page {
    const first = this.#starts[from] as number
    return new Page(
      this.keys.slice(from, to),
      this.#starts.slice(from, to + 1).map((start) => start - first),
      this.#buffer.slice(first, this.#starts[to]),
    )
  }

  /** Moves what follows a pair, so that the pair has `length` bytes. */
  #resize(index: number, length: number): void {
    const starts = this.#starts
    const end = starts[index + 1] as number
    const delta = (starts[index] as number) + length - end
    if (delta === 0) return
    const needed = this.size + delta
    if (needed > this.#buffer.length) {
      const larger = new Uint8Array(Math.max(needed, Math.min(Math.ceil(needed * GROWTH), PAGE_BYTES_MAX)))
      larger.set(this.bytes)
      this.#buffer = larger
    }
    this.#buffer.copyWithin(end + delta, end, this.size)
    for (let i = index + 1; i < starts.length; i++) starts[i] = (starts[i] as number) + delta
    if (needed * GROWTH * GROWTH < this.#buffer.length) this.#buffer = this.#buffer.slice(0, needed)
  }
}

/** Values are copied on write. Returned values are views, valid until the next change. */
export class Pages {
  /** A page may be empty only if it is the only one. */
  readonly #pages = [new Page()]
  #size = 0

  /** How many pairs there are. */
  get size(): number {
    return this.#size
  }

  #find(key: string): { readonly at: number; readonly page: Page; readonly index: number } {
    let at = 0
    let high = this.#pages.length
    while (high - at > 1) {
      const middle = (at + high) >> 1
      if (((this.#pages[middle] as Page).keys[0] as string) <= key) at = middle
      else high = middle
    }
    const page = this.#pages[at] as Page
    return { at, page, index: page.lowerBound(key) }
  }

  get(key: string): Uint8Array | undefined {
    const { page, index } = this.#find(key)
    return page.keys[index] === key ? page.value(index) : undefined
  }

  set(key: string, value: Uint8Array): void {
    const { at, page, index } = this.#find(key)
    if (page.keys[index] !== key) this.#size++
    page.set(index, key, value)
    if (page.size > PAGE_BYTES_MAX) this.#pages.splice(at, 1, ...page.split())
  }

  delete(key: string): void {
    const { at, page, index } = this.#find(key)
    if (page.keys[index] !== key) return
    this.#size--
    page.delete(index)
    if (page.size === 0 && this.#pages.length > 1) this.#pages.splice(at, 1)
  }

  /** Iterates over the pairs with keys >= `key`, in order. */
  *from(key: string): Generator<readonly [string, Uint8Array]> {
    for (let { at, index } = this.#find(key); at < this.#pages.length; at++, index = 0) {
      const page = this.#pages[at] as Page
      for (; index < page.keys.length; index++) yield [page.keys[index] as string, page.value(index)]
    }
  }

  /** Writes the count, then each key and value with a length prefix. */
  save(out: ByteWriter): void {
    out.reserve(Math.ceil(GROWTH * this.#pages.reduce((sum, page) => sum + page.size, 0))).varint(this.#size)
    for (const page of this.#pages) out.raw(page.bytes)
  }
}
