import type { Thresholds } from './types'

/** The thresholds that apply unless the user overrides them. 150 ms is the peer RTT at which etcd's own mixin warns. */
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
 * Returns the thresholds for a poll interval. A response is stale after six polls without a newer one, and never before
 * three seconds.
 */
export function thresholdsFor(pollIntervalMs: number): Thresholds {
  return { ...DEFAULT_THRESHOLDS, staleAfterMs: Math.max(DEFAULT_THRESHOLDS.staleAfterMs, 6 * pollIntervalMs) }
}

/** How many lag readings are retained for the trend, and over what window. */
export const TREND_LIMITS = { pointsMax: 64, windowMs: 60_000, pointsMin: 3, spanMsMin: 1_000 } as const
