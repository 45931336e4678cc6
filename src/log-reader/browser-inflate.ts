/** Inflates with `DecompressionStream`, which rejects whatever follows the first member of a gzip file. */
import { concatenated, type Bytes } from './bytes'
import type { Inflate } from './unpack'

/** Each member begins with these bytes, but they may also occur within one. */
const MAGIC = Uint8Array.of(0x1f, 0x8b, 0x08)

/** Yields `MAGIC` itself wherever it occurs. */
async function* cutAtMagic(bytes: Bytes): Bytes {
  let rest: Uint8Array = new Uint8Array()
  for await (const next of bytes) {
    const chunk = concatenated([rest, next])
    let start = 0
    for (let at = chunk.indexOf(0x1f); at >= 0; at = chunk.indexOf(0x1f, at + 1))
      if (MAGIC.every((byte, index) => chunk[at + index] === byte)) {
        yield* [chunk.subarray(start, at), MAGIC]
        start = at + MAGIC.length
      }
    const end = Math.max(start, chunk.length - MAGIC.length + 1)
    yield chunk.subarray(start, end)
    rest = chunk.subarray(end)
  }
  yield rest
}

/** Returns a function that inflates one piece, or ends the stream. A piece waits until the earlier output is read. */
function inflaterOf(format: Parameters<Inflate>[0]): (piece: Uint8Array | null) => Bytes {
  const { readable, writable } = new DecompressionStream(format)
  const [reader, writer] = [(readable as ReadableStream<Uint8Array>).getReader(), writable.getWriter()]
  let reading: ReturnType<typeof reader.read> | undefined
  return async function* (piece) {
    const written = piece ? writer.write(piece.slice()) : writer.close().then(() => reader.closed)
    for (;;) {
      const next = await Promise.race([(reading ??= reader.read()), written])
      if (!next || next.done) return await written
      reading = undefined
      yield next.value
    }
  }
}

export const inflateInBrowser: Inflate = async function* (format, bytes) {
  let inflate = inflaterOf(format)
  for await (const piece of format === 'gzip' ? cutAtMagic(bytes) : bytes)
    try {
      if (piece.length > 0) yield* inflate(piece)
    } catch (error) {
      if (piece !== MAGIC) throw error
      inflate = inflaterOf(format)
      yield* inflate(piece)
    }
  yield* inflate(null)
}
