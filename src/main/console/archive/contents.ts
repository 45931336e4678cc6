/** What a backup holds (docs/reference/data-directory.md). Names are relative to the data directory, with slashes. */
import { readdirSync, statSync } from 'node:fs'
import path from 'node:path'
import * as v from 'valibot'
import { errorCode } from '#core/base'
import { RESOURCES } from '../resources'
import {
  DOCUMENTS,
  FUNCTIONS_FILE,
  HISTORY_FILE,
  LEGACY_RECORDS_FILE,
  MARKER_FILE,
} from '../platform/data-directory/format'
import type { ArchiveEntry } from './tar'

/** The first entry of a backup. */
export const MANIFEST_FILE = 'quorate-backup.json'
const MANIFEST_BYTES_MAX = 4 * 1024 * 1024

const manifestSchema = v.object({
  /** The format of the data directory. */
  format: v.number(),
  /** The release that made the backup. */
  version: v.pipe(v.string(), v.maxLength(64)),
  createdAtMs: v.pipe(v.number(), v.minValue(0), v.maxValue(8e15)),
  files: v.array(v.string()),
})
export type Manifest = v.InferOutput<typeof manifestSchema>

/** Returns null unless the entry is a manifest. */
export async function readManifest({ name, content }: ArchiveEntry): Promise<Manifest | null> {
  if (name !== MANIFEST_FILE || content === null) return null
  const parts: Uint8Array[] = []
  let size = 0
  for await (const part of content) {
    if ((size += part.length) > MANIFEST_BYTES_MAX) return null
    parts.push(part)
  }
  const text = Buffer.concat(parts).toString()
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), manifestSchema), text)
  return parsed.success ? parsed.output : null
}

export const DATABASES: readonly string[] = [HISTORY_FILE, FUNCTIONS_FILE]
/** The files at the top of the data directory, apart from the databases. */
export const TOP_FILES: readonly string[] = [
  MARKER_FILE,
  ...new Set([...DOCUMENTS, ...RESOURCES.map(({ stored }) => `${stored.file}.json`)]),
  LEGACY_RECORDS_FILE,
  'audit.head',
  'audit.log',
  'metrics-token',
  'token-clusters.json',
]
export const OPERATIONS = 'operations'
export const MANAGED = 'sandboxes'
/** Journals, and the configuration and keys of managed clusters. Their members' directories lie one level deeper. */
const NESTED_FILE = /^(operations\/[\w-]+\.(journal|basis)|sandboxes\/[\w-]+\/[\w-]+\.(json|pem))$/

/** No name that passes leads out of the data directory. */
export const isBackedUp = (name: string): boolean =>
  DATABASES.includes(name) || TOP_FILES.includes(name) || NESTED_FILE.test(name)

function namesIn(directory: string, folder: string): string[] {
  try {
    return readdirSync(path.join(directory, folder)).map((name) => `${folder}/${name}`)
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(errorCode(error))) return []
    throw error
  }
}

/** Returns the files to back up, apart from the databases, each with a stamp that any write changes. */
export function stampFiles(directory: string): Map<string, string> {
  const nested = [OPERATIONS, ...namesIn(directory, MANAGED)].flatMap((folder) => namesIn(directory, folder))
  return new Map(
    [...TOP_FILES, ...nested.filter(isBackedUp)].flatMap((name) => {
      const stats = statSync(path.join(directory, name), { bigint: true, throwIfNoEntry: false })
      return stats?.isFile() ? [[name, `${stats.ino} ${stats.size} ${stats.ctimeNs}`] as const] : []
    }),
  )
}
