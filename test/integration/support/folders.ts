import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { onTestFinished } from 'vitest'

/** A folder of its own for the test that runs, removed when it ends. `whenOver` may keep it longer. */
export function temporaryFolder(whenOver: (end: () => void) => void = onTestFinished): string {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'quorate-test-'))
  whenOver(() => {
    fs.rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  })
  return folder
}

const COPIES_MAX = 20

/** Copies the folder of a log that is written meanwhile: a file that has just been released is no failure. */
export function copyLiveFolder(from: string, to: string): void {
  for (let copies = 1; ; copies += 1) {
    try {
      return void fs.cpSync(from, to, { recursive: true })
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || copies === COPIES_MAX) throw error
      fs.rmSync(to, { recursive: true, force: true })
    }
  }
}
