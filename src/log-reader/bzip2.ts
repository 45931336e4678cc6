/** Drives the library's decoder. Its own stream collects a block as an array of numbers, which can take 400 MB. */
import bitIterator from '@openpgp/unbzip2-stream/lib/bit_iterator.js'
import bzip2 from '@openpgp/unbzip2-stream/lib/bzip2.js'
import { ByteReader, CHUNK_BYTES, demand, type Bytes } from './bytes'

const LEVEL_BYTES = 100_000
/** More than a compressed block can have. */
const AHEAD_BYTES = 1_200_000

export async function* unbzip2(bytes: Bytes): Bytes {
  const reader = new ByteReader(bytes)
  const queue: Uint8Array[] = []
  let queuedBytes = 0
  /** Only zeros have been queued after this position. */
  let dataBytes = 0
  async function readAhead(usedBytes: number): Promise<void> {
    if (queuedBytes - usedBytes >= AHEAD_BYTES) return
    const chunk = await reader.take((await reader.peek(AHEAD_BYTES)).length)
    if (chunk.length > 0) queue.push(chunk)
    const last = chunk.findLastIndex(Boolean)
    if (last >= 0) dataBytes = queuedBytes + last + 1
    queuedBytes += chunk.length
  }
  function next(): Uint8Array {
    const chunk = queue.shift()
    demand(chunk !== undefined)
    return chunk
  }
  await readAhead(0)
  const bits = bitIterator(next)
  const chunks: Uint8Array[] = []
  let [chunk, length] = [new Uint8Array(CHUNK_BYTES), 0]
  function put(byte: number): void {
    chunk[length++] = byte
    if (length < CHUNK_BYTES) return
    chunks.push(chunk)
    ;[chunk, length] = [new Uint8Array(CHUNK_BYTES), 0]
  }
  const work = new Int32Array(9 * LEVEL_BYTES)
  // Parallel compressors write several streams.
  while (bits.bytesRead < dataBytes) {
    const blockBytes = bzip2.header(bits) * LEVEL_BYTES
    for (let checksum: number | null = 0; checksum !== null; await readAhead(bits.bytesRead)) {
      checksum = bzip2.decompress(bits, put, work, blockBytes, checksum)
      yield* chunks.splice(0)
    }
  }
  yield chunk.subarray(0, length)
  demand(!(await reader.skipZeros()))
}
