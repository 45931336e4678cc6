/**
 * Rewrites what an earlier release stored with less redaction: once in the data directory, and in each copy that a
 * backup or a restore has made. The history records that its directory is done.
 */
import fs from 'node:fs'
import path from 'node:path'
import { setImmediate } from 'node:timers/promises'
import type { Sqlite } from '../../clusters/history/database'
import { readDocument, saveDocument } from '../../clusters/history/documents'
import { openBeside } from '../../clusters/history/snapshot'
import { isReadOnly, runsForCommand, type ConsoleOptions } from '../../options'
import { writeDurably, type DataDirectory } from '../../platform/data-directory'
import { FUNCTIONS_FILE, HISTORY_FILE } from '../../platform/data-directory/format'
import { DATABASES } from '../contents'
import { redactFiles } from './files'
import { redactRows } from './rows'

const DONE = ['history', 'redaction'] as const
/** Increment it when the redactor hides more. */
const RULES_VERSION = 1

function isDone(directory: string, nativeBinding: string | null): boolean {
  let db: Sqlite | undefined
  try {
    db = openBeside(path.join(directory, HISTORY_FILE), nativeBinding)
    return Number(readDocument(db, ...DONE)) >= RULES_VERSION
  } catch {
    // Whoever opens the history next reports its damage.
    return false
  } finally {
    db?.close()
  }
}

async function withDatabase(file: string, nativeBinding: string | null, use: (db: Sqlite) => unknown): Promise<void> {
  if (!fs.existsSync(file)) return
  const db = openBeside(file, nativeBinding, false)
  try {
    db.pragma('secure_delete = ON')
    db.pragma('synchronous = NORMAL')
    await use(db)
  } finally {
    db.close()
  }
}

async function redactDatabases(directory: string, nativeBinding: string | null, signal?: AbortSignal): Promise<void> {
  await withDatabase(path.join(directory, FUNCTIONS_FILE), nativeBinding, (db) => redactRows(db, signal))
  await withDatabase(path.join(directory, HISTORY_FILE), nativeBinding, async (db) => {
    await redactRows(db, signal)
    saveDocument(db, ...DONE, String(RULES_VERSION))
  })
}

/** For a folder that nothing else uses. Its databases also lose their free pages, which hold deleted rows. */
export async function redactCopy(folder: string, nativeBinding: string | null, signal?: AbortSignal): Promise<void> {
  if (!isDone(folder, nativeBinding)) {
    redactFiles(folder, Date.now)
    await redactDatabases(folder, nativeBinding, signal)
  }
  for (const file of DATABASES.map((name) => path.join(folder, name)).filter((each) => fs.existsSync(each))) {
    const compact = `${file}.new`
    writeDurably(compact, '')
    await withDatabase(file, nativeBinding, (db) => db.prepare('VACUUM INTO ?').run(compact))
    writeDurably(compact, '', 'a')
    fs.renameSync(compact, file)
  }
}

/**
 * Call it before the modules open their files, which are rewritten at once. The databases follow in the background,
 * unless the console serves one command. After a failure, the next start tries again. The result stops it.
 */
export function redactAtUpgrade(directory: DataDirectory, options: ConsoleOptions): () => Promise<void> {
  const { mode, nativeBinding, nowMs, log } = options
  const stop = new AbortController()
  async function redact(): Promise<void> {
    if (directory.isReadOnly || isReadOnly(mode) || !fs.existsSync(directory.historyFile)) return
    if (isDone(directory.path, nativeBinding)) return
    redactFiles(directory.path, nowMs)
    if (runsForCommand(mode)) return
    // The history is opened, migrated or salvaged first.
    await setImmediate()
    await redactDatabases(directory.path, nativeBinding, stop.signal)
  }
  const running = redact().catch((error: unknown) => {
    if (!stop.signal.aborted) log.warn(`The records of an earlier release were not redacted: ${String(error)}`)
  })
  return () => {
    stop.abort()
    return running
  }
}
