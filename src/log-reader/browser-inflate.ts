/** Inflates in the window. `DecompressionStream` fails alike for a damaged gzip file, a joined and a padded one. */
import { Z_NO_FLUSH, Z_OK, Z_STREAM_END, zlibInflate, zlibInflateInit2, zlibInflateReset, ZStream } from 'pako'
import { ByteReader, CHUNK_BYTES, demand } from './bytes'
import type { Inflate } from './unpack'

/** As zlib chooses the format. */
const WINDOW_BITS = { gzip: 15 + 16, 'deflate-raw': -15 }

export const inflateInBrowser: Inflate = async function* (format, bytes) {
  const [reader, stream] = [new ByteReader(bytes), new ZStream()]
  zlibInflateInit2(stream, WINDOW_BITS[format])
  do {
    zlibInflateReset(stream)
    for (let status: number = Z_OK; status !== Z_STREAM_END;) {
      const [input, output] = [await reader.peek(1), new Uint8Array(CHUNK_BYTES)]
      Object.assign(stream, {
        input,
        next_in: 0,
        avail_in: input.length,
        output,
        next_out: 0,
        avail_out: output.length,
      })
      status = zlibInflate(stream, Z_NO_FLUSH)
      yield output.subarray(0, stream.next_out)
      demand(status === Z_OK || status === Z_STREAM_END)
      await reader.take(stream.next_in)
    }
  } while ((await reader.peek(1))[0])
  demand(!(await reader.skipZeros()))
}
