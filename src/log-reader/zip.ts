/**
 * The library reads a ZIP file's directory, and compares each file's own header with it. The files are unpacked like
 * any others, under the same limits.
 */
import {
  Reader,
  WARNING_PREPENDED_CENTRAL_DIRECTORY,
  WARNING_PREPENDED_DATA,
  WARNING_TRAILING_CENTRAL_DIRECTORY_DATA,
  ZipReader,
  type FileEntry,
} from '@zip.js/zip.js/lib/zip-core.js'
import type { SkipReason } from '#contract/log-files'
import {
  ByteReader,
  bytesOf,
  demand,
  Unreadable,
  type Bytes,
  type Compression,
  type Packed,
  type Slices,
} from './bytes'
import { crc32Of } from './checksums'

const DIRECTORY_BYTES_MAX = 32 * 1024 * 1024
/** By the number of the method. */
const COMPRESSIONS: Readonly<Record<number, Compression | null>> = {
  0: null,
  8: 'deflate',
  12: 'bzip2',
  93: 'zstd',
  95: 'xz',
}
/** The directory that was found lists only some of the files. In a cut archive, it may be that of a nested one. */
const INCOMPLETE = [
  WARNING_TRAILING_CENTRAL_DIRECTORY_DATA,
  WARNING_PREPENDED_DATA,
  WARNING_PREPENDED_CENTRAL_DIRECTORY,
]

/** The check for overlaps also compares the descriptor that follows a streamed file. */
const READING = { passThrough: true, checkLocalFilename: true, checkOverlappingEntry: true, useWebWorkers: false }

class SliceReader extends Reader<Slices> {
  readonly #slices: Slices

  constructor(slices: Slices) {
    super(slices)
    this.#slices = slices
    this.size = slices.size
  }

  override readUint8Array(offset: number, length: number): Promise<Uint8Array> {
    if (length > DIRECTORY_BYTES_MAX) throw new Unreadable(offset + length > this.size ? 'damaged' : 'too-large')
    return this.#slices.read(offset, length)
  }
}

/** As it is stored. */
async function* dataOf(entry: FileEntry): Bytes {
  let pipe: TransformStreamDefaultController<Uint8Array> | undefined
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>({ start: (each) => void (pipe = each) })
  entry.getData(writable, READING).catch((error: unknown) => pipe?.error(error))
  yield* bytesOf(readable)
}

/** The directory is believed only if the file's own header agrees with it. */
async function whyUnreadable(entry: FileEntry): Promise<SkipReason> {
  const reader = new ByteReader(dataOf(entry))
  try {
    await reader.peek(1)
    await reader.close()
    return entry.encrypted ? 'encrypted' : 'unsupported'
  } catch {
    return 'damaged'
  }
}

export async function* withCrc32(bytes: Bytes, expected: number): Bytes {
  let crc = 0
  for await (const chunk of bytes) {
    crc = crc32Of(chunk, crc)
    yield chunk
  }
  demand(crc === expected)
}

export async function* filesInZip(slices: Slices): AsyncGenerator<Packed> {
  const reader = new ZipReader(new SliceReader(slices))
  // A name only labels its file, so none is unsafe.
  for await (const entry of reader.getEntriesGenerator({ filenameValidation: 'tolerant' })) {
    const { filename: name, crc32 = 0 } = entry
    const compression = COMPRESSIONS[entry.compressionMethod]
    if (entry.directory) {
      if (entry.uncompressedSize > 0) yield { name, reason: 'damaged' }
    } else if (entry.encrypted || compression === undefined) yield { name, reason: await whyUnreadable(entry) }
    else yield { name, bytes: dataOf(entry), zipped: { compression, crc32 } }
  }
  demand(!reader.warnings?.some(({ reason }) => INCOMPLETE.includes(reason)))
}
