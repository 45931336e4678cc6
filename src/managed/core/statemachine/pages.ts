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
  #room: Uint8Array

  constructor(keys: string[] = [], starts = [0], room = new Uint8Array(0)) {
    this.keys = keys
    this.#starts = starts
    this.#room = room
  }

  get size(): number {
    return this.#starts[this.keys.length] as number
  }

  get bytes(): Uint8Array {
    return this.#room.subarray(0, this.size)
  }

  /** Returns the index of the first key >= `key`. */
  placeOf(key: string): number {
    let low = 0
    let high = this.keys.length
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.keys[middle] as string) < key) low = middle + 1
      else high = middle
    }
    return low
  }

  value(place: number): Uint8Array {
    const reader = new ByteReader(this.#room, this.#starts[place])
    const keyBytes = reader.varint()
    reader.at += keyBytes
    return reader.sized()
  }

  set(place: number, key: string, value: Uint8Array): void {
    const start = this.#starts[place] as number
    if (this.keys[place] !== key) {
      this.keys.splice(place, 0, key)
      this.#starts.splice(place, 0, start)
    }
    const head = new ByteWriter().text(key).varint(value.length).bytes
    this.#resize(place, head.length + value.length)
    this.#room.set(head, start)
    this.#room.set(value, start + head.length)
  }

  delete(place: number): void {
    this.#resize(place, 0)
    this.keys.splice(place, 1)
    this.#starts.splice(place, 1)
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
      this.#room.slice(first, this.#starts[to]),
    )
  }

  /** Moves what follows a pair, so that the pair has `length` bytes. */
  #resize(place: number, length: number): void {
    const starts = this.#starts
    const end = starts[place + 1] as number
    const more = (starts[place] as number) + length - end
    if (more === 0) return
    const needed = this.size + more
    if (needed > this.#room.length) {
      const larger = new Uint8Array(Math.max(needed, Math.min(Math.ceil(needed * GROWTH), PAGE_BYTES_MAX)))
      larger.set(this.bytes)
      this.#room = larger
    }
    this.#room.copyWithin(end + more, end, this.size)
    for (let i = place + 1; i < starts.length; i++) starts[i] = (starts[i] as number) + more
    if (needed * GROWTH * GROWTH < this.#room.length) this.#room = this.#room.slice(0, needed)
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

  #find(key: string): { readonly at: number; readonly page: Page; readonly place: number } {
    let at = 0
    let high = this.#pages.length
    while (high - at > 1) {
      const middle = (at + high) >> 1
      if (((this.#pages[middle] as Page).keys[0] as string) <= key) at = middle
      else high = middle
    }
    const page = this.#pages[at] as Page
    return { at, page, place: page.placeOf(key) }
  }

  get(key: string): Uint8Array | undefined {
    const { page, place } = this.#find(key)
    return page.keys[place] === key ? page.value(place) : undefined
  }

  set(key: string, value: Uint8Array): void {
    const { at, page, place } = this.#find(key)
    if (page.keys[place] !== key) this.#size++
    page.set(place, key, value)
    if (page.size > PAGE_BYTES_MAX) this.#pages.splice(at, 1, ...page.split())
  }

  delete(key: string): void {
    const { at, page, place } = this.#find(key)
    if (page.keys[place] !== key) return
    this.#size--
    page.delete(place)
    if (page.size === 0 && this.#pages.length > 1) this.#pages.splice(at, 1)
  }

  /** Iterates over the pairs with keys >= `key`, in order. */
  *from(key: string): Generator<readonly [string, Uint8Array]> {
    for (let { at, place } = this.#find(key); at < this.#pages.length; at++, place = 0) {
      const page = this.#pages[at] as Page
      for (; place < page.keys.length; place++) yield [page.keys[place] as string, page.value(place)]
    }
  }

  /** Writes the count, then each key and value with a length prefix. */
  save(out: ByteWriter): void {
    out.reserve(Math.ceil(GROWTH * this.#pages.reduce((sum, page) => sum + page.size, 0))).varint(this.#size)
    for (const page of this.#pages) out.raw(page.bytes)
  }
}
