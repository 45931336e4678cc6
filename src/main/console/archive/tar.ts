/** The container of a backup: a gzipped tar archive of regular files. The library is loaded on first use. */
import { createReadStream, createWriteStream } from 'node:fs'
import path from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGunzip, createGzip } from 'node:zlib'
import { Unreadable, type Bytes } from '#log-reader/bytes'

/** The bytes are not an archive, or they end early. */
export class InvalidArchive extends Error {}

/** Writes a new file with owner-only permissions. The files in `directory` must not change meanwhile. */
export async function writeArchive(
  file: string,
  directory: string,
  names: readonly string[],
  signal?: AbortSignal,
): Promise<void> {
  const { packTar } = await import('modern-tar/fs')
  const archive = packTar(
    names.map((target) => ({
      type: 'file',
      source: path.join(directory, target),
      target,
      mode: 0o600,
      uid: 0,
      gid: 0,
    })),
  )
  // Most of the history is compressed already, so a higher level gains little.
  await pipeline(archive, createGzip({ level: 1 }), createWriteStream(file, { flags: 'wx', mode: 0o600 }), { signal })
}

export interface ArchiveEntry {
  /** As the archive states it. It may point anywhere. */
  readonly name: string
  /** Null for a link or a device. It can be read only until the next entry. */
  readonly content: Bytes | null
}

/** Blames the archive for every error that is not the system's. */
async function* checked<Item>(items: AsyncIterable<Item>): AsyncGenerator<Item, void> {
  try {
    yield* items
  } catch (error) {
    const { syscall, message } = error as NodeJS.ErrnoException
    if (syscall !== undefined) throw error
    throw new InvalidArchive(error instanceof Unreadable ? 'it ends early' : message)
  }
}

/** Yields the files in order. Gzip's checksum is verified after the last one, so only the end proves them intact. */
export async function* readArchive(file: string): AsyncGenerator<ArchiveEntry> {
  const { filesInTar } = await import('#log-reader/tar')
  const [source, unzipped] = [createReadStream(file), createGunzip()]
  source.on('error', (error) => unzipped.destroy(error)).pipe(unzipped)
  try {
    for await (const entry of checked(filesInTar(unzipped)))
      yield { name: entry.name, content: 'bytes' in entry ? checked(entry.bytes) : null }
  } finally {
    source.destroy()
    unzipped.destroy()
  }
}
