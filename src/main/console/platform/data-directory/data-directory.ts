/** Opens a data directory: refuses a newer one, and migrates an older one unless it is only read. */
import { accessSync, chmodSync, constants, mkdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import type * as v from 'valibot'
import { fail, ok, type Result } from '../../../../core/base'
import { openDocument, type Document } from './document'
import { errorCode, isDiskFull } from './durable-files'
import { checkFormat, CLUSTERS_FILE, FORMAT, HISTORY_FILE } from './format'
import { copyHistory } from './temporary-history'
import { acquireLock, checkUnlocked, type LockTiming } from './lock'
import { mergeClusters, migrate } from './migration'

export type DataDirectoryCode = 'in-use' | 'not-usable' | 'newer-format'

export type OpenDocument = <Schema extends v.GenericSchema>(
  name: `${string}.json`,
  schema: Schema,
  fallback: v.InferOutput<Schema>,
) => Document<v.InferOutput<Schema>>

export interface DataDirectory {
  readonly path: string
  /** True for an older directory that is only read. It is not locked, and nothing in it may be changed. */
  readonly isReadOnly: boolean
  readonly historyFile: string
  /** The files of format 1 that could not be parsed, each with the path of its backup if it was migrated. */
  readonly corrupt: readonly { readonly name: string; readonly setAsideAs: string | null }[]
  readonly document: OpenDocument
  file(name: string): string
  /** Releases the lock. */
  close(): void
}

export interface DataDirectoryOptions {
  /** Identifies the holder of the lock to a second console. */
  readonly holder: string
  readonly nowMs: () => number
  /** The caller has no changes to save, so an older directory is not migrated. */
  readonly onlyReads?: boolean
  readonly timing?: LockTiming
  /** Reports a migration, and a long wait for the lock. */
  readonly report?: (text: string) => void
}

type Opened = Result<DataDirectory, DataDirectoryCode>

export async function openDataDirectory(requested: string, options: DataDirectoryOptions): Promise<Opened> {
  const directory = path.resolve(requested)
  const format = checkFormat(directory)
  if (!format.ok) return format
  const isReadOnly = options.onlyReads === true && format.value !== FORMAT
  try {
    return isReadOnly ? openReadOnly(directory, format.value, options) : await openLocked(directory, options)
  } catch (error) {
    if (isDiskFull(error))
      return fail(
        'not-usable',
        isReadOnly
          ? `The disk with ${tmpdir()} is full, so the history of the older data directory cannot be copied there.`
          : `The disk with the data directory ${directory} is full.`,
        'Free some space and start again.',
      )
    return fail(
      'not-usable',
      `The data directory ${directory} cannot be used (${errorCode(error)}).`,
      'Choose a directory that you own with --data, or correct its permissions.',
    )
  }
}

/** Creates the directory with owner-only permissions, locks it, and migrates it. */
async function openLocked(directory: string, { holder, nowMs, timing, report }: DataDirectoryOptions): Promise<Opened> {
  const file = (name: string): string => path.join(directory, name)
  mkdirSync(directory, { recursive: true, mode: 0o700 })
  chmodSync(directory, 0o700)
  accessSync(directory, constants.R_OK | constants.W_OK | constants.X_OK)
  const lock = await acquireLock(directory, holder, nowMs, timing, report)
  if (!lock.ok) return lock
  try {
    // The previous holder may have migrated it, possibly to a newer format.
    const format = checkFormat(directory)
    if (!format.ok) {
      lock.value.release()
      return format
    }
    const migration = format.value === FORMAT ? null : migrate(directory, format.value, nowMs())
    if (migration !== null)
      report?.(`The data directory was migrated to format ${FORMAT}. The previous files are in ${migration.backup}.`)
    return ok({
      path: directory,
      isReadOnly: false,
      historyFile: file(HISTORY_FILE),
      corrupt: migration?.corrupt.map((name) => ({ name, setAsideAs: path.join(migration.backup, name) })) ?? [],
      document: (name, schema, fallback) => openDocument(file(name), schema, fallback, nowMs),
      file,
      close: () => lock.value.release(),
    })
  } catch (error) {
    lock.value.release()
    throw error
  }
}

/** Migrates the documents in memory, and the history in a temporary copy. */
function openReadOnly(directory: string, format: number | null, { nowMs }: DataDirectoryOptions): Opened {
  const file = (name: string): string => path.join(directory, name)
  const unlocked = checkUnlocked(directory)
  if (!unlocked.ok) return unlocked
  const merged = format === 1 ? mergeClusters(directory) : null
  const history = copyHistory(directory)
  return ok({
    path: directory,
    isReadOnly: true,
    historyFile: history.file,
    corrupt: merged?.corrupt.map((name) => ({ name, setAsideAs: null })) ?? [],
    document: (name, schema, fallback) =>
      openDocument(file(name), schema, fallback, nowMs, {
        isReadOnly: true,
        text: name === CLUSTERS_FILE ? merged?.text : undefined,
      }),
    file,
    close: history.remove,
  })
}
