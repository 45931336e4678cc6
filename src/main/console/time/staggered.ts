/**
 * Staggers many small jobs over an interval. A job that runs alone gets accurate RTT measurements, and one that
 * directly follows another benefits from warm CPU caches. So jobs run sequentially in batches, and the process idles
 * between batches.
 */
import { withTimeoutOr } from './with-timeout'

const BATCH_SIZE_MAX = 10
/** Maximum time between the starts of two batches. */
const BATCH_INTERVAL_MS_MAX = 400

/** Starts every job within `withinMs`. A slow job delays the next by at most its time slot. `run` must not reject. */
export function runStaggered<Job>(jobs: readonly Job[], withinMs: number, run: (job: Job) => Promise<unknown>): void {
  const slotMs = Math.min(BATCH_INTERVAL_MS_MAX / BATCH_SIZE_MAX, withinMs / jobs.length)
  const runBatch = async (from: number): Promise<void> => {
    for (const job of jobs.slice(from, from + BATCH_SIZE_MAX)) {
      const running = run(job)
      if (slotMs >= 1) await withTimeoutOr(running, slotMs, null)
    }
  }
  for (let from = 0; from < jobs.length; from += BATCH_SIZE_MAX) {
    if (from * slotMs === 0) void runBatch(from)
    else setTimeout(() => void runBatch(from), from * slotMs).unref()
  }
}
