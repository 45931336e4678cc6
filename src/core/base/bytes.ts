/**
 * Binary reading and writing for frames and records: unsigned LEB128 varints up to 2^53 - 1, raw bytes, UTF-8 text. A
 * reader is total: past the end, or on bytes that mean nothing, `failed` becomes true and every further read gives 0 or
 * empty.
 */
const EMPTY = new Uint8Array(0)
const TWO_28 = 0x1000_0000
const VARINT_BYTES_MAX = 8
/** Most frames and records are shorter. */
const FIRST_BYTES = 1024
const SPARE_BYTES_MAX = 64 * 1024

/** Room for the next writer, handed on by the last one: most frames and records are written and read off at once. */
let spare: Uint8Array | null = null

/** Grows as it is written to. */
export class ByteWriter {
  #bytes: Uint8Array
  at = 0

  /** `room`: a guess at the size of something large saves copying. */
  constructor(room = FIRST_BYTES) {
    if (spare !== null && room <= spare.length) {
      this.#bytes = spare
      spare = null
    } else this.#bytes = new Uint8Array(room)
  }

  /** What was written so far. */
  get bytes(): Uint8Array {
    const room = this.#bytes
    if (room.length === this.at) return room
    if (room.length > SPARE_BYTES_MAX) return room.subarray(0, this.at)
    this.#bytes = room.slice(0, this.at)
    spare = room
    return this.#bytes
  }

  #makeRoom(size: number): Uint8Array {
    const needed = this.at + size
    if (needed > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(needed, this.#bytes.length * 2, FIRST_BYTES))
      larger.set(this.#bytes)
      this.#bytes = larger
    }
    return this.#bytes
  }

  /** So many bytes are about to be written: one step of growth saves copying. */
  reserve(size: number): this {
    this.#makeRoom(size)
    return this
  }

  byte(value: number): this {
    this.#makeRoom(1)[this.at++] = value
    return this
  }

  /** `value` is a safe integer, not negative. */
  varint(value: number): this {
    const bytes = this.#makeRoom(VARINT_BYTES_MAX)
    let rest = value
    while (rest >= TWO_28) {
      bytes[this.at++] = (rest % 128) | 0x80
      rest = Math.floor(rest / 128)
    }
    while (rest >= 0x80) {
      bytes[this.at++] = (rest & 0x7f) | 0x80
      rest >>>= 7
    }
    bytes[this.at++] = rest
    return this
  }

  raw(data: Uint8Array): this {
    this.#makeRoom(data.length).set(data, this.at)
    this.at += data.length
    return this
  }

  /** Bytes under their length. */
  sized(data: Uint8Array): this {
    return this.varint(data.length).raw(data)
  }

  text(text: string): this {
    const start = this.at
    const bytes = this.varint(text.length).#makeRoom(text.length)
    let all = 0
    for (let i = 0; i < text.length; i++) all |= bytes[this.at++] = text.charCodeAt(i)
    if (all < 0x80) return this
    // Only ASCII needs no encoding.
    this.at = start
    return this.sized(utf8Encode(text))
  }

  /** How many items there are, then each as `write` writes it. */
  list<Item>(items: readonly Item[], write: (item: Item) => unknown): this {
    this.varint(items.length)
    for (const item of items) write(item)
    return this
  }
}

export class ByteReader {
  readonly bytes: Uint8Array
  at: number
  failed = false

  constructor(bytes: Uint8Array, at = 0) {
    this.bytes = bytes
    this.at = at
  }

  get left(): number {
    return this.bytes.length - this.at
  }

  /** True when everything was read and nothing was wrong. */
  get finished(): boolean {
    return !this.failed && this.at === this.bytes.length
  }

  fail(): void {
    this.failed = true
    this.at = this.bytes.length
  }

  byte(): number {
    if (this.at >= this.bytes.length) {
      this.fail()
      return 0
    }
    return this.bytes[this.at++] as number
  }

  varint(): number {
    const { bytes } = this
    let value = 0
    let scale = 1
    for (let count = 0; count < 8; count++) {
      if (this.at >= bytes.length) break
      const byte = bytes[this.at++] as number
      value += (byte & 0x7f) * scale
      if (byte < 0x80) {
        if (value <= Number.MAX_SAFE_INTEGER && (byte !== 0 || count === 0)) return value
        break
      }
      scale *= 128
    }
    this.fail()
    return 0
  }

  /** A view of the next `length` bytes, not a copy. */
  raw(length: number): Uint8Array {
    if (length > this.bytes.length - this.at) {
      this.fail()
      return EMPTY
    }
    const from = this.at
    this.at += length
    return this.bytes.subarray(from, this.at)
  }

  sized(): Uint8Array {
    return this.raw(this.varint())
  }

  /** Passes over `expected` if exactly these bytes come next. */
  skip(expected: Uint8Array): boolean {
    for (let i = 0; i < expected.length; i++) if (this.bytes[this.at + i] !== expected[i]) return false
    this.at += expected.length
    return true
  }

  flag(): boolean {
    const flag = this.byte()
    if (flag > 1) this.fail()
    return flag === 1
  }

  /**
   * How many items there are, then each, of at least `itemBytesMin` bytes: a number that cannot be true allocates
   * nothing.
   */
  list<Item>(read: (reader: this) => Item, itemBytesMin = 1): Item[] {
    const count = this.varint()
    if (count * itemBytesMin > this.left) this.fail()
    const items: Item[] = []
    for (let i = 0; i < count && !this.failed; i++) items.push(read(this))
    return items
  }

  /** Bytes under a length that hold UTF-8 text. */
  text(): string {
    const length = this.varint()
    const text = length > this.left ? null : decodeText(this.bytes, this.at, this.at + length)
    this.at += length
    if (text !== null) return text
    this.fail()
    return ''
  }
}

/** What `read` makes of the bytes; null where that is nothing, or not all of them. */
export function readWhole<Value>(bytes: Uint8Array, read: (reader: ByteReader) => Value | null): Value | null {
  const reader = new ByteReader(bytes)
  const value = read(reader)
  return reader.finished ? value : null
}

/** UTF-8 of `text`; a lone surrogate becomes U+FFFD. */
export function utf8Encode(text: string): Uint8Array {
  const out = new Uint8Array(text.length * 3)
  let at = 0
  for (let i = 0; i < text.length; i++) {
    let code = text.charCodeAt(i)
    if (code < 0x80) {
      out[at++] = code
      continue
    }
    if (code >= 0xd800 && code < 0xe000) {
      const next = code < 0xdc00 ? text.charCodeAt(i + 1) : 0
      const isPair = next >= 0xdc00 && next < 0xe000
      if (isPair) i++
      code = isPair ? 0x10000 + ((code - 0xd800) << 10) + (next - 0xdc00) : 0xfffd
    }
    if (code < 0x800) out[at++] = 0xc0 | (code >> 6)
    else {
      if (code < 0x10000) out[at++] = 0xe0 | (code >> 12)
      else {
        out[at++] = 0xf0 | (code >> 18)
        out[at++] = 0x80 | ((code >> 12) & 0x3f)
      }
      out[at++] = 0x80 | ((code >> 6) & 0x3f)
    }
    out[at++] = 0x80 | (code & 0x3f)
  }
  // A view of a small array costs more than a copy.
  return out.slice(0, at)
}

/** The text, or null where the bytes are not UTF-8 (overlong forms and surrogates included). */
export const utf8Decode = (bytes: Uint8Array): string | null => decodeText(bytes, 0, bytes.length)

function decodeText(bytes: Uint8Array, from: number, to: number): string | null {
  let text = ''
  for (let at = from; at < to;) {
    const first = bytes[at++] as number
    if (first < 0x80) {
      text += String.fromCharCode(first)
      continue
    }
    const extra = first >= 0xf0 ? 3 : first >= 0xe0 ? 2 : 1
    if (first < 0xc2 || first > 0xf4 || at + extra > to) return null
    let code = first & (0x3f >> extra)
    for (let i = 0; i < extra; i++) {
      const byte = bytes[at++] as number
      if ((byte & 0xc0) !== 0x80) return null
      code = (code << 6) | (byte & 0x3f)
    }
    if (extra === 2 && (code < 0x800 || (code >= 0xd800 && code < 0xe000))) return null
    if (extra === 3 && (code < 0x10000 || code > 0x10ffff)) return null
    text += String.fromCodePoint(code)
  }
  return text
}

const HEX_DIGITS = '0123456789abcdef'
/** A call takes only a limited number of arguments. */
const HEX_PIECE_BYTES = 4_096

/** The text is made in one piece: text that was joined digit by digit is slow as the key of a map. */
export function toHex(bytes: Uint8Array): string {
  const { length } = bytes
  let text = ''
  for (let from = 0; from < length; from += HEX_PIECE_BYTES) {
    const codes = new Array<number>(2 * Math.min(HEX_PIECE_BYTES, length - from))
    for (let at = 0; at < codes.length; at += 2) {
      const byte = bytes[from + at / 2] as number
      codes[at] = HEX_DIGITS.charCodeAt(byte >> 4)
      codes[at + 1] = HEX_DIGITS.charCodeAt(byte & 15)
    }
    text += String.fromCharCode(...codes)
  }
  return text
}

/** `hex` holds pairs of hexadecimal digits, in either case. */
export function fromHex(hex: string): Uint8Array {
  // The low four bits of the code of '7' are 7; those of 'a' and 'A' are 1, and letters have bit 6 set.
  const digit = (code: number): number => (code & 15) + 9 * (code >> 6)
  const bytes = new Uint8Array(hex.length >> 1)
  for (let i = 0; i < bytes.length; i++)
    bytes[i] = (digit(hex.charCodeAt(2 * i)) << 4) | digit(hex.charCodeAt(2 * i + 1))
  return bytes
}
