/**
 * The xz container with LZMA2. The streaming libraries for it need WebAssembly, which the window does not allow.
 * Checksums are not verified: nearly all damage makes the decoder fail.
 */
import { ByteReader, Unreadable, type Bytes } from './bytes'
import { LzmaDecoder } from './lzma'

/** That of `xz -9`. */
const DICTIONARY_BYTES_MAX = 64 * 1024 * 1024
const LZMA2 = 0x21
const [HEADER_BYTES, FOOTER_BYTES, CRC_BYTES] = [12, 12, 4]

const paddingOf = (length: number): number => -length & 3
const uint16 = (bytes: Uint8Array, at: number): number => ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0)

function dictionaryBytesOf(header: Uint8Array): number {
  const flags = header[1] ?? 0
  let at = 2
  // The two sizes are optional, and have seven bits in each byte.
  for (const isPresent of [flags & 0x40, flags & 0x80]) if (isPresent) while ((header[at++] ?? 0) & 0x80);
  const bits = header[at + 2] ?? 0
  const bytes = (2 | (bits & 1)) * 2 ** ((bits >> 1) + 11)
  if ((flags & 3) !== 0 || header[at] !== LZMA2 || bytes > DICTIONARY_BYTES_MAX) throw new Unreadable('unsupported')
  return bytes
}

/** Returns the number of bytes that it has read. */
async function* chunksOf(reader: ByteReader, decoder: LzmaDecoder): AsyncGenerator<Uint8Array, number> {
  for (let length = 1; ;) {
    const [control = 0] = await reader.take(1)
    if (control === 0) return length
    const isStored = control < 0x80
    if (isStored && control > 2) throw new Unreadable('damaged')
    if (control === 1 || control >= 0xe0) decoder.resetDictionary()
    const header = await reader.take(isStored ? 2 : control >= 0xc0 ? 5 : 4)
    const data = await reader.take(uint16(header, isStored ? 0 : 2) + 1)
    length += 1 + header.length + data.length
    if (control >= 0xa0) decoder.resetState(header[4])
    yield isStored ? decoder.store(data) : decoder.decode(data, ((control & 0x1f) << 16) + uint16(header, 0) + 1)
  }
}

/** The index has a zero, the number of blocks, and two numbers for each. */
async function skipIndex(reader: ByteReader, blockCount: number): Promise<void> {
  let length = 0
  for (let left = 2 + 2 * blockCount; left > 0; length++) if (((await reader.take(1))[0] ?? 0) < 0x80) left -= 1
  const rest = await reader.take(paddingOf(length) + CRC_BYTES + FOOTER_BYTES)
  if (String.fromCharCode(...rest.subarray(-2)) !== 'YZ') throw new Unreadable('damaged')
}

export async function* unxz(bytes: Bytes): Bytes {
  const reader = new ByteReader(bytes)
  const nextByte = async (): Promise<number | undefined> => (await reader.peek(1))[0]
  let decoder: LzmaDecoder | undefined
  // Streams may be joined, and padded with zeros.
  while ((await nextByte()) === 0xfd) {
    const check = ((await reader.take(HEADER_BYTES))[7] ?? 0) & 0x0f
    let blockCount = 0
    for (let size = await nextByte(); size; size = await nextByte(), blockCount++) {
      const dictionaryBytes = dictionaryBytesOf(await reader.take(4 * (size + 1)))
      if (decoder === undefined || decoder.dictionaryBytes < dictionaryBytes) decoder = new LzmaDecoder(dictionaryBytes)
      const length = yield* chunksOf(reader, decoder)
      await reader.take(paddingOf(length) + (check === 0 ? 0 : 4 << Math.floor((check - 1) / 3)))
    }
    await skipIndex(reader, blockCount)
    for (let held; (held = await reader.peek(1))[0] === 0;) {
      const zeros = held.findIndex(Boolean)
      await reader.take(zeros < 0 ? held.length : zeros)
    }
  }
}
