/**
 * Staggers many small jobs over an interval. A job that runs alone gets accurate RTT measurements, and one that
 * directly follows another benefits from warm CPU caches. So jobs run sequentially in batches, and the process idles
 * between batches.
 */
import { withTimeoutOr } from './with-timeout'

const BATCH_SIZE_MAX = 10
/** Maximum time between the starts of two batches. */
const BATCH_INTERVAL_MS_MAX = 400

/**
 * Starts every job within `withinMs`, unless the process is overloaded: then it starts one in each turn of the event
 * loop. A slow job delays the next by at most its time slot. `run` must not reject. The jobs of the `previous` call
 * start first, so that none starves.
 */
export async function runStaggered<Job>(
  jobs: readonly Job[],
  withinMs: number,
  run: (job: Job) => Promise<unknown>,
  previous?: Promise<void>,
): Promise<void> {
  const slotMs = Math.min(BATCH_INTERVAL_MS_MAX / BATCH_SIZE_MAX, withinMs / jobs.length)
  const startedAtMs = performance.now()
  const untilSlotMs = (slot: number): number => startedAtMs + slot * slotMs - performance.now()
  if (previous) await previous
  for (const [at, job] of jobs.entries()) {
    if (at % BATCH_SIZE_MAX === 0 && untilSlotMs(at) >= 1)
      await new Promise((resolve) => void setTimeout(resolve, untilSlotMs(at)).unref())
    const running = run(job)
    if (slotMs >= 1) await withTimeoutOr(running, Math.min(slotMs, untilSlotMs(at + 1)), null)
  }
}
