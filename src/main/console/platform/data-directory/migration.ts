/** Brings an older data directory to the current format. */
import fs from 'node:fs'
import path from 'node:path'
import { flushDirectory, writeDurably, renameFile } from './durable-files'
import {
  CLUSTERS_FILE,
  DOCUMENTS,
  FORMAT,
  HISTORY_FILE,
  HISTORY_SCHEMA_VERSION,
  isRecord,
  jsonFilesIn,
  LEGACY_RECORDS_FILE,
  MARKER_FILE,
  readObject,
} from './format'
import { historySchemaVersion } from './history-header'

const INCOMPLETE_BACKUP = 'backup.new'
/** The last version of the history that changed its tables. */
const HISTORY_TABLES_VERSION = 2

export interface MergedClusters {
  /** The content of `clusters.json` in the current format. */
  readonly text: string
  /** The files that could not be parsed at all. */
  readonly corrupt: readonly string[]
}

/**
 * Merges the two cluster lists of format 1 in memory. Entries are not validated here, so that invalid ones are carried
 * over. Idempotent.
 */
export function mergeClusters(directory: string): MergedClusters {
  const corrupt: string[] = []
  const read = (name: string, field: string): { readonly content: object; readonly list: unknown[] } => {
    const file = path.join(directory, name)
    const content = readObject(file)
    const list = content?.[field]
    if (content !== null && Array.isArray(list)) return { content, list }
    if (fs.existsSync(file)) corrupt.push(name)
    return { content: {}, list: [] }
  }
  const { content, list: clusters } = read(CLUSTERS_FILE, 'clusters')
  const { list: records } = read(LEGACY_RECORDS_FILE, 'engines')
  for (const entry of records) {
    const { clusterId: id, name, engine, createdAtMs, ...record } = isRecord(entry) ? entry : {}
    const listed = clusters.filter(isRecord).find((each) => each['id'] === id)
    if (typeof id !== 'string') {
      if (!clusters.some((each) => JSON.stringify(each) === JSON.stringify(entry))) clusters.push(entry)
    } else if (listed !== undefined) listed['record'] ??= record
    else
      clusters.push({
        id,
        name,
        kind: id.replace(/-[^-]*$/, ''),
        engine,
        critical: false,
        group: null,
        createdAtMs,
        record,
      })
  }
  // A cluster that lost its record would count as a managed one whose directory is gone, and be removed.
  const hasId = (entry: unknown): boolean => isRecord(entry) && typeof entry['clusterId'] === 'string'
  if (corrupt.includes(LEGACY_RECORDS_FILE) || !records.every(hasId))
    for (const each of clusters.filter(isRecord))
      if (typeof each['id'] === 'string' && !fs.existsSync(path.join(directory, 'sandboxes', each['id'])))
        each['record'] ??= {}
  return { text: JSON.stringify({ ...content, version: 2, clusters }), corrupt }
}

/** The history is included only if its schema will change. Members' logs are never rewritten. */
function filesToBackUp(directory: string): string[] {
  const schema = historySchemaVersion(path.join(directory, HISTORY_FILE)) ?? HISTORY_SCHEMA_VERSION
  return [
    ...DOCUMENTS,
    LEGACY_RECORDS_FILE,
    ...jsonFilesIn(directory, 'sandboxes', 1),
    ...(schema < HISTORY_TABLES_VERSION ? [HISTORY_FILE, `${HISTORY_FILE}-wal`] : []),
  ].filter((name) => fs.statSync(path.join(directory, name), { throwIfNoEntry: false })?.isFile())
}

function backUp(directory: string, target: string): void {
  const folders = new Set([target])
  fs.mkdirSync(target, { mode: 0o700 })
  for (const name of filesToBackUp(directory)) {
    const copy = path.join(target, name)
    fs.mkdirSync(path.dirname(copy), { recursive: true, mode: 0o700 })
    fs.copyFileSync(path.join(directory, name), copy, fs.constants.COPYFILE_FICLONE)
    fs.chmodSync(copy, 0o600)
    writeDurably(copy, '', 'a')
    folders.add(path.dirname(copy))
  }
  folders.forEach(flushDirectory)
}

export interface Migration {
  /** The directory with the previous files. */
  readonly backup: string
  /** Files that could not be parsed, and are now only in the backup. */
  readonly corrupt: readonly string[]
}

/**
 * Migrates a locked directory from format `from`, or only marks it if that is null. Throws on a disk error.
 *
 * Everything that needs space is written under temporary names first, so a full disk leaves the directory unchanged.
 * Only renames follow. After each of them the directory is valid and complete, and the next call finishes the rest.
 */
export function migrate(directory: string, from: number | null, nowMs: number): Migration | null {
  const file = (name: string): string => path.join(directory, name)
  const merged = from === 1 ? mergeClusters(directory) : null
  const replaced = Object.entries({
    ...(merged !== null && { [CLUSTERS_FILE]: merged.text }),
    [MARKER_FILE]: `${JSON.stringify({ format: FORMAT })}\n`,
  })
  const stamped = file(`backup-format-${from}-${new Date(nowMs).toISOString().replace(/[:.]/g, '-')}`)
  let backup = stamped
  for (let copy = 2; fs.existsSync(backup); copy += 1) backup = `${stamped}-${copy}`
  const removeTemporaries = (): void => {
    for (const name of [INCOMPLETE_BACKUP, ...replaced.map(([each]) => `${each}.new`)])
      fs.rmSync(file(name), { recursive: true, force: true })
  }
  removeTemporaries()
  try {
    if (from !== null) backUp(directory, file(INCOMPLETE_BACKUP))
    for (const [name, text] of replaced) writeDurably(file(`${name}.new`), text)
    if (from !== null) renameFile(file(INCOMPLETE_BACKUP), backup)
    for (const [name] of replaced) {
      flushDirectory(directory)
      renameFile(file(`${name}.new`), file(name))
    }
  } finally {
    removeTemporaries()
  }
  flushDirectory(directory)
  fs.rmSync(file(LEGACY_RECORDS_FILE), { force: true })
  flushDirectory(directory)
  return from === null ? null : { backup, corrupt: merged?.corrupt ?? [] }
}
