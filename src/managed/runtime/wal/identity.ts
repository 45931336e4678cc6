/**
 * `identity.json` binds a log directory to one node of one cluster, and to one log id.
 *
 * The durability mark is a separate file that records how far the log is durable, so that truncation is detected.
 */
import { fail, fromJson, ok, t, toJson, utf8Decode, utf8Encode, type Result } from '#core/base'
import type { Disk } from '../ports'
import { corrupt } from './failures'
import type { LogId } from './segment'

export interface Identity {
  readonly clusterId: string
  readonly nodeId: string
}

interface StoredIdentity extends Identity {
  /**
   * Undefined until every segment has the id and the durability mark exists. From then on, a missing file is
   * corruption.
   */
  readonly log: LogId | undefined
}

const FILE = 'identity.json'
/** Format 1 has no log id. */
const FORMAT_VERSION = 2
const LOG_ID = /^[0-9a-f]{16}$/
const IDENTITY_BYTES_MAX = 4096

/** Returns the log's owner; undefined for a new directory. */
export function readIdentity(disk: Disk): Result<StoredIdentity | undefined, 'wrong-folder' | 'corrupt'> {
  const bytes = disk.read(FILE, IDENTITY_BYTES_MAX)
  if (bytes === null) return ok(undefined)
  const refuse = (what: string): Result<never, 'corrupt'> =>
    corrupt(`${disk.place}, ${FILE}`, `the identity file ${what}`)
  let read: unknown
  try {
    read = fromJson(utf8Decode(bytes) ?? '')
  } catch {
    return refuse('cannot be read')
  }
  if (
    typeof read !== 'object' ||
    read === null ||
    !('format' in read) ||
    !('clusterId' in read) ||
    !('nodeId' in read)
  ) {
    return refuse('is not one of Quorate')
  }
  if (read.format !== 1 && read.format !== FORMAT_VERSION) {
    return fail(
      'wrong-folder',
      t`The identity file of the data folder was written by another version of Quorate (${disk.place}).`,
      t`Use that version, or choose another folder.`,
    )
  }
  if (typeof read.clusterId !== 'string' || typeof read.nodeId !== 'string') return refuse('is not one of Quorate')
  const log = 'log' in read ? read.log : undefined
  if (log !== undefined && (typeof log !== 'string' || !LOG_ID.test(log))) return refuse('is not one of Quorate')
  return ok({ clusterId: read.clusterId, nodeId: read.nodeId, log })
}

export function writeIdentity(disk: Disk, { clusterId, nodeId }: Identity, log?: LogId): void {
  disk.replace(
    FILE,
    utf8Encode(toJson({ format: FORMAT_VERSION, clusterId, nodeId, ...(log === undefined ? {} : { log }) })),
  )
}
