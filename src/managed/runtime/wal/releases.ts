/**
 * Log compaction: deletes released segments in the background, after the log's new origin is durable.
 *
 * The origin is the log's first segment after compaction; earlier ones are released. It is stored with the number of
 * that segment's first batch (group commit), from `firstBatches`.
 */
import type { Disk } from '../ports'
import { ORIGIN_FILE, originBytes } from './origin'
import { segmentName, type Segments } from './segment'

export class Releases {
  private readonly disk: Disk
  /** The log's segments in order, shared with `Wal`. Deleted ones are removed from the map. */
  private readonly segments: Segments
  private readonly firstBatches: Map<number, number>
  /** Segments before this one are not needed. */
  private firstNeeded = 0
  /** Moving the origin here failed; it is tried again when more can be released. */
  private failedAt = 0
  isRunning = false

  constructor(disk: Disk, segments: Segments, firstBatches: ReadonlyMap<number, number>) {
    this.disk = disk
    this.segments = segments
    this.firstBatches = new Map(firstBatches)
  }

  /** True while there may be something to remove. */
  get hasWork(): boolean {
    return !this.isRunning && this.firstNeeded > this.first() && this.firstNeeded > this.failedAt
  }

  segmentBegins(segment: number, batch: number): void {
    this.firstBatches.set(segment, batch)
  }

  releaseBefore(segment: number): void {
    this.firstNeeded = Math.max(this.firstNeeded, segment)
  }

  /**
   * Deletes the released segments before `to`, and calls `finished`. Does neither if a deletion is running, or there is
   * nothing to delete.
   */
  advance(to: number, finished: () => void): void {
    const segment = Math.min(this.firstNeeded, to)
    const batch = this.firstBatches.get(segment)
    if (!this.hasWork || segment <= this.first() || segment <= this.failedAt || batch === undefined) return
    this.isRunning = true
    const origin = originBytes(this.disk, { segment, batch })
    this.disk.create(ORIGIN_FILE, origin, origin.length, (_error, file) => {
      file?.close()
      if (file === null) this.end(segment, finished)
      else this.removeBefore(segment, finished)
    })
  }

  private first(): number {
    for (const sequence of this.segments.keys()) return sequence
    return 0
  }

  /** Oldest first. What a failure leaves behind is removed at the next start. */
  private removeBefore(segment: number, finished: () => void): void {
    const sequence = this.first()
    const oldest = this.segments.get(sequence)
    if (oldest === undefined || sequence >= segment) {
      this.end(0, finished)
      return
    }
    this.segments.delete(sequence)
    this.firstBatches.delete(sequence)
    oldest.close()
    this.disk.removeAsync(segmentName(sequence), () => {
      this.removeBefore(segment, finished)
    })
  }

  private end(failedAt: number, finished: () => void): void {
    this.failedAt = failedAt
    this.isRunning = false
    finished()
  }
}
