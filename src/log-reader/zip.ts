/** The library reads a ZIP file's directory. Its files are unpacked like any others, under the same limits. */
import { Reader, ZipReader, type Entry } from '@zip.js/zip.js/lib/zip-core.js'
import { CHUNK_BYTES, Unreadable, type Bytes, type Packed, type Slices } from './bytes'

const DIRECTORY_BYTES_MAX = 32 * 1024 * 1024
const LOCAL_HEADER = { bytes: 30, nameLengthAt: 26, extraLengthAt: 28 }
const DEFLATE = 8
/** Stored, bzip2, zstd and xz, which are recognised by their content. */
const SELF_DESCRIBING = [0, 12, 93, 95]

class SliceReader extends Reader<Slices> {
  readonly #slices: Slices

  constructor(slices: Slices) {
    super(slices)
    this.#slices = slices
    this.size = slices.size
  }

  override readUint8Array(offset: number, length: number): Promise<Uint8Array> {
    if (length > DIRECTORY_BYTES_MAX) throw new Unreadable('too-large')
    return this.#slices.read(offset, length)
  }
}

async function* dataOf(slices: Slices, { offset, compressedSize }: Entry): Bytes {
  const header = await slices.read(offset, LOCAL_HEADER.bytes)
  const lengthAt = (at: number): number => (header[at] ?? 0) + 256 * (header[at + 1] ?? 0)
  const start = offset + LOCAL_HEADER.bytes + lengthAt(LOCAL_HEADER.nameLengthAt) + lengthAt(LOCAL_HEADER.extraLengthAt)
  const end = start + compressedSize
  if (end > slices.size) throw new Unreadable('damaged')
  for (let at = start; at < end; at += CHUNK_BYTES) yield await slices.read(at, Math.min(CHUNK_BYTES, end - at))
}

export async function* filesInZip(slices: Slices): AsyncGenerator<Packed> {
  // A name only labels its file, so none is unsafe.
  for await (const entry of new ZipReader(new SliceReader(slices)).getEntriesGenerator({
    filenameValidation: 'tolerant',
  })) {
    const { filename: name, compressionMethod: method } = entry
    if (entry.directory) continue
    if (entry.encrypted) yield { name, reason: 'encrypted' }
    else if (method !== DEFLATE && !SELF_DESCRIBING.includes(method)) yield { name, reason: 'unsupported' }
    else yield { name, bytes: dataOf(slices, entry), isDeflated: method === DEFLATE }
  }
}
