import type { Thresholds } from './types'

/** Limits that hold where the user has set none. 150 ms is the peer round trip at which etcd's own mixin warns. */
export const DEFAULT_THRESHOLDS: Thresholds = {
  staleAfterMs: 3_000,
  highLatencyMs: 150,
  lowAvailabilityShare: 0.7,
  lagEntries: 1_000,
  hostDiskShare: 0.9,
  hostMemoryShare: 0.95,
  hostCpuShare: 0.95,
  hostClockMs: 500,
  leaderChanges: 5,
  slowDiskMs: 100,
  quotaShare: 0.8,
  certificateDays: 14,
  clockOffsetMs: 1_000,
}

/**
 * For members that are asked this often: an answer is stale after six polls have brought nothing newer, and never
 * sooner than after three seconds.
 */
export function thresholdsFor(pollIntervalMs: number): Thresholds {
  return { ...DEFAULT_THRESHOLDS, staleAfterMs: Math.max(DEFAULT_THRESHOLDS.staleAfterMs, 6 * pollIntervalMs) }
}

/** Earlier lag readings kept for the trend, and how far back they reach. */
export const TREND_LIMITS = { pointsMax: 64, windowMs: 60_000, pointsMin: 3, spanMsMin: 1_000 } as const
