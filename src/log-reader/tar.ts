/**
 * The library verifies the headers and the end marker. It gets one block at a time while it looks for an entry, since
 * its first error discards the intact files that it holds.
 */
import { createTarDecoder, type ParsedTarEntry } from 'modern-tar'
import { ByteReader, drain, type Bytes, type Packed } from './bytes'

const BLOCK_BYTES = 512

export async function* filesInTar(bytes: Bytes): AsyncGenerator<Packed> {
  const reader = new ByteReader(bytes)
  const { readable, writable } = createTarDecoder({ strict: true })
  const [entries, decoder] = [readable.getReader(), writable.getWriter()]
  /** Of the current file. */
  let leftBytes = 0
  /** Why a file could not be read to its end, which also ends the archive. */
  let failure: { readonly error: unknown } | undefined

  async function nextEntry(): Promise<ParsedTarEntry | undefined> {
    let entry: ParsedTarEntry | undefined
    // The same error rejects the write that caused it.
    entries.read().then(
      ({ value }) => (entry = value),
      () => undefined,
    )
    for (let held; (held = await reader.peek(BLOCK_BYTES)).length > 0;) {
      await decoder.write(await reader.take(Math.min(BLOCK_BYTES, held.length)))
      if (entry) return entry
    }
    await decoder.close()
    return undefined
  }

  async function* body(): Bytes {
    try {
      for await (const piece of reader.pieces(leftBytes)) {
        leftBytes -= piece.length
        await decoder.write(piece)
        yield piece
      }
    } catch (error) {
      failure = { error }
      throw error
    }
  }

  for (let entry; (entry = await nextEntry());) {
    const { name, type, size } = entry.header
    await entry.body.cancel()
    leftBytes = size
    if (type === 'file') yield { name, bytes: body() }
    else if (type !== 'directory') yield { name, reason: 'special' }
    if (failure) throw failure.error
    await drain(body())
    await decoder.write(await reader.take(-size & (BLOCK_BYTES - 1)))
  }
}
