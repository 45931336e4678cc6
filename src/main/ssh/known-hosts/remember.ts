import { randomUUID } from 'node:crypto'
import { renameSync, statSync, type Stats } from 'node:fs'
import { copyFile, mkdir, open, realpath, rm, rmdir, stat } from 'node:fs/promises'
import path from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { fail, ok, type Result } from '../../../core/base'
import { hashName } from './hashed-names'
import { keyType } from './keys'
import { nameOf, type Place } from './names'

/** A writer needs some milliseconds. A lock that is older was left by a process that was killed. */
const LOCK_MS_MAX = 5_000
const RETRY_MS = 10
/** Longer than a lock that was left can last. */
const PATIENCE_MS = 30_000

/** What a line cannot hold in the name of a single host. */
const UNSAFE_NAME = /^$|[\s\p{Cc},*?!|#@'"\\]/u

type Remembered = Result<null, 'name-unsafe' | 'known-hosts-busy' | 'known-hosts-not-written'>

/**
 * Adds the key of a host to a known_hosts file; makes the file if it is missing. The file is replaced as a whole: a
 * crash leaves the old file or the new one. Nothing is written to what is not a file, such as /dev/null.
 */
export async function rememberKey(
  file: string,
  place: Place,
  key: Buffer,
  { hashed }: { readonly hashed: boolean },
): Promise<Remembered> {
  const name = nameOf(place)
  const type = keyType(key)
  if (type === null || UNSAFE_NAME.test(name))
    return fail(
      'name-unsafe',
      `${file} cannot hold a key for "${name}".`,
      'Set HostKeyAlias to a name without special characters.',
    )
  lastWrite = lastWrite.then(() => write(file, `${hashed ? hashName(name) : name} ${type} ${key.toString('base64')}\n`))
  return await lastWrite
}

/** Many hosts may be new at once. They take turns, because to wait for a lock costs more than to write. */
let lastWrite: Promise<Remembered> = Promise.resolve(ok(null))

async function write(file: string, line: string): Promise<Remembered> {
  const deadline = performance.now() + PATIENCE_MS
  try {
    while (performance.now() < deadline) {
      const target = await existingFile(file)
      if (target === null || (await addLine(target, line))) return ok(null)
      await setTimeout(RETRY_MS)
    }
    return fail('known-hosts-busy', `Other programs kept changing ${file}.`, 'Connect again to remember the host.')
  } catch (error) {
    return fail(
      'known-hosts-not-written',
      `${file} could not be written (${codeOf(error)}).`,
      'Check that the file and its folder belong to you and are not read-only.',
    )
  }
}

/**
 * Returns where the file really is, because people link to files in a repository; null if it is no file. Fails if the
 * user made it read-only.
 */
async function existingFile(file: string): Promise<string | null> {
  await mkdir(path.dirname(file), { recursive: true, mode: 0o700 })
  const handle = await open(file, 'a+', 0o600)
  try {
    return (await handle.stat()).isFile() ? await realpath(file) : null
  } finally {
    await handle.close()
  }
}

/**
 * Replaces a file by a copy with one more line. Returns false if another program was at the file. The copy is made
 * inside the lock, which is a folder: removing an old lock removes the copy too, so that its writer can no longer put
 * it in place.
 */
async function addLine(file: string, line: string): Promise<boolean> {
  const lock = `${file}.quorate-lock`
  if (!(await takeLock(lock))) return false
  const copy = path.join(lock, randomUUID())
  try {
    const before = await stat(file)
    await copyFile(file, copy)
    await extend(copy, line, before)
    // `ssh` uses no lock: it may have added a line meanwhile.
    const now = statSync(file)
    if (now.ino !== before.ino || now.size !== before.size) return false
    renameSync(copy, file)
    return true
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return false
    throw error
  } finally {
    await rm(copy, { force: true })
    await rmdir(lock).catch(() => undefined)
  }
}

async function takeLock(lock: string): Promise<boolean> {
  try {
    await mkdir(lock, { mode: 0o700 })
    return true
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error
    const takenMs = await stat(lock).then(({ mtimeMs }) => mtimeMs, Date.now)
    if (Math.abs(Date.now() - takenMs) > LOCK_MS_MAX) await rm(lock, { recursive: true, force: true })
    return false
  }
}

async function extend(copy: string, line: string, { size, uid, gid }: Stats): Promise<void> {
  const handle = await open(copy, 'a+')
  try {
    const end = await handle.read({ buffer: Buffer.alloc(1), position: Math.max(size - 1, 0) })
    const isLineOpen = end.bytesRead === 1 && end.buffer.toString() !== '\n'
    await handle.appendFile(isLineOpen ? `\n${line}` : line)
    // As root the copy would be root's.
    await handle.chown(uid, gid)
    await handle.sync()
  } finally {
    await handle.close()
  }
}

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown'
