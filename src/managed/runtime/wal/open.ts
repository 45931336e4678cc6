/**
 * Opens the log of one node: identity, recovery, repair of a torn tail, and the first segment.
 *
 * The durability mark is a separate file that records how far the log is durable, so that truncation is detected. The
 * `outside` mark is a copy in another directory, which detects a restored backup. The origin is the log's first segment
 * after compaction; earlier ones are released.
 */
import { assert, fail, ok, t, type Result } from '#core/base'
import type { Disk, RecordLocation, RecoveredRecord } from '../ports'
import { corrupt, storageFailure, type OpenFailureCode } from './failures'
import { readIdentity, writeIdentity, type Identity } from './identity'
import { WAL_LIMITS } from './limits'
import { checkOutsideMark, clearOutsideMark, createMark, hasMark, Mark, type OutsideMark } from './mark'
import { ORIGIN_FILE, originBytes } from './origin'
import { readRecords, recover, type Recovered } from './recover'
import {
  listSegments,
  locationOf,
  SEGMENT_HEADER_BYTES,
  segmentHeader,
  segmentName,
  type LogId,
  type Segments,
} from './segment'
import { Wal } from './wal'

export interface OpenOptions {
  readonly identity: Identity
  /** The id to assign if the log has none yet. */
  readonly newId: LogId
  /** Bytes of a new segment. */
  readonly segmentBytes?: number
  /** The size of the first segment, which is written synchronously. Default: `segmentBytes`. */
  readonly firstSegmentBytes?: number
  /** The caller knows that the node has run before, so an empty directory means a lost log. */
  readonly hasLived?: boolean
  readonly outside?: OutsideMark | undefined
  readonly nowMs: () => number
  /** Called periodically during recovery, which takes long for a large log. */
  readonly onProgress?: () => void
}

export interface OpenedWal {
  readonly wal: Wal
  /** In the order written; to be read before the first append. */
  readonly recovered: Iterable<RecoveredRecord>
  readonly recoveredRecords: number
  /** Bytes of an unfinished last flush that were removed. */
  readonly tornBytes: number
}

export function openLog(disk: Disk, options: OpenOptions): Result<OpenedWal, OpenFailureCode> {
  const segmentBytes = options.segmentBytes ?? WAL_LIMITS.segmentBytesDefault
  assert(
    segmentBytes >= WAL_LIMITS.segmentBytesMin && segmentBytes <= WAL_LIMITS.segmentBytesMax,
    'segmentBytes is within its limits',
  )
  assert(segmentBytes % 8 === 0, 'segmentBytes is a multiple of 8')
  try {
    const logId = claimDirectory(disk, options)
    if (!logId.ok) return logId
    const recovered = recover(disk, logId.value, options.onProgress)
    if (!recovered.ok) return recovered
    const { records, torn, tail } = recovered.value
    const markCheck =
      options.outside && logId.value !== undefined && tail
        ? checkOutsideMark(disk, options.outside, logId.value, locationOf(tail.segment, tail.offset))
        : ok()
    if (!markCheck.ok) return markCheck
    const wal = startWal(disk, options, segmentBytes, recovered.value, logId.value)
    return ok({
      wal,
      recovered: readRecords(disk, recovered.value),
      recoveredRecords: records,
      tornBytes: torn === null ? 0 : torn.to - torn.from,
    })
  } catch (error) {
    return { ok: false, error: storageFailure(error, t`opening the data folder`) }
  }
}

/** Checks the directory's identity, or writes it if new. Returns the log's id; undefined if it has none yet. */
function claimDirectory(
  disk: Disk,
  { identity, hasLived: hasRunBefore }: OpenOptions,
): Result<LogId | undefined, 'wrong-folder' | 'corrupt'> {
  const found = readIdentity(disk)
  if (!found.ok) return found
  const { clusterId, nodeId } = identity
  if (found.value === undefined) {
    if (listSegments(disk).length > 0 || hasMark(disk)) return corrupt(disk.place, t`its identity file is missing`)
    if (hasRunBefore === true) return corrupt(disk.place, t`nothing is left of it`)
    writeIdentity(disk, identity)
    return ok(undefined)
  }
  if (found.value.clusterId === clusterId && found.value.nodeId === nodeId) return ok(found.value.log)
  return fail(
    'wrong-folder',
    t`The data folder belongs to node ${found.value.nodeId} of cluster ${found.value.clusterId}, not to node ${nodeId} of cluster ${clusterId} (${disk.place}).`,
    t`Choose the folder of this node, or an empty one. Nothing was changed.`,
  )
}

/**
 * Makes the recovered log durable, and zeroes a torn tail. The last batch is rewritten: if its fsync had failed, its
 * pages are only in memory but marked clean, so another fsync would succeed without writing them.
 */
function repair(segments: Segments, { tail, lastFlush, torn }: Recovered): void {
  for (const [sequence, file] of segments) {
    if (sequence === lastFlush?.segment) file.write(lastFlush.data, lastFlush.from)
    if (sequence === tail?.segment && torn !== null) file.write(new Uint8Array(torn.to - torn.from), torn.from)
    if (sequence === lastFlush?.segment || sequence === tail?.segment) file.flush()
  }
}

/**
 * Deletes released segments that the previous process left. First rewrites the origin, for the same reason as `repair`.
 */
function removeReleased(disk: Disk, { origin, released }: Recovered): void {
  if (released.length > 0) disk.replace(ORIGIN_FILE, originBytes(disk, origin))
  for (const sequence of released) disk.remove(segmentName(sequence))
}

/**
 * Assigns the log id and creates the mark. The identity file comes last: from then on, a missing file is corruption.
 */
function assignId(
  disk: Disk,
  { identity, newId, outside }: OpenOptions,
  segments: Segments,
  end: RecordLocation,
): LogId {
  if (outside) clearOutsideMark(outside)
  for (const [sequence, file] of segments) {
    file.write(segmentHeader(disk, sequence, file.bytes, newId), 0)
    file.flush()
  }
  createMark(disk, newId, end)
  writeIdentity(disk, identity, newId)
  return newId
}

function startWal(
  disk: Disk,
  options: OpenOptions,
  segmentBytes: number,
  recovered: Recovered,
  existingId: LogId | undefined,
): Wal {
  const first = new Uint8Array(recovered.segments.length === 0 ? (options.firstSegmentBytes ?? segmentBytes) : 0)
  if (first.length > 0) {
    first.set(segmentHeader(disk, 1, first.length, options.newId))
    disk.replace(segmentName(1), first)
  }
  const segments: Segments = new Map(
    (first.length > 0 ? [1] : recovered.segments).map((sequence) => [sequence, disk.open(segmentName(sequence))]),
  )
  repair(segments, recovered)
  removeReleased(disk, recovered)
  const tail = recovered.tail ?? { segment: 1, offset: SEGMENT_HEADER_BYTES, nextBatch: 1 }
  const end = locationOf(tail.segment, tail.offset)
  const log = existingId ?? assignId(disk, options, segments, end)
  const mark = new Mark(disk, log, options.outside?.file)
  mark.advance(end)
  return new Wal({
    disk,
    log,
    mark,
    segments,
    firstBatches: recovered.firstBatches,
    tail,
    segmentBytes,
    nowMs: options.nowMs,
  })
}
