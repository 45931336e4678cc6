/**
 * PostgreSQL does not tell why a transaction rolled back, and many applications end each read so. What stands out is a
 * steady run of commits that turns into a run of rollbacks. Pure.
 */

/** How long a run lasts before it counts, and how far apart the end of one and the start of the other may lie. */
const RUN_MS = 5_000
/** A session may hold back its statistics for 10 s. */
const GAP_MS = 12_000

/** By the server's clock. */
export interface Run {
  readonly sinceMs: number
  readonly lastMs: number
}

export function extendRun(run: Run | undefined, hasHappened: boolean, nowMs: number): Run | undefined {
  if (!hasHappened) return run
  return { sinceMs: run !== undefined && nowMs - run.lastMs <= GAP_MS ? run.sinceMs : nowMs, lastMs: nowMs }
}

export const haveReplacedCommits = (rollbacks: Run | undefined, commits: Run | undefined, nowMs: number): boolean =>
  rollbacks !== undefined &&
  commits !== undefined &&
  Math.min(rollbacks.sinceMs, commits.lastMs) - commits.sinceMs >= RUN_MS &&
  Math.abs(rollbacks.sinceMs - commits.lastMs) <= RUN_MS &&
  rollbacks.lastMs - commits.lastMs >= RUN_MS &&
  nowMs - rollbacks.lastMs <= RUN_MS
