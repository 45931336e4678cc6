/**
 * Copies the history with SQLite's online backup, which sees one transaction and does not block the console's writes.
 */
import Database from 'better-sqlite3'
import { checkNativeModule } from './database'

/** A copy in several steps starts again at each write of the console, and might never end. */
const ALL_PAGES = 0x7fff_ffff

/** Throws on failure. */
export async function snapshotHistory(from: string, to: string, nativeBinding: string | null): Promise<void> {
  const loaded = checkNativeModule(nativeBinding)
  if (!loaded.ok) throw new Error(loaded.error.message)
  const db = new Database(from, { readonly: true, ...(nativeBinding !== null && { nativeBinding }) })
  try {
    await db.backup(to, { progress: () => ALL_PAGES })
  } finally {
    db.close()
  }
}
