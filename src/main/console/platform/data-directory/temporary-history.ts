/** A private copy of the history, for reading a data directory without changing it: SQLite writes whatever it opens. */
import { constants, copyFileSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { isAlive } from '#main/programs/process-identity'
import { HISTORY_FILE } from './format'

const PREFIX = 'quorate-history-'

function remove(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true })
  } catch {
    // It belongs to another user, or is still open on Windows.
  }
}

/** Copies the history, and removes the copies of processes that were killed. Throws on a disk error. */
export function copyHistory(directory: string): { readonly file: string; readonly remove: () => void } {
  for (const name of readdirSync(tmpdir())) {
    const pid = name.startsWith(PREFIX) ? Number.parseInt(name.slice(PREFIX.length)) : 0
    if (pid > 0 && !isAlive(pid)) remove(path.join(tmpdir(), name))
  }
  const folder = mkdtempSync(path.join(tmpdir(), `${PREFIX}${process.pid}-`))
  try {
    for (const name of [HISTORY_FILE, `${HISTORY_FILE}-wal`])
      if (existsSync(path.join(directory, name)))
        copyFileSync(path.join(directory, name), path.join(folder, name), constants.COPYFILE_FICLONE)
  } catch (error) {
    remove(folder)
    throw error
  }
  return { file: path.join(folder, HISTORY_FILE), remove: () => remove(folder) }
}
