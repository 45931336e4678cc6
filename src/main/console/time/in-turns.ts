/**
 * Spreads many small jobs over a time. A job that runs alone has its round trips measured right, and one that follows
 * another at once finds the processor's caches warm. So jobs run in groups, one after the other, and the process rests
 * between the groups.
 */
import { orAfter } from './or-after'

const GROUP_JOBS_MAX = 10
/** From the start of one group to the start of the next. */
const GROUP_EVERY_MS_MAX = 400

/**
 * Each job has begun after `withinMs` at the latest: one that is slow holds up the next for its share of the time only.
 * `run` must not reject.
 */
export function inTurns<Job>(jobs: readonly Job[], withinMs: number, run: (job: Job) => Promise<unknown>): void {
  const shareMs = Math.min(GROUP_EVERY_MS_MAX / GROUP_JOBS_MAX, withinMs / jobs.length)
  const runGroup = async (from: number): Promise<void> => {
    for (const job of jobs.slice(from, from + GROUP_JOBS_MAX)) {
      const running = run(job)
      if (shareMs >= 1) await orAfter(running, shareMs, null)
    }
  }
  for (let from = 0; from < jobs.length; from += GROUP_JOBS_MAX) {
    if (from * shareMs === 0) void runGroup(from)
    else setTimeout(() => void runGroup(from), from * shareMs).unref()
  }
}
