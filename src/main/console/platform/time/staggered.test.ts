import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { runStaggered } from './staggered'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Returns when each of 100 jobs began. A job of `Infinity` never ends. */
async function beginnings(withinMs: number, jobMs: number): Promise<number[]> {
  const [startMs, began] = [Date.now(), [] as number[]]
  void runStaggered(
    Array.from({ length: 100 }, (_, i) => i),
    withinMs,
    (job) => {
      began[job] = Date.now() - startMs
      return new Promise((resolve) => jobMs === Infinity || setTimeout(resolve, jobMs))
    },
  )
  await vi.advanceTimersByTimeAsync(withinMs)
  return began
}

test('quick jobs follow each other at once, with a rest after each group', async () => {
  const began = await beginnings(5_000, 2)
  expect([began[0], began[1], began[9], began[10], began[99]]).toEqual([0, 2, 18, 400, 3_618])
})

test.each([5_000, 500, 50, 0])('jobs that hang keep no other from beginning within %i ms', async (withinMs) => {
  expect((await beginnings(withinMs, Infinity)).filter((atMs) => atMs <= withinMs)).toHaveLength(100)
})

test('a process that has fallen behind starts no burst of jobs', async () => {
  const [now, run] = [performance.now.bind(performance), vi.fn(() => new Promise(() => undefined))]
  void runStaggered(Array.from({ length: 100 }), 1_000, run)
  vi.spyOn(performance, 'now').mockImplementation(() => now() + 2_000)
  await vi.advanceTimersToNextTimerAsync()
  expect(run.mock.calls.length).toBeLessThan(4)
  await vi.advanceTimersByTimeAsync(200)
  expect(run).toHaveBeenCalledTimes(100)
})

test('the jobs of a late round start before those of the next', async () => {
  const started = []
  const run = (job) => new Promise(() => started.push(job))
  void runStaggered(['c', 'd'], 20, run, runStaggered(['a', 'b'], 80, run))
  await vi.advanceTimersByTimeAsync(200)
  expect(started).toEqual(['a', 'b', 'c', 'd'])
})
