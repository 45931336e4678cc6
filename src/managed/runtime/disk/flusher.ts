/**
 * One write and one fdatasync. The file has its length already, so the flush has no metadata to journal.
 *
 * Handing a flush to another thread and back costs two wake-ups, which on a quiet machine with a fast disk take as long
 * as the flush itself and stand in every commit. So while the disk answers fast, small flushes run on this thread; one
 * slow answer sends them back to the other thread, where a disk that stalls holds up nobody's heartbeats.
 */
import fs from 'node:fs'

export const FLUSH_LIMITS = {
  /**
   * Larger writes are handed to another thread: copying takes time, and the system may hold up who dirties many pages.
   */
  directBytesMax: 64 * 1024,
  /** Flushes run on this thread while they take less than this on average ... */
  directMeanMsMax: 0.6,
  /** (each new one moves the average by this share of the difference) */
  directGain: 1 / 32,
  /** ... and none of the last `directPause` took this long. */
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

  took(ms: number): void {
    this.meanMs += (Math.min(ms, FLUSH_LIMITS.directSlowMs) - this.meanMs) * FLUSH_LIMITS.directGain
    if (ms >= FLUSH_LIMITS.directSlowMs) this.waitFlushes = FLUSH_LIMITS.directPause
    else if (this.waitFlushes > 0) this.waitFlushes -= 1
  }
}

/**
 * Calls `durable` once all of `data` is on the disk at `position`, or with what went wrong; never before it returns.
 */
export function writeDurably(
  fd: number,
  data: Uint8Array,
  position: number,
  flushes: DirectFlushes,
  durable: Flushed,
): void {
  const begunMs = performance.now()
  const ended = (error: unknown): void => {
    flushes.took(performance.now() - begunMs)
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

/** Writes all of `data` on another thread; a short write is carried on. */
function writeAll(fd: number, data: Uint8Array, position: number, durable: Flushed): void {
  fs.write(fd, data, 0, data.length, position, (error, count) => {
    if (error) durable(error)
    else if (count < data.length) writeAll(fd, data.subarray(count), position + count, durable)
    else fs.fdatasync(fd, durable)
  })
}
