/**
 * The format of a data directory (docs/reference/data-directory.md). Everything here only reads, and loads no database
 * module, so that it can run before anything else.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import path from 'node:path'
import { bySurface, decodeText, fail, ok, t, type Result, type Text } from '#core/base'
import { historySchemaVersion } from './history-header'

/** Increment it, and extend migration.ts, for any change that the previous release would misread. */
export const FORMAT = 3
export const MARKER_FILE = 'format.json'
export const HISTORY_FILE = 'history.db'
export const FUNCTIONS_FILE = 'functions.db'
export const HISTORY_SCHEMA_VERSION = 3
export const CLUSTERS_FILE = 'clusters.json'
/** Format 1 stored the records of attached clusters here. */
export const LEGACY_RECORDS_FILE = 'engines.json'

/** The documents that an earlier release may have written. A newer resource's file follows from its definition. */
export const DOCUMENTS = [
  CLUSTERS_FILE,
  'acknowledgements.json',
  'alert-rules.json',
  'allowed-commands.json',
  'allowed-daemons.json',
  'approvals.json',
  'backup-records.json',
  'backup-sources.json',
  'canaries.json',
  'declared.json',
  'dependencies.json',
  'detached.json',
  'discovery.json',
  'entries.json',
  'functions.json',
  'ha.json',
  'maintenance.json',
  'managers.json',
  'mesh-authorities.json',
  'mesh-declared.json',
  'mesh-keys.json',
  'mesh-rules.json',
  'notices.json',
  'notifications.json',
  'operation-settings.json',
  'outboxes.json',
  'passphrase.json',
  'placements.json',
  'primaries.json',
  'prometheus.json',
  'proxies.json',
  'rebalancing.json',
  'receivers.json',
  'routes.json',
  'secret-keys.json',
  'services.json',
  'settings.json',
  'silences.json',
  'sites.json',
  'ssh-secrets.json',
  'tokens.json',
] as const

/** The highest version that a file may declare, by file name. It is 1 for all others. */
const FILE_VERSIONS: Readonly<Record<string, number>> = { [CLUSTERS_FILE]: 2, 'cluster.json': 2, 'identity.json': 2 }

export const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Returns null unless the file holds a JSON object. */
export function readObject(file: string): Record<string, unknown> | null {
  try {
    const text = decodeText(readFileSync(file), file, { isLenient: true })
    const content: unknown = text.ok ? JSON.parse(text.value) : null
    return isRecord(content) ? content : null
  } catch {
    return null
  }
}

/** Lists the JSON files below a subdirectory, at most `depth` levels down, relative to the data directory. */
export function jsonFilesIn(directory: string, subdirectory: string, depth: number): string[] {
  try {
    return readdirSync(path.join(directory, subdirectory), { withFileTypes: true }).flatMap((entry) => {
      const name = path.join(subdirectory, entry.name)
      if (entry.isDirectory()) return depth > 0 ? jsonFilesIn(directory, name, depth - 1) : []
      return name.endsWith('.json') ? [name] : []
    })
  } catch {
    // The domain that owns the subdirectory reports it as unreadable.
    return []
  }
}

/** Describes the first file that a later release has written, or returns null. */
function findNewerFile(directory: string): Text | null {
  const schema = historySchemaVersion(path.join(directory, HISTORY_FILE)) ?? 0
  if (schema > HISTORY_SCHEMA_VERSION)
    return t`${HISTORY_FILE} has version ${schema}, but this release supports only up to ${HISTORY_SCHEMA_VERSION}`
  const nested = [...jsonFilesIn(directory, 'sandboxes', 2), ...jsonFilesIn(directory, 'sessions', 1)]
  for (const name of [...DOCUMENTS, LEGACY_RECORDS_FILE, ...nested]) {
    const content = readObject(path.join(directory, name))
    const version = content?.['version'] ?? content?.['format']
    const supported = FILE_VERSIONS[path.basename(name)] ?? 1
    if (typeof version === 'number' && version > supported)
      return t`${name} has version ${version}, but this release supports only up to ${supported}`
  }
  return null
}

/**
 * Returns the format of a data directory, or null if nothing is stored in it yet. Fails if the directory, or any file
 * in it, is newer than this release.
 */
export function checkFormat(directory: string): Result<number | null, 'newer-format' | 'not-usable'> {
  if (existsSync(directory) && !statSync(directory).isDirectory())
    return fail(
      'not-usable',
      t`The data directory ${path.resolve(directory)} cannot be used: it is a file.`,
      bySurface('Specify a directory with --data.', t`Move that file elsewhere.`),
    )
  const has = (name: string): boolean => existsSync(path.join(directory, name))
  const marked = has(MARKER_FILE) ? readObject(path.join(directory, MARKER_FILE))?.['format'] : null
  if (has(MARKER_FILE) && typeof marked !== 'number')
    return fail(
      'not-usable',
      t`The format of the data directory ${path.resolve(directory)} is unknown: ${MARKER_FILE} cannot be read. Nothing was changed.`,
      t`Check the permissions of ${MARKER_FILE}. If it is corrupt and no newer Quorate has used the directory, delete it.`,
    )
  const newer =
    typeof marked === 'number' && marked > FORMAT
      ? t`it has format ${marked}, but this release supports only up to ${FORMAT}`
      : findNewerFile(directory)
  if (newer !== null)
    return fail(
      'newer-format',
      t`The data directory ${path.resolve(directory)} was written by a newer Quorate: ${newer}. Nothing was changed.`,
      bySurface('Upgrade Quorate, or choose another directory with --data.', t`Upgrade Quorate.`),
    )
  // The content overrides the marker: a migration may have been interrupted, and releases of format 1 ignore it.
  if (has(LEGACY_RECORDS_FILE) || readObject(path.join(directory, CLUSTERS_FILE))?.['version'] === 1) return ok(1)
  if (marked === FORMAT) return ok(FORMAT)
  // A first start on a full disk leaves an empty history, and no marker.
  const hasHistory = has(HISTORY_FILE) && statSync(path.join(directory, HISTORY_FILE)).size > 0
  return ok(hasHistory || [...DOCUMENTS, 'sandboxes'].some(has) ? 2 : null)
}
