import { accessSync, chmodSync, constants, mkdirSync } from 'node:fs'
import path from 'node:path'
import type { Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import { acquireLock, type LockTiming } from './lock'

export type DataDirectoryCode = 'in-use' | 'not-usable'

export interface DataDirectory {
  readonly path: string
  file(name: string): string
  /** Releases the lock. */
  close(): void
}

/**
 * Creates the folder with owner-only permissions and locks it. `holderName` identifies the holder to a second console.
 * `onLongWait` is called if the lock is not acquired promptly.
 */
export async function openDataDirectory(
  directory: string,
  holderName: string,
  nowMs: () => number,
  timing?: LockTiming,
  onLongWait?: (text: string) => void,
): Promise<Result<DataDirectory, DataDirectoryCode>> {
  const absolute = path.resolve(directory)
  try {
    mkdirSync(absolute, { recursive: true, mode: 0o700 })
    chmodSync(absolute, 0o700)
    accessSync(absolute, constants.R_OK | constants.W_OK | constants.X_OK)
    const lock = await acquireLock(absolute, holderName, nowMs, timing, onLongWait)
    if (!lock.ok) return lock
    return ok({ path: absolute, file: (name) => path.join(absolute, name), close: () => lock.value.release() })
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? 'unknown'
    if (code === 'ENOSPC' || code === 'EDQUOT')
      return fail(
        'not-usable',
        `The disk with the data directory ${absolute} is full.`,
        'Free some space and start again.',
      )
    return fail(
      'not-usable',
      `The data directory ${absolute} cannot be used (${code}).`,
      'Choose a directory that you own with --data, or correct its permissions.',
    )
  }
}
