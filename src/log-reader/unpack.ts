/** Finds the plain files in whatever is compressed or archived. Formats are recognised by their content. */
import { LOG_FILE_LIMITS as LIMITS } from '#contract/log-files'
import { fail, t } from '#core/base'
import { HEAD_BYTES } from '#core/log-files'
import {
  ByteReader,
  concatenated,
  drain,
  metered,
  Unreadable,
  type Bytes,
  type Compression,
  type Content,
  type Packed,
  type Slices,
  type Zipped,
} from './bytes'

/** Node has a faster one than the window. It must read all of `bytes`, and allow only zeros after the last member. */
export type Inflate = (format: 'gzip' | 'deflate-raw', bytes: Bytes) => Bytes

export interface Visitor {
  readonly inflate: Inflate
  /** Each of these may throw, to end the reading of the whole input. */
  onEntry(): void
  onUnpacked(length: number): void
  read(name: string, head: Uint8Array, bytes: Bytes, isInArchive: boolean): Promise<void>
  skip(name: string, why: Unreadable): void
}

/** Ends the reading of an input with all that is in it. */
export class Halt extends Error {}

/** In hexadecimal. */
const SIGNATURES = {
  gzip: /^1f8b/,
  xz: /^fd377a585a00/,
  zstd: /^(?:28b52ffd|5.2a4d18)/,
  bzip2: /^425a683[1-9](?:314159265359|177245385090)/,
  zip: /^504b(?:0304|0506)/,
  /** The magic, or else the numbers from the size to the checksum, which the oldest format has too. */
  tar: /^(?:.{514}7573746172(?:00|202000)|.{248}(?:(?:3[0-7]){11}(?:00|20)){2}(?:3[0-7]){6}0020)/,
  /** 7-Zip, RAR and LZ4. */
  other: /^(?:377abcaf|526172211a|04224d18)/,
}
type Format = keyof typeof SIGNATURES
const SIGNATURE_BYTES = 265
/** A download may have compressed a file again. */
const COMPRESSIONS_MAX = 2
/** macOS keeps the attributes of a file in a namesake that begins with `._`. */
const PACKED_NAME = /(?:^|[/\\])(?!\._)[^/\\]*\.(?:t?gz|t?xz|t?zst|t?bz2|zip|tar)$/i
const LINE_FEED = 0x0a

function formatOf(head: Uint8Array): Format | undefined {
  const hex = Array.from(head.subarray(0, SIGNATURE_BYTES), (byte) => byte.toString(16).padStart(2, '0')).join('')
  return (Object.keys(SIGNATURES) as Format[]).find((format) => SIGNATURES[format].test(hex))
}

/** Whatever a library throws at bad data means the same. */
async function* guarded<Item>(items: AsyncIterable<Item>, name: string, format: string): AsyncGenerator<Item> {
  try {
    yield* items
  } catch (error) {
    const isKnown = error instanceof Unreadable && (error.reason !== 'damaged' || error.failure)
    if (isKnown || error instanceof Halt) throw error
    const hint = format === 'gzip' ? t`To read the intact part, unpack it with zcat.` : undefined
    throw new Unreadable(
      'damaged',
      fail('invalid-input', t`${name} is a damaged or incomplete ${format} file.`, hint).error,
    )
  }
}

async function decompressorOf(format: Compression, { inflate }: Visitor): Promise<(bytes: Bytes) => Bytes> {
  if (format === 'xz') return (await import('./xz')).unxz
  if (format === 'zstd') return (await import('./zstd')).unzstd
  if (format === 'bzip2') return (await import('./bzip2')).unbzip2
  return (bytes) => inflate(format === 'deflate' ? 'deflate-raw' : 'gzip', bytes)
}

async function* decompressed({ name, bytes }: Content, format: Compression, visitor: Visitor): Bytes {
  const decompress = await decompressorOf(format, visitor)
  let [packed, unpacked] = [0, 0]
  const output = guarded(
    decompress(metered(bytes, (length) => (packed += length))),
    name,
    format === 'deflate' ? 'zip' : format,
  )
  yield* metered(output, (length) => {
    visitor.onUnpacked(length)
    unpacked += length
    if (unpacked > Math.max(LIMITS.expandedBytesFree, LIMITS.expansionMax * packed)) throw new Unreadable('too-large')
  })
}

/** A ZIP file has its directory at the end, so one that comes as a stream is held in memory. */
async function held(reader: ByteReader): Promise<Slices> {
  const parts: Uint8Array[] = []
  let size = 0
  for await (const part of reader.rest()) {
    if ((size += part.length) > LIMITS.streamedZipBytesMax) throw new Unreadable('too-large')
    parts.push(part)
  }
  const whole = concatenated(parts)
  return { size, read: (offset, length) => Promise.resolve(whole.slice(offset, offset + length)) }
}

async function* unzipped(file: Content, { compression, crc32 }: Zipped, visitor: Visitor): Bytes {
  const { withCrc32 } = await import('./zip')
  const bytes = compression ? decompressed(file, compression, visitor) : file.bytes
  yield* guarded(withCrc32(bytes, crc32), file.name, 'zip')
}

/** Damage can make a log look like a binary file, and an archive like no archive. */
async function readPlain(file: Content, reader: ByteReader, visitor: Visitor, depth: number, isDecompressed: boolean) {
  const head = await reader.peek(HEAD_BYTES)
  // A download may have decompressed a log, and kept its name.
  const isMisnamed = !isDecompressed && PACKED_NAME.test(file.name)
  if (isMisnamed && (head.includes(0) || !head.includes(LINE_FEED))) throw new Unreadable('damaged')
  try {
    await visitor.read(file.name, head, reader.rest(), depth > 0)
  } catch (error) {
    if (!(error instanceof Unreadable) || error.reason !== 'binary') throw error
    if (isMisnamed) throw new Unreadable('damaged')
    if (isDecompressed || file.zipped)
      await drain(reader.rest()).catch((later: unknown) => {
        // A core dump may well expand beyond the limit.
        if (!(later instanceof Unreadable) || later.reason !== 'too-large') throw later
      })
    throw error
  }
}

async function open(file: Content, visitor: Visitor, depth: number, compressions: number): Promise<void> {
  const { name } = file
  const reader = new ByteReader(file.zipped ? unzipped(file, file.zipped, visitor) : file.bytes)
  try {
    const format = formatOf(await reader.peek(SIGNATURE_BYTES))
    if (format === undefined) return await readPlain(file, reader, visitor, depth, compressions > 0)
    if (format === 'other') throw new Unreadable('unsupported')
    if (format !== 'zip' && format !== 'tar') {
      if (compressions >= COMPRESSIONS_MAX) throw new Unreadable('too-deep')
      const bytes = decompressed({ name, bytes: reader.rest() }, format, visitor)
      return await open({ name, bytes }, visitor, depth, compressions + 1)
    }
    if (depth >= LIMITS.archiveDepthMax) throw new Unreadable('too-deep')
    const files =
      format === 'tar'
        ? (await import('./tar')).filesInTar(reader.rest())
        : (await import('./zip')).filesInZip(file.slices ?? (await held(reader)))
    for await (const each of guarded(files, name, format)) {
      const path = `${name}/${each.name.replace(/^(?:\.?\/)+/, '').slice(-LIMITS.pathCharactersMax)}`
      await unpack({ ...each, name: path }, visitor, depth + 1)
    }
  } finally {
    await reader.close().catch(() => undefined)
  }
}

/** A file that cannot be read never stops the others. */
export async function unpack(file: Packed, visitor: Visitor, depth = 0): Promise<void> {
  visitor.onEntry()
  try {
    if ('reason' in file) throw new Unreadable(file.reason)
    await open(file, visitor, depth, 0)
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error
    visitor.skip(file.name, error)
  }
}
