/** Opens the log of one node: identity, recovery, repair of a torn tail, and the first segment. */
import { assert, fail, ok, type Result } from '#core/base'
import type { Disk, RecordLocation, RecoveredRecord } from '../ports'
import { corrupt, storageFailure, type OpenFailureCode } from './failures'
import { readIdentity, writeIdentity, type Identity } from './identity'
import { WAL_LIMITS } from './limits'
import { checkOutside, clearOutside, createMark, isMarked, Mark, type OutsideMark } from './mark'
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
  /** For a log that has none yet. */
  readonly newId: LogId
  /** Bytes of a new segment. */
  readonly segmentBytes?: number
  /** Bytes of the very first segment, which is written before the call returns. Left out: as the others. */
  readonly firstSegmentBytes?: number
  /** Whoever starts the node knows that it has run before: a folder without a log has lost it. */
  readonly hasLived?: boolean
  readonly outside?: OutsideMark | undefined
  readonly nowMs: () => number
  /** A large log takes long to read: called now and then meanwhile. */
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
    const owned = claim(disk, options)
    if (!owned.ok) return owned
    const recovered = recover(disk, owned.value, options.onProgress)
    if (!recovered.ok) return recovered
    const { records, torn, tail } = recovered.value
    const newest =
      options.outside && owned.value !== undefined && tail
        ? checkOutside(disk, options.outside, owned.value, locationOf(tail.segment, tail.offset))
        : ok()
    if (!newest.ok) return newest
    const wal = startWal(disk, options, segmentBytes, recovered.value, owned.value)
    return ok({
      wal,
      recovered: readRecords(disk, recovered.value),
      recoveredRecords: records,
      tornBytes: torn === null ? 0 : torn.to - torn.from,
    })
  } catch (error) {
    return { ok: false, error: storageFailure(error, 'opening the data folder') }
  }
}

/** The id of the log on the disk; undefined if it has none yet. */
function claim(disk: Disk, { identity, hasLived }: OpenOptions): Result<LogId | undefined, 'wrong-folder' | 'corrupt'> {
  const found = readIdentity(disk)
  if (!found.ok) return found
  const { clusterId, nodeId } = identity
  if (found.value === undefined) {
    if (listSegments(disk).length > 0 || isMarked(disk)) return corrupt(disk.place, 'its identity file is missing')
    if (hasLived === true) return corrupt(disk.place, 'nothing is left of it')
    writeIdentity(disk, identity)
    return ok(undefined)
  }
  if (found.value.clusterId === clusterId && found.value.nodeId === nodeId) return ok(found.value.log)
  return fail(
    'wrong-folder',
    `The data folder belongs to node ${found.value.nodeId} of cluster ${found.value.clusterId}, not to node ${nodeId} of cluster ${clusterId} (${disk.place}).`,
    'Choose the folder of this node, or an empty one. Nothing was changed.',
  )
}

/**
 * Makes durable what was read. The last flush is written again: if it failed before, its pages are in memory only and
 * count as clean, and flushing them would succeed without writing anything. What is torn is overwritten with zeros.
 */
function repair(segments: Segments, { tail, lastFlush, torn }: Recovered): void {
  for (const [sequence, file] of segments) {
    if (sequence === lastFlush?.segment) file.write(lastFlush.data, lastFlush.from)
    if (sequence === tail?.segment && torn !== null) file.write(new Uint8Array(torn.to - torn.from), torn.from)
    if (sequence === lastFlush?.segment || sequence === tail?.segment) file.flush()
  }
}

/**
 * Removes segments that were released and were still there when the process ended, after making the origin durable, as
 * in `repair`.
 */
function removeReleased(disk: Disk, { origin, released }: Recovered): void {
  if (released.length > 0) disk.replace(ORIGIN_FILE, originBytes(disk, origin))
  for (const sequence of released) disk.remove(segmentName(sequence))
}

/** Gives the log its id and its mark. The identity names the id last: from then on a file that is missing is damage. */
function giveId(disk: Disk, { identity, newId, outside }: OpenOptions, segments: Segments, end: RecordLocation): LogId {
  if (outside) clearOutside(outside)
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
  known: LogId | undefined,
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
  const log = known ?? giveId(disk, options, segments, end)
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
