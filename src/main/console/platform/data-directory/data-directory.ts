/** Opens a data directory: refuses a newer one, and migrates an older one unless it is only read. */
import { accessSync, chmodSync, constants, existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import type * as v from 'valibot'
import { bySurface, errorCode, fail, joined, ok, t, textOf, type Failure, type Result, type Text } from '#core/base'
import { openDocument, type Document } from './document'
import { isDiskFull, writeFailure, type WriteCode } from './durable-files'
import { checkFormat, CLUSTERS_FILE, FORMAT, HISTORY_FILE, MARKER_FILE } from './format'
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
  /** True for a directory that is only read. It is not locked, and nothing in it may be changed. */
  readonly isReadOnly: boolean
  readonly historyFile: string
  /** The files of format 1 that could not be parsed, each with the path of its backup if it was migrated. */
  readonly corrupt: readonly { readonly name: string; readonly setAsideAs: string | null }[]
  readonly document: OpenDocument
  file(name: string): string
  /** Finds out whether files can be written now. */
  probe(): Result<null, WriteCode>
  /** Releases the lock. */
  close(): void
}

export interface DataDirectoryOptions {
  /** Identifies the holder of the lock to a second console. */
  readonly holder: string
  readonly nowMs: () => number
  /** The caller has no changes to save, so an older directory is not migrated. `strictly`: none is touched. */
  readonly onlyReads?: boolean | 'strictly'
  /** The caller can work without its files, so neither a read-only disk nor an unreadable file is an error. */
  readonly isOptional?: boolean
  readonly timing?: LockTiming
  /** Reports a migration, and a long wait for the lock. */
  readonly report?: (text: string) => void
}

type Opened = Result<DataDirectory, DataDirectoryCode>

const PROBE_BYTES = 64 * 1024

const refusal = (message: Text, hint: Text): Result<never, WriteCode> => fail('write-failed', message, hint)

export async function openDataDirectory(requested: string, options: DataDirectoryOptions): Promise<Opened> {
  const directory = path.resolve(requested)
  if (options.isOptional !== true) return openStrictly(directory, options)
  const opened = await openDespiteFaults(directory, options)
  if (!opened.ok) return opened
  const document: OpenDocument = (name, schema, fallback) => {
    try {
      return opened.value.document(name, schema, fallback)
    } catch {
      const file = opened.value.file(name)
      const set = () =>
        refusal(t`${file} could not be read, so it will not be overwritten.`, t`Repair the file, and restart Quorate.`)
      return { ...openDocument(file, schema, fallback, options.nowMs, { isReadOnly: true, text: '' }), set }
    }
  }
  return ok({ ...opened.value, document })
}

async function openDespiteFaults(directory: string, options: DataDirectoryOptions): Promise<Opened> {
  const opened = await openStrictly(directory, options)
  if (opened.ok || opened.error.code !== 'not-usable') return opened
  try {
    // Another user's directory is a mistake in the command, and no fault of the disk.
    accessSync(directory, constants.R_OK | constants.X_OK)
    if (!statSync(directory).isDirectory()) return opened
    const format = checkFormat(directory)
    if (format.ok && (format.value ?? FORMAT) === FORMAT) return openUnlocked(directory, options, opened.error)
    // The format is unknown, or cannot be migrated, so nothing may change. Managed members would write their files.
    if (existsSync(path.join(directory, 'sandboxes'))) return opened
    const copy = openReadOnly(directory, format.ok ? format.value : FORMAT, options)
    if (!copy.ok) return copy
    const set = () =>
      refusal(textOf(opened.error, 'message'), joined(textOf(opened.error, 'hint'), t`Restart Quorate afterwards.`))
    return ok({ ...copy.value, probe: set, document: (...args) => ({ ...copy.value.document(...args), set }) })
  } catch {
    return opened
  }
}

/** For a disk that takes no lock. Documents refuse changes until a probe has obtained it. */
function openUnlocked(directory: string, options: DataDirectoryOptions, cause: Failure): Opened {
  const file = (name: string): string => path.join(directory, name)
  const unlocked = checkUnlocked(directory)
  if (!unlocked.ok) return unlocked
  let locked: Result<DataDirectory> = { ok: false, error: cause }
  let [isLocking, isClosed] = [false, false]
  const close = (): void => {
    isClosed = true
    if (locked.ok) locked.value.close()
  }
  const lock = async (): Promise<void> => {
    isLocking = true
    locked = await openStrictly(directory, options)
    // Another console may have changed what this one has read, so only a restart is safe.
    isLocking = !locked.ok && locked.error.code !== 'not-usable'
    if (isClosed) close()
  }
  const refuse = (failure: Failure) =>
    refusal(
      textOf(failure, 'message'),
      failure.code === 'not-usable'
        ? t`Make the data directory writable.`
        : t`Stop the other process, and restart this server.`,
    )
  return ok({
    path: directory,
    isReadOnly: false,
    historyFile: file(HISTORY_FILE),
    corrupt: [],
    document: (name, schema, fallback) => {
      const document = openDocument(file(name), schema, fallback, options.nowMs)
      return { ...document, set: (next) => (locked.ok ? document.set(next) : refuse(locked.error)) }
    },
    file,
    probe: () => {
      if (locked.ok) return locked.value.probe()
      if (!isLocking) void lock()
      return refuse(locked.error)
    },
    close,
  })
}

function probe(directory: string, nowMs: number): Result<null, WriteCode> {
  const file = path.join(directory, 'console.probe')
  try {
    try {
      writeFileSync(file, Buffer.alloc(PROBE_BYTES), { mode: 0o600 })
    } finally {
      rmSync(file, { force: true })
    }
    // The directory was created on a full disk.
    if (!existsSync(path.join(directory, MARKER_FILE))) migrate(directory, null, nowMs)
    return ok(null)
  } catch (error) {
    return writeFailure(directory, error)
  }
}

async function openStrictly(directory: string, options: DataDirectoryOptions): Promise<Opened> {
  const format = checkFormat(directory)
  if (!format.ok) return format
  const isReadOnly = options.onlyReads === 'strictly' || (options.onlyReads === true && format.value !== FORMAT)
  try {
    return isReadOnly ? openReadOnly(directory, format.value, options) : await openLocked(directory, options)
  } catch (error) {
    if (isDiskFull(error))
      return fail(
        'not-usable',
        isReadOnly
          ? t`The disk that holds ${tmpdir()} is full, so the data directory’s history cannot be copied there.`
          : t`The disk that holds the data directory ${directory} is full.`,
        t`Free some space and start again.`,
      )
    return fail(
      'not-usable',
      t`The data directory ${directory} cannot be used (${errorCode(error)}).`,
      bySurface(
        'Choose a directory that you own with --data, or correct its permissions.',
        t`Correct the directory’s owner and permissions.`,
      ),
    )
  }
}

/** Creates the directory with owner-only permissions, locks it, and migrates it. */
async function openLocked(
  directory: string,
  { holder, nowMs, timing, report, isOptional }: DataDirectoryOptions,
): Promise<Opened> {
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
    const isMarkedLater = format.value === null && isOptional === true && !probe(directory, nowMs()).ok
    const migration = format.value === FORMAT || isMarkedLater ? null : migrate(directory, format.value, nowMs())
    if (migration !== null)
      report?.(`The data directory was migrated to format ${FORMAT}. The previous files are in ${migration.backup}.`)
    return ok({
      path: directory,
      isReadOnly: false,
      historyFile: file(HISTORY_FILE),
      corrupt: migration?.corrupt.map((name) => ({ name, setAsideAs: path.join(migration.backup, name) })) ?? [],
      document: (name, schema, fallback) => openDocument(file(name), schema, fallback, nowMs),
      file,
      probe: () => probe(directory, nowMs()),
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
    probe: () => ok(null),
    close: history.remove,
  })
}
