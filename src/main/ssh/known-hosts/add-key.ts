import { randomUUID } from 'node:crypto'
import { renameSync, statSync, type Stats } from 'node:fs'
import { copyFile, mkdir, open, realpath, rm, rmdir, stat } from 'node:fs/promises'
import path from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { errorCode, fail, ok, t, type Result } from '#core/base'
import { hashName } from './hashed-names'
import { keyType } from './keys'
import { knownHostsName, type HostEndpoint } from './names'

/** A writer needs a few milliseconds. An older lock was left by a killed process. */
const STALE_LOCK_MS = 5_000
const RETRY_MS = 10
/** Longer than a stale lock can last. */
const TIMEOUT_MS = 30_000

/** Names that a line cannot hold as the name of a single host. */
const UNSAFE_NAME = /^$|[\s\p{Cc},*?!|#@'"\\]/u

type AddKeyResult = Result<null, 'name-unsafe' | 'known-hosts-busy' | 'known-hosts-not-written'>

/**
 * Adds a host key to a known_hosts file, creating the file if it is missing. The file is replaced atomically: a crash
 * leaves the old or the new one. Nothing is written to a special file such as /dev/null.
 */
export async function addKnownHostKey(
  file: string,
  endpoint: HostEndpoint,
  key: Buffer,
  { hashed }: { readonly hashed: boolean },
): Promise<AddKeyResult> {
  const name = knownHostsName(endpoint)
  const type = keyType(key)
  if (type === null || UNSAFE_NAME.test(name))
    return fail(
      'name-unsafe',
      t`A key for "${name}" cannot be stored in ${file}.`,
      t`Set HostKeyAlias to a name without special characters.`,
    )
  writeQueue = writeQueue.then(() =>
    write(file, `${hashed ? hashName(name) : name} ${type} ${key.toString('base64')}\n`),
  )
  return await writeQueue
}

/** Serializes writes. Many hosts may be new simultaneously, and waiting for the lock costs more than writing. */
let writeQueue: Promise<AddKeyResult> = Promise.resolve(ok(null))

async function write(file: string, line: string): Promise<AddKeyResult> {
  const deadline = performance.now() + TIMEOUT_MS
  try {
    while (performance.now() < deadline) {
      const target = await existingFile(file)
      if (target === null || (await addLine(target, line))) return ok(null)
      await setTimeout(RETRY_MS)
    }
    return fail('known-hosts-busy', t`Other programs kept changing ${file}.`, t`Connect again to save the host key.`)
  } catch (error) {
    return fail(
      'known-hosts-not-written',
      t`${file} could not be written (${errorCode(error)}).`,
      t`Check that the file and its directory belong to you and are not read-only.`,
    )
  }
}

/**
 * Returns the real path, because users symlink the file into repositories, or null if it is not a regular file. Fails
 * if the user made it read-only.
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
 * Replaces a file with a copy that has one more line. Returns false if another program was using the file. The copy is
 * created inside the lock, which is a folder: removing a stale lock removes the copy too, so that its writer can no
 * longer rename it into place.
 */
async function addLine(file: string, line: string): Promise<boolean> {
  const lock = `${file}.quorate-lock`
  if (!(await tryLock(lock))) return false
  const copy = path.join(lock, randomUUID())
  try {
    const before = await stat(file)
    await copyFile(file, copy)
    await appendLine(copy, line, before)
    // `ssh` does not lock the file, and may have added a line in the meantime.
    const now = statSync(file)
    if (now.ino !== before.ino || now.size !== before.size) return false
    renameSync(copy, file)
    return true
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return false
    throw error
  } finally {
    await rm(copy, { force: true })
    await rmdir(lock).catch(() => undefined)
  }
}

async function tryLock(lock: string): Promise<boolean> {
  try {
    await mkdir(lock, { mode: 0o700 })
    return true
  } catch (error) {
    if (errorCode(error) !== 'EEXIST') throw error
    const takenMs = await stat(lock).then(({ mtimeMs }) => mtimeMs, Date.now)
    if (Math.abs(Date.now() - takenMs) > STALE_LOCK_MS) await rm(lock, { recursive: true, force: true })
    return false
  }
}

async function appendLine(copy: string, line: string, { size, uid, gid }: Stats): Promise<void> {
  const handle = await open(copy, 'a+')
  try {
    const end = await handle.read({ buffer: Buffer.alloc(1), position: Math.max(size - 1, 0) })
    const isLineOpen = end.bytesRead === 1 && end.buffer.toString() !== '\n'
    await handle.appendFile(isLineOpen ? `\n${line}` : line)
    // When running as root, the copy would otherwise belong to root.
    await handle.chown(uid, gid)
    await handle.sync()
  } finally {
    await handle.close()
  }
}
