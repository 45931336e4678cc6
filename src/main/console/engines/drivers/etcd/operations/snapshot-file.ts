/** Snapshot files. One gets its name only when it is whole and verified, and never replaces another file. */
import { createHash } from 'node:crypto'
import { constants, createReadStream, createWriteStream } from 'node:fs'
import { access, copyFile, link, lstat, rm, stat, statfs } from 'node:fs/promises'
import path from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { Explanation } from '#contract/plans'
import { bySurface, t } from '#core/base'
import { formatBytes } from '#core/observe'
import { OperationError } from '#console/operations/verb'

const HASH_BYTES = 32
/** A snapshot holds every secret of the cluster. */
const PRIVATE = 0o600

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? ''
const isFileError = (error: unknown): boolean => error instanceof Error && 'syscall' in error

const taken = (file: string): Explanation => ({
  message: t`${file} exists, and a backup never overwrites a file.`,
  advice: bySurface(t`Choose another name with --file.`, t`Choose another name.`),
})
const unwritable = (file: string, error: unknown): Explanation => ({
  message: t`The console cannot write to ${path.dirname(file)} (${codeOf(error)}).`,
  advice: t`Choose a directory on the console's machine that exists, is writable and has room.`,
})

/** A dangling symbolic link exists too. */
export const exists = (file: string): Promise<boolean> =>
  lstat(file).then(
    () => true,
    (error: unknown) => {
      if (codeOf(error) === 'ENOENT') return false
      throw error
    },
  )

/** Returns why a new file of this size cannot be written, or null. */
export async function whyUnwritable(file: string, bytes: bigint): Promise<Explanation | null> {
  const directory = path.dirname(file)
  try {
    if (await exists(file)) return taken(file)
    await access(directory, constants.W_OK)
    const { bavail, bsize } = await statfs(directory)
    if (bavail * bsize > bytes) return null
    const [free, needed] = [formatBytes(bavail * bsize), formatBytes(Number(bytes))]
    return {
      message: t`${directory} has ${free} free, and the backup needs ${needed}.`,
      advice: t`Free some space, or choose another disk.`,
    }
  } catch (error) {
    return unwritable(file, error)
  }
}

/** Leaves no file if it fails. */
export async function download(chunks: AsyncIterable<Buffer>, file: string, signal: AbortSignal): Promise<void> {
  await rm(file, { force: true })
  const stream = createWriteStream(file, { flags: 'wx', mode: PRIVATE, flush: true })
  const closed = new Promise<void>((resolve) => stream.once('close', resolve))
  try {
    await pipeline(chunks, stream, { signal })
  } catch (error) {
    await closed
    await rm(file, { force: true })
    throw isFileError(error) ? new OperationError(unwritable(file, error)) : error
  }
}

/** Checks the SHA-256 with which a snapshot ends. Returns the size and the SHA-256 of the whole file. */
export async function verify(file: string): Promise<{ readonly bytes: number; readonly sha256: string }> {
  const hash = createHash('sha256')
  let [tail, bytes] = [Buffer.alloc(0), 0]
  for await (const chunk of createReadStream(file) as AsyncIterable<Buffer>) {
    const joined = Buffer.concat([tail, chunk])
    hash.update(joined.subarray(0, -HASH_BYTES))
    tail = joined.subarray(-HASH_BYTES)
    bytes += chunk.length
  }
  if (bytes > HASH_BYTES && hash.copy().digest().equals(tail)) return { bytes, sha256: hash.update(tail).digest('hex') }
  throw new OperationError({
    message: t`The snapshot does not match its checksum.`,
    advice: t`Check the disk that the snapshot was written to, and try again.`,
  })
}

/** Renames `partial` to `file`, unless that exists. It finishes a call that was interrupted. */
export async function publish(partial: string, file: string): Promise<void> {
  try {
    // Some file systems have no hard links.
    await link(partial, file).catch(() => copyFile(partial, file, constants.COPYFILE_EXCL))
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw new OperationError(unwritable(file, error), { hadNoEffect: true })
    const [own, found] = await Promise.all([stat(partial), lstat(file)])
    if (own.ino !== found.ino) throw new OperationError(taken(file), { hadNoEffect: true })
  }
  await rm(partial)
}
