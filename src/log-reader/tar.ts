import { createTarDecoder } from 'modern-tar'
import { bytesOf, metered, streamOf, Unreadable, type Bytes, type Packed } from './bytes'

async function* bodyOf(body: ReadableStream<Uint8Array>, size: number): Bytes {
  let left = size
  yield* metered(bytesOf(body), (length) => (left -= length))
  if (left > 0) throw new Unreadable('damaged')
}

export async function* filesInTar(bytes: Bytes): AsyncGenerator<Packed> {
  let failure: { readonly error: unknown } | undefined
  // An error in the decoder's input would discard the intact files that it holds.
  async function* intact(): Bytes {
    try {
      yield* bytes
    } catch (error) {
      failure = { error }
    }
  }
  const entries = streamOf(intact()).pipeThrough(createTarDecoder()).getReader()
  try {
    for (let next = await entries.read(); !next.done; next = await entries.read()) {
      const { header, body } = next.value
      if (header.type === 'file') yield { name: header.name, bytes: bodyOf(body, header.size) }
      else if (header.type !== 'directory') yield { name: header.name, reason: 'special' }
      if (!body.locked) await body.cancel()
    }
  } finally {
    await entries.cancel().catch(() => undefined)
  }
  if (failure) throw failure.error
}
