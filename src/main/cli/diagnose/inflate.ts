/** Inflates with Node's zlib, on another thread. */
import { pipeline } from 'node:stream/promises'
import { createGunzip, createInflateRaw } from 'node:zlib'
import { CHUNK_BYTES, Unreadable, type Bytes, type Inflate } from '#log-reader'

export const inflate: Inflate = async function* (format, bytes) {
  const inflater = (format === 'gzip' ? createGunzip : createInflateRaw)({ chunkSize: CHUNK_BYTES })
  /** Only zeros have come after `dataBytes`. */
  let [readBytes, dataBytes] = [0, 0]
  async function* measured(): Bytes {
    for await (const chunk of bytes) {
      const last = chunk.findLastIndex(Boolean)
      if (last >= 0) dataBytes = readBytes + last + 1
      readBytes += chunk.length
      yield chunk
    }
  }
  const written = pipeline(measured(), inflater)
  // The same error reaches the reader of the stream.
  written.catch(() => undefined)
  try {
    yield* inflater.iterator({ destroyOnReturn: false })
    await written
    // zlib ignores whatever follows a zero after a member, which may be another member with a damaged beginning.
    if (dataBytes > inflater.bytesWritten) throw new Unreadable('damaged')
  } finally {
    inflater.destroy()
  }
}
