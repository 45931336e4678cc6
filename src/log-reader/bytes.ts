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

export interface Content {
  readonly name: string
  readonly bytes: Bytes
  readonly slices?: Slices | undefined
  readonly isDeflated?: boolean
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

export function streamOf(bytes: Bytes): ReadableStream<Uint8Array> {
  const iterator = bytes[Symbol.asyncIterator]()
  return new ReadableStream({
    async pull(controller) {
      const next = await iterator.next()
      if (next.done) controller.close()
      else controller.enqueue(next.value)
    },
    cancel: async () => void (await iterator.return?.()),
  })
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
    if (held.length < length) throw new Unreadable('damaged')
    this.#held = held.subarray(length)
    return held.subarray(0, length)
  }

  async *rest(): Bytes {
    yield await this.take(this.#held.length)
    yield* { [Symbol.asyncIterator]: () => this.#iterator }
  }

  async close(): Promise<void> {
    await this.#iterator.return?.()
  }
}
