/** Finds the plain files in whatever is compressed or archived. Formats are recognised by their content. */
import { LOG_FILE_LIMITS as LIMITS } from '#contract/log-files'
import { fail, t } from '#core/base'
import { HEAD_BYTES } from '#core/log-files'
import {
  ByteReader,
  concatenated,
  metered,
  Unreadable,
  type Bytes,
  type Content,
  type Packed,
  type Slices,
} from './bytes'

/** Node and browsers each have a fast one of their own. */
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
  tar: /^.{514}7573746172(?:00|202000)/,
  /** 7-Zip, RAR and LZ4. */
  other: /^(?:377abcaf|526172211a|04224d18)/,
}
type Format = keyof typeof SIGNATURES
const SIGNATURE_BYTES = 265
/** A download may have compressed a file again. */
const COMPRESSIONS_MAX = 2
/** A browser inflates a whole chunk at once, to as much as a thousand times its size. */
const PACKED_CHUNK_BYTES = 64 * 1024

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

async function decompressorOf(format: Format, { inflate }: Visitor): Promise<(bytes: Bytes) => Bytes> {
  if (format === 'xz') return (await import('./xz')).unxz
  if (format === 'zstd') return (await import('./zstd')).unzstd
  if (format === 'bzip2') return (await import('./bzip2')).unbzip2
  return (bytes) => inflate(format === 'zip' ? 'deflate-raw' : 'gzip', bytes)
}

async function* decompressed({ name, bytes }: Content, format: Format, visitor: Visitor): Bytes {
  const decompress = await decompressorOf(format, visitor)
  let [packed, unpacked] = [0, 0]
  const output = guarded(decompress(metered(bytes, (length) => (packed += length), PACKED_CHUNK_BYTES)), name, format)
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

async function open(file: Content, visitor: Visitor, depth: number, compressions: number): Promise<void> {
  const { name } = file
  const reader = new ByteReader(file.isDeflated ? decompressed(file, 'zip', visitor) : file.bytes)
  try {
    const head = await reader.peek(HEAD_BYTES)
    const format = formatOf(head)
    if (format === undefined) return await visitor.read(name, head, reader.rest(), depth > 0)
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
