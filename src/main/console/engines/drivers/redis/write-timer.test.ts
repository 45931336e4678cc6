import { expect, test } from 'vitest'
import { WriteTimer, type TimedPoll } from './write-timer'

const statsOf = (name: string, calls: number, usec: number) => new Map([[name, { calls, usec, errors: 0 }]])

/** Times the second of two polls of a console that is 30 ms away. */
function timeAfter(poll: Partial<TimedPoll>) {
  const timer = new WriteTimer()
  const first = { atMs: 0, rttMs: 30, hasWritten: true, waiters: 0, stats: new Map() }
  return [first, { ...first, atMs: 500, ...poll }].map((each) => {
    timer.needsStats(each.rttMs, each.atMs)
    return timer.time(each)
  })[1]
}

test.each<[string, Partial<TimedPoll>, number | undefined]>([
  ['the distance of the console is no latency', {}, 0],
  ['a delay behind scripts is', { rttMs: 180, stats: statsOf('eval', 3, 450_000) }, 150],
  ['a delay beside quick commands is unknown', { rttMs: 180, stats: statsOf('get', 90_000, 450_000) }, undefined],
  ['four waiters share two calls of WAIT', { waiters: 4, stats: statsOf('wait', 2, 9) }, 1_000],
  ['without writes there is none', { hasWritten: false }, undefined],
])('%s', (_name, poll, latencyMs) => {
  const timed = timeAfter(poll)
  expect(timed && Math.round(timed.totalMs / timed.count)).toBe(latencyMs)
})
