import { Decompress } from 'fzstd'
import { Unreadable, type Bytes } from './bytes'

/** Enough for every level below `--ultra -21`. The library moves the whole window after each block. */
const WINDOW_BYTES_MAX = 32 * 1024 * 1024
/** Four bytes can stand for a block of 128 KiB. */
const STEP_BYTES = 512

export async function* unzstd(bytes: Bytes): Bytes {
  const blocks: Uint8Array[] = []
  const decoder = new Decompress((block) => {
    // The library has no such limit, and tells the size only in its state. It has not yet touched that memory.
    const windowBytes = (decoder as unknown as { s?: { e?: number } }).s?.e ?? 0
    if (windowBytes > WINDOW_BYTES_MAX) throw new Unreadable('unsupported')
    blocks.push(block)
  })
  for await (const chunk of bytes)
    for (let at = 0; at < chunk.length; at += STEP_BYTES) {
      decoder.push(chunk.subarray(at, at + STEP_BYTES))
      yield* blocks.splice(0)
    }
  decoder.push(new Uint8Array(), true)
  yield* blocks
}
