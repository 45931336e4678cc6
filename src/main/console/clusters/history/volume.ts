/** Keeps the history from filling its volume, without sacrificing it to something else that does. */
import { statfsSync } from 'node:fs'

export interface Volume {
  readonly usedBytes: number
  readonly freeBytes: number
}

const RESERVE = { share: 0.1, bytesMax: 1024 ** 3 } as const
/** A history with this share of the used space is what fills the volume. */
const DOMINANT_SHARE = 0.75

/** Returns null if the file system does not tell. */
export function volumeOf(file: string): Volume | null {
  try {
    const { blocks, bfree, bavail, bsize } = statfsSync(file)
    return blocks > 0 ? { usedBytes: (blocks - bfree) * bsize, freeBytes: bavail * bsize } : null
  } catch {
    return null
  }
}

/** The space that the history leaves free. */
export const reserveOf = ({ usedBytes, freeBytes }: Volume): number =>
  Math.min(RESERVE.bytesMax, RESERVE.share * (usedBytes + freeBytes))

/** Returns the size that a history of `bytes` may have. `before` is the previous result. */
export function volumeLimit(volume: Volume, bytes: number, before: number): number {
  const reserve = reserveOf(volume)
  if (volume.freeBytes >= reserve) return Infinity
  // The previous limit holds while freed pages have not reached the file system, as during a backup.
  if (bytes >= DOMINANT_SHARE * volume.usedBytes && before === Infinity) return bytes + volume.freeBytes - reserve
  // Among other files it only stops growing. Even that is no help if it is small, or if they go on filling the volume.
  if (bytes < reserve || (volume.freeBytes < reserve / 4 && bytes < DOMINANT_SHARE * volume.usedBytes)) return Infinity
  return before === Infinity ? bytes : before
}
