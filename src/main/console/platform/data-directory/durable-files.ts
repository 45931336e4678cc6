/** File writes that survive a crash. */
import fs from 'node:fs'
import { errorCode, fail, ok, t, type Result } from '#core/base'

export type WriteCode = 'no-space' | 'write-failed'

export const isDiskFull = (error: unknown): boolean => ['ENOSPC', 'EDQUOT'].includes(errorCode(error))

/** Writes and syncs a file with owner-only permissions. Throws on a disk error. */
export function writeDurably(file: string, text: string | Uint8Array, flags: 'w' | 'a' = 'w'): void {
  const descriptor = fs.openSync(file, flags, 0o600)
  try {
    // Not writeSync: on a nearly full disk it writes only part of the text, without an error.
    fs.writeFileSync(descriptor, text)
    fs.fsyncSync(descriptor)
  } finally {
    fs.closeSync(descriptor)
  }
}

/** Makes the renames in a directory durable. Windows and some network file systems cannot sync a directory. */
export function flushDirectory(directory: string): void {
  if (process.platform === 'win32') return
  const descriptor = fs.openSync(directory, 'r')
  try {
    fs.fsyncSync(descriptor)
  } catch (error) {
    if (!['EINVAL', 'ENOTSUP'].includes(errorCode(error))) throw error
  } finally {
    fs.closeSync(descriptor)
  }
}

const RENAME_RETRIES = { count: 20, pauseMs: 50 } as const

/** On Windows, a rename fails while a virus scanner or an indexer has either file open, so it is retried. */
export function renameFile(from: string, to: string, retries: number = RENAME_RETRIES.count): void {
  try {
    fs.renameSync(from, to)
  } catch (error) {
    const isHeld = process.platform === 'win32' && ['EPERM', 'EACCES', 'EBUSY'].includes(errorCode(error))
    if (!isHeld || retries === 0) throw error
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RENAME_RETRIES.pauseMs)
    renameFile(from, to, retries - 1)
  }
}

/** Replaces a file atomically and durably, with owner-only permissions. */
export function replaceFile(file: string, text: string): Result<null, WriteCode> {
  try {
    writeDurably(`${file}.new`, text)
    renameFile(`${file}.new`, file)
    return ok(null)
  } catch (error) {
    return writeFailure(file, error)
  }
}

export const writeFailure = (file: string, error: unknown): Result<never, WriteCode> =>
  isDiskFull(error)
    ? fail('no-space', t`The disk that holds ${file} is full.`, t`Free some space and try again.`)
    : fail(
        'write-failed',
        t`${file} could not be written (${errorCode(error)}).`,
        t`Check that the directory belongs to you and is not read-only.`,
      )
