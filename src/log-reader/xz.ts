/** The xz container with LZMA2. The streaming libraries for it need WebAssembly, which the window does not allow. */
import { ByteReader, demand, littleEndian, Unreadable, type Bytes } from './bytes'
import { crc32, crc32Of, crc64, sha256, type Checksum } from './checksums'
import { LzmaDecoder } from './lzma'

/** That of `xz -9`. */
const DICTIONARY_BYTES_MAX = 64 * 1024 * 1024
const LZMA2 = 0x21
const MAGIC = [0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00]
const FOOTER_MAGIC = [0x59, 0x5a]
const CRC_BYTES = 4
/** By the flags of a stream. */
const CHECKS: Readonly<Record<number, () => Checksum>> = {
  0x000: () => ({ update: () => undefined, digest: () => [] }),
  0x100: crc32,
  0x400: crc64,
  0xa00: sha256,
}

const paddingOf = (length: number): number => -length & 3
const uint16 = (bytes: Uint8Array, at: number): number => ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0)

/** A number has seven bits in each byte, and the eighth tells that another follows. */
const encoded = (value: number): number[] =>
  value < 0x80 ? [value] : [(value % 0x80) | 0x80, ...encoded(Math.floor(value / 0x80))]

async function takeWithCrc(reader: ByteReader, length: number): Promise<Uint8Array> {
  const bytes = await reader.take(length)
  demand(crc32Of(bytes) === littleEndian(await reader.take(CRC_BYTES)))
  return bytes
}

interface BlockHeader {
  readonly packedBytes: number | null
  readonly unpackedBytes: number | null
  readonly dictionaryBytes: number
}

function blockHeaderOf(header: Uint8Array): BlockHeader {
  const flags = header[1] ?? 0
  let at = 2
  function nextNumber(): number {
    const byte = header[at++] ?? 0
    return byte < 0x80 ? byte : byte - 0x80 + 0x80 * nextNumber()
  }
  const [packedBytes, unpackedBytes] = [flags & 0x40 ? nextNumber() : null, flags & 0x80 ? nextNumber() : null]
  const bits = header[at + 2] ?? 0
  const dictionaryBytes = (2 | (bits & 1)) * 2 ** ((bits >> 1) + 11)
  if ((flags & 0x3f) !== 0 || header[at] !== LZMA2 || dictionaryBytes > DICTIONARY_BYTES_MAX)
    throw new Unreadable('unsupported')
  return { packedBytes, unpackedBytes, dictionaryBytes }
}

/** Returns how many bytes it has read and yielded. */
async function* chunksOf(
  reader: ByteReader,
  decoder: LzmaDecoder,
  checksum: Checksum,
): AsyncGenerator<Uint8Array, [packed: number, unpacked: number]> {
  for (let [packed, unpacked] = [1, 0]; ;) {
    const [control = 0] = await reader.take(1)
    if (control === 0) return [packed, unpacked]
    const [isStored, isReset] = [control < 0x80, control === 1 || control >= 0xe0]
    demand((!isStored || control <= 2) && (isReset || unpacked > 0))
    if (isReset) decoder.resetDictionary()
    const header = await reader.take(isStored ? 2 : control >= 0xc0 ? 5 : 4)
    const data = await reader.take(uint16(header, isStored ? 0 : 2) + 1)
    if (control >= 0xa0) decoder.resetState(header[4])
    const chunk = isStored
      ? decoder.store(data)
      : decoder.decode(data, ((control & 0x1f) << 16) + uint16(header, 0) + 1)
    packed += 1 + header.length + data.length
    unpacked += chunk.length
    checksum.update(chunk)
    yield chunk
  }
}

/** The sizes of a stream's blocks, as its index must list them. Only their checksum is kept, since they may be many. */
class Records {
  count = 0
  length = 0
  crc = 0

  add(unpaddedBytes: number, unpackedBytes: number): void {
    const record = Uint8Array.from([...encoded(unpaddedBytes), ...encoded(unpackedBytes)])
    this.count += 1
    this.length += record.length
    this.crc = crc32Of(record, this.crc)
  }
}

/** Returns the length of the index. */
async function verifyIndex(reader: ByteReader, records: Records): Promise<number> {
  const opening = Uint8Array.of(0, ...encoded(records.count))
  const padding = new Uint8Array(paddingOf(opening.length + records.length))
  await reader.expect(opening)
  let [whole, listed] = [crc32Of(opening), 0]
  for await (const piece of reader.pieces(records.length))
    [whole, listed] = [crc32Of(piece, whole), crc32Of(piece, listed)]
  await reader.expect(padding)
  demand(listed === records.crc && crc32Of(padding, whole) === littleEndian(await reader.take(CRC_BYTES)))
  return opening.length + records.length + padding.length + CRC_BYTES
}

async function verifyFooter(reader: ByteReader, indexBytes: number, flags: number): Promise<void> {
  const crc = littleEndian(await reader.take(CRC_BYTES))
  const fields = await reader.take(6)
  demand(crc32Of(fields) === crc && littleEndian(fields.subarray(4)) === flags)
  demand(4 * (littleEndian(fields.subarray(0, 4)) + 1) === indexBytes)
  await reader.expect(FOOTER_MAGIC)
}

export async function* unxz(bytes: Bytes): Bytes {
  const reader = new ByteReader(bytes)
  let decoder: LzmaDecoder | undefined
  // Streams may be joined, and padded with zeros.
  do {
    await reader.expect(MAGIC)
    const flags = littleEndian(await takeWithCrc(reader, 2))
    const [check, records] = [CHECKS[flags], new Records()]
    if (check === undefined) throw new Unreadable('unsupported')
    for (let words; (words = (await reader.peek(1))[0]);) {
      const header = blockHeaderOf(await takeWithCrc(reader, 4 * words))
      if (decoder === undefined || decoder.dictionaryBytes < header.dictionaryBytes)
        decoder = new LzmaDecoder(header.dictionaryBytes)
      const checksum = check()
      const [packed, unpacked] = yield* chunksOf(reader, decoder, checksum)
      demand((header.packedBytes ?? packed) === packed && (header.unpackedBytes ?? unpacked) === unpacked)
      const digest = checksum.digest()
      await reader.expect(new Uint8Array(paddingOf(packed)))
      await reader.expect(digest)
      records.add(4 * words + CRC_BYTES + packed + digest.length, unpacked)
    }
    await verifyFooter(reader, await verifyIndex(reader, records), flags)
  } while (await reader.skipZeros())
}
