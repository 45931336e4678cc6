/**
 * Durable writes: one write and one fdatasync. The file is preallocated, so there is no metadata to journal.
 *
 * Using the thread pool costs two wake-ups per commit, which on an idle machine with a fast disk take as long as the
 * flush itself. So while the disk is fast, small flushes run directly on the main thread. One slow flush moves them
 * back to the pool, where a stalled disk cannot delay heartbeats.
 */
import fs from 'node:fs'

export const FLUSH_LIMITS = {
  /**
   * Larger writes use the thread pool: copying takes time, and the kernel may throttle a writer of many dirty pages.
   */
  directBytesMax: 64 * 1024,
  /** Flushes are direct only while their moving average is below this. */
  directMeanMsMax: 0.6,
  /** The weight of a new sample in that average. */
  directGain: 1 / 32,
  /** A flush that takes this long sends the next `directPause` flushes to the thread pool. */
  directSlowMs: 4,
  directPause: 256,
} as const

type Flushed = (error: unknown) => void

/** Whether flushes run on this thread, decided by how long the last ones took. */
export class DirectFlushes {
  private meanMs: number = FLUSH_LIMITS.directSlowMs
  private waitFlushes = 0

  get allowed(): boolean {
    return this.waitFlushes === 0 && this.meanMs < FLUSH_LIMITS.directMeanMsMax
  }

  record(ms: number): void {
    this.meanMs += (Math.min(ms, FLUSH_LIMITS.directSlowMs) - this.meanMs) * FLUSH_LIMITS.directGain
    if (ms >= FLUSH_LIMITS.directSlowMs) this.waitFlushes = FLUSH_LIMITS.directPause
    else if (this.waitFlushes > 0) this.waitFlushes -= 1
  }
}

/** Calls `durable` once all of `data` is on disk at `position`, or with the error. Never calls it synchronously. */
export function writeDurably(
  fd: number,
  data: Uint8Array,
  position: number,
  flushes: DirectFlushes,
  durable: Flushed,
): void {
  const startMs = performance.now()
  const ended = (error: unknown): void => {
    flushes.record(performance.now() - startMs)
    durable(error)
  }
  if (data.length > FLUSH_LIMITS.directBytesMax) {
    writeAll(fd, data, position, ended)
    return
  }
  // Nobody waits for a flush without data.
  const isDirect = flushes.allowed && data.length > 0
  try {
    // A small write only copies into the page cache.
    overwrite(fd, data, position)
    if (isDirect) fs.fdatasyncSync(fd)
  } catch (error) {
    process.nextTick(durable, error)
    return
  }
  if (isDirect) process.nextTick(ended, null)
  else fs.fdatasync(fd, ended)
}

export function overwrite(fd: number, data: Uint8Array, position: number): void {
  let at = 0
  while (at < data.length) at += fs.writeSync(fd, data, at, data.length - at, position + at)
}

/** Writes all of `data` in the thread pool, continuing after short writes. */
function writeAll(fd: number, data: Uint8Array, position: number, durable: Flushed): void {
  fs.write(fd, data, 0, data.length, position, (error, count) => {
    if (error) durable(error)
    else if (count < data.length) writeAll(fd, data.subarray(count), position + count, durable)
    else fs.fdatasync(fd, durable)
  })
}
