/** Backs up a data directory. It takes no lock, so a console may be running. */
import fs from 'node:fs'
import path from 'node:path'
import { errorCode, fail, ok, type Result } from '#core/base'
import { flushDirectory, writeDurably } from '../platform/data-directory'
import { checkFormat } from '../platform/data-directory/format'
import { InvalidArchive, readArchive, writeArchive } from './tar'
import { DATABASES, MANIFEST_FILE, readManifest, stampFiles, type Manifest } from './contents'
import { diskFailure } from './disk-failure'
import { readBackup } from './restore'
import { findDamage, type CheckDatabase, type RedactCopy } from './verify'

const PASSES_MAX = 200

export interface BackupOptions {
  readonly version: string
  readonly nowMs: number
  /** Copies a database that may be in use. Throws on failure. */
  readonly copyHistory: (from: string, to: string) => Promise<void>
  readonly checkDatabase: CheckDatabase
  readonly redact: RedactCopy
  readonly signal?: AbortSignal
}

export interface Backup extends Manifest {
  readonly file: string
  readonly bytes: number
}

/**
 * Copies what has changed until a pass finds no change. The copies are then of one moment, as after a crash: the audit
 * log fits its head, for example. Returns their names, or null if the files never rest.
 */
function copyFiles(directory: string, target: string): string[] | null {
  let copied = new Map<string, string>()
  for (let pass = 0; pass < PASSES_MAX; pass += 1) {
    const stamps = stampFiles(directory)
    const changed = [...stamps.keys()].filter((name) => copied.get(name) !== stamps.get(name))
    if (changed.length === 0 && stamps.size === copied.size) return [...stamps.keys()]
    for (const name of changed) {
      fs.mkdirSync(path.dirname(path.join(target, name)), { recursive: true })
      try {
        fs.copyFileSync(path.join(directory, name), path.join(target, name), fs.constants.COPYFILE_FICLONE)
      } catch (error) {
        if (errorCode(error) !== 'ENOENT') throw error
        stamps.set(name, 'deleted')
      }
    }
    copied = stamps
  }
  return null
}

/** Only an empty file or an earlier backup is replaced, so that a mistyped name destroys nothing. */
async function isReplaceable(file: string): Promise<boolean> {
  const stats = fs.statSync(file)
  if (!stats.isFile()) return false
  if (stats.size === 0) return true
  try {
    for await (const first of readArchive(file)) return (await readManifest(first)) !== null
  } catch (error) {
    if (!(error instanceof InvalidArchive)) throw error
  }
  return false
}

const damaged = (damage: string): Result<never> =>
  fail(
    'not-usable',
    `No backup was made, and none was replaced: ${damage}.`,
    'Restore an earlier backup, or restart the console, which sets aside the damaged files that it finds.',
  )

/** The file appears complete and verified, or not at all. */
export async function createBackup(dataDirectory: string, to: string, options: BackupOptions): Promise<Result<Backup>> {
  const directory = path.resolve(dataDirectory)
  let copying = ''
  let staging: string | undefined
  try {
    const exists = fs.existsSync(to)
    const file = exists ? fs.realpathSync(to) : path.resolve(to)
    if (exists && !(await isReplaceable(file)))
      return fail('exists', `${path.resolve(to)} exists, and is not a Quorate backup.`, 'Name another file.')
    if (!fs.existsSync(path.dirname(file)))
      return fail('write-failed', `There is no directory ${path.dirname(file)}.`, 'Create it, or name another file.')
    if (fs.existsSync(directory)) fs.accessSync(directory, fs.constants.R_OK | fs.constants.X_OK)
    const format = checkFormat(directory)
    if (!format.ok) return format
    if (format.value === null)
      return fail('not-usable', `No console has stored data in ${directory}.`, 'Name its directory with --data DIR.')

    staging = fs.mkdtempSync(path.join(path.dirname(file), '.quorate-backup-'))
    const archive = path.join(staging, 'archive')
    const databases = DATABASES.filter((name) => fs.existsSync(path.join(directory, name)))
    // The history comes first, so that the lists know every cluster in it.
    for (const name of databases) {
      copying = name
      await options.copyHistory(path.join(directory, name), path.join(staging, name))
    }
    const copied = copyFiles(directory, staging)
    if (copied === null) return fail('busy', `The files in ${directory} keep changing.`, 'Try again.')
    const files = [...copied, ...databases]
    const damage = findDamage(staging, files, options.checkDatabase)
    if (damage !== null) return damaged(damage)
    await options.redact(staging)
    const manifest: Manifest = { format: format.value, version: options.version, createdAtMs: options.nowMs, files }
    fs.writeFileSync(path.join(staging, MANIFEST_FILE), JSON.stringify(manifest))
    await writeArchive(archive, staging, [MANIFEST_FILE, ...files], options.signal)
    writeDurably(archive, '', 'a')
    if (!(await readBackup(archive)).ok)
      return fail('write-failed', 'No backup was made: the archive cannot be read back.', `Check the disk of ${file}.`)
    fs.renameSync(archive, file)
    flushDirectory(path.dirname(file))
    return ok({ ...manifest, file, bytes: fs.statSync(file).size })
  } catch (error) {
    if (/^SQLITE_(CORRUPT|NOTADB)/.test(errorCode(error))) return damaged(`${copying} is damaged`)
    return diskFailure('No backup was made', error)
  } finally {
    if (staging !== undefined) fs.rmSync(staging, { recursive: true, force: true })
  }
}
