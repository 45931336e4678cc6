/** The error log of the desktop process, in the data directory. Its size is bounded, and only its owner can read it. */
import { appendFileSync, existsSync, readFileSync, renameSync, statSync } from 'node:fs'
import path from 'node:path'

const FILE_BYTES_MAX = 1024 * 1024
const ENTRY_CHARACTERS_MAX = 8_192
const ENTRIES_SHOWN_MAX = 100
const ENTRY_START = /^(?=\d{4}-\d\d-\d\dT)/m

export interface ErrorLog {
  /** Never throws. An entry that cannot be written is dropped. */
  write(what: string, detail: unknown): void
  /** Returns the latest entries, newest first. */
  readLatest(): string
}

function describe(detail: unknown): string {
  if (detail instanceof Error) return detail.stack ?? detail.message
  return typeof detail === 'string' ? detail : JSON.stringify(detail)
}

export function openErrorLog(directory: string, nowIso: () => string = () => new Date().toISOString()): ErrorLog {
  const file = path.join(directory, 'desktop.log')
  return {
    readLatest: () =>
      [`${file}.1`, file]
        .flatMap((each) => (existsSync(each) ? readFileSync(each, 'utf8').split(ENTRY_START) : []))
        .slice(-ENTRIES_SHOWN_MAX)
        .reverse()
        .join(''),
    write: (what, detail) => {
      try {
        if ((statSync(file, { throwIfNoEntry: false })?.size ?? 0) > FILE_BYTES_MAX) renameSync(file, `${file}.1`)
        appendFileSync(file, `${nowIso()} ${what}: ${describe(detail)}`.slice(0, ENTRY_CHARACTERS_MAX) + '\n', {
          mode: 0o600,
        })
      } catch {
        // A full or read-only disk must not crash the app.
      }
    },
  }
}
