import { createReadStream } from 'node:fs'
import type { Readable } from 'node:stream'
import { isatty, ReadStream } from 'node:tty'

let opened: Readable | undefined

/** Returns standard input. On Windows, Electron replaces `process.stdin` with an empty stream. */
export function standardInput(): Readable {
  if (process.platform !== 'win32' || !('electron' in process.versions)) return process.stdin
  return (opened ??= isatty(0) ? new ReadStream(0) : createReadStream('', { fd: 0 }))
}
