/** The container of a backup: a gzipped ustar archive of regular files, which `tar` reads too. */
import { createReadStream, createWriteStream, statSync } from 'node:fs'
import path from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGunzip, createGzip } from 'node:zlib'

const BLOCK_BYTES = 512
/** The offset and length of each header field. */
const FIELDS = {
  name: [0, 100],
  mode: [100, 8],
  uid: [108, 8],
  gid: [116, 8],
  size: [124, 12],
  mtime: [136, 12],
  checksum: [148, 8],
  type: [156, 1],
  magic: [257, 8],
  prefix: [345, 155],
} as const
type Field = keyof typeof FIELDS
const REGULAR_FILE = '0'

/** The bytes are not an archive, or they end early. */
export class InvalidArchive extends Error {}

const paddingOf = (bytes: number): number => (BLOCK_BYTES - (bytes % BLOCK_BYTES)) % BLOCK_BYTES
const fieldOf = (header: Buffer, field: Field): Buffer =>
  header.subarray(FIELDS[field][0]).subarray(0, FIELDS[field][1])
const textOf = (header: Buffer, field: Field): string => fieldOf(header, field).toString().split('\0')[0] ?? ''

/** The checksum's own field counts as spaces. */
function checksumOf(header: Buffer): number {
  const copy = Buffer.from(header)
  fieldOf(copy, 'checksum').fill(' ')
  return copy.reduce((sum, byte) => sum + byte, 0)
}

function headerOf(name: string, size: number, mtimeMs: number): Buffer {
  const header = Buffer.alloc(BLOCK_BYTES)
  const put = (field: Field, value: string | number): void => {
    const text = typeof value === 'string' ? value : value.toString(8).padStart(FIELDS[field][1] - 1, '0')
    if (fieldOf(header, field).write(text) < Buffer.byteLength(text))
      throw new RangeError(`the ${field} of ${name} does not fit in an archive`)
  }
  put('prefix', name.slice(0, Math.max(0, name.lastIndexOf('/'))))
  put('name', path.posix.basename(name))
  put('mode', 0o600)
  put('uid', 0)
  put('gid', 0)
  put('size', size)
  put('mtime', Math.floor(mtimeMs / 1000))
  put('type', REGULAR_FILE)
  put('magic', 'ustar\x0000')
  put('checksum', checksumOf(header))
  return header
}

/** Writes a new file with owner-only permissions. The files in `directory` must not change meanwhile. */
export async function writeArchive(
  file: string,
  directory: string,
  names: readonly string[],
  signal?: AbortSignal,
): Promise<void> {
  async function* blocks(): AsyncGenerator<Buffer> {
    for (const name of names) {
      const { size, mtimeMs } = statSync(path.join(directory, name))
      yield headerOf(name, size, mtimeMs)
      yield* createReadStream(path.join(directory, name))
      yield Buffer.alloc(paddingOf(size))
    }
    yield Buffer.alloc(2 * BLOCK_BYTES)
  }
  // Most of the history is compressed already, so a higher level gains little.
  await pipeline(blocks, createGzip({ level: 1 }), createWriteStream(file, { flags: 'wx', mode: 0o600 }), { signal })
}

export interface ArchiveEntry {
  /** As the archive states it. It may point anywhere. */
  readonly name: string
  readonly isFile: boolean
  readonly size: number
  /** Must be read to its end, or not at all, before the next entry. */
  readonly content: AsyncIterable<Buffer>
}

/** Yields the entries in order. Gzip's checksum is verified after the last one, so only the end proves them intact. */
export async function* readArchive(file: string): AsyncGenerator<ArchiveEntry> {
  const [source, unzipped] = [createReadStream(file), createGunzip()]
  source.on('error', (error) => unzipped.destroy(error)).pipe(unzipped)
  const chunks: AsyncIterator<Buffer, undefined> = unzipped[Symbol.asyncIterator]()
  let rest: Buffer = Buffer.alloc(0)
  let position = 0
  async function* readTo(end: number): AsyncGenerator<Buffer> {
    while (position < end) {
      const chunk = rest.length > 0 ? rest : (await chunks.next()).value
      if (chunk === undefined) throw new InvalidArchive('it ends early')
      const part = chunk.subarray(0, end - position)
      rest = chunk.subarray(part.length)
      position += part.length
      yield part
    }
  }
  try {
    for (;;) {
      const header = await readAll(readTo(position + BLOCK_BYTES))
      if (header.every((byte) => byte === 0)) break
      const size = Number.parseInt(textOf(header, 'size'), 8)
      if (Number.parseInt(textOf(header, 'checksum'), 8) !== checksumOf(header) || !(size >= 0))
        throw new InvalidArchive('a header is invalid')
      const name = [textOf(header, 'prefix'), textOf(header, 'name')].filter((part) => part !== '').join('/')
      const end = position + size
      yield { name, isFile: textOf(header, 'type') === REGULAR_FILE, size, content: readTo(end) }
      for await (const _skipped of readTo(end + paddingOf(size)));
    }
    while ((await chunks.next()).done !== true);
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    throw code.startsWith('Z_') ? new InvalidArchive(message) : error
  } finally {
    source.destroy()
    unzipped.destroy()
  }
}

export async function readAll(content: AsyncIterable<Buffer>): Promise<Buffer> {
  const parts: Buffer[] = []
  for await (const part of content) parts.push(part)
  return Buffer.concat(parts)
}
