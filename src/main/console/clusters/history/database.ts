/**
 * Opens the history database: loads the native module, checks and migrates the file, and moves a corrupt file aside.
 */
import { chmodSync, closeSync, existsSync, mkdirSync, openSync, renameSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import Database from 'better-sqlite3'
import { errorText, fail, ok, t, TextError, type Result } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import { HISTORY_LIMITS } from './limits'
import { salvage } from './salvage'
import { APPLICATION_ID, MIGRATIONS } from './schema'

export type Sqlite = Database.Database
export type Statement = Database.Statement

/** In place of a path: a database that is never written to disk. */
export const IN_MEMORY = ':memory:'

/** A clause with a parameter for each id. Without a list, it is empty. */
export const whereCluster = (clusterIds?: readonly string[]): string =>
  clusterIds ? `WHERE cluster_id IN (${clusterIds.map(() => '?').join()})` : ''

export type DiskError = 'corrupt' | 'full' | 'unwritable'

/** Classifies a database exception. Returns null if it is not a storage error. */
export function classifyDiskError(error: unknown): DiskError | null {
  if (!(error instanceof Error)) return null
  const code = 'code' in error && typeof error.code === 'string' ? error.code : ''
  if (code === 'SQLITE_FULL' || code === 'ENOSPC' || code === 'EDQUOT') return 'full'
  if (
    code.startsWith('SQLITE_CORRUPT') ||
    code === 'SQLITE_NOTADB' ||
    code === 'SQLITE_FORMAT' ||
    code === 'SQLITE_MISMATCH'
  )
    return 'corrupt'
  // A table or column missing from a Quorate file means corruption. Malformed JSON affects only one row.
  if (code === 'SQLITE_ERROR' && /no such (table|column|index)|malformed(?! JSON)|has no column/.test(error.message))
    return 'corrupt'
  if (
    /^(SQLITE_(IOERR|READONLY|CANTOPEN|BUSY|LOCKED|PERM|AUTH|PROTOCOL|NOLFS)|EACCES|EPERM|EROFS|ENOTDIR|ENOENT|EISDIR|EIO|EMFILE|ENFILE)/.test(
      code,
    )
  )
    return 'unwritable'
  return error instanceof TypeError && error.message.includes('directory does not exist') ? 'unwritable' : null
}

/**
 * Checks that the native module loads. The prebuilt module needs Node-API 10 and crashes the process on older runtimes,
 * so it is not loaded there.
 */
export function checkNativeModule(nativeBinding: string | null): Result<null, 'no-database'> {
  const version = Number(process.versions['napi'] ?? 0)
  if (nativeBinding === null && version < 10) {
    return fail(
      'no-database',
      t`The database module needs Node-API 10; this runtime has ${version}.`,
      t`Specify the path of a module built for this runtime.`,
    )
  }
  if (nativeBinding !== null && !existsSync(nativeBinding)) {
    return fail('no-database', t`There is no database module at ${nativeBinding}.`, t`Run the set-up again.`)
  }
  try {
    const options = nativeBinding === null ? {} : { nativeBinding }
    new Database(IN_MEMORY, options).close()
    return ok(null)
  } catch (error) {
    return fail('no-database', t`The database module cannot be loaded: ${errorText(error)}`, t`Run the set-up again.`)
  }
}

class ForeignDatabaseError extends TextError {}

/** Returns the device and inode of the file at this path, or null if it is missing or inaccessible. */
export function fileIdentity(file: string): string | null {
  try {
    const { dev, ino } = statSync(file, { bigint: true })
    return `${dev}-${ino}`
  } catch {
    return null
  }
}

/** Creates the file with owner-only permissions, and its folder if missing. */
function prepareFile(file: string): void {
  const folder = dirname(file)
  if (!existsSync(folder)) mkdirSync(folder, { recursive: true, mode: 0o700 })
  closeSync(openSync(file, 'a', 0o600))
  chmodSync(file, 0o600)
}

/** Throws for a foreign or newer file. Runs before any change, so that such a file stays untouched. */
function verifyFileFormat(db: Sqlite): void {
  const owner = Number(db.pragma('application_id', { simple: true }))
  const tables = Number(db.prepare('SELECT count(*) FROM sqlite_schema').pluck().get())
  if (owner !== APPLICATION_ID && (owner !== 0 || tables > 0))
    throw new ForeignDatabaseError(t`not a Quorate history file`)
  const version = Number(db.pragma('user_version', { simple: true }))
  if (version > MIGRATIONS.length) throw new TextError(t`it was written by a newer Quorate (version ${version})`)
}

function migrate(db: Sqlite): void {
  const version = Number(db.pragma('user_version', { simple: true }))
  for (let next = version; next < MIGRATIONS.length; next += 1) {
    if (MIGRATIONS[next] === '') continue
    db.transaction(() => {
      db.exec(MIGRATIONS[next] ?? '')
      db.pragma(`application_id = ${APPLICATION_ID}`)
      db.pragma(`user_version = ${next + 1}`)
    })()
  }
}

function checkIntegrity(db: Sqlite, file: string): void {
  if (statSync(file).size > HISTORY_LIMITS.quickCheckBytesMax) return
  const verdict: unknown = db.pragma('quick_check(1)', { simple: true })
  if (verdict === 'ok') return
  throw Object.assign(new Error(`quick_check: ${String(verdict)}`), { code: 'SQLITE_CORRUPT' })
}

function openChecked(file: string, nativeBinding: string | null): Sqlite {
  if (file !== IN_MEMORY) prepareFile(file)
  const timeout = HISTORY_LIMITS.lockTimeoutMs
  const db = new Database(file, nativeBinding === null ? { timeout } : { timeout, nativeBinding })
  try {
    verifyFileFormat(db)
    // Takes effect only before the first table is created. It also writes, which a full disk would refuse.
    if (db.pragma('user_version', { simple: true }) === 0) db.pragma('auto_vacuum = INCREMENTAL')
    db.pragma('journal_mode = WAL')
    db.pragma('synchronous = NORMAL')
    db.pragma(`journal_size_limit = ${HISTORY_LIMITS.walBytesMax}`)
    db.pragma('cell_size_check = ON')
    db.pragma('trusted_schema = OFF')
    if (file !== IN_MEMORY) checkIntegrity(db, file)
    migrate(db)
    return db
  } catch (error) {
    db.close()
    throw error
  }
}

/**
 * Renames the file with its WAL and SHM files, so that nothing is lost and a new one can be created. Returns the new
 * name.
 */
export function quarantineFile(file: string, nowMs: number): string {
  const stamp = new Date(nowMs).toISOString().replaceAll(':', '-').replace('Z', '')
  let target = `${file}.corrupt-${stamp}`
  for (let copy = 2; existsSync(target); copy += 1) target = `${file}.corrupt-${stamp}-${copy}`
  for (const suffix of ['-wal', '-shm', '']) if (existsSync(file + suffix)) renameSync(file + suffix, target + suffix)
  return basename(target)
}

export interface OpenedDatabase {
  readonly db: Sqlite
  /** Notice for the user that the old file was moved aside, or null. */
  readonly notice: LocalizedMessage | null
}

const isCorruption = (error: unknown): boolean =>
  error instanceof ForeignDatabaseError || classifyDiskError(error) === 'corrupt'

/**
 * Opens the file or, if it is corrupt or was just `quarantined`, a new one with what can be salvaged. A newer file and
 * disk errors are returned as failures.
 */
export function openDatabase(
  file: string,
  nativeBinding: string | null,
  nowMs: number,
  quarantined?: string,
): Result<OpenedDatabase, DiskError> {
  const open = (damaged: string | undefined): Sqlite => {
    const db = openChecked(file, nativeBinding)
    if (damaged !== undefined) salvage(join(dirname(file), damaged), db, nativeBinding)
    return db
  }
  try {
    try {
      return ok({ db: open(quarantined), notice: null })
    } catch (error) {
      if (!isCorruption(error)) throw error
      const notice = { key: 'notice.history.set-aside-corrupt', parameters: { file: quarantineFile(file, nowMs) } }
      return ok({ db: open(notice.parameters.file), notice })
    }
  } catch (error) {
    return fail(
      classifyDiskError(error) ?? 'unwritable',
      t`The history file cannot be opened: ${errorText(error)}`,
      t`Check the data directory’s permissions and free space.`,
    )
  }
}
