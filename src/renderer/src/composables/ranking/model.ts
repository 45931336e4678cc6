/** Debounces the ranks of clusters, so that rows do not jump. Pure. */
import type { Rank } from '#contract/ranking'

export { worstFirst, type Rank, type RankedCluster } from '#contract/ranking'

/** The suffix of each state's colour token. */
export const TONES = {
  down: 'lost',
  'partly-down': 'lost',
  'at-risk': 'risk',
  degraded: 'risk',
  unknown: 'unknown',
  healthy: 'ok',
  stopped: 'unknown',
} as const

const RANK_DEBOUNCE_MS = 2_000

export interface DebouncedRank extends Rank {
  /** Since when the cluster has continuously had a different rank; null if it has this one. */
  readonly differsSinceMs: number | null
}

export function debounceRank(previous: DebouncedRank | undefined, now: Rank, nowMs: number): DebouncedRank {
  const differsSinceMs = previous?.differsSinceMs ?? nowMs
  const retainsPrevious =
    previous !== undefined &&
    !now.isStopped &&
    (previous.need !== now.need || previous.condition !== now.condition) &&
    Math.abs(nowMs - differsSinceMs) < RANK_DEBOUNCE_MS
  return retainsPrevious ? { ...previous, differsSinceMs } : { ...now, differsSinceMs: null }
}
