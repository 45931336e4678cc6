/**
 * `origin.json` names the log's first segment after compaction; a new log begins at segment 1. The file is durable
 * before any earlier segment is deleted. So a missing segment from the origin on is data loss, and a remaining earlier
 * one can be deleted.
 */
import { fromJson, ok, t, toJson, utf8Decode, utf8Encode, type Result } from '#core/base'
import type { Disk } from '../ports'
import { corrupt } from './failures'

export interface Origin {
  readonly segment: number
  /** The number of that segment's first batch. */
  readonly batch: number
}

export const FIRST_ORIGIN: Origin = { segment: 1, batch: 1 }

export const ORIGIN_FILE = 'origin.json'
const FORMAT_VERSION = 1
const ORIGIN_BYTES_MAX = 256

const checksumOf = (disk: Disk, { segment, batch }: Origin): number =>
  disk.crc32(utf8Encode(`${FORMAT_VERSION}:${segment}:${batch}`))

export const originBytes = (disk: Disk, origin: Origin): Uint8Array =>
  utf8Encode(toJson({ format: FORMAT_VERSION, ...origin, checksum: checksumOf(disk, origin) }))

export function readOrigin(disk: Disk): Result<Origin, 'corrupt'> {
  const bytes = disk.read(ORIGIN_FILE, ORIGIN_BYTES_MAX)
  if (bytes === null) return ok(FIRST_ORIGIN)
  const origin = parseOrigin(disk, bytes)
  return origin ? ok(origin) : corrupt(ORIGIN_FILE, t`the file that says where it begins is not readable`)
}

function parseOrigin(disk: Disk, bytes: Uint8Array): Origin | undefined {
  let read: unknown
  try {
    read = fromJson(utf8Decode(bytes) ?? '')
  } catch {
    return undefined
  }
  if (
    typeof read !== 'object' ||
    read === null ||
    !('format' in read) ||
    !('segment' in read) ||
    !('batch' in read) ||
    !('checksum' in read)
  )
    return undefined
  const { format, segment, batch, checksum } = read
  if (format !== FORMAT_VERSION || !isCount(segment) || !isCount(batch)) return undefined
  return checksum === checksumOf(disk, { segment, batch }) ? { segment, batch } : undefined
}

const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value > 0
