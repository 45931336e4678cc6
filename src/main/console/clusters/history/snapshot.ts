/**
 * Copies the history with SQLite's online backup, which sees one transaction and does not block the console's writes.
 */
import { rmSync } from 'node:fs'
import Database from 'better-sqlite3'
import { checkNativeModule, classifyDiskError } from './database'

/** A copy in several steps starts again at each write of the console, and might never end. */
const ALL_PAGES = 0x7fff_ffff

/** A connection of its own, beside any that a console has. Throws on failure. */
export function openBeside(file: string, nativeBinding: string | null, readonly = true): Database.Database {
  const loaded = checkNativeModule(nativeBinding)
  if (!loaded.ok) throw new Error(loaded.error.message)
  return new Database(file, { readonly, fileMustExist: true, ...(nativeBinding !== null && { nativeBinding }) })
}

/** Throws on failure. */
export async function snapshotHistory(from: string, to: string, nativeBinding: string | null): Promise<void> {
  const db = openBeside(from, nativeBinding)
  try {
    await db.backup(to, { progress: () => ALL_PAGES })
  } finally {
    db.close()
  }
}

/** Describes the first damage in a copy that nothing else has open, or returns null. Throws if it cannot be read. */
export function checkSnapshot(file: string, nativeBinding: string | null): string | null {
  const db = openBeside(file, nativeBinding)
  try {
    const verdict = String(db.pragma('integrity_check(1)', { simple: true }))
    return verdict === 'ok' ? null : verdict.slice(verdict.lastIndexOf('\n') + 1)
  } catch (error) {
    if (error instanceof Error && classifyDiskError(error) === 'corrupt') return error.message
    throw error
  } finally {
    db.close()
    for (const suffix of ['-wal', '-shm']) rmSync(file + suffix, { force: true })
  }
}
