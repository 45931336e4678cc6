/** What samples and observations share when they are downsampled. */
import { DEFAULT_THRESHOLDS } from '#core/observe'
import { HISTORY_LIMITS } from './limits'

/** The part of a cluster's history that is downsampled at once. It excludes `toMs`. */
export interface Block {
  readonly clusterId: string
  readonly fromMs: number
  readonly toMs: number
  /** Whether this time keeps full resolution. It is the same throughout an interval. */
  readonly isExempt: (atMs: number) => boolean
}

/** More than this many sampling intervals without a sample count as a gap. */
export const GAP_INTERVALS = 2.5

/** Numbers the intervals of downsampled history. */
export const intervalOf = (atMs: number): number => Math.floor(atMs / HISTORY_LIMITS.downsampledMs)

/** Estimates the median distance of times in order, from at most 128 of them. */
function paceMsOf(times: ArrayLike<number>): number {
  const distances: number[] = []
  for (let i = 1; i < times.length; i += Math.ceil(times.length / 128) | 1)
    distances.push((times[i] ?? 0) - (times[i - 1] ?? 0))
  return distances.sort((left, right) => left - right)[distances.length >> 1] ?? 0
}

/** Returns the longest distance among these times that downsampling may bridge. */
export const gapMsOf = (times: ArrayLike<number>): number =>
  Math.max(DEFAULT_THRESHOLDS.staleAfterMs, GAP_INTERVALS * paceMsOf(times))
