/** Streams of bytes, in a form that Node and browsers share. */
import type { SkipReason } from '#contract/log-files'
import type { Failure } from '#core/base'

export type Bytes = AsyncIterable<Uint8Array, void>

/** A file that can be read at any position. */
export interface Slices {
  readonly size: number
  /** Returns fewer bytes only at the end of the file. */
  read(offset: number, length: number): Promise<Uint8Array>
}

export type Compression = 'deflate' | 'gzip' | 'xz' | 'zstd' | 'bzip2'

/** What a ZIP archive states of a file. */
export interface Zipped {
  readonly compression: Compression | null
  /** Of the decompressed bytes. */
  readonly crc32: number
}

export interface Content {
  readonly name: string
  readonly bytes: Bytes
  readonly slices?: Slices | undefined
  readonly zipped?: Zipped
}

/** A file, or why it cannot be read. */
export type Packed = Content | { readonly name: string; readonly reason: SkipReason }

/** Ends the reading of one file. `failure` says more than the reason does. */
export class Unreadable extends Error {
  readonly reason: SkipReason
  readonly failure: Failure | undefined

  constructor(reason: SkipReason, failure?: Failure) {
    super(reason)
    this.reason = reason
    this.failure = failure
  }
}

/** The data is damaged unless this holds. */
export function demand(holds: boolean): asserts holds {
  if (!holds) throw new Unreadable('damaged')
}

export const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView => new DataView(buffer, byteOffset, length)

export const littleEndian = (bytes: Uint8Array): number => bytes.reduceRight((value, byte) => value * 256 + byte, 0)

/** V8's garbage collector does not copy a text of this size. */
export const CHUNK_BYTES = 256 * 1024

export function concatenated(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0))
  parts.reduce((offset, part) => (whole.set(part, offset), offset + part.length), 0)
  return whole
}

/** Cuts large chunks, and reports the size of each. */
export async function* metered(bytes: Bytes, onChunk: (length: number) => void, size = CHUNK_BYTES): Bytes {
  for await (const chunk of bytes)
    for (let at = 0; at < chunk.length; at += size) {
      const part = chunk.subarray(at, at + size)
      onChunk(part.length)
      yield part
    }
}

export async function* bytesOf(stream: ReadableStream<Uint8Array>): Bytes {
  const reader = stream.getReader()
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value
  } finally {
    await reader.cancel().catch(() => undefined)
  }
}

/** Reads to the end, for the sake of the checks on the way. */
export async function drain(bytes: Bytes): Promise<void> {
  const iterator = bytes[Symbol.asyncIterator]()
  while (!(await iterator.next()).done);
}

/** Reads a stream in pieces of a chosen size. */
export class ByteReader {
  readonly #iterator: AsyncIterator<Uint8Array, void>
  #held: Uint8Array = new Uint8Array()

  constructor(bytes: Bytes) {
    this.#iterator = bytes[Symbol.asyncIterator]()
  }

  /** Returns at least `length` bytes unless the stream ends, without consuming them. */
  async peek(length: number): Promise<Uint8Array> {
    const parts = [this.#held]
    for (let count = this.#held.length; count < length; count += parts.at(-1)?.length ?? 0) {
      const next = await this.#iterator.next()
      if (next.done) break
      parts.push(next.value)
    }
    return parts.length > 1 ? (this.#held = concatenated(parts)) : this.#held
  }

  async take(length: number): Promise<Uint8Array> {
    const held = await this.peek(length)
    demand(held.length >= length)
    this.#held = held.subarray(length)
    return held.subarray(0, length)
  }

  async expect(expected: ArrayLike<number>): Promise<void> {
    demand((await this.take(expected.length)).every((byte, at) => byte === expected[at]))
  }

  /** Like `take`, for a length that may not fit in memory. */
  async *pieces(length: number): Bytes {
    for (let left = length; left > 0;) {
      const piece = await this.take(Math.min(left, (await this.peek(1)).length || 1))
      left -= piece.length
      yield piece
    }
  }

  /** Tapes and block devices pad a file with zeros. Returns false if nothing follows them. */
  async skipZeros(): Promise<boolean> {
    for (let held; (held = await this.peek(1)).length > 0;) {
      const count = held.findIndex(Boolean)
      await this.take(count < 0 ? held.length : count)
      if (count >= 0) return true
    }
    return false
  }

  async *rest(): Bytes {
    yield await this.take(this.#held.length)
    yield* { [Symbol.asyncIterator]: () => this.#iterator }
  }

  async close(): Promise<void> {
    await this.#iterator.return?.()
  }
}
