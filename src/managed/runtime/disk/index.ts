/** Locks a directory, and opens the write-ahead log in it. */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import path from 'node:path'
import { ok, t, type Result } from '#core/base'
import { openLog, storageFailure, type OpenedWal, type OpenFailureCode, type OpenOptions } from '../wal'
import { FolderDisk } from './folder'
import { lockFolder, NO_LOCK } from './lock'

export { FolderDisk, NO_LOCK }

interface FolderOptions extends Omit<OpenOptions, 'newId' | 'outside'> {
  readonly directory: string
  /**
   * A durability mark outside `directory`, which detects a restored older copy of it. The mark's directory holds only
   * marks.
   */
  readonly outsideMark?: string
  /** True if the caller holds the lock of a parent directory. */
  readonly isLocked?: boolean
}

export async function openWal({
  directory,
  outsideMark: place,
  isLocked = false,
  ...options
}: FolderOptions): Promise<Result<OpenedWal, OpenFailureCode>> {
  try {
    fs.mkdirSync(directory, { recursive: true })
    const locked = isLocked ? ok(NO_LOCK) : await lockFolder(directory)
    if (!locked.ok) return locked
    const disk = new FolderDisk(directory, locked.value)
    const outside = place === undefined ? undefined : { place: path.dirname(place), file: disk.openOutside(place) }
    const opened = openLog(disk, { ...options, outside, newId: randomBytes(8).toString('hex') })
    if (!opened.ok)
      await new Promise<void>((closed) => {
        disk.close(closed)
      })
    return opened
  } catch (error) {
    return { ok: false, error: storageFailure(error, t`opening the data folder`) }
  }
}
