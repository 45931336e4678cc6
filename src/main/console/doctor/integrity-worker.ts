/** Checks a database's pages, on a thread of its own so that polling goes on. */
import { parentPort, workerData } from 'node:worker_threads'
import Database from 'better-sqlite3'

export interface IntegrityJob {
  readonly file: string
  readonly nativeBinding: string | null
}

/** Returns `ok`, `damaged`, or why the file could not be checked. */
function verdictOn({ file, nativeBinding }: IntegrityJob): string {
  let db: Database.Database | undefined
  try {
    db = new Database(file, { readonly: true, ...(nativeBinding !== null && { nativeBinding }) })
    return db.pragma('quick_check(1)', { simple: true }) === 'ok' ? 'ok' : 'damaged'
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    return /^SQLITE_(CORRUPT|NOTADB)/.test(code) ? 'damaged' : message
  } finally {
    db?.close()
  }
}

parentPort?.postMessage(verdictOn(workerData as IntegrityJob))
