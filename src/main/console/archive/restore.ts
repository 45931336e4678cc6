/** Restores a backup into a data directory that no console uses. What it replaces is moved aside, never deleted. */
import fs from 'node:fs'
import path from 'node:path'
import { pipeline } from 'node:stream/promises'
import { fail, ok, type Result } from '#core/base'
import type { Bytes } from '#log-reader/bytes'
import { flushDirectory, writeDurably } from '../platform/data-directory'
import { checkFormat, FORMAT } from '../platform/data-directory/format'
import { acquireLock } from '../platform/data-directory/lock'
import { InvalidArchive, readArchive } from './tar'
import { DATABASES, isBackedUp, MANAGED, OPERATIONS, readManifest, TOP_FILES, type Manifest } from './contents'
import { diskFailure } from './disk-failure'
import { findDamage, type CheckDatabase, type RedactCopy } from './verify'

const STAGING = 'restore.new'
const UNCHANGED = 'Nothing was changed.'
/** A write-ahead log that stayed would be applied to the restored database. */
const REPLACED = [...DATABASES.flatMap((name) => [`${name}-wal`, `${name}-shm`, name]), ...TOP_FILES, OPERATIONS]

export interface Restored extends Manifest {
  readonly directory: string
  /** The directory with the files that were replaced; null if there were none. */
  readonly previous: string | null
  /** The ids of the managed clusters that were restored, without their members' data. */
  readonly managedClusterIds: readonly string[]
}

const newer = (file: string): Result<never> =>
  fail('newer-format', `${file} was made by a newer Quorate. ${UNCHANGED}`, 'Upgrade Quorate, then restore it.')

/** Reads a backup to its end, and passes each permitted file to `take`. */
export async function readBackup(
  file: string,
  take?: (name: string, content: Bytes) => Promise<void>,
): Promise<Result<Manifest>> {
  const invalid = (what: string): Result<never> =>
    fail('invalid-backup', `${file} ${what}. ${UNCHANGED}`, 'Specify a complete file that `quorate backup` wrote.')
  let manifest: Manifest | null = null
  let missing = new Set<string>()
  try {
    for await (const entry of readArchive(file)) {
      if (manifest === null) {
        manifest = await readManifest(entry)
        if (manifest === null) break
        if (manifest.format > FORMAT) return newer(file)
        missing = new Set(manifest.files)
      } else if (entry.content && isBackedUp(entry.name) && missing.delete(entry.name))
        await take?.(entry.name, entry.content)
      else return invalid(`contains ${JSON.stringify(entry.name)}, which is no part of a backup of this release`)
    }
  } catch (error) {
    if (!(error instanceof InvalidArchive)) throw error
    return invalid(
      `is ${manifest === null ? 'not a Quorate backup, or is ' : ''}truncated or corrupt (${error.message})`,
    )
  }
  if (manifest === null) return invalid('is not a Quorate backup')
  return missing.size > 0 ? invalid(`lacks ${String(missing.size)} of its files`) : ok(manifest)
}

/** When root restores, the console's user must still own its files. */
function inheritOwner(file: string, directory: string): void {
  const { uid, gid } = fs.statSync(directory)
  if (process.getuid?.() === 0) fs.lchownSync(file, uid, gid)
}

/** Performs all renames or, after an error, none. */
function renameAll(moves: readonly (readonly [string, string])[]): void {
  let done = 0
  try {
    for (const [from, to] of moves) {
      fs.renameSync(from, to)
      done += 1
    }
  } catch (error) {
    for (const [from, to] of moves.slice(0, done).reverse()) fs.renameSync(to, from)
    throw error
  }
}

/** A managed cluster that exists stays as it is, because its configuration must match its members' logs. */
function swapIn(directory: string, staging: string, nowMs: number): Pick<Restored, 'previous' | 'managedClusterIds'> {
  const existingIn = (folder: string): string[] => REPLACED.filter((name) => fs.existsSync(path.join(folder, name)))
  const staged = fs.existsSync(path.join(staging, MANAGED)) ? fs.readdirSync(path.join(staging, MANAGED)) : []
  const managedClusterIds = staged.filter((id) => !fs.existsSync(path.join(directory, MANAGED, id)))
  const [outgoing, incoming] = [existingIn(directory), existingIn(staging)]
  const stamp = new Date(nowMs).toISOString().slice(0, 19).replaceAll(':', '-')
  const previous = outgoing.length > 0 ? fs.mkdtempSync(path.join(directory, `before-restore-${stamp}-`)) : null
  const folders = [
    ...(previous === null ? [] : [previous]),
    ...(staged.length > 0 ? [path.join(directory, MANAGED)] : []),
  ]
  for (const folder of folders) {
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 })
    inheritOwner(folder, directory)
  }
  renameAll([
    ...outgoing.map((name) => [path.join(directory, name), path.join(previous ?? '', name)] as const),
    ...[...managedClusterIds.map((id) => path.join(MANAGED, id)), ...incoming].map(
      (name) => [path.join(staging, name), path.join(directory, name)] as const,
    ),
  ])
  for (const folder of [...folders, directory]) flushDirectory(folder)
  return { previous, managedClusterIds }
}

async function restoreLocked(
  directory: string,
  file: string,
  nowMs: number,
  checkDatabase: CheckDatabase,
  redact: RedactCopy,
): Promise<Result<Restored>> {
  const staging = path.join(directory, STAGING)
  const removeStaging = (): void => fs.rmSync(staging, { recursive: true, force: true })
  removeStaging()
  try {
    fs.mkdirSync(staging, { mode: 0o700 })
    const manifest = await readBackup(file, async (name, content) => {
      const target = path.join(staging, name)
      fs.mkdirSync(path.dirname(target), { recursive: true, mode: 0o700 })
      await pipeline(content, fs.createWriteStream(target, { flags: 'wx', mode: 0o600 }))
      writeDurably(target, '', 'a')
      flushDirectory(path.dirname(target))
    })
    if (!manifest.ok) return manifest
    const format = checkFormat(staging)
    if (!format.ok && format.error.code === 'newer-format') return newer(file)
    if (!format.ok || format.value === null)
      return fail('invalid-backup', `${file} holds no usable data directory. ${UNCHANGED}`)
    const damage = findDamage(staging, manifest.value.files, checkDatabase)
    if (damage !== null)
      return fail(
        'invalid-backup',
        `In ${file}, ${damage}. ${UNCHANGED}`,
        'Restore another backup, or extract the other files with tar.',
      )
    await redact(staging)
    for (const name of fs.readdirSync(staging, { recursive: true, encoding: 'utf8' }))
      inheritOwner(path.join(staging, name), directory)
    return ok({ ...manifest.value, directory, ...swapIn(directory, staging, nowMs) })
  } finally {
    removeStaging()
  }
}

export async function restoreBackup(
  dataDirectory: string,
  from: string,
  nowMs: number,
  checkDatabase: CheckDatabase,
  redact: RedactCopy,
): Promise<Result<Restored>> {
  const [directory, file] = [path.resolve(dataDirectory), path.resolve(from)]
  try {
    if (fs.statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
      return fail('not-found', `There is no file ${file}.`, 'Specify a file that `quorate backup` wrote.')
    const verified = await readBackup(file)
    if (!verified.ok) return verified
    fs.mkdirSync(directory, { recursive: true, mode: 0o700 })
    const lock = await acquireLock(directory, 'quorate restore', () => nowMs)
    if (!lock.ok) return fail('in-use', `${lock.error.message} ${UNCHANGED}`, 'Stop it, then restore.')
    return await restoreLocked(directory, file, nowMs, checkDatabase, redact).finally(() => lock.value.release())
  } catch (error) {
    return diskFailure('Nothing was restored', error)
  }
}
