/**
 * The frames of Zstandard (RFC 8878). The libraries for it need WebAssembly, which the window does not allow, or verify
 * no checksum and misread the far matches of `zstd --long`.
 */
import { ByteReader, demand, drain, littleEndian, type Bytes } from './bytes'
import { xxh64 } from './checksums'
import { BLOCK_BYTES_MAX, BlockDecoder, History } from './zstd-block'

const MAGIC = 0xfd2fb528
/** Without its lowest four bits, which may have any value. */
const SKIPPABLE_MAGIC = 0x184d2a5
const FLAG = { singleSegment: 0x20, reserved: 0x08, checksum: 0x04 }
const BLOCK = { raw: 0, repeated: 1, compressed: 2 }

const numberOf = async (reader: ByteReader, length: number): Promise<number> => littleEndian(await reader.take(length))

interface FrameHeader {
  readonly windowBytes: number
  readonly contentBytes: number | null
  readonly hasChecksum: boolean
}

async function headerOf(reader: ByteReader): Promise<FrameHeader> {
  const flags = await numberOf(reader, 1)
  demand((flags & FLAG.reserved) === 0)
  const window = flags & FLAG.singleSegment ? null : await numberOf(reader, 1)
  // A frame that names a dictionary is incomplete without it.
  demand((await numberOf(reader, (1 << (flags & 3)) >> 1)) === 0)
  const sizeLength = flags >> 6 === 0 ? Number(window === null) : 1 << (flags >> 6)
  const size = (await numberOf(reader, sizeLength)) + (sizeLength === 2 ? 256 : 0)
  return {
    windowBytes: window === null ? size : (8 + (window & 7)) * 2 ** (7 + (window >> 3)),
    contentBytes: sizeLength === 0 ? null : size,
    hasChecksum: (flags & FLAG.checksum) !== 0,
  }
}

async function* frameOf(reader: ByteReader, history: History): Bytes {
  const { windowBytes, contentBytes, hasChecksum } = await headerOf(reader)
  const [decoder, checksum] = [new BlockDecoder(history), xxh64()]
  history.reset(windowBytes)
  for (let isLast = false; !isLast;) {
    const header = await numberOf(reader, 3)
    const [type, size] = [(header >> 1) & 3, header >> 3]
    isLast = (header & 1) === 1
    demand(type <= BLOCK.compressed && size <= BLOCK_BYTES_MAX)
    let block = await reader.take(type === BLOCK.repeated ? 1 : size)
    if (type === BLOCK.repeated) block = new Uint8Array(size).fill(block[0] ?? 0)
    else if (type === BLOCK.compressed) block = decoder.decode(block)
    history.append(block)
    if (hasChecksum) checksum.update(block)
    yield block
  }
  demand(contentBytes === null || contentBytes === history.length)
  if (hasChecksum) await reader.expect(checksum.digest())
}

export async function* unzstd(bytes: Bytes): Bytes {
  const [reader, history] = [new ByteReader(bytes), new History()]
  do {
    const magic = await numberOf(reader, 4)
    demand(magic === MAGIC || magic >>> 4 === SKIPPABLE_MAGIC)
    if (magic === MAGIC) yield* frameOf(reader, history)
    else await drain(reader.pieces(await numberOf(reader, 4)))
  } while (await reader.skipZeros())
}
